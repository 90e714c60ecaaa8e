package sor

import "slices"

// A table refuses a NULL in a column with NOT NULL at its commit, when the rows have no lines any
// more. So a read notes where each such column has its first.

// notNullColumns returns the positions of these columns.
func (rd *reader) notNullColumns() (cols []int) {
	if !rd.o.SQL.Casts.Into.Exists() && !rd.o.SQL.Insert.IsWhole {
		return nil
	}
	notNull := map[string]bool{}
	for _, c := range rd.o.SQL.Destination {
		notNull[c.Name] = c.NotNull
	}
	for j := range rd.schema.Fields {
		if notNull[rd.nameInDestination(j)] && !slices.Contains(rd.files.places, j) {
			cols = append(cols, j)
		}
	}
	return cols
}

// nameInDestination returns the name of the table's column that column j fills, or "".
func (rd *reader) nameInDestination(j int) string {
	switch inserted := rd.insertion.columns; {
	case inserted == nil:
		return rd.schema.Fields[j].Name
	case inserted[j] == nil:
		return ""
	default:
		return inserted[j].Name
	}
}

// noteNulls looks at the n rows that were just added. at returns the position of one in the block.
func (w *worker) noteNulls(n int, at func(row int) int) {
	rows := w.builders[0].Len()
	for _, j := range w.notNull {
		padWithNulls(w.builders[j], rows) // see defers
		row := w.builders[j].FirstNull() - (rows - n)
		if row >= 0 {
			w.current = at(row)
			w.tally.findings.AddNull(w.rd.nameInDestination(j), w.place())
		}
	}
}
