package engine_test

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

// A batch of these rows takes about half of the budget, and the sort still counts them.
func TestWideRowsLeaveASortInSmallerBatches(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2, Memory: 16 << 20})
	RowsOf(t, e, "CREATE TABLE t AS SELECT i, 'a text in row ' || i || ', some bytes long' AS text FROM range(40000) r(i)")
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
	if err := rows.Close(); err != nil || n != 40000 {
		t.Errorf("%d rows, %v", n, err)
	}
}
