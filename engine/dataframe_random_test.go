package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// To repeat one chain, use -run 'TestRandomChains/nodes=3/seed=17$'.
func TestRandomChainsOfStepsAnswerAsAModel(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", n), func(t *testing.T) {
			var e *Engine
			if n == 1 {
				e = OpenEngine(t, Options{Threads: 2})
			} else {
				nodes := OpenNodes(t, n, 1, Options{Threads: 2})
				ForcePlans(nodes)
				e = nodes[0]
			}
			table := createModelTable(t, e)
			for seed := range len(chainSteps) * testsize.Of(1, 3, 50) {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
					g := chainMaker{Rand: NewRand(uint64(seed)), t: t, engine: e, table: table}
					if n == 1 && seed%5 == 0 { // in a cluster, its rows depend on where the chunks are
						g.table = table.then(table.frame.Local(), table.rows, "Local()")
					}
					g.chain(chainSteps[seed%len(chainSteps)]).check(t)
				})
			}
		})
	}
}

// createModelTable creates a table of nine chunks. id is unique, and the rest has ties and NULLs.
func createModelTable(t *testing.T, e *Engine) modelFrame {
	r := NewRand(1)
	m := modelFrame{frame: FromTable(e, "t"), text: "t", names: []string{"id", "a", "b", "c"}}
	var values []string
	for i, id := range r.Perm(60) {
		cells := []int64{int64(id), r.Int64N(3), r.Int64N(7) - 2, r.Int64N(20)}
		if at := 1 + r.IntN(7); at < len(cells) {
			cells[at] = nullCell
		}
		m.rows = append(m.rows, modelRow{cells, []int64{int64(i)}})
		values = append(values, modelCellsText(cells))
	}
	Core(e).ChunkRows = 7
	RunAll(t, e, "CREATE TABLE t AS SELECT * FROM (VALUES "+strings.Join(values, ", ")+") v(id, a, b, c)")
	return m
}

func modelCellsText(cells any) string {
	return strings.NewReplacer(fmt.Sprint(nullCell), "NULL", " ", ", ", "[", "(", "]", ")").Replace(fmt.Sprint(cells))
}

// collectCells returns the names and the rows of d.
func collectCells(ctx context.Context, d *DataFrame) (names []string, all [][]int64, err error) {
	rows, err := d.Collect(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	values := make([]*int64, len(rows.Columns()))
	var dest []any
	for i, c := range rows.Columns() {
		names = append(names, c.Name)
		dest = append(dest, &values[i])
	}
	for rows.Next() {
		if err := rows.Scan(dest...); err != nil {
			return nil, nil, err
		}
		cells := slices.Repeat([]int64{nullCell}, len(values))
		for i, v := range values {
			if v != nil {
				cells[i] = *v
			}
		}
		all = append(all, cells)
	}
	return names, all, rows.Err()
}

// compare runs the frame, and returns its first difference from the model.
func (m modelFrame) compare(ctx context.Context) error {
	names, got, err := collectCells(ctx, m.frame)
	if err != nil {
		return err
	}
	if !slices.Equal(names, m.names) || len(got) != len(m.rows) {
		return fmt.Errorf("got %d rows of %q, want %d of %q", len(got), names, len(m.rows), m.names)
	}
	for _, tie := range m.groups(func(i int) []int64 { return m.rows[i].place }) {
		var have, want [][]int64
		for _, i := range tie {
			have = append(have, got[i])
			want = append(want, m.rows[i].cells)
		}
		slices.SortFunc(have, slices.Compare)
		slices.SortFunc(want, slices.Compare)
		if !slices.EqualFunc(have, want, slices.Equal) {
			return fmt.Errorf("the %d rows of %q from row %d, in any order:\n got %s\nwant %s",
				len(tie), names, tie[0], modelCellsText(have), modelCellsText(want))
		}
	}
	return nil
}

// check reports the shortest start of the chain that is wrong, if the whole is.
func (m modelFrame) check(t *testing.T) {
	err := m.compare(t.Context())
	if err == nil {
		return
	}
	for _, start := range m.history() {
		if early := start.compare(t.Context()); early != nil {
			start.fail(t, early)
		}
	}
	m.fail(t, err)
}

func (m modelFrame) fail(t *testing.T, err error) {
	text, noText := m.frame.SQL(t.Context())
	if noText != nil {
		plan, _ := m.frame.Explain(t.Context()) // if this fails too, err says why
		text = fmt.Sprintf("%v\n%s", noText, plan)
	}
	t.Fatalf("%s: %v\nchain: %s\nSQL: %s", t.Name(), err, m.text, text)
}

// nested returns the text of m as an argument.
func (m modelFrame) nested() string { return strings.ReplaceAll(m.text, "\n", "") }

// chainMaker makes random steps and expressions.
type chainMaker struct {
	*rand.Rand
	t       *testing.T
	engine  *Engine
	table   modelFrame
	columns int // how many names fresh has made
}

type chainStep func(*chainMaker, modelFrame) modelFrame

var chainSteps = []chainStep{
	(*chainMaker).project, (*chainMaker).with, (*chainMaker).drop, (*chainMaker).rename, (*chainMaker).allColumns,
	(*chainMaker).filter, (*chainMaker).orderBy, (*chainMaker).limit, (*chainMaker).offset, (*chainMaker).sample,
	(*chainMaker).distinct, (*chainMaker).distinctOn, (*chainMaker).over, (*chainMaker).goFunction,
	(*chainMaker).groupBy, (*chainMaker).pivot, (*chainMaker).unpivot, (*chainMaker).summarize,
	(*chainMaker).explode, (*chainMaker).flatMap, (*chainMaker).union, (*chainMaker).unionByName,
	joinStep("Join", (*DataFrame).Join, false, false), joinStep("LeftJoin", (*DataFrame).LeftJoin, true, false),
	joinStep("RightJoin", (*DataFrame).RightJoin, false, true), joinStep("FullJoin", (*DataFrame).FullJoin, true, true),
	semiJoinStep("SemiJoin", (*DataFrame).SemiJoin, true), semiJoinStep("AntiJoin", (*DataFrame).AntiJoin, false),
	(*chainMaker).crossJoin, (*chainMaker).asOfJoin,
}

// chain returns a chain that has a certain step among random ones.
func (g *chainMaker) chain(step chainStep) modelFrame {
	const maxRows = 200
	var steps []chainStep
	for range 1 + g.IntN(5) {
		steps = append(steps, chainSteps[g.IntN(len(chainSteps))])
	}
	m := g.source()
	for _, step := range slices.Insert(steps, g.IntN(len(steps)+1), step) {
		next := step(g, m)
		if len(next.rows) < 2 { // few rows show few faults, so try once more
			next = step(g, m)
		}
		m = next
		if len(m.rows) > maxRows {
			m = m.limit(maxRows)
		}
	}
	return m
}

func (g *chainMaker) oneIn(n int) bool { return g.IntN(n) == 0 }

func (g *chainMaker) name(m modelFrame) string { return m.names[g.IntN(len(m.names))] }

// fresh returns a name that no column has.
func (g *chainMaker) fresh() string {
	g.columns++
	return fmt.Sprint("x", g.columns)
}

// source returns the table, which is mostly sorted.
func (g *chainMaker) source() modelFrame {
	m := g.table
	switch g.IntN(4) {
	case 0:
		return m
	case 1:
		const query = "SELECT * FROM t ORDER BY b DESC NULLS LAST"
		m = m.orderBy(modelKey{m.col("b"), true, true})
		m.frame, m.text = FromSQL(g.engine, query), "FromSQL("+query+")"
		return m
	}
	return m.orderBy(g.key(g.scalar(m)))
}

// other returns a second input with some names, which may share steps with m.
func (g *chainMaker) other(m modelFrame, names ...string) modelFrame {
	o := g.source()
	if g.oneIn(2) {
		history := m.history()
		o = history[g.IntN(len(history))]
	}
	if g.oneIn(2) {
		o = o.limit(g.IntN(12))
	}
	var xs []modelExpr
	for range names {
		xs = append(xs, g.scalar(o))
	}
	return o.selectAs(names, xs...)
}

// project may give two columns the same name.
func (g *chainMaker) project(m modelFrame) modelFrame {
	return m.selectAs([]string{g.name(m), g.fresh(), g.name(m)}, g.column(m), g.expr(m, 2), g.expr(m, 1))
}

func (g *chainMaker) with(m modelFrame) modelFrame {
	if g.oneIn(2) {
		return m.with(g.name(m), g.expr(m, 2))
	}
	return m.with(g.fresh(), g.expr(m, 2))
}

func (g *chainMaker) goFunction(m modelFrame) modelFrame {
	x, half := g.column(m), func(v int64) int64 { return v / 2 }
	value := func(i int) int64 { return nullIfAny(half(x.values[i]), x.values[i]) }
	return m.with(g.fresh(), m.compute(Func1(half, x.expr.Cast("BIGINT")), value, "Func1(half, %v)", x))
}

// withoutColumns returns the cells or names of a row, except for those that isGone is true for.
func withoutColumns[T any](row []T, isGone func(at int) bool) (kept []T) {
	for at, v := range row {
		if !isGone(at) {
			kept = append(kept, v)
		}
	}
	return slices.Clip(kept)
}

func (g *chainMaker) drop(m modelFrame) modelFrame {
	name := g.name(m)
	isGone := func(at int) bool { return m.names[at] == name }
	names := withoutColumns(m.names, isGone)
	if len(names) == 0 {
		return m
	}
	rows := m.expanded(func(_ int, cells []int64) [][]int64 { return [][]int64{withoutColumns(cells, isGone)} })
	return m.then(m.frame.Drop(name), rows, "Drop(%s)", name).named(names)
}

func (g *chainMaker) rename(m modelFrame) modelFrame {
	from, to, names := g.name(m), g.fresh(), slices.Clone(m.names)
	names[slices.Index(names, from)] = to
	return m.then(m.frame.Rename(from, to), m.rows, "Rename(%s, %s)", from, to).named(names)
}

func (g *chainMaker) allColumns(m modelFrame) modelFrame {
	n := 2 + g.Int64N(4)
	rows := m.expanded(func(_ int, cells []int64) [][]int64 {
		var rests []int64
		for _, v := range cells {
			rests = append(rests, nullIfAny(v%n, v))
		}
		return [][]int64{rests}
	})
	return m.then(m.frame.Select(Call("%", Cols(""), Lit(n))), rows, `Select(Cols("") %% %d)`, n)
}

func (g *chainMaker) filter(m modelFrame) modelFrame {
	c := g.condition(m, 1)
	rows := m.computing(c).where(func(i int) bool { return c.values[i] == 1 })
	return m.then(m.frame.Filter(c.expr), rows, "Filter(%v)", c)
}

func (g *chainMaker) orderBy(m modelFrame) modelFrame {
	keys := []modelKey{g.key(g.expr(m, 1)), g.key(g.scalar(m))}
	return m.orderBy(keys[:1+g.IntN(2)]...)
}

// cut returns a number of rows that ends between two ties, unless that would take all rows.
func (g *chainMaker) cut(m modelFrame) int {
	n := g.IntN(len(m.rows) + 2)
	for end := n; end < len(m.rows); end++ {
		if !m.tiesAt(end) {
			return end
		}
	}
	return n
}

func (g *chainMaker) limit(m modelFrame) modelFrame { return m.limit(g.cut(m)) }

func (g *chainMaker) offset(m modelFrame) modelFrame {
	n := g.cut(m)
	if m.tiesAt(n) {
		m = m.settled()
	}
	return m.then(m.frame.Offset(int64(n)), m.rows[min(n, len(m.rows)):], "Offset(%d)", n)
}

// sample numbers the rows, and asks the engine which it draws. The chain must draw them again.
func (g *chainMaker) sample(m modelFrame) modelFrame {
	m = m.settled()
	id, n, seed := g.fresh(), g.IntN(len(m.rows)+2), g.Int64N(100)
	m = m.with(id, m.compute(RowNumber().Expr(), func(i int) int64 { return int64(i + 1) }, "RowNumber()")).shuffled()
	d := m.frame.Sample(int64(n), seed)
	drawn, err := Collect[int](d.Select(Col(id)).Collect(g.t.Context()))
	s := m.then(d, m.where(func(i int) bool { return slices.Contains(drawn, i+1) }), "Sample(%d, %d)", n, seed)
	if err == nil && len(s.rows) != min(n, len(m.rows)) {
		err = fmt.Errorf("the sample of %d rows is %v", len(m.rows), drawn)
	}
	if err != nil {
		m.check(g.t)
		s.fail(g.t, err)
	}
	return s
}

func (g *chainMaker) distinct(m modelFrame) modelFrame {
	if !g.oneIn(3) { // so that rows are equal
		m = m.selectAs([]string{g.fresh(), g.fresh()}, g.scalar(m), g.scalar(m))
	}
	return m.then(m.frame.Distinct(), m.firsts(func(i int) []int64 { return m.rows[i].cells }), "Distinct()")
}

func (g *chainMaker) distinctOn(m modelFrame) modelFrame { return m.distinctOn(g.name(m), g.name(m)) }

func (g *chainMaker) over(m modelFrame) modelFrame {
	w, a, x := g.window(m)
	name := g.fresh()
	want := m.with(name, x)
	return m.then(m.frame.Over(w, a.As(name)), want.rows, "Over(%v as %s)", x, name).named(want.names)
}

// grouped returns m grouped by up to two keys. step adds the columns that cells computes.
func (g *chainMaker) grouped(
	m modelFrame, text string, step func(*Grouped) *DataFrame, added []string, cells func(group []int) []int64,
) modelFrame {
	var keys []modelExpr
	var exprs []Expr
	var names []string
	for i := range (g.IntN(5) + 1) / 2 {
		keys = append(keys, g.expr(m, i))
		names = append(names, g.fresh())
		exprs = append(exprs, keys[i].expr.As(names[i]))
	}
	var rows []modelRow
	for _, group := range m.groups(func(i int) []int64 { return cellsAt(keys, i) }) {
		rows = append(rows, modelRow{cells: append(cellsAt(keys, group[0]), cells(group)...)})
	}
	if len(keys) == 0 && len(rows) == 0 {
		rows = []modelRow{{cells: cells(nil)}}
	}
	m = m.then(step(m.frame.GroupBy(exprs)), rows, "GroupBy(%v as %v).%s", keys, names, text)
	m.isSorted = false
	return m.named(names, added)
}

func (g *chainMaker) groupBy(m modelFrame) modelFrame {
	a, b, names := g.aggregate(m), g.aggregate(m), []string{g.fresh(), g.fresh()}
	step := func(d *Grouped) *DataFrame { return d.Agg(a.agg.As(names[0]), b.agg.As(names[1])) }
	cells := func(group []int) []int64 { return []int64{a.of(group, group), b.of(group, group)} }
	return g.grouped(m, fmt.Sprintf("Agg([%v %v] as %v)", a, b, names), step, names, cells)
}

func (g *chainMaker) pivot(m modelFrame) modelFrame {
	name := g.fresh()
	m = m.with(name, m.remainder(g.column(m), 3))
	on, a := m.col(name), g.aggregate(m)
	values := slices.Compact(slices.Sorted(slices.Values(on.present(m.indexes()))))
	var given []any
	if len(values) == 0 || g.oneIn(2) {
		values, given = []int64{1, nullCell, 0}, []any{1, nil, 0}
	}
	var names []string
	for _, v := range values {
		names = append(names, modelCellsText(v))
	}
	step := func(d *Grouped) *DataFrame { return d.Pivot(name, a.agg, given...) }
	return g.grouped(m, fmt.Sprintf("Pivot(%s, %v, %v)", name, a, given), step, names, func(group []int) (cells []int64) {
		for _, v := range values {
			rows := slices.DeleteFunc(slices.Clone(group), func(i int) bool { return on.values[i] != v })
			cells = append(cells, a.of(rows, rows))
		}
		return cells
	})
}

func (g *chainMaker) unpivot(m modelFrame) modelFrame {
	first, second, name, value := g.fresh(), g.name(m), g.fresh(), g.fresh()
	m = m.with(first, g.scalar(m))
	x, y := slices.Index(m.names, first), slices.Index(m.names, second)
	isGone := func(at int) bool { return at == x || at == y }
	rows := m.shuffled().expanded(func(_ int, cells []int64) [][]int64 {
		kept := withoutColumns(cells, isGone)
		return [][]int64{append(kept, 1, cells[x]), append(kept, 2, cells[y])}
	})
	d := m.frame.Unpivot(name, value, first, second).With(When(Col(name).Eq(first), 1, 2).As(name))
	return m.then(d, rows, "Unpivot(%s, %s, %s, %s).With(the name as 1 or 2)", name, value, first, second).
		named(withoutColumns(m.names, isGone), []string{name, value})
}

func (g *chainMaker) summarize(m modelFrame) modelFrame {
	var rows []modelRow
	for at := range m.names {
		x, all := m.compute(Expr{}, func(i int) int64 { return m.rows[i].cells[at] }, ""), m.indexes()
		cells := []int64{x.reduce(all, slices.Min), x.reduce(all, slices.Max), int64(len(all))}
		rows = append(rows, modelRow{cells: cells})
	}
	d := m.frame.Summarize().Select(Cols("^(min|max|count)$").Cast("BIGINT"))
	m = m.then(d, rows, "Summarize().Select(min, max, count)")
	m.isSorted = false
	return m.named([]string{"min", "max", "count"})
}

func (g *chainMaker) explode(m modelFrame) modelFrame {
	x, y, name := g.scalar(m), g.scalar(m), g.fresh()
	rows := m.expanded(func(i int, cells []int64) [][]int64 {
		if x.values[i] == nullCell {
			return nil
		}
		return [][]int64{append(cells, x.values[i]), append(cells, y.values[i])}
	})
	d := m.frame.With(When(x.expr.IsNull(), nil, Call("LIST_VALUE", x.expr, y.expr)).As(name)).Explode(name)
	return m.then(d, rows, "Explode([%v, %v] as %s, unless it starts with NULL)", x, y, name).
		named(m.names, []string{name})
}

func (g *chainMaker) flatMap(m modelFrame) modelFrame {
	name := g.fresh()
	rows := m.expanded(func(_ int, cells []int64) [][]int64 { return [][]int64{append(cells, 0), append(cells, 1)} })
	return m.then(eachTwice(m.frame, name), rows, "eachTwice(%s)", name).named(m.names, []string{name})
}

// above returns the rows of a union. cells gives those of side 0 or 1 the columns of the result.
func (m modelFrame) above(o modelFrame, cells func(side int, own []int64) []int64) (rows []modelRow) {
	for side, input := range []modelFrame{m, o} {
		for _, r := range input.rows {
			rows = append(rows, modelRow{cells(side, r.cells), append([]int64{int64(side)}, r.place...)})
		}
	}
	return rows
}

func (g *chainMaker) union(m modelFrame) modelFrame {
	names := slices.Clone(m.names)
	slices.Reverse(names)
	o := g.other(m, names...)
	rows := m.above(o, func(_ int, own []int64) []int64 { return own })
	both := m.then(m.frame.Union(o.frame), rows, "Union(%s)", o.nested())
	both.isSorted = m.isSorted || o.isSorted
	return both
}

func (g *chainMaker) unionByName(m modelFrame) modelFrame {
	o := g.other(m, g.fresh(), g.name(m))
	rows := m.above(o, func(side int, own []int64) []int64 {
		if side == 0 {
			return append(slices.Clip(own), nullCell)
		}
		cells := append(m.nulls().cells, own[0])
		cells[slices.Index(m.names, o.names[1])] = own[1]
		return cells
	})
	both := m.then(m.frame.UnionByName(o.frame), rows, "UnionByName(%s)", o.nested())
	both.isSorted = m.isSorted || o.isSorted
	return both.named(m.names, o.names[:1])
}

type joinMethod func(d, o *DataFrame, on ...any) *DataFrame

// modelJoin is the right side of a join, with a key and one more column, and what to join on.
type modelJoin struct {
	right   modelFrame
	on      []any
	text    string
	matches func(i, j int) bool
}

func (g *chainMaker) join(m modelFrame) modelJoin {
	key, name := g.name(m), g.fresh()
	o := g.other(m, key, name)
	left, right := m.col(key).values, o.col(key).values
	equal := func(i, j int) bool { return left[i] != nullCell && left[i] == right[j] }
	text := o.nested() + ", " + key
	if !g.oneIn(3) {
		return modelJoin{o, []any{key}, text, equal}
	}
	x, y := g.scalar(m), o.col(name)
	both := func(i, j int) bool { return equal(i, j) && x.values[i] != nullCell && x.values[i] <= y.values[j] }
	return modelJoin{o, []any{key, x.expr.Le(y.expr)}, fmt.Sprintf("%s, %v <= %v", text, x, y), both}
}

func joinStep(name string, method joinMethod, keepsLeft, keepsRight bool) chainStep {
	return func(g *chainMaker, m modelFrame) modelFrame {
		j := g.join(m)
		rows, isSorted := m.joined(j.right, keepsLeft, keepsRight, j.matches)
		left, right := slices.Index(m.names, j.right.names[0]), len(m.names)
		for i, r := range rows {
			r.cells[left] = max(r.cells[left], r.cells[right]) // the key that is not NULL
			rows[i].cells = slices.Delete(r.cells, right, right+1)
		}
		m = m.then(method(m.frame, j.right.frame, j.on...), rows, "%s(%s)", name, j.text)
		m.isSorted = isSorted
		return m.named(m.names, j.right.names[1:])
	}
}

func semiJoinStep(name string, method joinMethod, keepsMatches bool) chainStep {
	return func(g *chainMaker, m modelFrame) modelFrame {
		j := g.join(m)
		rows := m.shuffled().where(func(i int) bool {
			return keepsMatches == slices.ContainsFunc(j.right.indexes(), func(k int) bool { return j.matches(i, k) })
		})
		return m.then(method(m.frame, j.right.frame, j.on...), rows, "%s(%s)", name, j.text)
	}
}

func (g *chainMaker) crossJoin(m modelFrame) modelFrame {
	name := g.name(m)
	o := g.other(m, name).limit(3)
	for slices.Contains(m.names, name) {
		name += "_right"
	}
	rows, _ := m.joined(o, false, false, func(_, _ int) bool { return true })
	return m.then(m.frame.CrossJoin(o.frame), rows, "CrossJoin(%s)", o.nested()).named(m.names, []string{name})
}

func (g *chainMaker) asOfJoin(m modelFrame) modelFrame {
	key, at := g.name(m), g.fresh()
	m = m.with(at, g.scalar(m))
	o := g.other(m, key, at, g.fresh()).settled() // the last of the nearest rows is the match
	keys, times := m.col(key).values, m.col(at).values
	rows := m.shuffled().expanded(func(i int, cells []int64) [][]int64 {
		nearest := o.nulls().cells
		for _, r := range o.rows {
			hasKey := keys[i] != nullCell && r.cells[0] == keys[i]
			isEarlier := r.cells[1] != nullCell && r.cells[1] <= times[i]
			if hasKey && isEarlier && nearest[1] <= r.cells[1] {
				nearest = r.cells
			}
		}
		return [][]int64{append(cells, nearest[2])}
	})
	return m.then(m.frame.AsOfJoin(o.frame, key, at), rows, "AsOfJoin(%s, %s, %s)", o.nested(), key, at).
		named(m.names, o.names[2:])
}
