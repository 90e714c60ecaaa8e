package lostrows

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// ErrAll means that nothing but the name is left of a table.
var ErrAll = errors.New("its definition and all its rows are lost: drop it, and restore it from a backup")

// Count is the number of rows that a table has lost.
type Count struct {
	Rows int64
	More bool // there may be further ones, whose number was lost with them
}

// Any reports whether rows may be lost.
func (c Count) Any() bool { return c.Rows > 0 || c.More }

// String returns a text such as "3 rows".
func (c Count) String() string {
	known := fmt.Sprint(c.Rows, " rows")
	if c.Rows == 1 {
		known = "1 row"
	}
	switch {
	case !c.More:
		return known
	case c.Rows == 0:
		return "an unknown number of rows"
	}
	return "at least " + known
}

// Advice says what to do if no live node has some rows of the table with a stored name.
func Advice(table string) string {
	return "start the missing nodes, or if they are lost for good, " + Remedy(table)
}

// Remedy is Advice for rows that are lost for good.
func Remedy(table string) string {
	if !names.Table.Has(table) {
		return "restore a backup"
	}
	return "restore the table or run ALTER TABLE " + names.Quote(table, sqltext.QuoteName) + " FORGET LOST ROWS"
}
