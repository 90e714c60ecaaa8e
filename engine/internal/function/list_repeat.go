package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Repeat returns a value for each time that a row should appear. The number of times is an INT in
// the last column. INTERSECT ALL and EXCEPT ALL need it.
var Repeat = &Flat{Name: "repeat rows", Result: column.Bool, New: func(sqltype.Schema) FlatRun { return repeatRows }}

func repeatRows(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	var values vector.Vec
	rows := make([]int32, 0, vector.Size)
	flush := func() error {
		values.Reset(column.Bool, len(rows))
		err := push(rows, &values)
		rows = rows[:0]
		if err == nil && b.Stop != nil {
			err = b.Stop()
		}
		return err
	}
	for row, times := range b.Col(b.Width() - 1).Int[:b.Len()] {
		for range times {
			if rows = append(rows, int32(row)); len(rows) == vector.Size {
				if err := flush(); err != nil {
					return err
				}
			}
		}
	}
	if len(rows) == 0 {
		return nil
	}
	return flush()
}
