package iceberg

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// schema is parsed only when it is needed: an old one may have types that eau2 lacks.
type schema struct {
	ID     int `json:"schema-id"`
	Fields json.RawMessage
}

// columns are the fields of a schema.
type columns struct {
	fields   []*parquet.Field
	names    map[int32][]string     // the name mapping
	defaults map[int32]column.Value // the initial ones, other than NULL
	// paths has for the fields that are in no list or map the structs around them, and themselves.
	paths map[int32][]*parquet.Field
	count int // the number of fields, including nested ones
}

const (
	maxFields       = 100_000
	maxDefaultBytes = 4 << 10 // each row gets a copy
)

var errSchema = errors.New("its schema is damaged, or has no columns")

// mappedField is an entry of a name mapping.
type mappedField struct {
	ID     *int32 `json:"field-id"`
	Names  []string
	Fields []mappedField
}

// parseNameMapping returns the names that each field has in files without ids, or nil.
func parseNameMapping(text string) (map[int32][]string, error) {
	var fields []mappedField
	if text == "" {
		return nil, nil
	}
	if json.Unmarshal([]byte(text), &fields) != nil {
		return nil, errors.New("its name mapping is damaged")
	}
	names := map[int32][]string{}
	for ; len(fields) > 0; fields = append(fields[1:], fields[0].Fields...) {
		if f := fields[0]; f.ID != nil {
			names[*f.ID] = append(names[*f.ID], f.Names...)
		}
	}
	return names, nil
}

func (s schema) parse(names map[int32][]string) (c *columns, err error) {
	var tree []any
	d := json.NewDecoder(bytes.NewReader(s.Fields))
	d.UseNumber()
	if d.Decode(&tree) != nil || len(tree) == 0 {
		return nil, errSchema
	}
	c = &columns{names: names, defaults: map[int32]column.Value{}, paths: map[int32][]*parquet.Field{}}
	if c.fields, err = c.members(tree, sqltype.MaxDepth); err != nil {
		return nil, err
	}
	c.addPaths(nil, c.fields)
	return c, nil
}

func (c *columns) addPaths(parents, fields []*parquet.Field) {
	for _, f := range fields {
		c.paths[f.ID] = append(parents[:len(parents):len(parents)], f)
		if f.Type.IsStruct() {
			c.addPaths(c.paths[f.ID], f.Children)
		}
	}
}

func (c *columns) members(tree []any, depth int) (fields []*parquet.Field, _ error) {
	for _, m := range tree {
		m, _ := m.(map[string]any)
		name, _ := m["name"].(string)
		id, err := strconv.ParseInt(fmt.Sprint(m["id"]), 10, 32)
		if err != nil || name == "" {
			return nil, errSchema
		}
		f, err := c.field(name, m["type"], depth)
		if err != nil {
			return nil, err
		}
		f.ID, f.HasID, f.Stored = int32(id), true, c.names[int32(id)]
		if c.names != nil && f.Stored == nil {
			f.Stored = []string{} // such files lack it
		}
		if err := c.setDefault(f, m["initial-default"]); err != nil {
			return nil, fmt.Errorf("the default of column %s: %w", name, err)
		}
		fields = append(fields, f)
	}
	return fields, nil
}

// field returns a field of a type, which is a name, or an object for a nested type.
func (c *columns) field(name string, typ any, depth int) (_ *parquet.Field, err error) {
	f := &parquet.Field{Name: name}
	tree, isNested := typ.(map[string]any)
	var parts []string
	c.count++
	switch {
	case c.count > maxFields:
		return nil, fmt.Errorf("its schema has more than %d fields", maxFields)
	case !isNested:
		return f, setType(f, strings.ToLower(fmt.Sprint(typ)))
	case depth == 0:
		return nil, lakehouse.ErrTooDeep
	case tree["type"] == "struct":
		members, _ := tree["fields"].([]any)
		f.Children, err = c.members(members, depth-1)
		f.Type = lakehouse.StructOf(f.Children)
		return f, err
	case tree["type"] == "list":
		parts = []string{"element"}
	case tree["type"] == "map":
		parts = []string{"key", "value"}
	default:
		return nil, lakehouse.Unsupported(fmt.Sprintf("the type %v", tree["type"]))
	}
	for _, part := range parts {
		child, err := c.field(name, tree[part], depth-1)
		if err != nil {
			return nil, err
		}
		f.Children = append(f.Children, child)
	}
	f.Type = lakehouse.CollectionOf(f.Children)
	return f, nil
}

func setType(f *parquet.Field, name string) error {
	switch base, _, _ := strings.Cut(name, "["); base {
	case "boolean":
		f.Type.Storage = column.Bool
	case "int", "long":
		f.Type.Storage = column.Int
	case "float":
		f.Type = sqltype.Float32.Type()
	case "double":
		f.Type.Storage = column.Float
	case "string", "unknown":
		f.Type.Storage = column.String
	case "uuid":
		f.Type = sqltype.UUID.Type()
	case "binary", "fixed":
		f.Type = sqltype.Blob.Type()
	case "variant":
		f.Type = sqltype.AnyJSON
	case "time":
		f.Type = sqltype.TimeOfDay.Type()
	case "date":
		f.Type, f.Unit = sqltype.Date.Type(), times.Day
	case "timestamp":
		f.Type, f.Unit = sqltype.Timestamp.Type(), times.Micro
	case "timestamp_ns":
		f.Type, f.Unit = sqltype.Timestamp.Type(), times.Nano
	case "timestamptz":
		f.Type, f.Unit = sqltype.WithZone.Type(), times.Micro
	case "timestamptz_ns":
		f.Type, f.Unit = sqltype.WithZone.Type(), times.Nano
	default:
		var ok bool
		if f.Type, ok = lakehouse.DecimalOf(name); !ok {
			return lakehouse.Unsupported(fmt.Sprintf("the type %q", name))
		}
	}
	return nil
}

func (c *columns) setDefault(f *parquet.Field, value any) error {
	if value == nil {
		return nil
	}
	text, err := appendDefault(nil, f, value)
	if err != nil || string(text) == "null" {
		return err
	}
	f.Default, c.defaults[f.ID] = string(text), column.StringValue(string(text))
	if !f.Type.IsNested() {
		c.defaults[f.ID], err = scalarDefault(f.Type, value)
	}
	return err
}

var errDefault = errors.New("it is no value of its type")

// scalarDefault returns a value in the JSON single-value serialization as a constant.
func scalarDefault(t sqltype.Type, value any) (v column.Value, err error) {
	switch text := fmt.Sprint(value); {
	case t.Sub == sqltype.Blob:
		var b []byte
		b, err = hex.DecodeString(text)
		v = column.StringValue(string(b))
	case t.Of == column.Time && strings.Contains(text, "."):
		v = column.StringValue(strings.TrimSuffix(strings.TrimRight(text, "0"), "."))
	default:
		v, err = lakehouse.ParseValue(text, t)
	}
	if err != nil {
		return v, errDefault
	}
	return v, nil
}

// appendDefault appends such a value as the JSON that eau2 has for it.
func appendDefault(b []byte, f *parquet.Field, value any) (_ []byte, err error) {
	object, isObject := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case value == nil:
		b = append(b, "null"...)
	case f.Type.IsStruct() && isObject:
		b, err = appendStruct(b, f.Children, object)
	case f.Type.IsMap() && isObject:
		b, err = appendMap(b, f.Children[0], f.Children[1], object)
	case f.Type.IsList() && isList:
		b = append(b, '[')
		for i := 0; i < len(list) && err == nil; i++ {
			b, err = appendDefault(withComma(b, i), f.Children[0], list[i])
		}
		b = append(b, ']')
	case f.Type.IsNested() || isObject || isList:
		err = errDefault
	default:
		b, err = appendScalar(b, f.Type, value)
	}
	if len(b) > maxDefaultBytes {
		err = fmt.Errorf("it has more than %d bytes", maxDefaultBytes)
	}
	return b, err
}

func withComma(b []byte, i int) []byte {
	if i > 0 {
		return append(b, ',')
	}
	return b
}

func appendScalar(b []byte, t sqltype.Type, value any) ([]byte, error) {
	switch v, err := scalarDefault(t, value); {
	case !v.Valid || err != nil:
		return append(b, "null"...), err
	case t.Of == column.Decimal:
		return append(b, v.Str...), nil
	case v.Type != column.String:
		return v.Append(b), nil
	case t.Sub == sqltype.Blob:
		return jsontext.AppendBytes(b, sqltype.BlobText(v.Str)), nil
	default:
		return jsontext.AppendBytes(b, v.Str), nil
	}
}

func appendStruct(b []byte, members []*parquet.Field, byID map[string]any) (_ []byte, err error) {
	b = append(b, '{')
	for i := 0; i < len(members) && err == nil; i++ {
		m := members[i]
		b = append(jsontext.AppendString(withComma(b, i), m.Name), ':')
		if value, ok := byID[strconv.Itoa(int(m.ID))]; ok || m.Default == "" {
			b, err = appendDefault(b, m, value)
		} else {
			b = append(b, m.Default...)
		}
	}
	return append(b, '}'), err
}

func appendMap(b []byte, key, value *parquet.Field, object map[string]any) ([]byte, error) {
	keys, _ := object["keys"].([]any)
	values, _ := object["values"].([]any)
	if len(keys) != len(values) {
		return nil, errDefault
	}
	b = append(b, '{')
	for i := range keys {
		label, err := appendDefault(nil, key, keys[i])
		if err != nil {
			return nil, err
		}
		b = append(jsontext.AppendString(withComma(b, i), jsontext.Text(string(label))), ':')
		if b, err = appendDefault(b, value, values[i]); err != nil {
			return nil, err
		}
	}
	return append(b, '}'), nil
}
