package lakehouse

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/typetext"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/sor"
)

// Snapshot is one version of a Delta table.
type Snapshot struct {
	Schema format.Schema
	// Commit is the path of a file of the log that belongs to this version. Its sor.Stamp
	// distinguishes the version from all others.
	Commit string

	root  string
	files []string // in the order in which they were added
}

// Open opens the data files. An input without files has one that is empty.
func (s *Snapshot) Open() (*sor.Input, error) {
	if len(s.files) == 0 {
		return sor.FromSource(s.root, strings.NewReader("")), nil
	}
	return sor.OpenFiles(s.root, s.files)
}

// readDelta returns the current version of the table in root, given the files of its log. found has
// the URLs that this statement has looked up.
func readDelta(ctx context.Context, root string, files, found []string) (*Snapshot, error) {
	log := newLog(files)
	state, err := log.replay(ctx)
	if err != nil {
		return nil, err
	}
	s, err := state.snapshot(root)
	if err != nil {
		return nil, err
	}
	s.Commit = log.newest
	return s, s.findFiles(ctx, found)
}

// findFiles looks up the files at URLs, except those that were found.
func (s *Snapshot) findFiles(ctx context.Context, found []string) error {
	const requests = 16
	slices.Sort(found)
	g, failed := task.WithContext(ctx)
	for first := 0; first < requests && objstore.Is(s.root); first++ {
		g.Go(func() (err error) {
			for i := first; i < len(s.files) && err == nil && failed.Err() == nil; i += requests {
				if _, ok := slices.BinarySearch(found, s.files[i]); !ok {
					_, err = objstore.Find(ctx, objstore.Parse(s.files[i]))
				}
			}
			return err
		})
	}
	return cmp.Or(g.Wait(), ctx.Err())
}

// schemaField is a column in the schema of a Delta table.
type schemaField struct {
	Name string
	Type any // its name, or an object for a struct, an array or a map
}

func (s *state) snapshot(root string) (*Snapshot, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	fields, err := parseSchema(s.metadata.SchemaString)
	if err != nil {
		return nil, err
	}
	out := &Snapshot{root: root, Schema: format.Schema{Files: len(s.files), Constants: map[int][]column.Value{}}}
	keys := slices.SortedFunc(maps.Keys(s.files), func(a, b fileKey) int { return s.files[a].order - s.files[b].order })
	for _, k := range keys {
		file, ok := below(root, k.path)
		if !ok {
			return nil, errFeature("files outside of its folder (a shallow clone)")
		}
		out.files = append(out.files, file)
	}
	for col, f := range fields {
		typ := typeOf(f.Type, collate.MaxDepth)
		at := slices.IndexFunc(s.metadata.PartitionColumns, func(name string) bool { return strings.EqualFold(name, f.Name) })
		var texts []string
		for i := 0; at >= 0 && i < len(keys); i++ {
			texts = append(texts, s.files[keys[i]].partitionValue(f.Name))
		}
		typ = widthOf(texts, typ).Type(typ)
		out.Schema.Fields = append(out.Schema.Fields, column.Field{Name: f.Name, Type: typ.Storage})
		out.Schema.Kinds.Set(col, typ.Kind)
		for _, text := range texts {
			v, err := parseValue(text, typ)
			if err != nil {
				return nil, fmt.Errorf("%q is no value of the partition column %s, which is %v", text, f.Name, f.Type)
			}
			out.Schema.Constants[col] = append(out.Schema.Constants[col], v)
		}
	}
	return out, nil
}

func parseSchema(text string) ([]schemaField, error) {
	var schema struct{ Fields []schemaField }
	var tree any
	if json.Unmarshal([]byte(text), &schema) != nil || json.Unmarshal([]byte(text), &tree) != nil || len(schema.Fields) == 0 {
		return nil, errors.New("its schema is damaged, or has no columns")
	}
	return schema.Fields, checkTypes(tree)
}

// checkTypes returns an error if a part of a schema uses a feature that eau2 lacks.
func checkTypes(tree any) error {
	var inner []any
	switch t := tree.(type) {
	case []any:
		inner = t
	case map[string]any:
		if t["delta.typeChanges"] != nil {
			return errFeature("a column whose type was widened (typeWidening)")
		}
		if t["type"] == "variant" || t["elementType"] == "variant" || t["valueType"] == "variant" {
			return errFeature("a column of variants (variantType)")
		}
		inner = slices.Collect(maps.Values(t))
	}
	for _, t := range inner {
		if err := checkTypes(t); err != nil {
			return err
		}
	}
	return nil
}

// typeOf returns what package parquet makes of a type of Delta. What lies deeper than depth is
// JSON.
func typeOf(delta any, depth int) collate.Type {
	switch t, _ := delta.(map[string]any); {
	case t == nil:
	case depth == 0:
		return collate.AnyJSON
	case t["type"] == "array":
		return collate.ListOf(typeOf(t["elementType"], depth-1))
	case t["type"] == "map":
		return collate.MapOf(typeOf(t["keyType"], depth-1), typeOf(t["valueType"], depth-1))
	case t["type"] == "struct":
		var members []collate.Member
		fields, _ := t["fields"].([]any)
		for _, f := range fields {
			f, _ := f.(map[string]any)
			members = append(members, collate.Member{Name: fmt.Sprint(f["name"]), Type: typeOf(f["type"], depth-1)})
		}
		return collate.StructOf(members...)
	}
	name, _ := delta.(string)
	name, digits, _ := strings.Cut(name, "(")
	switch name {
	case "long", "integer", "short", "byte":
		return collate.Type{Storage: column.Int}
	case "float", "double", "decimal":
		var p, s uint8
		if _, err := fmt.Sscanf(digits, "%d,%d)", &p, &s); err == nil && s <= p {
			return collate.Decimal(int(p), int(s))
		}
		return collate.Type{Storage: column.Float}
	case "boolean":
		return collate.Type{Storage: column.Bool}
	case "date":
		return collate.Date.Type()
	case "timestamp", "timestamp_ntz":
		return collate.Timestamp.Type()
	}
	return collate.Type{Storage: column.String}
}

// partitionValue returns the partition value of a column, whose name is matched case-insensitively.
func (f *addFile) partitionValue(name string) string {
	for key, value := range f.PartitionValues {
		if strings.EqualFold(key, name) {
			return value
		}
	}
	return ""
}

// widthOf returns the width that partition values need, if their type is a DECIMAL.
func widthOf(texts []string, t collate.Type) (width typetext.Width) {
	for i := 0; i < len(texts) && t.Of == column.Decimal; i++ {
		n, _, _ := decimal.Parse(texts[i])
		whole, isInt := n.Int64()
		_, exact := n.Float64()
		switch {
		case t.Scale > 0 && !exact, t.Scale == 0 && !isInt:
			return typetext.WideDigits
		case t.Scale == 0 && (whole > 1<<53 || whole < -1<<53):
			width = typetext.WideInt
		}
	}
	return width
}

// parseValue returns a partition value as it would be if a Parquet file had it.
func parseValue(text string, t collate.Type) (column.Value, error) {
	switch typ, kind := t.Storage, t.Of; {
	case text == "" || text == "__HIVE_DEFAULT_PARTITION__":
		return column.Null(typ), nil
	case typ == column.Int:
		n, err := strconv.ParseInt(text, 10, 64)
		return column.IntValue(n), err
	case typ == column.Bool:
		b, err := strconv.ParseBool(text)
		return column.BoolValue(b), err
	case typ == column.Float:
		x, err := strconv.ParseFloat(text, 64)
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return column.Null(typ), err
		}
		return column.FloatValue(x), err
	case kind == column.LongDigits:
		n, _, ok := decimal.Parse(text)
		if !ok {
			return column.Value{}, strconv.ErrSyntax
		}
		return column.StringValue(string(n.AppendFixed(nil, int(t.Scale)))), nil
	case kind == column.Timestamp:
		t, err := time.Parse(time.DateTime, text)
		if err != nil {
			t, err = time.Parse(time.RFC3339, text)
		}
		return column.StringValue(string((&typetext.Times{Digits: 6}).Timestamp(nil, t.UnixMicro()))), err
	}
	return column.StringValue(text), nil
}

// below returns the path of a file of the table in root, or false if it is not in this directory. A
// log must not make eau2 read other files than those that the user has named.
func below(root, file string) (string, bool) {
	top := root
	if !objstore.Is(root) {
		top, _ = filepath.Abs(root) // without a working directory there would be no log
		top = filepath.ToSlash(top)
	}
	for _, prefix := range []string{top, "file:" + top, "file://" + top, strings.Replace(top, "s3://", "s3a://", 1)} {
		if rest, ok := strings.CutPrefix(file, prefix+"/"); ok {
			file = rest
			break
		}
	}
	first, _, _ := strings.Cut(file, "/")
	return root + "/" + path.Clean(file), filepath.IsLocal(filepath.FromSlash(file)) && !strings.HasSuffix(first, ":")
}
