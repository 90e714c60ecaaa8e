package sqltest

import (
	"fmt"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestDeletingWholeChunksLeavesWhatAQueryDoes(t *testing.T) {
	r, e := NewRand(1), OpenEngine(t, Options{})
	Core(e).ChunkRows = 16
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, IF(i % 50 = 0, NULL, i) AS n, DATE '2024-01-01' + i AS day FROM RANGE(3000) AS r (i)")
	for range 60 {
		k := r.IntN(3000)
		cond := []string{fmt.Sprintf("i BETWEEN %d AND %[1]d + 60", k), fmt.Sprintf("NOT (n < %d OR n > %[1]d + 60)", k),
			fmt.Sprintf("day < DATE '2024-01-01' + %d", k/9), fmt.Sprintf("i > 2700 + %d AND i %% 3 = 0", k/10), "i % 41 = 0"}[r.IntN(5)]
		want := RowsOf(t, e, "SELECT COUNT(*) FILTER (WHERE "+cond+"), SUM(i) FILTER (WHERE ("+cond+") IS NOT TRUE) FROM t")
		done, err := e.Exec(t.Context(), "DELETE FROM t WHERE "+cond)
		if got := RowsOf(t, e, fmt.Sprintf("SELECT %d, SUM(i) FROM t", done.Rows)); err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%s: got %v, want %v: %v", cond, got, want, err)
		}
	}
}
