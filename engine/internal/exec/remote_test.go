package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// catalogue has only the table t.
type catalogue struct {
	sql.EmptyCatalogue
	t *memTable
}

func (c catalogue) Table(context.Context, sql.TableRef) (plan.Table, error) { return c.t, nil }
func (c catalogue) Names() []string                                         { return []string{"t"} }

func optimised(t *testing.T, query string, tab *memTable) plan.Node {
	t.Helper()
	st, err := sql.Parse(query)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	b, err := sql.Bind(t.Context(), st.(*syntax.Select).Query, catalogue{t: tab}, nil)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	return optimize.Optimize(b.Plan)
}

// fragment_test.go sets these, because package fragment imports this one.
var (
	// Split cuts every plan, as if its table were on other nodes.
	Split func(plan.Node) (plan.Node, error)
	// Send returns a fragment over a table as another process decodes it.
	Send func(plan.Node, plan.Table) (plan.Node, error)
)

var partQueries = []string{
	"SELECT id, i, s FROM t",
	"SELECT id, f * 2 x, UPPER(s) FROM t WHERE i > 0 AND b",
	"SELECT * FROM t ORDER BY i LIMIT 20",
	"SELECT * FROM t ORDER BY s DESC, b LIMIT 50 OFFSET 7",
	"SELECT id FROM t WHERE b ORDER BY f DESC LIMIT 100000",
	"SELECT id FROM t ORDER BY i, f, s",
	"SELECT id FROM t WHERE b LIMIT 30 OFFSET 11",
	"SELECT id FROM t WHERE i = 3 LIMIT 10000",
	"SELECT id FROM t WHERE f < 0",
	"SELECT COUNT(*), SUM(id), AVG(f), MIN(s), MAX(i), STDDEV_SAMP(f), COUNT(s) FROM t WHERE b",
	"SELECT COUNT(*), SUM(i), MAX(s) FROM t WHERE f < 0",
	"SELECT i, COUNT(*) n, SUM(f), GROUP_CONCAT(id SEPARATOR ',') g, ANY_VALUE(id) FROM t GROUP BY i ORDER BY i",
	"SELECT s, COUNT(DISTINCT i), COUNT(DISTINCT f), GROUP_CONCAT(DISTINCT i ORDER BY f DESC), MEDIAN(f) FROM t GROUP BY s HAVING s > 'text2' ORDER BY s",
	"SELECT COUNT(DISTINCT s, b), APPROX_COUNT_DISTINCT(i) FROM t",
	"SELECT DISTINCT s, b FROM t ORDER BY s, b",
	"SELECT id, SUM(f) FROM t GROUP BY id ORDER BY id LIMIT 5",
	"SELECT b, LARGEST(f, 3) FROM t GROUP BY b ORDER BY 1, 2",
	"SELECT MAX(n) FROM (SELECT s, COUNT(*) n FROM t WHERE i IS NOT NULL GROUP BY s) x",
	"SELECT COUNT(*) FROM (SELECT id FROM t WHERE b LIMIT 100) x",
	"SELECT i FROM t WHERE b UNION ALL (SELECT id FROM t ORDER BY f LIMIT 3)",
}

// TestPartsOfAPlanGiveWhatItGives cuts plans in two. It runs the lower half over parts of the
// chunks, and the upper half over the results.
func TestPartsOfAPlanGiveWhatItGives(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, size := range []int{0, 1, 2, 6_000} {
		fields, rows := randomRows(size, uint64(size))
		tab := newTable(fields, rows, max(1, size/30), max(1, size/9))
		for _, query := range partQueries {
			n := optimised(t, query, tab)
			want := collect(t, n, 2)
			cut, err := Split(n)
			if err != nil {
				t.Fatal(err)
			}
			for _, parts := range []int{1, 4} {
				joined := plan.Transform(cut, func(n plan.Node) plan.Node {
					if remote, ok := n.(*plan.Remote); ok {
						return runParts(t, remote, tab, parts, r)
					}
					return n
				})
				ordered := !strings.Contains(query, "GROUP BY") && !strings.Contains(query, "DISTINCT") || strings.Contains(query, "ORDER BY 1") || strings.Contains(query, "ORDER BY i")
				compare(t, fmt.Sprintf("%d rows in %d parts: %s\n%s", size, parts, query, plan.Format(cut)), collect(t, joined, 2), want, ordered)
			}
		}
	}
}

// runParts distributes the chunks of a fragment, runs each part as another process would, and
// returns the rows in the order of their places.
func runParts(t *testing.T, remote *plan.Remote, tab *memTable, parts int, r *rand.Rand) plan.Node {
	t.Helper()
	there, err := Send(remote.Fragment, tab)
	if err != nil {
		t.Fatal(err)
	}
	chunks := make([][]int, parts)
	for c := range tab.chunks {
		p := r.IntN(parts)
		chunks[p] = append(chunks[p], c)
	}
	var batches []*vector.Batch
	for _, list := range chunks {
		s := Start(t.Context(), there, Options{Threads: 2, Chunks: map[*plan.Scan][]int{plan.Leaves[*plan.Scan](there)[0]: append([]int{}, list...)}, GlobalSeq: true})
		for {
			b, err := s.Next()
			if err == io.EOF {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			batches = append(batches, b)
		}
		s.Close()
	}
	if _, ok := there.(*plan.Partial); !ok {
		slices.SortStableFunc(batches, func(a, b *vector.Batch) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	v := plan.NewValues(remote.Fields())
	for _, b := range batches {
		for i := range b.Len() {
			row := make([]column.Value, b.Width())
			for c := range row {
				row[c] = b.Col(c).Value(i)
			}
			v.Rows = append(v.Rows, row)
		}
	}
	return v
}

// compare fails unless the rows are the same. Their order counts only if ordered is true. FLOATs
// may differ in the last digits.
func compare(t *testing.T, what string, got, want [][]column.Value, ordered bool) {
	t.Helper()
	lines := func(rows [][]column.Value) []string {
		out := make([]string, len(rows))
		for i, row := range rows {
			for _, v := range row {
				if v.Valid && v.Type == column.Float {
					out[i] += fmt.Sprintf("|%.9g", v.Float)
				} else {
					out[i] += "|" + v.String()
				}
			}
		}
		if !ordered {
			slices.Sort(out)
		}
		return out
	}
	g, w := lines(got), lines(want)
	if len(g) != len(w) {
		t.Fatalf("%s: %d rows, want %d", what, len(g), len(w))
	}
	for i := range g {
		if g[i] != w[i] {
			t.Fatalf("%s: row %d: %.500s, want %.500s", what, i, g[i], w[i])
		}
	}
}

// TestARemoteWithoutOthersRunsHere runs cut plans on one node.
func TestARemoteWithoutOthersRunsHere(t *testing.T) {
	fields, rows := randomRows(5000, 4)
	tab := newTable(fields, rows, 700)
	for _, query := range partQueries {
		n := optimised(t, query, tab)
		cut, err := Split(n)
		if err != nil {
			t.Fatal(err)
		}
		compare(t, query, collect(t, cut, 2), collect(t, n, 2), false)
	}
}

// TestMemoryOfPartsIsGivenBack runs both halves with a budget.
func TestMemoryOfPartsIsGivenBack(t *testing.T) {
	fields, rows := randomRows(6_000, 5)
	tab := newTable(fields, rows, 1700)
	for _, query := range partQueries {
		cut, err := Split(optimised(t, query, tab))
		if err != nil {
			t.Fatal(err)
		}
		for _, limit := range []int64{1 << 10, 64 << 20} {
			mem := NewMemory(limit)
			_, err := collectErr(t.Context(), cut, Options{Threads: 2, Memory: mem})
			var short *ErrMemory
			if err != nil && !errors.As(err, &short) || err != nil && limit > 1<<20 {
				t.Errorf("%s with %d bytes: %v", query, limit, err)
			}
			if mem.Used() != 0 {
				t.Errorf("%s with %d bytes: %d bytes were not given back", query, limit, mem.Used())
			}
		}
	}
}
