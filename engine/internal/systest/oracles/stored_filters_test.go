package oracles

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tables/contract"
)

const traceChunks, traceChunkRows = 4, 4500

// traceIDs have the id of line i.
var traceIDs = map[string]string{
	"hex":    "MD5(i::VARCHAR)",
	"coded":  "MD5((i // 9)::VARCHAR)",
	"uuid":   "MD5((i // 2)::VARCHAR)::UUID",
	"bigint": "(i // 3 + 50000) * (i // 3) * 618041 % 2147483647 * 1000003",
}

// createTraces makes a table t(trace, i, …) of a first piece and a segment. Its FLOATs give the
// chunks the bytes of which a filter may take a part, since the messages are in a dictionary.
func createTraces(t *testing.T, e *Engine, id string) {
	const half = traceChunks / 2 * traceChunkRows
	for k, verb := range []string{"CREATE TABLE t AS", "INSERT INTO t"} {
		CreateOn(t, fmt.Sprintf(`%s SELECT IF(i %% 11 = 0, NULL, %s) AS trace, i, MD5('a' || i) || ' ' || MD5('b' || i) AS message,
			SIN(i) AS w, COS(i) AS x, SQRT(i) AS y, TAN(i) AS z
			FROM RANGE(%d, %d) r(i)`, verb, id, k*half, (k+1)*half), traceChunkRows, e)
	}
}

func traceOf(t *testing.T, e *Engine, line int) Value {
	return RowsOf(t, e, "SELECT trace FROM t WHERE i = ?", line)[0][0]
}

// skippedChunks returns the number of chunks that a search for a trace does not read.
func skippedChunks(t *testing.T, e *Engine, trace Value) (skipped int) {
	Uncache(e)
	table, err := Core(e).Node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	key := column.StringValue(trace.Str)
	if trace.Type != String {
		key = column.IntValue(trace.Int)
	}
	search := table.SearchKeys([]contract.KeyCondition{{Values: []column.Value{key}}})
	for chunk := range table.Chunks() {
		if search != nil && search.Probe(t.Context(), chunk) == contract.KeysAbsent {
			skipped++
		}
	}
	return skipped
}

// compareTraces compares searches with a full scan.
func compareTraces(t *testing.T, e *Engine) {
	t.Helper()
	a, b := traceOf(t, e, 1), traceOf(t, e, 14_001)
	var one, both [][]Value
	for _, row := range RowsOf(t, e, "SELECT trace, i FROM t ORDER BY i") {
		if row[0] == b {
			one = append(one, row[1:])
		}
		if row[0] == a || row[0] == b {
			both = append(both, row[1:])
		}
	}
	for query, want := range map[string][][]Value{
		fmt.Sprintf("SELECT i FROM t WHERE trace = %s ORDER BY i", Cell(b)):                       one,
		fmt.Sprintf("SELECT i FROM t WHERE trace IN (%s, NULL, %s) ORDER BY i", Cell(a), Cell(b)): both,
		joinOfTraces: both,
	} {
		if err := SameRows(RowsOf(t, e, query), want); err != nil {
			t.Errorf("%s: %v", query, err)
		}
	}
	for range 3 { // a cached plan becomes a lookup
		Uncache(e)
		if got := RowsOf(t, e, "SELECT i FROM t WHERE trace = "+Cell(b)); len(got) != len(one) {
			t.Errorf("got %v, want %v", got, one)
		}
	}
}

const joinOfTraces = "SELECT t.i FROM t JOIN t k USING (trace) WHERE k.i IN (1, 11, 14001) ORDER BY t.i"

// zeroFilters overwrites the filters in the packs of a directory.
func zeroFilters(t *testing.T, dir string) {
	packs, _ := filepath.Glob(filepath.Join(dir, "*.pack"))
	for _, pack := range packs {
		b, err := os.ReadFile(pack)
		for at := 0; at < len(b); at += column.FrameHeader {
			if frame, whole := column.FirstFrame(b[at:]); whole {
				filter, _ := column.ReadFrame(frame, column.KindValue)
				clear(filter)
			}
		}
		if err != nil || os.WriteFile(pack, b, 0o600) != nil {
			t.Fatal(pack, err)
		}
	}
}

func TestStoredFiltersFindIDs(t *testing.T) {
	for name, id := range traceIDs {
		t.Run(name, func(t *testing.T) {
			o := Options{Threads: 2, Dir: t.TempDir()}
			e := OpenEngine(t, o)
			createTraces(t, e, id)
			if plan := Text(t, e, "EXPLAIN ANALYZE "+joinOfTraces, false); !strings.Contains(plan, "narrowed by trace") {
				t.Errorf("the join passes on no keys:\n%s", plan)
			}
			check := func(after string, skips int) {
				if got := skippedChunks(t, e, traceOf(t, e, 14_001)); got != skips {
					t.Errorf("after %s, %d chunks are skipped, want %d", after, got, skips)
				}
				compareTraces(t, e)
			}
			restart := func(meanwhile func()) {
				if err := e.Close(); err != nil {
					t.Fatal(err)
				}
				meanwhile()
				e = OpenEngine(t, o)
			}
			restart(func() {})
			check("a restart", traceChunks-1)
			RunAll(t, e, "DELETE FROM t WHERE i % 1000 = 0")
			check("a deletion", traceChunks-1)
			RunAll(t, e, "UPDATE t SET trace = IF(trace IS NULL, NULL, "+strings.ReplaceAll(id, "(i", "((i + 90000)")+")")
			compareTraces(t, e)
			RunAll(t, e, "VACUUM")
			compareTraces(t, e)
			restart(func() { zeroFilters(t, o.Dir) })
			check("damage", 0)
		})
	}
}

func TestStoredFiltersAreOnEachReplica(t *testing.T) {
	for _, name := range []string{"coded", "uuid"} {
		nodes := OpenNodes(t, 3, 2, Options{Threads: 2, Memory: 256 << 20})
		createTraces(t, nodes[0], traceIDs[name])
		skipped := 0
		for _, e := range nodes {
			compareTraces(t, e)
			skipped += skippedChunks(t, e, traceOf(t, e, 14_001))
		}
		if skipped < 2*(traceChunks-1) {
			t.Errorf("%s: the nodes skip %d chunks", name, skipped)
		}
	}
}
