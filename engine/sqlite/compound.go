package sqlite

import (
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
)

// recursiveRows is how many rows decide the types of a recursive view, which may be endless.
const recursiveRows = 10_000

// rowsToCheck returns how many rows of a query may contradict its declared types: all, as -1, if it
// has a compound SELECT. Only its plan tells that, since the SELECT may be in any view below it.
func (c *catalog) rowsToCheck(query string) (limit int64, err error) {
	err = c.each("EXPLAIN QUERY PLAN "+query, func(row *sqlite3.Stmt) bool {
		switch operator, _, _ := strings.Cut(row.ColumnText(3), " "); operator {
		case "COMPOUND", "MERGE":
			limit = -1
		case "RECURSIVE":
			limit = recursiveRows
		}
		return limit != recursiveRows
	})
	return limit, err
}

// widenTypes gives the BOOL and INT columns of a compound view types that hold all their numbers.
// SQLite declares them as just one of its SELECTs has them.
func (t *table) widenTypes() error {
	var cols []int
	for i, a := range t.columns {
		if !a.inferred && (a.typ.Storage == column.Bool || a.typ.Is(intType)) {
			cols = append(cols, i)
		}
	}
	if cols == nil || t.stored {
		return nil
	}
	limit, err := t.catalog.rowsToCheck(t.query(foreign.Request{Cols: cols, Limit: -1}))
	if err != nil || limit == 0 {
		return err
	}
	return t.catalog.each(t.query(foreign.Request{Cols: cols, Limit: limit}), func(row *sqlite3.Stmt) (more bool) {
		for i, col := range cols {
			a := &t.columns[col]
			switch class := row.ColumnType(i); {
			case class == sqlite3.FLOAT && !isInt(row.ColumnFloat(i)):
				a.typ = floatType
			case class <= sqlite3.FLOAT && a.typ.Storage == column.Bool && uint64(row.ColumnInt64(i)) > 1:
				a.typ = intType
			}
			more = more || !a.typ.Is(floatType)
		}
		return more
	})
}
