package format

import (
	"io"
	"math"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// newJSON returns a Writer of one array, with an object for each row.
func newJSON(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	return &text{w: w, b: []byte{'['}, between: ",\n", end: "]\n", row: jsonObject(columns, o.Kinds)}, nil
}

// newJSONL returns a Writer of lines, with an object for each row.
func newJSONL(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	row := jsonObject(columns, o.Kinds)
	return &text{w: w, row: func(b []byte, columns []*vector.Vec, i int) []byte { return append(row(b, columns, i), '\n') }}, nil
}

// jsonObject returns a function that appends row i as an object.
func jsonObject(columns []column.Field, kinds collate.Kinds) func(b []byte, columns []*vector.Vec, i int) []byte {
	var keys [][]byte // `{"name":` for the first column, `,"name":` for the others
	before := byte('{')
	for _, name := range uniqueNames(columns) {
		keys = append(keys, append(jsontext.AppendString([]byte{before}, name), ':'))
		before = ','
	}
	return func(b []byte, columns []*vector.Vec, i int) []byte {
		for c, v := range columns {
			b = append(b, keys[c]...)
			// JSON has no infinite numbers and no NaN.
			if v.IsNull(i) || v.Type == column.Float && (math.IsNaN(v.Float[i]) || math.IsInf(v.Float[i], 0)) && v.DigitsAt(i) == "" {
				b = append(b, "null"...)
			} else if k := kinds.At(c); k.IsAnyJSON() || (k.Is(collate.JSON) || k.IsNested()) && jsontext.BeginsNested(v.Text(i)) {
				b = jsontext.AppendNested(b, v.Text(i))
			} else {
				b = appendValue(b, v, i, jsontext.AppendString)
			}
		}
		return append(b, '}')
	}
}

// uniqueNames returns the names of the columns. It appends _2, _3, … to repeated names, because the
// keys of an object must be unique.
func uniqueNames(columns []column.Field) []string {
	names := make([]string, len(columns))
	taken := map[string]bool{}
	for _, c := range columns {
		taken[c.Name] = true
	}
	seen := map[string]bool{}
	for i, c := range columns {
		name := c.Name
		for n := 2; seen[name]; n++ {
			if name = c.Name + "_" + strconv.Itoa(n); taken[name] {
				name = c.Name
			}
		}
		seen[name], taken[name] = true, true
		names[i] = name
	}
	return names
}

// withUniqueNames returns the columns with their uniqueNames. Few programs read files in which a
// name occurs twice.
func withUniqueNames(columns []column.Field) []column.Field {
	columns = slices.Clone(columns)
	for i, name := range uniqueNames(columns) {
		columns[i].Name = name
	}
	return columns
}
