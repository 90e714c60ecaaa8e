package memory

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestMemoryBudget(t *testing.T) {
	e := OpenEngine(t, Options{TempLimit: -1, Threads: 2, Memory: 1 << 19})
	table := RandomTable(NewRand(8), 60000)
	LoadTable(t, e, "t", WriteSoR(t, table), table.Columns)
	for _, stmt := range []string{
		"SELECT * FROM t ORDER BY w, x",
		"SELECT row, COUNT(*), SUM(w), MIN(x), MAX(w) FROM t GROUP BY row",
		"SELECT DISTINCT -row, w, x FROM t", // ranges of a clustered key would fit
		"SELECT COUNT(DISTINCT row + w) FROM t",
		"SELECT a, MEDIAN(w), QUANTILE(x, 0.1) FROM t GROUP BY a",
		"SELECT GROUP_CONCAT(u, u, u, u, u, u, u, u) FROM t",
		"CREATE TABLE x AS SELECT * FROM t ORDER BY w",
	} {
		rows, err := e.Query(t.Context(), stmt)
		if err == nil {
			for rows.Next() {
			}
			err = rows.Close()
		}
		var full *exec.ErrMemory
		if !errors.As(err, &full) || !strings.Contains(err.Error(), "budget") {
			t.Errorf("%s: %v", stmt, err)
		}
		if n := MemoryUsed(e); n != 0 {
			t.Errorf("%s: %d bytes are still taken", stmt, n)
		}
		if _, got := QueryAll(t, e, "SELECT COUNT(*) FROM t"); got[0][0].Int != 60000 {
			t.Errorf("after %s: %v", stmt, got)
		}
	}
}

// Keeping the first rows takes memory for them alone, however many rows displace others.
func TestTopRowsTakeLittleMemory(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2, Memory: 4 << 20})
	table := Table{Columns: []Column{{Name: "n", Type: Int}}}
	for i := range 400_000 {
		table.Rows = append(table.Rows, []Value{{Type: Int, Valid: true, Int: int64(i)}})
	}
	LoadTable(t, e, "t", WriteSoR(t, table), table.Columns)
	if _, got := QueryAll(t, e, "SELECT n FROM t ORDER BY n DESC LIMIT 2 OFFSET 1"); len(got) != 2 || got[0][0].Int != 399_998 {
		t.Errorf("%v", got)
	}
}

// Long strings on their way to the reader wait for those before them.
func TestLongStringsStreamInBoundedMemory(t *testing.T) {
	e := Large(t, 20000, Options{Threads: 2, Memory: 1 << 20})
	rows, err := e.Query(t.Context(), "SELECT REPEAT('0123456789abcdef', 3000 + row % 2) FROM t")
	if err != nil {
		t.Fatal(err)
	}
	if !rows.Next() {
		t.Fatal(rows.Err())
	}
	time.Sleep(2 * time.Second) // the reader is slow
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if held := m.HeapAlloc >> 20; held > 600 {
		t.Errorf("%d MB are held", held)
	}
	n := 1
	for ; n < 500 && rows.Next(); n++ {
	}
	if err := rows.Close(); err != nil || n != 500 {
		t.Fatal(n, err)
	}
}

// A join that needs more than the budget fails, gives all back, and leaves room for others. These
// take up to 3 MB, and an eighth of the budget is left to them.
func TestOthersRunBesideAJoinThatNeedsTooMuchMemory(t *testing.T) {
	t.Parallel()
	e := Large(t, 60_000, Options{TempLimit: -1, Threads: 2, Memory: 40 << 20})
	used := MemoryUsed(e)
	failed := make(chan error, 1)
	for range testsize.Of(1, 2, 5) {
		go func() {
			_, err := e.Exec(t.Context(), "SELECT COUNT(*) FROM t a JOIN t b ON REPEAT(a.text, 20) = REPEAT(b.text, 20)")
			failed <- err
		}()
		for running := true; running; {
			for _, small := range []string{
				"SELECT row % 10 k, COUNT(*), MAX(text) FROM t GROUP BY k",
				"SELECT a.row FROM t a JOIN t b ON a.row = b.row AND b.row < 1000 ORDER BY a.text LIMIT 10",
			} {
				if _, err := e.Exec(t.Context(), small); err != nil {
					t.Fatalf("%s: %v", small, err)
				}
			}
			select {
			case err := <-failed:
				if !errors.Is(err, ErrOutOfMemory) || !strings.Contains(err.Error(), "out of memory: a join needs") {
					t.Errorf("the join: %v", err)
				}
				running = false
			default:
			}
		}
	}
	if now := MemoryUsed(e); now != used {
		t.Errorf("%d bytes are taken, %d were", now, used)
	}
}
