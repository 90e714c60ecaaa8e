package storage

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// typeFields returns the fields for the details of types (see sqltype.Kind.Coarse) and for their
// declared names, as far as the columns have some.
func typeFields(columns []sqltype.Declaration) (fields []field) {
	var details, names []byte
	for col, d := range columns {
		if d.HasDetails() {
			details = codec.AppendText(appendCount(details, col), d.Details())
		}
		if d.Name != "" {
			names = codec.AppendText(appendCount(names, col), d.Name)
		}
	}
	if details != nil {
		fields = append(fields, field{tagTypeDetails, details})
	}
	if names != nil {
		fields = append(fields, field{tagTypeNames, names})
	}
	return fields
}

// readTypeField adds one of the typeFields to the declarations of n columns.
func readTypeField(value *codec.Reader, t tag, n int, declaration func(col int) *sqltype.Declaration) {
	for len(value.B) > 0 {
		col, text := value.Count(n), value.Text()
		switch {
		case col == n || text == "":
			value.Failf("column %d has the type %q", col, text)
		case t == tagTypeNames:
			declaration(col).Name = text
		default:
			declaration(col).Kind = declaration(col).WithDetails(text)
		}
	}
}

// declarationAt returns the declaration of a column, for the reader of m to complete.
func (m *Manifest) declarationAt(col int) *sqltype.Declaration {
	if m.Declared == nil {
		m.Declared = make([]sqltype.Declaration, len(m.Fields))
	}
	return &m.Declared[col]
}

func declarationsOf(s *Schema) []sqltype.Declaration {
	declared := make([]sqltype.Declaration, len(s.Columns))
	for col, c := range s.Columns {
		declared[col] = c.Declared
	}
	return declared
}

// Before TaggedFormat, details and declared names are a text in a place that releases before
// protocol 6 read and do not use: after the Name of a manifest, and in a record as the id of a
// piece without chunks. This release only reads it.
//
// The text begins with detailsMark. A line follows for each column that has details: its position,
// the details of its kind, and its declared name, with tabs between them.
const detailsMark = "\x00types\n"

// addDetails adds the lines that follow detailsMark to the declarations of n columns. It passes
// over what it does not know.
func addDetails(lines string, n int, declaration func(col int) *sqltype.Declaration) {
	for line := range strings.Lines(lines) {
		parts := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		col, err := strconv.Atoi(parts[0])
		if err != nil || col < 0 || col >= n || len(parts) < 3 {
			continue
		}
		d := declaration(col)
		d.Kind, d.Name = d.WithDetails(parts[1]), parts[2]
	}
}

// takeDetails moves the details from the Name of a manifest that was just read to its columns.
func (m *Manifest) takeDetails() {
	var lines string
	m.Name, lines, _ = strings.Cut(m.Name, detailsMark)
	addDetails(lines, len(m.Fields), m.declarationAt)
}

// schemaDetails reads the step that may follow a schema in a record without fields.
func (r *recordReader) schemaDetails(s *Schema) {
	ahead := *r
	if ahead.Uvarint() != stepPiece {
		return
	}
	if lines, ok := strings.CutPrefix(ahead.piece().ID, detailsMark); ok {
		*r = ahead
		addDetails(lines, len(s.Columns), func(col int) *sqltype.Declaration { return &s.Columns[col].Declared })
	}
}
