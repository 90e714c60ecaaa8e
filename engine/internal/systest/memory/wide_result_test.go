package memory

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// A batch of these rows takes about half of the budget, and the sort still counts them.
func TestWideRowsLeaveASortInSmallerBatches(t *testing.T) {
	count := testsize.Of(8000, 20_000, 40_000)
	e := OpenEngine(t, Options{Threads: 2, Memory: 16 << 20})
	spills := CountSpills(t, e)
	RowsOf(t, e, "CREATE TABLE t AS SELECT i, 'a text in row ' || i || ', some bytes long' AS text FROM range(?) r(i)", count)
	rows, err := e.Query(t.Context(), "SELECT i, REPEAT(text, 100) s FROM t ORDER BY s")
	if err != nil {
		t.Fatal(err)
	}
	n, last := 0, ""
	for ; rows.Next(); n++ {
		var i int
		var s string
		if err := rows.Scan(&i, &s); err != nil || s <= last {
			t.Fatalf("row %d is out of order: %v", n, err)
		}
		last = s
	}
	if err := rows.Close(); err != nil || n != count {
		t.Errorf("%d rows, %v", n, err)
	}
	if spills.Load() == 0 {
		t.Error("the sort did not use the disk")
	}
}
