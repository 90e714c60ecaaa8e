package sor

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// The fields of CSV, SoR and sheets fill the Columns by position. The names in a header are checked
// against them, and bring the later files of an input into the order of the first.

// filledColumns returns the names of the Columns that the fields of a row fill.
func (o *Options) filledColumns() (names []string) {
	for _, c := range o.Columns {
		if c.Name == "" || c.Name != o.FileColumn {
			names = append(names, c.Name)
		}
	}
	return names
}

// checkHeader returns an error, or adds a warning, if the header contradicts the Columns.
func (rd *reader) checkHeader() error {
	l, columns := rd.layout, rd.o.filledColumns()
	if l.Format == JSON || l.Names == nil || matching.InPlace(columns, l.Names) {
		return nil
	}
	if see := rd.o.SQL.Hooks.Header; see != nil {
		if err := see(l.Names, columns); err != nil {
			return err
		}
	}
	doubts, err := rd.o.checkOrder(l)
	if j := rd.in.joined; j != nil && len(j.files) > 1 && doubts != nil {
		doubts[0] = rd.in.name + ": " + doubts[0]
	}
	l.Doubts = append(l.Doubts, doubts...)
	return err
}

// checkOrder returns an error or a warning if a header has a column at another position. Only what
// the manual calls an error is one: programs may count on other files being read by position.
func (o *Options) checkOrder(l *Layout) (doubts []string, _ error) {
	c := matching.FindConflict(o.filledColumns(), l.Names)
	if c == nil {
		return nil, nil
	}
	appends, byName := o.SQL.Casts.Into.Exists(), ""
	if appends && c.HasOnlyColumns() && l.Lines == int64(o.CSV.Skip)+1 { // by_name knows no titles
		byName = ", and so does the option by_name without a list"
	}
	isRefused := c.IsExact() || appends && c.HasSameNames()
	switch {
	case o.InOrder && isRefused:
		return nil, fmt.Errorf("%w%s", c, byName)
	case o.SQL.Hooks.NewFit == nil, o.SQL.Names != nil: // the caller replaces the names
		return nil, nil
	}
	return []string{c.Warning() + byName}, nil
}

// orderOf returns the position in a later file of each column of the first, or nil if their names
// differ. A file that has the names of a table's columns in their places keeps its order.
func (o *Options) orderOf(first, later []string) []int {
	isLoad := o.SQL.Casts.Into != readoptions.Query
	if isLoad && len(first) == len(later) && matching.InPlace(o.filledColumns(), later) {
		first = later
	}
	return matching.Permutation(first, later)
}

// keepsOrder reports whether a later file has the columns of the first, in the same order.
func (o *Options) keepsOrder(first, later []string) bool {
	order := o.orderOf(first, later)
	return order != nil && slices.IsSorted(order)
}
