package load_test

import (
	"fmt"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAChunkOfSeveralBatchesIsConverted(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (i INT, m DECIMAL(9, 1), d DATE)")
	RowsOf(t, e, "INSERT INTO t SELECT range, range + 0.5, '2024-02-29 12:00:00' FROM range(5000)")
	if got := fmt.Sprint(RowsOf(t, e, "SELECT COUNT(*) FROM t WHERE m = i + 0.5 AND d = '2024-02-29'")); got != "[[5000]]" {
		t.Errorf("right rows: %s", got)
	}
}
