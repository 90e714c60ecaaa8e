package driver

import (
	"database/sql/driver"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// pqColumn converts JSON or nested values to the bytes that lib/pq returns for them. That needs an
// option, because database/sql does not tell a driver where a value goes: a json.RawMessage takes
// only a []byte, which an any or a Scanner would then get too.
type pqColumn struct {
	arrays *pgtype.Encoder // nil unless the column has lists
	list   vector.Vec
}

// pqColumns returns the columns with JSON or nested values, by their indexes.
func pqColumns(from *engine.Rows) map[int]*pqColumn {
	all := map[int]*pqColumn{}
	for i, c := range from.Columns() {
		switch t := sqltype.TypeOfColumn(from, i); {
		case t.IsList():
			var one sqltype.Schema
			one.Add(c.Name, t)
			all[i] = &pqColumn{arrays: pgtype.NewEncoder(one, nil)}
		case t.IsNested(), t.Of == column.JSON:
			all[i] = new(pqColumn)
		}
	}
	return all
}

func (c *pqColumn) convert(v engine.Value) (driver.Value, error) {
	switch {
	case !v.Valid:
		return nil, nil
	case c.arrays == nil:
		return []byte(v.Str), nil
	}
	c.list.Reset(column.String, 1)
	c.list.Set(0, column.StringValue(v.Str))
	text, _ := c.arrays.AppendValue(nil, vector.NewBatch(1, []*vector.Vec{&c.list}), 0, 0)
	if lost := c.arrays.Warnings(); lost != nil { // database/sql has no warnings
		return nil, fmt.Errorf("an array of PostgreSQL cannot hold the list: %s", lost[0])
	}
	return text, nil
}
