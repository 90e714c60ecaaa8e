package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/sor"
)

// The commit checks NOT NULL. The readers only note where such columns have their first NULLs, in
// readoptions.Findings.Nulls.

// withPlaceOfNull returns the error of a load. If that is about NOT NULL, it names the first such
// row of the file. r may be nil.
func withPlaceOfNull(err error, r *sor.Report, file, table string) error {
	if r == nil || sqlstate.Of(err) != sqlstate.NotNullViolation {
		return err
	}
	name, first := r.SQL.FirstNull()
	if name == "" { // the file has no such column
		return fmt.Errorf("%s: %w", file, err)
	}
	form, cause := "%s:%d", ""
	if first.Offset == noOffset {
		form = "%s: row %d"
	}
	for _, p := range r.Problems {
		if p.Column == name && first == (readoptions.Place{File: p.File, Line: p.Line, Offset: p.Offset}) {
			cause = " (" + p.Reason + ")"
		}
	}
	return sqlstate.Errorf(sqlstate.NotNullViolation, "%s: %w: column %s of %s is NOT NULL, and a row has no value for it%s",
		fmt.Sprintf(form, cmp.Or(first.File, file), first.Line), cluster.ErrConstraint, name, table, cause)
}

// noOffset is the Offset of a place in Parquet or Arrow, whose Line is the number of a row.
const noOffset = -1

// nullCell is the first NULL of a chunk that its table refuses. The zero value stands for none.
type nullCell struct {
	column string
	row    int
}

// findNull returns the nullCell among the rows of a chunk, of which some are dropped.
func (c *columnCopy) findNull(arrays []*column.Array, dropped []int) (first nullCell) {
	for i, a := range arrays {
		if a.Valid == nil || !DestinationOf(c.w.Schema(), c.o.subset.column(i)).NotNull {
			continue
		}
		for row := 0; row < a.N && (first.column == "" || row < first.row); row++ {
			if !a.IsNull(row) {
				continue
			}
			if _, isDropped := slices.BinarySearch(dropped, row); !isDropped {
				first = nullCell{c.report.Fields[i].Name, row}
			}
		}
	}
	return first
}

// reportNull adds the first nullCell of all chunks to the report.
func (c *columnCopy) reportNull() {
	chunk := slices.IndexFunc(c.nulls, func(n nullCell) bool { return n.column != "" })
	if chunk < 0 {
		return
	}
	file, before := format.PlaceOf(c.r, chunk)
	null := c.nulls[chunk]
	c.report.SQL.AddNull(null.column, readoptions.Place{File: file, Line: before + int64(null.row) + 1, Offset: noOffset})
}
