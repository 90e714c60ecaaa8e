package sor

import "slices"

// A table refuses a NULL in a column with NOT NULL at its commit, when the rows have no lines any
// more. So a read notes where each such column has its first.

// notNullColumns returns the positions of these columns.
func (rd *reader) notNullColumns() (cols []int) {
	if !rd.o.SQL.Casts.Into.Exists() {
		return nil
	}
	notNull := map[string]bool{}
	for _, c := range rd.o.SQL.Destination {
		notNull[c.Name] = c.NotNull
	}
	for j, f := range rd.schema.Fields {
		if notNull[f.Name] && !slices.Contains(rd.files.places, j) {
			cols = append(cols, j)
		}
	}
	return cols
}

// noteNulls looks at the n rows that were just added. at returns the position of one in the block.
func (w *worker) noteNulls(n int, at func(row int) int) {
	rows := w.builders[0].Len()
	for _, j := range w.notNull {
		padWithNulls(w.builders[j], rows) // see defers
		row := w.builders[j].FirstNull() - (rows - n)
		if row >= 0 {
			w.current = at(row)
			w.tally.findings.AddNull(w.rd.schema.Fields[j].Name, w.place())
		}
	}
}
