package memory

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withKeys opens an engine with table k. Each id is there once, and each of far and word twice.
func withKeys(t *testing.T, rows, threads int) *Engine {
	e := OpenEngine(t, Options{Threads: threads, Memory: 1 << 30})
	Core(e).ChunkRows = max(rows/24, 1)
	RunAll(t, e, regexp.MustCompile(`\bN\b`).ReplaceAllString(`CREATE TABLE k AS SELECT i AS id, i * 48271 % (N // 2) * 1000003 AS far, i % 7 AS few,
		NULLIF(i * 7919 % N, 5) AS mixed, 'the word of row ' || NULLIF(i * 48271 % (N // 2), 9) AS word FROM RANGE(N) r(i)`,
		fmt.Sprint(rows)))
	return e
}

// seenRows counts the rows that the SQL function SEEN has passed on.
var seenRows atomic.Int64

var _ = RegisterFunc1("seen", func(x int64) int64 {
	seenRows.Add(1)
	return x
})

var toDisk = regexp.MustCompile(`([0-9.]+) MB to disk`)

// spilledMB returns what the operators of a plan have written.
func spilledMB(plan string) (all float64) {
	for _, m := range toDisk.FindAllStringSubmatch(plan, -1) {
		mb, _ := strconv.ParseFloat(m[1], 64)
		all += mb
	}
	return all
}

func TestOperatorsKeepWhatFitsAndReadTheirInputOnce(t *testing.T) {
	t.Parallel()
	const rows = 400_000
	e := withKeys(t, rows, 2)
	for _, c := range []struct{ memory, query string }{
		{"16MB", "SELECT COUNT(*), SUM(n * s), MAX(far) FROM (SELECT far, few, COUNT(*) n, SUM(SEEN(id)) s, MAX(id) FROM k GROUP BY 1, 2)"},
		{"16MB", "SELECT COUNT(*), SUM(n * s), MAX(w) FROM (SELECT word || '.' w, COUNT(*) n, SUM(SEEN(id)) s FROM k GROUP BY 1)"},
		{"20MB", "SELECT COUNT(*), SUM(a.x * b.few) FROM (SELECT far, few, SEEN(id) x FROM k) a JOIN (SELECT far, few, ABS(id) x FROM k) b " +
			"ON a.far = b.far AND a.x <= b.x"},
	} {
		Core(e).Trial = exec.Trial{}
		want := Text(t, e, c.query, false)
		RunAll(t, e, "SET memory_limit = '"+c.memory+"'")
		seenRows.Store(0)
		if got := Text(t, e, c.query, false); got != want || strings.Contains(got, "error") {
			t.Errorf("%s\n%s\nwant %s", c.query, got, want)
		}
		if seen := seenRows.Load(); seen != rows {
			t.Errorf("%d rows were read for\n%s", seen, Text(t, e, "EXPLAIN ANALYZE "+c.query, false))
		}
		some := spilledMB(Text(t, e, "EXPLAIN ANALYZE "+c.query, false))
		Core(e).Trial = exec.Trial{Spill: 1}
		if all := spilledMB(Text(t, e, "EXPLAIN ANALYZE "+c.query, false)); some == 0 || some > 2*all {
			t.Errorf("%s writes %.1f MB, and %.1f MB with all its rows", c.query, some, all)
		}
		RunAll(t, e, "RESET memory_limit")
	}
}

func TestAnOperatorThatSpillsLeavesRoomForOneThatCannot(t *testing.T) {
	t.Parallel()
	const groups = "SELECT i * 48271 % 500009 * 1000003 k, COUNT(*) n, MIN(i) a, MAX(i) b FROM RANGE(500000) r(i) GROUP BY 1"
	RunAll(t, OpenEngine(t, Options{Threads: 2, Memory: 18 << 20}), "CREATE TABLE u AS "+groups)
	RunAll(t, OpenEngine(t, Options{Threads: 2, Memory: 18 << 20}), "SELECT LEN(LIST(k)) FROM ("+groups+") WHERE (a + b) % 3 = n")
}

func TestGroupsAreSpilledRatherThanRows(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 1})
	const q = `SELECT COUNT(*), SUM(a * n), SUM(b), SUM(c) FROM (SELECT i * 48271 % 250007 * 1000003 k, COUNT(*) n,
		SUM(i) a, MIN(i) b, MAX(i) c FROM RANGE(3000000) r(i) GROUP BY 1)`
	want := Text(t, e, q, false)
	RunAll(t, e, "SET memory_limit = '72MB'")
	if got := Text(t, e, q, false); got != want || strings.Contains(got, "error") {
		t.Errorf("got %s, want %s", got, want)
	}
	const groupsMB = 250007 * 40 / 1e6 // the rows would take twelve times as much
	if plan := Text(t, e, "EXPLAIN ANALYZE "+q, false); spilledMB(plan) > groupsMB {
		t.Error(plan)
	}
}

func TestGroupsOfAClusteredKeyAreHardlySpilled(t *testing.T) {
	t.Parallel()
	e := withKeys(t, 400_000, 2)
	const q = "SELECT COUNT(*), SUM(id * s % 1000) FROM (SELECT id, far, SUM(few) s, MAX(mixed) m FROM k GROUP BY 1, 2) WHERE m > 9"
	want := Text(t, e, q, false)
	RunAll(t, e, "SET memory_limit = '18MB'")
	if got := Text(t, e, q, false); got != want || strings.Contains(got, "error") {
		t.Errorf("got %s, want %s", got, want)
	}
	const groupsMB = 400_000 * 40 / 1e6 // the size of a range is an estimate, so a few may be written
	if plan := Text(t, e, "EXPLAIN ANALYZE "+q, false); spilledMB(plan) > groupsMB/5 {
		t.Error(plan)
	}
}

func TestCheapInputsAreReadAgainInsteadOfWritten(t *testing.T) {
	t.Parallel()
	e := withKeys(t, 300_000, 2)
	for _, q := range []string{
		"SELECT COUNT(*), SUM(a.few * b.mixed) FROM k a JOIN k b ON a.id = b.id AND a.far >= b.mixed",
		"SELECT COUNT(*), SUM(a.few * b.mixed) FROM k a FULL JOIN k b ON a.far = b.far AND a.id <> b.id",
		"SELECT id, far FROM k ORDER BY far DESC, few OFFSET 299990",
		"SELECT SUM(id * r) FROM (SELECT id, RANK() OVER (PARTITION BY far ORDER BY mixed) r FROM k)",
	} {
		want := Text(t, e, q, false)
		RunAll(t, e, "SET memory_limit = '12MB'")
		if got := Text(t, e, q, false); got != want || strings.Contains(got, "error") {
			t.Errorf("%s\n%s\nwant %s", q, got, want)
		}
		if plan := Text(t, e, "EXPLAIN ANALYZE "+q, false); !strings.Contains(plan, " passes") || spilledMB(plan) > 0 {
			t.Errorf("%s\n%s", q, plan)
		}
		RunAll(t, e, "RESET memory_limit")
	}
}

func TestGradualSpillingChangesNoAnswer(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	engines := []*Engine{withKeys(t, testsize.Of(3000, 20_000, 300_000), 1), withKeys(t, testsize.Of(3000, 20_000, 300_000), 4)}
	const side = "{k|(FROM k WHERE few < 5)|(FROM k WHERE id < 0)|(SELECT ABS(id) id, far, few, mixed, word FROM k)|(FROM k WHERE id > 2900)}"
	for i := range testsize.Of(12, 60, 150) {
		q := Choose(r, []string{
			"SELECT COUNT(*), SUM(n * n), SUM(s % 1000), COUNT(x) FROM (SELECT {far|word|CONCAT(word, few)|mixed * 1000003} x, {few|word|id % 2 = 0} y, " +
				"COUNT({*|DISTINCT few}) n, {SUM(id)|MAX(id)|LENGTH(MIN(word))|FIRST(id)|MEDIAN(id)::BIGINT} s FROM " + side + " GROUP BY 1, 2)",
			"SELECT COUNT(*), SUM(a.id % 1000 * b.few), COUNT(a.id), COUNT(b.word) FROM " + side + " a {|LEFT|RIGHT|FULL} JOIN " + side + " b ON " +
				"{a.id = b.id|a.id = b.mixed|a.mixed IS NOT DISTINCT FROM b.mixed|a.word = b.word|a.far = b.far AND a.few = b.few|a.id = b.id + 1000}",
			"SELECT COUNT(*), SUM(id) FROM " + side + " a WHERE {|few = 0 OR} {|NOT} {mixed IN (SELECT b.id FROM " + side + " b WHERE b.few <> a.few)|" +
				"EXISTS (FROM " + side + " b WHERE b.word = a.word AND b.id > a.id)}",
			"SELECT SUM(id * n % 1000) FROM (SELECT id, ROW_NUMBER() OVER () n FROM (FROM " + side + " ORDER BY {few|word DESC|mixed|few, far} {|OFFSET 7}))",
		}[i%4])
		trial := exec.Trial{Gradual: 1 << r.IntN(23)}
		checkOnDisk(t, engines[r.IntN(len(engines))], q, trial)
	}
}

func TestTroubleWithTheDiskEndsAnAggregate(t *testing.T) {
	t.Parallel()
	e := withKeys(t, 200_000, 2)
	Core(e).Trial.Gradual = 1
	before, dir := MemoryUsed(e), t.TempDir()
	for want, fault := range map[string]func(*os.File, int64) error{
		"no space left": func(*os.File, int64) error { return syscall.ENOSPC },
		"checksum":      func(f *os.File, at int64) error { _, err := f.WriteAt([]byte("damage"), at); return err },
	} {
		Core(e).Space.Create = func() (spool.Storage, error) {
			f, err := os.CreateTemp(dir, "")
			return failingDisk{f, fault}, err
		}
		for _, key := range []string{"far, mixed", "word || few"} {
			q := "SELECT MAX(a + b + c) FROM (SELECT SUM(id) a, MAX(id) b, MIN(far) c FROM k GROUP BY " + key + ")"
			if got := Text(t, e, q, false); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", key, got, want)
			}
			checkNothingLeft(t, e, before)
		}
	}
}
