package engine_test

import (
	"math"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestRangeOfADataFrameMayOverflow(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 1})
	QueryAll(t, e, "CREATE TABLE t AS FROM UNNEST([-9, 9]) i")
	for _, order := range []Order{Asc(Col("i")), Desc(Col("i"))} {
		w := PartitionBy().OrderBy(order).Range(-math.MaxInt64+1, math.MaxInt64-1)
		rows, err := e.Table("t").Over(w, Count()).Collect(t.Context())
		if _, got := ReadAll(t, rows, err); got[0][1].Int != 2 || got[1][1].Int != 2 {
			t.Errorf("%v, want frames of 2 rows", got)
		}
	}
}
