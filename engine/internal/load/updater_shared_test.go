package load_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withUpdatedTable gives the same table t to a new engine without a cluster, and to some nodes. A
// chunk gets a patch from four updated rows on. The chunks are too few for compaction to merge.
func withUpdatedTable(t testing.TB, nodes []*Engine) (one *Engine) {
	old := load.MinPatchRows
	load.MinPatchRows = 4
	t.Cleanup(func() { load.MinPatchRows = old })
	one = OpenEngine(t, Options{Threads: 1})
	for _, e := range append([]*Engine{one}, nodes...) {
		Core(e).ChunkRows = 20
	}
	resetUpdatedTable(t, one, nodes[0])
	return one
}

func resetUpdatedTable(t testing.TB, engines ...*Engine) {
	for _, e := range engines {
		RowsOf(t, e, "DROP TABLE IF EXISTS t")
		RowsOf(t, e, `CREATE TABLE t AS SELECT k, NULLIF(k % 7, 0) n, 'w' || k % 5 word, (k / 4)::DECIMAL(9, 2) price,
			DATE '2024-01-01' + k AS day, {kind: 'k' || k % 4, year: k} car,
			SHA256(k::TEXT) || SHA256('a' || k) || SHA256('b' || k) || SHA256('c' || k) wide FROM RANGE(200) r(k)`)
	}
}

// watchUpdates calls f before each block with which e answers the request for an update. at has
// the numbers of the section and of the block in it.
func watchUpdates(e *Engine, f func(request []byte, at string) error) {
	serve := Handlers(e)["update"]
	Core(e).Node.Handle("update", func(ctx context.Context, request []byte, out func([]byte) error) error {
		section, block := 0, 0
		return serve(ctx, request, func(b []byte) error {
			block++
			if string(b) == "\x01" {
				section, block = section+1, 0
			}
			if err := f(request, fmt.Sprint(section, ".", block)); err != nil {
				return err
			}
			return out(b)
		})
	})
}

// Other nodes must take part in the statements with a +, and not in those with a -. Those with a !
// must fail.
var sharedUpdates = [][]string{
	{"+UPDATE t SET n = n + 1", "+UPDATE t SET word = UPPER(word) WHERE k % 3 > 0", "-UPDATE t SET n = 0 WHERE k = 7"},
	{"+UPDATE t SET n = -1 WHERE k % 19 = 0"},
	{"+UPDATE t SET word = 'x' || k WHERE k % 100 < 20 OR k % 9 = 0"},
	{"+UPDATE t SET wide = REVERSE(wide), n = 1 WHERE k % 4 > 0"},
	{"+UPDATE t SET wide = word WHERE k % 9 < 2"},
	{"+UPDATE t SET price = k / 3", "+UPDATE t SET day = 'soon' || k WHERE k > 50", "+UPDATE t SET n = word::INT"},
	{"+UPDATE t SET price = k / 7, day = 'late' || k, wide = ''", "+UPDATE t SET wide = NULL, word = NULL"},
	{"+UPDATE t SET car = {kind: word, year: k / 2, new: TRUE} WHERE k >= 30", "SELECT MAX(car.kind) FROM t"},
	{"DELETE FROM t WHERE k % 5 = 0", "ALTER TABLE t ADD x INT DEFAULT 3", "+UPDATE t SET x = n WHERE k % 2 = 0"},
	{"+UPDATE t SET word = s.word FROM t s WHERE s.k = 199 - t.k", "!UPDATE t SET n = 1 FROM t s WHERE s.k // 2 = t.k",
		"!UPDATE t SET wide = '' FROM t s WHERE s.k % 199 = t.k"},
	{"!UPDATE t SET n = 9223372036854775807 + (k = 150)::INT", "-UPDATE t SET n = 2 RETURNING k"},
	{"CREATE SEQUENCE s", "-UPDATE t SET n = SIGN(NEXTVAL('s'))", "UPDATE t SET n = 0 ORDER BY wide LIMIT 100"},
	{"BEGIN", "+UPDATE t SET n = 5", "SAVEPOINT a", "UPDATE t SET wide = word", "ROLLBACK TO a",
		"UPDATE t SET n = n + k WHERE k % 2 = 0", "COMMIT", "BEGIN", "+UPDATE t SET wide = ''", "ROLLBACK"},
	{"ALTER TABLE t SET (history = '1 day')", "+UPDATE t SET n = 5", "+UPDATE t SET wide = word"},
	{"SET strict = true", "ALTER TABLE t ADD PRIMARY KEY (k)", "ALTER TABLE t ADD CHECK (n <> 133)",
		"ALTER TABLE t ALTER word SET NOT NULL", "!UPDATE t SET n = k", "!UPDATE t SET word = NULLIF(word, 'w3')",
		"!UPDATE t SET k = k % 199", "+UPDATE t SET n = -k", "+UPDATE t SET k = k + 1"},
}

func TestNodesUpdateTogetherWhatOneUpdatesAlone(t *testing.T) {
	for seed := range testsize.Of[uint64](2, 3, 6) {
		var nodes []*Engine
		if seed == 1 {
			nodes, _ = directories(t, 3)
			Core(nodes[1]).Trial.Spill = 1 // its chunks wait on disk
		} else {
			nodes = OpenNodes(t, 3+int(seed%3), 2, Options{Threads: 1})
		}
		one := withUpdatedTable(t, nodes)
		var answered atomic.Bool
		for _, e := range nodes {
			watchUpdates(e, func([]byte, string) error { answered.Store(true); return nil })
		}
		for i, script := range sharedUpdates {
			if seed > 0 && !InShare(i+int(seed), 3, 2) {
				continue
			}
			e := nodes[i%len(nodes)]
			Core(e).Force = seed * uint64(i+1)
			resetUpdatedTable(t, one, e)
			many, alone := sessionOf(t, e), sessionOf(t, one)
			for _, line := range script {
				stmt := strings.TrimLeft(line, "+-!")
				answered.Store(false)
				got, want := Text(t, many, stmt, false), Text(t, alone, stmt, false)
				if got != want || strings.HasPrefix(got, "error") != (line[0] == '!') {
					t.Errorf("seed %d: %s gives\n%.500s\nwant\n%.500s", seed, stmt, got, want)
				}
				isMarked := line[0] == '+' || line[0] == '-'
				if seed == 0 && isMarked && answered.Load() != (line[0] == '+') {
					t.Errorf("%s: other nodes have taken part: %v", line, answered.Load())
				}
				// Compaction changes the chunks at any time, and so which rows later updates move.
				sorts := line != script[0]
				if got, want := Text(t, many, "FROM t", sorts), Text(t, alone, "FROM t", sorts); got != want {
					t.Errorf("seed %d: %s leaves\n%.900s\nwant\n%.900s", seed, stmt, got, want)
				}
			}
		}
	}
}

func sessionOf(t *testing.T, e *Engine) Querier {
	s, err := NewSession(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func TestAnUpdateStartsAgainIfAHolderFails(t *testing.T) {
	const patches = "UPDATE t SET word = word || 'x' WHERE k % 40 < 21"
	for _, c := range []struct {
		stmt    string
		failure error
		at      string
	}{
		{patches, cluster.ErrUnavailable, "0.1"},
		{patches, cluster.ErrUnavailable, "1.1"},
		{patches, cluster.ErrUnavailable, "2.3"}, // the patches are stored
		{patches, syscall.ENOSPC, "2.1"},
		{"UPDATE t SET wide = wide || 'x'", cluster.ErrUnavailable, "1.2"},
	} {
		nodes, mesh := OpenMesh(t, 4, 2, Options{Threads: 1})
		one := withUpdatedTable(t, nodes)
		var failed atomic.Bool
		for _, e := range nodes[1:] {
			if Core(e).Node.LogStatus().Role == cluster.RoleLeader { // it has the lock of the table
				continue
			}
			watchUpdates(e, func(_ []byte, at string) error {
				if at != c.at || failed.Swap(true) {
					return nil
				} else if c.failure == cluster.ErrUnavailable {
					mesh.Kill(Core(e).Node.ID())
				}
				return c.failure
			})
		}
		for _, stmt := range []string{c.stmt, "FROM t"} {
			if got, want := Text(t, nodes[0], stmt, false), Text(t, one, stmt, false); got != want || !failed.Load() {
				t.Errorf("%v, failed %v: %s gives\n%.500s\nwant\n%.500s", c, failed.Load(), stmt, got, want)
			}
		}
	}
}

func FuzzRequestOfUpdate(f *testing.F) {
	nodes := OpenNodes(f, 2, 1, Options{Threads: 1})
	withUpdatedTable(f, nodes)
	watchUpdates(nodes[1], func(request []byte, at string) error {
		if at == "0.1" {
			f.Add(request)
		}
		return nil
	})
	RowsOf(f, nodes[0], "UPDATE t SET n = 1")
	f.Fuzz(func(t *testing.T, request []byte) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		err := Handlers(nodes[1])["update"](ctx, request, func([]byte) error { return nil })
		if err == nil || strings.Contains(err.Error(), "panic") {
			t.Error(err)
		}
	})
}
