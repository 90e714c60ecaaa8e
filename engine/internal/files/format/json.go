package format

import (
	"io"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// newJSON returns a Writer of one array, with an object for each row.
func newJSON(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	const between = ",\n"
	fields := jsonFields(columns, o, between+"{", "}")
	return &text{w: w, b: []byte{'['}, between: between, end: "]\n", fields: fields}, nil
}

// newJSONL returns a Writer of lines, with an object for each row.
func newJSONL(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	return &text{w: w, fields: jsonFields(columns, o, "{", "}\n")}, nil
}

// jsonFields returns the members of an object between two texts.
func jsonFields(columns []column.Field, o Options, before, after string) (fields []textField) {
	for i, name := range uniqueNames(columns) {
		k := o.Kinds.At(i)
		f := newTextField(columns[i].Type, k, o.Style, appendJSONString)
		switch {
		case k.Sub == sqltype.Blob:
			f.appendString = o.appendJSONBlob
		case k.IsAnyJSON():
			f.appendString, f.nests, f.digitsMatter = appendJSON, true, true
		case k.Is(sqltype.JSON) || k.IsNested():
			f.appendString, f.nests = appendJSONIfNested, true
		}
		f.prefix, before = string(jsontext.AppendString([]byte(before), name))+":", ","
		f.null, f.onlyFinite, f.quote = "null", true, `"`
		fields = append(fields, f)
	}
	fields[len(fields)-1].suffix = after
	return fields
}

// appendJSONString is jsontext.AppendString, but faster if s is long and needs no escapes.
func appendJSONString(b []byte, s string) []byte {
	if len(s) < 16 || !jsontext.IsPlain(s) || !utf8.ValidString(s) {
		return jsontext.AppendString(b, s)
	}
	return append(append(append(b, '"'), s...), '"')
}

// appendJSON is jsontext.AppendNested, but faster if s is valid.
func appendJSON(b []byte, s string) []byte {
	if !utf8.ValidString(s) || !jsontext.Valid(s) {
		return jsontext.AppendNested(b, s)
	}
	from := 0
	for i := 0; i < len(s); i++ {
		if s[i] <= ' ' {
			b, from = append(b, s[from:i]...), i+1
		} else if s[i] == '"' {
			for i = jsontext.PlainEnd(s, i+1); s[i] != '"'; {
				i = jsontext.PlainEnd(s, i+2) // skips the escape
			}
		}
	}
	return append(b, s[from:]...)
}

func appendJSONIfNested(b []byte, s string) []byte {
	if jsontext.BeginsNested(s) {
		return appendJSON(b, s)
	}
	return jsontext.AppendString(b, s)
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
