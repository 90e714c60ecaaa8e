package oracles

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// windowColumns are those of table w. Together, big and f need more bits than a key has.
var windowColumns = []string{"id", "k", "i", "f", "s", "big"}

type bounds struct{ Least, Most float64 }

// TEST_RANGE stands for the aggregates that a program registers.
var _ = RegisterAggregate("TEST_RANGE", Aggregate[float64, bounds, float64]{
	Start:  func() bounds { return bounds{math.Inf(1), math.Inf(-1)} },
	Add:    func(b bounds, x float64) bounds { return bounds{min(b.Least, x), max(b.Most, x)} },
	Merge:  func(a, b bounds) bounds { return bounds{min(a.Least, b.Least), max(a.Most, b.Most)} },
	Result: func(b bounds) float64 { return b.Most - b.Least },
})

// naiveWindow is a call with OVER, and computes it by its definition.
type naiveWindow struct {
	name, unit, exclude string
	arg                 int
	partition, order    []int
	desc, distinct      bool
	from, to            int // 99 is UNBOUNDED
}

func randomWindow(r *rand.Rand) naiveWindow {
	pick := func(s string) string { all := strings.Split(s, ","); return all[r.IntN(len(all))] }
	w := naiveWindow{name: pick("RANK,ROW_NUMBER,DENSE_RANK,LAG,FIRST_VALUE,LAST_VALUE,COUNT,SUM,AVG,MIN,MAX,MEDIAN,STDDEV,MODE,PRODUCT,ANY_VALUE,LAST,TEST_RANGE"),
		unit: pick("ROWS,GROUPS,RANGE"), exclude: pick("NO OTHERS,NO OTHERS,CURRENT ROW,GROUP,TIES"), arg: 2 + r.IntN(2),
		partition: r.Perm(6)[:r.IntN(3)], order: r.Perm(6)[:1+r.IntN(3)], desc: r.IntN(2) == 0,
		from: []int{-99, -5, -1, 0, 2}[r.IntN(5)], to: []int{-2, 0, 1, 4, 99}[r.IntN(5)]}
	w.to, w.distinct = max(w.to, w.from), r.IntN(3) == 0 && slices.Contains([]string{"COUNT", "SUM", "MEDIAN"}, w.name)
	if f := w.function(); w.unit == "ROWS" || f.Ordered || f == aggregate.RowNumber { // on several nodes peers have no order
		w.unit, w.order = "ROWS", append(w.order, 0)
	} else if w.unit == "RANGE" {
		w.order = []int{r.IntN(4)}
	}
	if w.function().Picks() {
		w.arg = r.IntN(6)
	} else if w.name == "PRODUCT" || w.name == "TEST_RANGE" {
		w.arg = 3
	}
	return w
}

func (w naiveWindow) function() *aggregate.Func {
	f, _ := function.LookupAggregate(w.name)
	return cmp.Or(f, aggregate.LookupWindow(w.name))
}

func (w naiveWindow) String() string {
	list := func(before string, columns []int, after string) (s string) {
		for _, c := range columns {
			s, before = s+before+windowColumns[c]+after, ", "
		}
		return s
	}
	bound := func(n int) string {
		return strings.Replace([]string{fmt.Sprint(-n, " PRECEDING"), "CURRENT ROW", fmt.Sprint(n, " FOLLOWING")}[1+cmp.Compare(n, 0)], "99", "UNBOUNDED", 1)
	}
	arg := map[bool]string{true: "DISTINCT "}[w.distinct] + windowColumns[w.arg]
	if w.function().Args == 0 {
		arg = ""
	}
	return fmt.Sprintf("%s(%s) OVER (%s %s %s BETWEEN %s AND %s EXCLUDE %s)", w.name, arg, list("PARTITION BY ", w.partition, ""),
		list("ORDER BY ", w.order, map[bool]string{true: " DESC"}[w.desc]), w.unit, bound(w.from), bound(w.to), w.exclude)
}

func (w naiveWindow) compare(columns []int, a, b []Value) (order int) {
	for _, c := range columns {
		order = cmp.Or(order, a[c].Compare(b[c]))
	}
	if w.desc {
		return -order
	}
	return order
}

// of returns the result for a row of a table.
func (w naiveWindow) of(t *testing.T, row []Value, table [][]Value) Value {
	rows := slices.DeleteFunc(slices.Clone(table), func(o []Value) bool { return w.compare(w.partition, row, o) != 0 })
	slices.SortStableFunc(rows, func(a, b []Value) int { return w.compare(w.order, a, b) })
	at, groups := slices.IndexFunc(rows, func(o []Value) bool { return o[0] == row[0] }), make([]int, len(rows))
	for i := 1; i < len(rows); i++ {
		groups[i] = groups[i-1] + w.compare(w.order, rows[i], rows[i-1])
	}
	if w.unit == "RANGE" && !row[w.order[0]].Valid { // each distance from NULL ends at its peers
		w.from, w.to = w.from/99*99, w.to/99*99
	}
	var frame []Value
	for i, o := range rows {
		distance := float64(groups[i] - groups[at])
		x, y := o[w.order[0]], row[w.order[0]]
		if w.unit == "ROWS" {
			distance = float64(i - at)
		} else if w.unit == "RANGE" && x.Valid && y.Valid {
			distance = math.Copysign(x.Float-y.Float+float64(x.Int-y.Int), distance)
		} else if w.unit == "RANGE" {
			distance *= 1000
		}
		peer := groups[i] == groups[at]
		if (w.from == -99 || distance >= float64(w.from)) && (w.to == 99 || distance <= float64(w.to)) &&
			!map[string]bool{"CURRENT ROW": i == at, "GROUP": peer, "TIES": peer && i != at}[w.exclude] && !(w.distinct && slices.Contains(frame, o[w.arg])) {
			frame = append(frame, o[w.arg])
		}
	}
	switch f := w.function(); {
	case f.Args == 0:
		return ValueOf(int64(1 + map[string]int{"ROW_NUMBER": at, "DENSE_RANK": groups[at], "RANK": slices.Index(groups, groups[at])}[w.name]))
	case !f.WindowOnly():
		return byState(t, f, frame)
	case f == aggregate.Lag && at > 0:
		return rows[at-1][w.arg]
	case f == aggregate.FirstValue && frame != nil:
		return frame[0]
	case f == aggregate.LastValue && frame != nil:
		return frame[len(frame)-1]
	}
	return Value{}
}

// byState returns an aggregate of values from two states. A second argument is the same as the
// first.
func byState(t *testing.T, f *aggregate.Func, values []Value) Value {
	values = slices.DeleteFunc(slices.Clone(values), func(v Value) bool { return !v.Valid })
	if len(values) == 0 {
		return Value{Type: column.Int, Valid: f.Counts}
	}
	p, f := f.At, cmp.Or(f.Is, f)
	states := []aggregate.State{f.NewState(p, ","), f.NewState(p, ",")}
	for i, v := range values {
		x := &vector.Vec{}
		x.Fill(column.Value(v), 1)
		args := slices.Repeat([]*vector.Vec{x}, max(f.Args, 1))
		if f.Ordered {
			args = append(args, &vector.Vec{Type: column.Int, Int: []int64{int64(i)}})
		}
		if err := states[2*i/len(values)].Add(args, 0); err != nil {
			t.Fatal(err)
		}
	}
	states[0].Merge(states[1])
	out := vector.Make(f.Types[values[0].Type], 1)
	if err := states[0].Result(out, 0); err != nil {
		t.Fatal(err)
	}
	return Value(out.Value(0))
}

func nearly(a, b Value) bool {
	return a.Valid == b.Valid && a.Int == b.Int && a.Str == b.Str && math.Abs(a.Float-b.Float) <= 1e-9*max(1, math.Abs(a.Float))
}

func TestWindowsFollowTheirDefinition(t *testing.T) {
	t.Parallel()
	for name, nodes := range map[string][]*Engine{"one node": {OpenEngine(t, Options{Threads: 3})}, "2 nodes": OpenNodes(t, 2, 1, Options{Threads: 2})} {
		ForcePlans(nodes)
		Core(nodes[0]).ChunkRows = 17
		MakeWindowTable(t, nodes[0], 60)
		table, r := RowsOf(t, nodes[0], "FROM w"), NewRand(*seed)
		for range testsize.Of(5, 30, 150) {
			w, latest := randomWindow(r), vary(nodes, r)
			got := RowsOf(t, nodes[0], "SELECT "+w.String()+" FROM w ORDER BY id")
			for i, row := range table {
				if want := w.of(t, row, table); len(got) != len(table) || !nearly(got[i][0], want) {
					t.Fatalf("%s: %s of row %d is %v, want %v\n%s", name, w, i, got[i][0], want, *latest)
				}
			}
		}
	}
}

func TestGroupsGiveWhatStatesGive(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	MakeWindowTable(t, e, 300)
	for typ, arg := range map[column.Type]string{column.Bool: "i > 0", column.Int: "i", column.Float: "i / 8", column.String: "s"} {
		values := slices.Concat(RowsOf(t, e, "SELECT "+arg+" FROM w")...)
		for _, f := range function.Aggregates() {
			if _, takes := f.Types[typ]; !takes || f.User || f.Param != aggregate.NoParam || f.Rewritten || f == aggregate.GroupObject {
				continue
			}
			call := f.Name + "(" + arg + strings.Repeat(", "+arg, max(f.Args, 1)-1) + ")"
			if got, want := RowsOf(t, e, "SELECT "+call+" FROM w")[0][0], byState(t, f, values); !nearly(got, want) {
				t.Errorf("%s is %v, but %v by its state", call, got, want)
			}
		}
	}
}

// Many rows take other ways: several digits, several runs, and limits for the first rows.
func TestWindowsOfManyRowsHaveTheOrderOfASort(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 3})
	MakeWindowTable(t, e, testsize.Of(20_000, 140_000, 220_000))
	for _, c := range [][2]string{{"k", "f DESC"}, {"1 + 1", "big, f, s || i"}, {"id % 5003", "i"}, {"f, big", "s"}} {
		over := "OVER (PARTITION BY " + c[0] + " ORDER BY " + c[1] + ")"
		sum := func(from string) string { return Text(t, e, "SELECT COUNT(*), SUM(id * r), SUM(id) FROM "+from, false) }
		sorted := "(SELECT id, ROW_NUMBER() OVER (PARTITION BY " + c[0] + ") r FROM (FROM w ORDER BY " + c[1] + "))"
		if got, want := sum("(SELECT id, ROW_NUMBER() "+over+" r FROM w)"), sum(sorted); got != want || strings.Contains(got, "error") {
			t.Errorf("%s: %s, want %s", over, got, want)
		}
		ranked := "(SELECT id, RANK() " + over + " r FROM w) WHERE "
		if got, want := sum(ranked+"r <= 3"), sum(ranked+"ABS(r) <= 3"); got != want {
			t.Errorf("the first rows %s: %s, want %s", over, got, want)
		}
	}
}

func TestWindowsOfDataFramesAreThoseOfSQL(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	MakeWindowTable(t, e, 40)
	w, i := PartitionBy("k").OrderBy(Desc(Col("f"))), Col("i")
	for frame, w := range map[string]Window{"": w, "ROWS 2 PRECEDING": w.Rows(-2, 0), "GROUPS BETWEEN 1 PRECEDING AND UNBOUNDED FOLLOWING": w.Groups(-1, Unbounded), "RANGE 9 PRECEDING": w.Range(-9, 0)} {
		rows, err := FromTable(e, "w").Over(w, Sum(i), RowNumber(), Rank(), DenseRank(), PercentRank(), CumeDist(), Ntile(3), Lag(i, 1).IgnoreNulls(), Lead(i, 2), FirstValue(i), LastValue(i), NthValue(i, 2)).Collect(t.Context())
		_, got := ReadAll(t, rows, err)
		calls := "SUM(i), ROW_NUMBER(), RANK(), DENSE_RANK(), PERCENT_RANK(), CUME_DIST(), NTILE(3), LAG(i IGNORE NULLS), LEAD(i, 2), FIRST_VALUE(i), LAST_VALUE(i), NTH_VALUE(i, 2)"
		want := RowsOf(t, e, "SELECT *, "+strings.ReplaceAll(calls, ")", ") OVER v")+" FROM w WINDOW v AS (PARTITION BY k ORDER BY f DESC "+frame+")")
		if !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("%s: %v, want %v", frame, got, want)
		}
	}
	if _, err := FromTable(e, "w").GroupBy("k").Agg(Rank()).Collect(t.Context()); err == nil {
		t.Error("Rank is an aggregate")
	}
}

func TestWindowsAndRecursionsEndWithinTheirMemory(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Memory: 16 << 20})
	for _, q := range []string{
		"SELECT MAX(s) FROM (SELECT GROUP_CONCAT(i) OVER (ROWS 9000 PRECEDING) s FROM RANGE(10000) i)",
		"WITH RECURSIVE c(n) AS (SELECT 1 UNION SELECT 2 * n + i FROM c, RANGE(2) i) SELECT COUNT(*) FROM c",
	} {
		if got := Text(t, e, q, false); !strings.Contains(got, "memory") || MemoryUsed(e) != 0 {
			t.Errorf("%s: %.200s, and %d bytes are in use", q, got, MemoryUsed(e))
		}
	}
}

func TestLateralsNameOneValueAfterTheOther(t *testing.T) {
	t.Parallel()
	q := "SELECT SUM(x30) FROM RANGE(3) x0"
	for i := range 30 {
		q += fmt.Sprintf(", LATERAL (SELECT x%d + 1 AS x%d)", i, i+1)
	}
	if got := RowsOf(t, OpenEngine(t, Options{}), q)[0][0].Int; got != 93 {
		t.Errorf("got %d, want 93", got)
	}
}
