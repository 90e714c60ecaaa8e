package columnfile_test

import (
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/sor"
)

func TestOnlyStringsThatRepeatShareADictionary(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f.parquet")
	RowsOf(t, OpenEngine(t, engine.Options{}), `COPY (SELECT 'a' || i % 20000, 'b' || i FROM RANGE(300000) i) TO '`+file+`'`)
	f, err := columnfile.Open(t.Context(), input.Found(file, nil), exec.NewMemory(1<<30))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	for col, shares := range []bool{true, false} {
		var dicts []*column.Dict
		for chunk, first := 0, 0; chunk < f.Chunks(); chunk++ {
			a, err := f.Column(t.Context(), chunk, col)
			if want := []string{fmt.Sprint("a", (first+7)%20000), fmt.Sprint("b", first+7)}[col]; err != nil || a.Value(7).Str != want {
				t.Fatalf("chunk %d does not have %s, %v", chunk, want, err)
			}
			dicts, first = append(dicts, a.Dict), first+a.N
		}
		if (dicts[0] != nil) != shares || shares && dicts[0] != dicts[1] {
			t.Errorf("column %d has the dictionaries %p and %p", col, dicts[0], dicts[1])
		}
	}
}

func TestAnIdleEngineCachesColumnsThatWereReadInPart(t *testing.T) {
	t.Parallel()
	const rows = 50_000
	file, e := filepath.Join(t.TempDir(), "f.parquet"), OpenEngine(t, engine.Options{})
	RowsOf(t, e, fmt.Sprintf(`COPY (SELECT i %% 100 AS k, i * 0.5 AS x FROM RANGE(%d) i) TO '%s'`, rows, file))
	WaitFor(t, func() bool { stamp, err := sor.StampOf(file); return err == nil && stamp.Settled() })
	query := "SELECT SUM(x) FROM '" + file + "' WHERE k = 0"
	first := Text(t, e, query, false)
	WaitFor(t, func() bool { used, _ := e.MemoryUsed(); return used > 8*rows })
	if second := Text(t, e, query, false); second != first {
		t.Errorf("%s, and then %s", first, second)
	}
}

func TestCopiedColumnsAreCachedTheSecondTime(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f.parquet")
	RowsOf(t, OpenEngine(t, engine.Options{}), `COPY (SELECT i FROM RANGE(100) i) TO '`+file+`'`)
	f, err := columnfile.Open(t.Context(), input.Found(file, nil), exec.NewMemory(1<<30))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	for _, want := range []bool{false, true} {
		if _, err := f.Column(columnfile.Copying(t.Context()), 0, 0); err != nil || f.Cached(0, 0) != want {
			t.Errorf("cached is not %v, %v", want, err)
		}
	}
}

func TestALargeFileIsCachedWhenItIsReadAgainAndFindsRoom(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f.parquet")
	RowsOf(t, OpenEngine(t, engine.Options{}), `COPY (SELECT i % 3 FROM RANGE(1100000) i) TO '`+file+`'`)
	const limit = 1 << 30
	memory := exec.NewMemory(limit)
	f, err := columnfile.Open(t.Context(), input.Found(file, nil), memory)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	f.Incomplete = new(atomic.Bool)
	read := func(chunk int, cached ...bool) {
		t.Helper()
		for i, want := range cached {
			if _, err := f.Column(t.Context(), chunk, 0); err != nil || f.Cached(chunk, 0) != want {
				t.Fatalf("after read %d of chunk %d, cached is not %v, %v", i+1, chunk, want, err)
			}
		}
	}
	read(0, false, true)
	read(1, false)
	f.Complete(t.Context())
	if !f.Cached(1, 0) || f.Cached(2, 0) {
		t.Error("an idle engine caches other chunks than those that were read")
	}
	others := limit - memory.Used()
	if err := memory.Grow(others, "other files"); err != nil {
		t.Fatal(err)
	}
	f.EvictUnused = func(time.Time) bool { return false }
	read(2, false, false, false, false)
	f.EvictUnused = func(time.Time) bool { memory.Shrink(others); return true }
	read(2, false, false, false, true)
}
