package sqltest

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/internal/vector"
)

type event struct {
	ID    int64
	Name  string
	Price *float64
	At    time.Time
}

const events = `SELECT i AS id, 'name ' || i % 100 AS name, NULLIF(i % 10, 0) / 4 AS price,
	TIMESTAMP '2024-01-01' + INTERVAL (i) SECOND AS at FROM GENERATE_SERIES(1, ?) AS s(i)`

func withEvents(t testing.TB, n int) *engine.Engine {
	e := enginetest.OpenEngine(t, engine.Options{Threads: 2})
	enginetest.RowsOf(t, e, "CREATE TABLE events AS "+events, n)
	return e
}

// eventReaders read all events, and return their number.
var eventReaders = map[string]func(*engine.Rows, error) int{
	"Collect": func(rows *engine.Rows, err error) int {
		all, _ := engine.Collect[event](rows, err)
		return len(all)
	},
	"Stream": func(rows *engine.Rows, err error) (n int) {
		for e := range engine.Stream[event](rows, err) {
			n = int(e.ID)
		}
		return n
	},
}

func TestReadingStructsAllocatesNothingForARow(t *testing.T) {
	const n = 50_000
	e := withEvents(t, n)
	for name, read := range eventReaders {
		var got int
		allocations := testing.AllocsPerRun(1, func() { got = read(e.Query(t.Context(), "FROM events")) })
		if got != n || allocations > n/20 {
			t.Errorf("%s: %v allocations for %d of %d rows", name, allocations, got, n)
		}
	}
}

func TestAStreamNeedsConstantMemory(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Threads: 1})
	type wide struct {
		I       int
		Padding [100]byte
	}
	const step = 1_000_000
	var heaps []int64
	for row, err := range engine.Stream[wide](e.Query(t.Context(), "FROM GENERATE_SERIES(1, ?) AS s(i)", 1<<34)) {
		if err != nil {
			t.Fatal(err)
		}
		if row.I%step == 0 {
			var m runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&m)
			heaps = append(heaps, int64(m.HeapAlloc))
		}
		if row.I == 5*step {
			break
		}
	}
	if heaps[4]-heaps[0] > 16*step { // half of what the INTs alone would take
		t.Errorf("the heap grows: %v", heaps)
	}
	if used := enginetest.MemoryUsed(e); used != 0 {
		t.Errorf("the query has %d bytes after the break", used)
	}
}

func TestAStreamEndsWithItsFirstError(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	type base struct{ A int8 }
	type row struct {
		*base
		SmallB int8
	}
	for query, want := range map[string]string{
		"SELECT i a, i + 1 small_b FROM GENERATE_SERIES(125, 130) s(i)": "125 126 collect row 3: " +
			"field SmallB, column small_b: INT 128 does not fit int8",
		"SELECT 1 a, 2 c": "collect rows: *sqltest.row has no field for column c",
		"FROM nothing":    "nothing",
	} {
		got := ""
		for r, err := range engine.Stream[*row](e.Query(t.Context(), query)) {
			if err != nil {
				got += err.Error()
			} else {
				got += fmt.Sprint(r.A, " ")
			}
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", query, got, want)
		}
	}
}

func TestStreamedValuesCanBeKept(t *testing.T) {
	e := withEvents(t, 3*vector.Size)
	var kept []event
	for row := range engine.Stream[event](e.Query(t.Context(), "FROM events")) {
		kept = append(kept, row)
	}
	if all, err := engine.Collect[event](e.Query(t.Context(), "FROM events")); !reflect.DeepEqual(kept, all) {
		t.Errorf("Stream and Collect differ: error %v", err)
	}
}

func BenchmarkReadStructs(b *testing.B) {
	e := withEvents(b, 5_000_000)
	for name, read := range eventReaders {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				read(e.Query(b.Context(), "FROM events"))
			}
		})
	}
}
