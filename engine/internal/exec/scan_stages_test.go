package exec

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// coldTable is a column.CursorTable whose cursors overwrite each array as soon as they may.
type coldTable struct {
	*memTable
	cached func(chunk, col int) bool

	mu     sync.Mutex
	values map[int]int // that were read, by column
	open   int         // cursors
}

func newColdTable(t *memTable) *coldTable {
	return &coldTable{memTable: t, cached: func(int, int) bool { return false }, values: map[int]int{}}
}

func (t *coldTable) Cached(chunk, col int) bool { return t.cached(chunk, col) }

func (t *coldTable) Cursor(context.Context) column.Cursor {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open++
	return &poisoningCursor{t, map[int]*column.Array{}}
}

// in returns n with t in place of its memTable.
func (t *coldTable) in(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok {
			c := *s
			c.Table = t
			return &c
		}
		return n
	})
}

type poisoningCursor struct {
	table *coldTable
	last  map[int]*column.Array
}

func (c *poisoningCursor) Read(_ context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	if rows != nil && (len(rows) == 0 || !slices.IsSorted(rows)) {
		return nil, fmt.Errorf("asked for the rows %v", rows)
	}
	poison(c.last[col])
	stored := *c.table.chunks[chunk][col]
	stored.Reused = true
	a := stored.Owned()
	if rows != nil {
		a = a.Gather(rows)
	}
	a.Transient, a.Reused, c.last[col] = true, true, a
	c.table.mu.Lock()
	defer c.table.mu.Unlock()
	c.table.values[col] += a.N
	return a, nil
}

func (c *poisoningCursor) Close() {
	for _, a := range c.last {
		poison(a)
	}
	c.table.mu.Lock()
	defer c.table.mu.Unlock()
	c.table.open--
}

func poison(a *column.Array) {
	if a == nil {
		return
	}
	for i := range a.Data {
		a.Data[i] = '?'
	}
	clear(a.Valid)
	clear(a.Bits)
	clear(a.I8)
	clear(a.I16)
	clear(a.I32)
	clear(a.I64)
	clear(a.F64)
	clear(a.C8)
	clear(a.C16)
	clear(a.C32)
	clear(a.Off)
}

// textTable has the columns of randomRows, and two of plain strings with NULLs: u with many values
// and empty ones, and p with patterns and numbers.
func textTable(n int, sizes ...int) *memTable {
	fields, rows := randomRows(n, 11)
	table, r := newTable(fields, rows, sizes...), rand.New(rand.NewPCG(11, 2))
	table.fields = append(fields, column.Field{Name: "u", Type: column.String}, column.Field{Name: "p", Type: column.String})
	for c, arrays := range table.chunks {
		u, p := column.NewBuilder(column.String, nil), column.NewBuilder(column.String, nil)
		for range arrays[0].N {
			switch r.IntN(20) {
			case 0:
				u.AppendNull()
			case 1:
				u.AppendString("")
			default:
				u.AppendString(fmt.Sprint("page/", r.IntN(n/2)))
			}
			p.Append([]column.Value{column.StringValue("page/1%"), column.StringValue("17"), column.Null(column.String)}[r.IntN(400)/398+r.IntN(400)/399])
		}
		table.chunks[c] = append(arrays, u.Finish(), p.Finish())
	}
	return table
}

var coldQueries = []string{
	"SELECT * FROM t",
	"SELECT * FROM t LIMIT 7 OFFSET 2500",
	"SELECT * FROM t WHERE u LIKE '%77%' AND i = 3 AND s <> 'text1'",
	"SELECT * FROM t WHERE f < 2 AND i BETWEEN 0 AND 5 AND u > 'page/5' LIMIT 3",
	"SELECT id, SUBSTR(u, 3), COALESCE(u, p) FROM t WHERE i > -8 AND f > 1",
	"SELECT id FROM t WHERE u LIKE p OR REGEXP_LIKE(u, p)",
	"SELECT id, u FROM t WHERE f < 9 AND CAST(p AS INT) = 17 AND i > 0",
	"SELECT id FROM t WHERE i > 8 AND 9223372036854775807 + i > 0 AND b",
	"SELECT id FROM t WHERE f < 0.1 AND RAND() < 2 AND u <> ''",
	"SELECT u, COUNT(*), MIN(p), ANY_VALUE(u) FROM t GROUP BY u ORDER BY u",
	"SELECT CASE WHEN b THEN u ELSE TRIM(p) END k, i, COUNT(*) FROM t GROUP BY 1, 2 ORDER BY 1, 2",
	"SELECT i, MIN(u), MAX(LEFT(u, 7)), FIRST(u), LAST(u), COUNT(DISTINCT u), ARG_MAX(u, id), MODE(u) FROM t GROUP BY i ORDER BY i",
	"SELECT s, GROUP_CONCAT(u), ARRAY_AGG(u ORDER BY u DESC) FROM t WHERE f < 40 GROUP BY s ORDER BY s",
	"SELECT b, LARGEST(u, 3) FROM t GROUP BY b ORDER BY 1, 2",
	"SELECT id, LAG(u) OVER (PARTITION BY p ORDER BY u, id), SUM(i) OVER (ORDER BY id) FROM t ORDER BY id",
	"SELECT x.id, y.id, x.u, y.p FROM t x JOIN t y ON x.u = y.u WHERE y.f < 3 AND y.u <> '' ORDER BY 1, 2",
	"SELECT y.u, MAX(x.u) FROM t x LEFT JOIN t y ON x.u = y.u AND y.i = 2 AND y.u <> '' GROUP BY 1 ORDER BY 1",
	"SELECT MAX(x.u), MIN(y.u) FROM t x JOIN t y ON x.id = y.id + 1",
	"SELECT u, id FROM t ORDER BY u DESC, id",
	"SELECT u FROM t WHERE u <> '' ORDER BY u LIMIT 10",
	"SELECT * FROM t WHERE u LIKE '%1%' ORDER BY f DESC LIMIT 10 OFFSET 5",
	"SELECT u, p, u, id + 1 FROM t ORDER BY LENGTH(s), f LIMIT 2000",
	"SELECT id, u FROM t WHERE CAST(p AS INT) > 0 ORDER BY f, id LIMIT 3",
	"SELECT id, TRIM(u), u, SUBSTR(u, 7) FROM t ORDER BY f DESC, LEFT(u, 7), id LIMIT 40",
	"SELECT * FROM t ORDER BY f, u LIMIT 2000 OFFSET 100",
	"SELECT * FROM t ORDER BY i NULLS LAST LIMIT 5",
	"SELECT * FROM t ORDER BY u DESC NULLS FIRST, f LIMIT 5",
	"SELECT * FROM t WHERE b AND f < 50 ORDER BY f DESC, id LIMIT 5",
	"SELECT id FROM t WHERE u <> '' AND id + i < id AND 9223372036854775807 + i > 0 ORDER BY i DESC, id LIMIT 5",
}

// outcome returns the rows, the warnings and the error of a plan.
func outcome(t *testing.T, n plan.Node, o Options) ([][]column.Value, string) {
	var losses loss.Tally
	rows, err := collectErr(loss.With(t.Context(), &losses), n, o)
	if err != nil {
		return nil, err.Error()
	}
	return rows, fmt.Sprint(losses.Warnings())
}

func TestCursorsGiveWhatATableInMemoryGives(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 3))
	chunks := textTable(7000, 2500, 1, 2049, 700)
	for _, query := range slices.Concat(partQueries, coldQueries) {
		n := optimised(t, query, chunks)
		want, said := outcome(t, n, Options{Threads: 1})
		for _, threads := range testsize.Of([]int{3}, []int{1, 3, 16}, []int{1, 3, 16}) {
			cold, mask := newColdTable(chunks), r.Uint64()
			if threads == 3 {
				cold.cached = func(chunk, col int) bool { return mask>>(chunk*7+col)&1 == 1 }
			}
			memory := NewMemory(1 << 30)
			got, says := outcome(t, cold.in(n), Options{Threads: threads, Memory: memory, Trial: Trial{BatchRows: r.IntN(2) * 300}})
			compare(t, query, got, want, true)
			if threads > 1 && strings.Contains(said, "at least") && strings.Contains(says, "at least") {
				says = said // the workers skip other chunks
			}
			if says != said || cold.open != 0 || memory.Used() != 0 {
				t.Errorf("%s: %s, want %s; %d cursors and %d bytes are left", query, says, said, cold.open, memory.Used())
			}
		}
	}
}

func TestALimitReadsOnlyItsRowsOfAShortChunk(t *testing.T) {
	const rows, limit = 6000, 1000
	chunk := textTable(rows, rows)
	n, cold := optimised(t, fmt.Sprint("SELECT s FROM t LIMIT ", limit), chunk), newColdTable(chunk)
	checkRows(t, collect(t, cold.in(n), 2), collect(t, n, 1))
	if read := cold.values[3]; read != limit {
		t.Errorf("%d values were read", read)
	}
}

func TestWorkersShareASingleChunk(t *testing.T) {
	chunk := textTable(morselRows+100, morselRows+100)
	for _, query := range coldQueries[1:6] {
		n, cold := optimised(t, query, chunk), newColdTable(chunk)
		checkRows(t, collect(t, cold.in(n), 2), collect(t, n, 1))
		for col, values := range cold.values {
			if values > morselRows+100 {
				t.Errorf("%s: %d values of column %d were read", query, values, col)
			}
		}
	}
}

func TestWholeChunksHaveTheSeqOfTheirFirstMorsel(t *testing.T) {
	fields, rows := randomRows(morselRows+30, 1)
	cold := newColdTable(newTable(fields, rows, morselRows+10, 10))
	all := cold.in(scanAll(cold.memTable)).(*plan.Scan)
	got := newScan(t.Context(), all.Within([]int{2, 0}), Options{}, 1, false).globalSeqs(all)
	if want := []uint64{0, 3}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLateColumnsAreReadForFewRows(t *testing.T) {
	table := textTable(8000, 1000)
	const u = 5
	for query, most := range map[string]int{
		"SELECT u FROM t WHERE i = 3 AND f < 50":                       8000 / fewRows,
		"SELECT id FROM t WHERE u <> '' AND f = 1.01":                  0,
		"SELECT * FROM t WHERE b LIMIT 4":                              4,
		"SELECT * FROM t WHERE b ORDER BY f LIMIT 10 OFFSET 20":        10,
		"SELECT id FROM t WHERE u <> '' ORDER BY f NULLS LAST LIMIT 3": 1100,
	} {
		cold := newColdTable(table)
		collect(t, cold.in(optimised(t, query, table)), 1)
		if cold.values[u] > most {
			t.Errorf("%s: %d values of u were read, want at most %d", query, cold.values[u], most)
		}
	}
}

func TestATopKFiltersItsKeyBeforeOtherColumns(t *testing.T) {
	table := textTable(16000, 1000)
	cold := newColdTable(table)
	collect(t, cold.in(optimised(t, "SELECT id FROM t WHERE i = 3 AND f < 50 ORDER BY f DESC LIMIT 1", table)), 1)
	i := slices.IndexFunc(table.fields, func(f column.Field) bool { return f.Name == "i" })
	if cold.values[i] > 4000 {
		t.Errorf("%d values of i were read", cold.values[i])
	}
}

// uncountedTable does not know how many NULLs it has, as a file may.
type uncountedTable struct{ *memTable }

func (t uncountedTable) ChunkStats(c, i int) column.Stats {
	s := t.memTable.ChunkStats(c, i)
	s.Rows, s.Nulls = 0, 0
	return s
}

func TestTopKFindsTheNullsInEveryOrder(t *testing.T) {
	fields := []column.Field{{Name: "k", Type: column.Int}, {Name: "at", Type: column.Int}}
	r := rand.New(rand.NewPCG(8, 8))
	for round := range 80 {
		var rows [][]column.Value
		for _, c := range r.Perm(8) {
			nulls := []int{0, 0, 3, 20}[r.IntN(4)]
			for range 20 {
				k := column.IntValue(int64(c + r.IntN(3)))
				if r.IntN(20) < nulls {
					k = column.Null(column.Int)
				}
				rows = append(rows, []column.Value{k, column.IntValue(int64(len(rows)))})
			}
		}
		table := newTable(fields, rows, 20)
		query := "SELECT * FROM t ORDER BY k " + []string{"", "DESC", "NULLS LAST", "DESC NULLS FIRST"}[round%4] + []string{"", ", at DESC"}[r.IntN(2)]
		limit := 1 + r.IntN(150)>>r.IntN(5)
		want := collect(t, optimised(t, query, table), 1)[:limit]
		n := optimised(t, fmt.Sprint(query, " LIMIT ", limit), table)
		checkRows(t, collect(t, n, 1+r.IntN(2)), want)
		checkRows(t, collect(t, newColdTable(table).in(n), 1+r.IntN(2)), want)
		checkRows(t, collect(t, plan.Transform(n, func(n plan.Node) plan.Node {
			if s, ok := n.(*plan.Scan); ok {
				return &plan.Scan{Table: uncountedTable{table}, Cols: s.Cols}
			}
			return n
		}), 1), want)
	}
}

func TestTopKOfStringsGivesTheFirstRowsOfTheSort(t *testing.T) {
	table := textTable(7000, 2100)
	for _, key := range []string{"s", "u"} {
		for _, order := range []string{"", " DESC", " NULLS LAST", " DESC NULLS FIRST"} {
			query := "SELECT id, " + key + " FROM t WHERE i < 9 ORDER BY " + key + order + ", f"
			all := collect(t, optimised(t, query, table), 1)
			for _, limit := range []int{3, 1200} {
				checkRows(t, collect(t, optimised(t, fmt.Sprint(query, " LIMIT ", limit), table), 1), all[:limit])
			}
		}
	}
}
