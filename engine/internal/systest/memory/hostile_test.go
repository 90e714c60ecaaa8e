package memory

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// heldWhile returns the most memory that was in use while f ran, as the garbage collector found it.
func heldWhile(f func()) uint64 {
	runtime.GC() // else it is what an earlier test held
	runtime.GC() // pools are emptied in two steps
	return watchHeap(f)
}

// watchHeap is heldWhile without collections before f, which take long if the heap is large.
func watchHeap(f func()) (most uint64) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	look := func() {
		metrics.Read(live)
		most = max(most, live[0].Value.Uint64())
	}
	done, gone := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(gone)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for {
			look()
			select {
			case <-tick.C:
			case <-done:
				return
			}
		}
	}()
	f()
	close(done)
	<-gone
	look()
	return most
}

const (
	smallBudget = 64 << 20
	mostHeld    = 8 * smallBudget
)

// many returns n expressions; format gets the number of each.
func many(n int, format string) string {
	var s []string
	for i := range n {
		s = append(s, fmt.Sprintf(format, i))
	}
	return strings.Join(s, ", ")
}

var inBraces = regexp.MustCompile(`\{\d+\}`)

// longStrings is a query that makes long strings. A quick run has shorter strings, and as much less
// memory. Their lengths stand in braces.
type longStrings struct {
	table tableSize
	query string
	fails bool
}

// tableSize has the rows of a table, and the budget of its engine in a long run.
type tableSize struct {
	rows   int
	budget int64
}

// Strings for all rows are about eleven times the budget. The large table has room for results with
// whole batches of them, and its batches are split before it refuses anything.
var (
	smallTable = tableSize{5000, smallBudget / 4}
	largeTable = tableSize{20000, smallBudget}
)

// Strings that functions make take memory on their way, and in constants.
func TestLongStringsStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{largeTable, "SELECT " + many(60, "REPEAT('a', {120000} + row %% (%d + 2))") + " FROM t LIMIT 100", false},
		{smallTable, "SELECT " + many(60, "MAX(LENGTH(REPEAT('a', {120000} + row %% (%d + 2))))") + " FROM t WHERE row < 25", false},
		{largeTable, "SELECT COUNT(*) FROM t WHERE row < 3000 AND REPEAT(text, {4000} + row % 2) LIKE '%b'", false},
		{smallTable, "SELECT SUBSTRING(REPEAT(text, {1000} + row % 2), 7, 3) s, row FROM t ORDER BY s, row", false},
		{smallTable, "SELECT SUBSTRING(REPEAT(text, {1000} + row % 2), 7, 3) s, COUNT(*) FROM t GROUP BY s", false},
		{smallTable, "SELECT COUNT(*) FROM t a JOIN t b ON a.row = b.row AND REPEAT(a.text, {30000} + a.row % 2) < REPEAT(b.text, {30000}) WHERE a.row < 200", false},
		{smallTable, "SELECT COUNT(*) FROM t a JOIN t b ON a.row = b.row AND LENGTH(REPEAT(a.text, {30000} + a.row % 2)) = LENGTH(REPEAT(b.text, {30000} + b.row % 2)) WHERE a.row < 200", false},
		{largeTable, "SELECT " + many(1000, "REPEAT('a', 16000000 - %d)"), true},
	})
}

func TestLongStringsInSortsStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{smallTable, "SELECT row FROM t ORDER BY REPEAT(text, {1000} + row % 2)", false},
	})
}

func TestLongStringsInResultsStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{largeTable, "SELECT row, REPEAT(text, {1000}) s FROM t ORDER BY s", false},
	})
}

func TestLongStringsInSetsStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{largeTable, "SELECT COUNT(*) FROM t WHERE text IN (SELECT REPEAT(text, {1000} + row % 2) FROM t)", false},
	})
}

func TestLongStringsInGroupsStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{smallTable, "SELECT GROUP_CONCAT(REPEAT(text, {1000} + row % 2)) FROM t", true},
		{smallTable, "SELECT REPEAT(text, {1000}) s, COUNT(*) FROM t GROUP BY s", false},
	})
}

func TestLongStringsInExtremesStayWithinTheBudget(t *testing.T) {
	checkLongStrings(t, []longStrings{
		{smallTable, "SELECT row, MAX(REPEAT(text, {1000} + row % 2)) FROM t GROUP BY row", false},
		{smallTable, "SELECT row, ARG_MAX(REPEAT(text, {1000} + row % 2), row) FROM t GROUP BY row", false},
	})
}

// checkLongStrings runs queries, and watches the memory that they hold.
func checkLongStrings(t *testing.T, cases []longStrings) {
	scale := testsize.Of(4, 4, 1)
	tables := map[tableSize]*Engine{}
	for _, size := range []tableSize{smallTable, largeTable} {
		tables[size] = Large(t, size.rows, Options{Threads: 2, Memory: size.budget / int64(scale)})
	}
	before := heldWhile(func() {})
	for n, c := range cases {
		if !InShare(n, 7, 1) {
			continue
		}
		query := inBraces.ReplaceAllStringFunc(c.query, func(length string) string {
			full, _ := strconv.Atoi(strings.Trim(length, "{}"))
			return strconv.Itoa(full / scale)
		})
		e, budget := tables[c.table], c.table.budget/int64(scale)
		t.Run(strconv.Itoa(n), func(t *testing.T) {
			var err error
			held := heldWhile(func() {
				var rows *Rows
				if rows, err = e.Query(t.Context(), query); err == nil {
					for rows.Next() {
					}
					err = rows.Close()
				}
			})
			if (err != nil) != c.fails || held > min(mostHeld, before+8*uint64(budget)) {
				t.Errorf("%.100s: %d MB were held, %v", query, held>>20, err)
			}
		})
	}
}

// The columns of a directory are unpacked for their readers. An operator that refers to them keeps
// them in memory.
func TestUnpackedColumnsStayWithinTheBudget(t *testing.T) {
	scale := testsize.Of(20, 4, 1)
	rows := 1_000_000 / scale
	budget := uint64(96 << 20 / scale)
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir, Threads: 2, Memory: 1 << 30})
	Core(e).ChunkRows = column.ChunkRows / scale
	RowsOf(t, e, "CREATE TABLE t AS SELECT i, "+many(16, "i %% 1000 / 10 + %d AS c%[1]d")+", REPEAT('long ', 30) || i AS s FROM RANGE(?) r(i)", rows)
	e.Close()
	e = OpenEngine(t, Options{Dir: dir, Threads: 2, Memory: int64(budget)})
	before := heldWhile(func() {})
	for _, q := range []string{
		"SELECT " + many(16, "SUM(c%d * r)") + " FROM (SELECT *, RANK() OVER (PARTITION BY c0 ORDER BY i) r FROM t)",
		"SELECT " + many(16, "c%d") + " FROM t ORDER BY c1, i DESC OFFSET " + fmt.Sprint(rows-1),
		"SELECT s FROM t WHERE i % 100 = 0 ORDER BY s OFFSET " + fmt.Sprint(rows/100-1),
	} {
		if held := max(heldWhile(func() { RowsOf(t, e, q) }), before) - before; held > budget+budget/2 {
			t.Errorf("%.60s: %d MB were held", q, held>>20)
		}
	}
}

// hostile makes statements that are deep or wide, whose strings are long, and whose operators keep
// all rows. The columns of each query begin with an INT i and a STRING s.
type hostile struct{ *rand.Rand }

func (h hostile) one(of ...string) string { return of[h.IntN(len(of))] }

func (h hostile) number(depth int) string {
	if depth == 0 {
		return h.one("i", "i", "LENGTH(s)", fmt.Sprint(h.IntN(100)))
	}
	x, y := h.number(depth-1), h.number(h.IntN(depth))
	return fmt.Sprintf(h.one("(%s + %s)", "(%s BETWEEN 0 AND %s)", "(%s IN (1, 2, %s))", "CASE %s WHEN 1 THEN 2 WHEN %s THEN 3 ELSE 4 END",
		"((%s, 1) < (%s, 2))", "(%s %% (1 + ABS(%s)))", "COALESCE(NULLIF(%s, %s), 7)"), x, y)
}

func (h hostile) text(depth int) string {
	if depth == 0 {
		return h.one("s", "s", "'a long text'", "CAST(i AS STRING)")
	}
	x, n := h.text(depth-1), h.one("3", "i % 90", "5000", "5000 + i % 2", "1000000 * (i % 17)")
	return fmt.Sprintf(h.one("REPEAT(%s, %s)", "LPAD(%s, %s, 'xyz')", "RPAD(%s, %s)", "SUBSTRING(%s, %s)", "CONCAT(%s, SPACE(%s))",
		"REPLACE(%s, 'a', REPEAT('b', %s))", "INSERT(UPPER(%s), 2, %s, s)", "HEX(CONCAT(%s, s, %s))"), x, n)
}

func (h hostile) query(depth int) string {
	from := "(SELECT row i, text s FROM t) q"
	if depth > 0 {
		from = "(" + h.query(depth-1) + ") q"
		if h.IntN(4) == 0 {
			from = "(" + h.query(depth-1) + " UNION ALL SELECT i, s FROM " + from + ") q"
		}
	}
	i, s := h.number(h.IntN(8)), h.text(h.IntN(4))
	if h.IntN(4) == 0 {
		s = h.one("MAX", "GROUP_CONCAT", "ANY_VALUE", "MIN") + "(" + s + ")"
		return "SELECT " + i + " i, " + s + " s FROM " + from + " GROUP BY 1"
	}
	q := "SELECT " + h.one("", "", "DISTINCT ") + i + " i, " + s + " s FROM " + from
	if h.IntN(3) == 0 {
		q += " WHERE " + h.number(h.IntN(8)) + " > 0"
	}
	return q
}

func (h hostile) statement() string {
	q := h.query(h.IntN(12))
	switch h.IntN(5) {
	case 0:
		for range h.IntN(8) {
			q = "SELECT *" + strings.Repeat(", *", h.IntN(5)) + " FROM (" + q + ") q"
		}
		return q
	case 1:
		return "SELECT i, s FROM (" + q + ") q ORDER BY " + h.one("s", "i >= 0, s", "s DESC, i", "LENGTH(s) > 5, i")
	case 2:
		return "SELECT i > 3, LARGEST(i, 5000), MEDIAN(i), COUNT(DISTINCT s) FROM (" + q + ") q GROUP BY i > 3"
	}
	return "WITH a AS (" + q + "), b AS (SELECT i, s FROM a UNION ALL SELECT i, s FROM a), c AS (SELECT i, s FROM b UNION ALL SELECT i, s FROM b) SELECT * FROM c WHERE i IN (SELECT i FROM c)"
}

// FuzzHostileStatements checks that no statement panics, takes much more than the budget, or goes
// on when its context has ended.
func FuzzHostileStatements(f *testing.F) {
	for seed := range testsize.Of[uint64](8, 20, 60) {
		f.Add(seed)
	}
	e := Large(f, 5000, Options{Threads: 2, Memory: smallBudget})
	heldWhile(func() {}) // forgets what earlier tests held
	f.Fuzz(func(t *testing.T, seed uint64) {
		stmt := hostile{NewRand(seed)}.statement()
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(10+seed%50)*time.Millisecond)
		defer cancel()
		var err error
		held := watchHeap(func() {
			var rows *Rows
			if rows, err = e.Query(ctx, stmt); err == nil {
				for rows.Next() {
				}
				err = rows.Close()
			}
		})
		if held > mostHeld {
			t.Errorf("%d MB were held for seed %d:\n%.300s", held>>20, seed, stmt)
		}
		if err != nil && strings.Contains(err.Error(), "internal error") {
			t.Errorf("seed %d: %v\n%.300s", seed, err, stmt)
		}
		if used := MemoryUsed(e); used != 0 && !errors.As(err, new(*exec.ErrMemory)) {
			t.Errorf("%d bytes are still taken after seed %d:\n%.300s", used, seed, stmt)
		}
	})
}
