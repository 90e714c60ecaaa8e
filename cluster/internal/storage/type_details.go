package storage

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/collate"
)

// Releases before protocol 6 refuse a manifest or a record of the log that has more than they
// expect. So the details of types (see collate.Kind.Coarse) and the declared names are a text in a
// place that these releases read and do not use: after the Name of a manifest, and in a record as
// the id of a piece without chunks. Such a release sees the coarse types, and drops the details if
// it changes the definition of the table.
//
// The text begins with detailsMark. A line follows for each column that has details: its position,
// the details of its kind, and its declared name, with tabs between them.
const detailsMark = "\x00types\n"

// encodeDetails returns the text for the declarations of some columns, or "" if they need none.
func encodeDetails(columns []collate.Declaration) string {
	var lines strings.Builder
	for col, d := range columns {
		if d.HasDetails() || d.Name != "" {
			lines.WriteString(strconv.Itoa(col) + "\t" + d.Details() + "\t" + d.Name + "\n")
		}
	}
	if lines.Len() == 0 {
		return ""
	}
	return detailsMark + lines.String()
}

// addDetails adds the lines that follow detailsMark to the declarations of n columns. It passes
// over what it does not know.
func addDetails(lines string, n int, declaration func(col int) *collate.Declaration) {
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

// nameWithDetails returns what is stored as the Name of m.
func (m *Manifest) nameWithDetails() string {
	if m.Legacy && m.Schema == nil {
		return m.Name
	}
	return m.Name + encodeDetails(m.Declared)
}

// takeDetails moves the details from the Name of a manifest that was just read to its columns.
func (m *Manifest) takeDetails() {
	var lines string
	m.Name, lines, _ = strings.Cut(m.Name, detailsMark)
	addDetails(lines, len(m.Fields), func(col int) *collate.Declaration {
		if m.Declared == nil {
			m.Declared = make([]collate.Declaration, len(m.Fields))
		}
		return &m.Declared[col]
	})
}

// appendSchemaDetails appends the step that follows a schema with details in a record.
func appendSchemaDetails(b []byte, s *Schema) []byte {
	declared := make([]collate.Declaration, len(s.Columns))
	for col, c := range s.Columns {
		declared[col] = c.Declared
	}
	details := encodeDetails(declared)
	if details == "" {
		return b
	}
	return appendPiece(appendCount(b, stepPiece), &Piece{ID: details})
}

// schemaDetails reads what appendSchemaDetails wrote.
func (r *recordReader) schemaDetails(s *Schema) {
	ahead := *r
	if ahead.Uvarint() != stepPiece {
		return
	}
	if lines, ok := strings.CutPrefix(ahead.piece().ID, detailsMark); ok {
		*r = ahead
		addDetails(lines, len(s.Columns), func(col int) *collate.Declaration { return &s.Columns[col].Declared })
	}
}
