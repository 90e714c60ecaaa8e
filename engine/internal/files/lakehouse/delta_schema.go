package lakehouse

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// deltaSchema has the columns of a Delta table.
type deltaSchema struct {
	fields     []*parquet.Field
	physical   []string // the columns' names in partition values and statistics
	partitions []int
}

var errSchema = errors.New("its schema is damaged, or has no columns")

// parseSchema returns the columns of a table with a mode of column mapping.
func parseSchema(m *metadata, mode string) (*deltaSchema, error) {
	var tree map[string]any
	if json.Unmarshal([]byte(m.SchemaString), &tree) != nil {
		return nil, errSchema
	}
	fields, physical, err := deltaMembers(tree, mode, sqltype.MaxDepth)
	if err != nil {
		return nil, err
	} else if len(fields) == 0 {
		return nil, errSchema
	}
	s := &deltaSchema{fields: fields, physical: physical}
	for col, f := range fields {
		if slices.ContainsFunc(m.PartitionColumns, func(name string) bool { return strings.EqualFold(name, f.Name) }) {
			s.partitions = append(s.partitions, col)
			f.HasID, f.Stored = false, nil // the log counts, also if a file has the column
		}
	}
	return s, nil
}

// deltaMembers returns the fields of a struct, and their physical names.
func deltaMembers(tree map[string]any, mode string, depth int) (fields []*parquet.Field, physical []string, err error) {
	members, _ := tree["fields"].([]any)
	for _, m := range members {
		m, _ := m.(map[string]any)
		notes, _ := m["metadata"].(map[string]any)
		if notes["delta.typeChanges"] != nil {
			return nil, nil, Unsupported("a column whose type was widened (typeWidening)")
		}
		name, ok := m["name"].(string)
		f, err := deltaField(name, m["type"], mode, depth)
		if err != nil {
			return nil, nil, err
		}
		if mode != "none" {
			name, ok = notes["delta.columnMapping.physicalName"].(string)
		}
		id, hasID := notes["delta.columnMapping.id"].(float64)
		if mode == "id" {
			f.ID, f.HasID, ok = int32(id), true, ok && hasID
		} else {
			f.Stored = []string{name}
		}
		if !ok {
			return nil, nil, fmt.Errorf("its schema lacks the name, the physical name or the id of the column %q", f.Name)
		}
		fields, physical = append(fields, f), append(physical, name)
	}
	return fields, physical, nil
}

// deltaField returns a field of a type, which is a name, or an object for a nested type.
func deltaField(name string, typ any, mode string, depth int) (_ *parquet.Field, err error) {
	f := &parquet.Field{Name: name}
	tree, isNested := typ.(map[string]any)
	var parts []string
	switch {
	case !isNested:
		return f, setDeltaType(f, fmt.Sprint(typ))
	case depth == 0:
		return nil, ErrTooDeep
	case tree["type"] == "struct":
		f.Children, _, err = deltaMembers(tree, mode, depth-1)
		f.Type = StructOf(f.Children)
		return f, err
	case tree["type"] == "udt": // a class of Spark
		return deltaField(name, tree["sqlType"], mode, depth-1)
	case tree["type"] == "array":
		parts = []string{"elementType"}
	case tree["type"] == "map":
		parts = []string{"keyType", "valueType"}
	default:
		return nil, Unsupported(fmt.Sprintf("the type %v", tree["type"]))
	}
	for _, part := range parts {
		child, err := deltaField(name, tree[part], mode, depth-1)
		if err != nil {
			return nil, err
		}
		f.Children = append(f.Children, child)
	}
	f.Type = CollectionOf(f.Children)
	return f, nil
}

func setDeltaType(f *parquet.Field, name string) error {
	switch name {
	case "long", "integer", "short", "byte":
		f.Type.Storage = column.Int
	case "double", "decimal":
		f.Type.Storage = column.Float
	case "float":
		f.Type = sqltype.Float32.Type()
	case "boolean":
		f.Type.Storage = column.Bool
	case "binary":
		f.Type = sqltype.Blob.Type()
	case "date":
		f.Type, f.Unit = sqltype.Date.Type(), times.Day
	case "timestamp":
		f.Type, f.Unit = sqltype.WithZone.Type(), times.Micro
	case "timestamp_ntz":
		f.Type, f.Unit = sqltype.Timestamp.Type(), times.Micro
	case "variant":
		return Unsupported("a column of variants (variantType)")
	default:
		var ok bool
		if base, _, _ := strings.Cut(name, "("); slices.Contains([]string{"string", "char", "varchar", "void", "null"}, base) {
			f.Type.Storage = column.String
		} else if f.Type, ok = DecimalOf(name); !ok {
			return Unsupported(fmt.Sprintf("the type %q", name))
		}
	}
	return nil
}
