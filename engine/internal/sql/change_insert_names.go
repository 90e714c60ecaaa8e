package sql

import (
	"fmt"

	"github.com/eau2db/eau2/internal/files/matching"
)

// warnOfFileNames warns if an INSERT takes the columns of a file as they are, and these have the
// names of the table's columns in other places, or are too few.
func (b *binder) warnOfFileNames(r *rel) {
	if !b.inserted.hasWholeFile || b.inserted.inOrder == nil {
		return
	}
	var columns, names []string
	for _, col := range b.inserted.inOrder {
		columns = append(columns, b.Target.Columns[col].Name)
	}
	for _, c := range r.cols {
		names = append(names, c.name)
	}
	if c := matching.FindConflict(columns, names); c != nil {
		b.warn(b.inserted.file + ": " + c.Warning())
	} else if len(names) < len(columns) {
		b.warn(fmt.Sprintf("%s: too few columns: it has %d of %d, so the others get their defaults; "+
			"a list of columns allows that", b.inserted.file, len(names), len(columns)))
	}
}
