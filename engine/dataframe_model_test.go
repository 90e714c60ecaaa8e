package engine_test

import (
	"fmt"
	"math"
	"slices"

	. "github.com/eau2db/eau2/engine"
)

// nullCell is NULL in the model, whose values are all integers.
const nullCell int64 = math.MinInt64

// modelRow is a row and its place in the order. Places are compared element by element. Rows with
// the same place may come in any order, since dataframes.md promises none.
type modelRow struct{ cells, place []int64 }

// modelFrame is a DataFrame with the answer that it must give.
type modelFrame struct {
	frame    *DataFrame
	text     string // the calls that made it
	names    []string
	rows     []modelRow // in the order of their places
	isSorted bool       // the order comes from a sort, so it survives joins and windows
	input    *modelFrame
}

// then returns the result of a step. It has the names of m until the caller sets others.
func (m modelFrame) then(d *DataFrame, rows []modelRow, format string, args ...any) modelFrame {
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b modelRow) int { return slices.Compare(a.place, b.place) })
	return modelFrame{d, m.text + ".\n" + fmt.Sprintf(format, args...), m.names, rows, m.isSorted, &m}
}

func (m modelFrame) named(names ...[]string) modelFrame {
	m.names = slices.Concat(names...)
	return m
}

// history returns the frames from the source to m.
func (m modelFrame) history() []modelFrame {
	if m.input == nil {
		return []modelFrame{m}
	}
	return append(m.input.history(), m)
}

// tiesAt reports whether row i has the place of the row before it.
func (m modelFrame) tiesAt(i int) bool {
	return i > 0 && i < len(m.rows) && slices.Equal(m.rows[i-1].place, m.rows[i].place)
}

func (m modelFrame) hasTies() bool { return slices.ContainsFunc(m.indexes(), m.tiesAt) }

func (m modelFrame) indexes() []int {
	all := make([]int, len(m.rows))
	for i := range all {
		all[i] = i
	}
	return all
}

// within returns the place of one of the rows that are made of row i.
func (m modelFrame) within(i int, place ...int64) []int64 {
	if m.tiesAt(i) || m.tiesAt(i+1) {
		return m.rows[i].place
	}
	return slices.Concat(m.rows[i].place, place)
}

// placed returns m with other places, which must not change the order of its rows.
func (m modelFrame) placed(place func(i int) []int64) modelFrame {
	m.rows = slices.Clone(m.rows)
	for i := range m.rows {
		m.rows[i].place = place(i)
	}
	return m
}

// shuffled returns m after an operator that keeps only the order of a sort.
func (m modelFrame) shuffled() modelFrame {
	if m.isSorted {
		return m
	}
	return m.placed(func(int) []int64 { return nil })
}

// computing is shuffled if one of xs needs such an operator.
func (m modelFrame) computing(xs ...modelExpr) modelFrame {
	if slices.ContainsFunc(xs, func(x modelExpr) bool { return x.shuffles }) {
		return m.shuffled()
	}
	return m
}

// settled returns m in an order without ties. It sorts only if it must.
func (m modelFrame) settled() modelFrame {
	if !m.hasTies() {
		return m
	}
	var rows []modelRow
	for _, r := range m.rows {
		rows = append(rows, modelRow{r.cells, r.cells})
	}
	m = m.then(m.frame.OrderBy(Asc(Cols(""))), rows, `OrderBy(Asc(Cols("")))`)
	m.isSorted = true
	return m.placed(func(i int) []int64 { return []int64{int64(i)} })
}

// modelExpr is an expression with its value in each row of a frame. That of a condition is 1 where
// it is true.
type modelExpr struct {
	expr     Expr
	text     string
	values   []int64
	shuffles bool // it has a window or a subquery
}

func (x modelExpr) String() string { return x.text }

// compute returns an expression whose value in row i is f(i). args are its operands, for its text.
func (m modelFrame) compute(e Expr, f func(i int) int64, format string, args ...any) modelExpr {
	x := modelExpr{expr: e, text: fmt.Sprintf(format, args...)}
	for i := range m.rows {
		x.values = append(x.values, f(i))
	}
	for _, arg := range args {
		switch arg := arg.(type) {
		case modelExpr:
			x.shuffles = x.shuffles || arg.shuffles
		case modelAgg:
			x.shuffles = true
		}
	}
	return x
}

func (m modelFrame) col(name string) modelExpr {
	at := slices.Index(m.names, name)
	return m.compute(Col(name), func(i int) int64 { return m.rows[i].cells[at] }, "%s", name)
}

func cellsAt(xs []modelExpr, i int) (cells []int64) {
	for _, x := range xs {
		cells = append(cells, x.values[i])
	}
	return cells
}

// nullIfAny returns result, or NULL if an operand is.
func nullIfAny(result int64, operands ...int64) int64 {
	if slices.Contains(operands, nullCell) {
		return nullCell
	}
	return result
}

func boolCell(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

// modelAgg is an aggregate. of computes it for some rows of a group or partition, in their order.
type modelAgg struct {
	agg  Agg
	text string
	of   func(rows, group []int) int64
}

func (a modelAgg) String() string { return a.text }

// modelKey is a key of a sort.
type modelKey struct {
	x               modelExpr
	desc, nullsLast bool
}

func (k modelKey) String() string {
	return fmt.Sprintf("{%v, descending: %v, NULLs last: %v}", k.x, k.desc, k.nullsLast)
}

func (k modelKey) order() Order {
	switch {
	case k.desc && k.nullsLast:
		return Desc(k.x.expr)
	case k.desc:
		return Desc(k.x.expr).NullsFirst()
	case k.nullsLast:
		return Asc(k.x.expr).NullsLast()
	}
	return Asc(k.x.expr)
}

// place returns a number that ascends in the order of k. That of NULL is far from all others.
func (k modelKey) place(i int) int64 {
	v := k.x.values[i]
	switch {
	case v == nullCell && k.nullsLast:
		return 1 << 61
	case v == nullCell:
		return -1 << 61
	case k.desc:
		return -v
	}
	return v
}

func (m modelFrame) orderBy(keys ...modelKey) modelFrame {
	var by []Order
	for _, k := range keys {
		by = append(by, k.order())
		m = m.computing(k.x)
	}
	rows := slices.Clone(m.rows)
	for _, k := range slices.Backward(keys) {
		for i, r := range rows {
			rows[i].place = append([]int64{k.place(i)}, r.place...)
		}
	}
	m = m.then(m.frame.OrderBy(by...), rows, "OrderBy(%v)", keys)
	m.isSorted = true
	return m
}

func (m modelFrame) selectAs(names []string, xs ...modelExpr) modelFrame {
	var exprs []Expr
	for i, x := range xs {
		exprs = append(exprs, x.expr.As(names[i]))
	}
	var rows []modelRow
	for i, r := range m.computing(xs...).rows {
		rows = append(rows, modelRow{cellsAt(xs, i), r.place})
	}
	return m.then(m.frame.Select(exprs...), rows, "Select(%v as %v)", xs, names).named(names)
}

func (m modelFrame) with(name string, x modelExpr) modelFrame {
	names := m.names
	if !slices.Contains(names, name) {
		names = append(slices.Clip(names), name)
	}
	var rows []modelRow
	for i, r := range m.computing(x).rows {
		cells := make([]int64, len(names))
		copy(cells, r.cells)
		cells[slices.Index(names, name)] = x.values[i]
		rows = append(rows, modelRow{cells, r.place})
	}
	return m.then(m.frame.With(x.expr.As(name)), rows, "With(%v as %s)", x, name).named(names)
}

// where returns the rows of m that keep is true for.
func (m modelFrame) where(keep func(i int) bool) (rows []modelRow) {
	for i, r := range m.rows {
		if keep(i) {
			rows = append(rows, r)
		}
	}
	return rows
}

// expanded returns a row for each result of f, row by row.
func (m modelFrame) expanded(f func(i int, cells []int64) [][]int64) (rows []modelRow) {
	for i, r := range m.rows {
		for j, cells := range f(i, slices.Clip(r.cells)) {
			rows = append(rows, modelRow{cells, m.within(i, int64(j))})
		}
	}
	return rows
}

// groups returns the numbers of the rows with each key.
func (m modelFrame) groups(key func(i int) []int64) (groups [][]int) {
	found := map[string]int{}
	for i := range m.rows {
		k := fmt.Sprint(key(i))
		if _, ok := found[k]; !ok {
			found[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[found[k]] = append(groups[found[k]], i)
	}
	return groups
}

// firsts returns the first row with each key.
func (m modelFrame) firsts(key func(i int) []int64) (rows []modelRow) {
	m = m.shuffled()
	for _, g := range m.groups(key) {
		rows = append(rows, m.rows[g[0]])
	}
	return rows
}

func (m modelFrame) distinctOn(names ...string) modelFrame {
	m = m.settled()
	var keys []modelExpr
	for _, name := range names {
		keys = append(keys, m.col(name))
	}
	rows := m.firsts(func(i int) []int64 { return cellsAt(keys, i) })
	return m.then(m.frame.DistinctOn(names), rows, "DistinctOn(%v)", names)
}

// limit keeps n rows. It sorts first if it would cut through a tie.
func (m modelFrame) limit(n int) modelFrame {
	if m.tiesAt(n) {
		m = m.settled()
	}
	return m.then(m.frame.Limit(int64(n)), m.rows[:min(n, len(m.rows))], "Limit(%d)", n)
}

// joined returns the rows of a join with all columns of both sides, and whether they are sorted.
func (m modelFrame) joined(o modelFrame, keepsLeft, keepsRight bool, on func(i, j int) bool) ([]modelRow, bool) {
	m, o = m.shuffled(), o.shuffled()
	followsRight := keepsRight && !keepsLeft && !m.isSorted
	var rows []modelRow
	add := func(left, right modelRow, part int64, place []int64) {
		r := modelRow{cells: slices.Concat(left.cells, right.cells)}
		if followsRight {
			r.place = right.place
		} else if m.isSorted {
			r.place = append([]int64{part}, place...)
		}
		rows = append(rows, r)
	}
	matched := map[int]bool{}
	for i, left := range m.rows {
		before := len(rows)
		for j, right := range o.rows {
			if on(i, j) {
				matched[j] = true
				add(left, right, 0, m.within(i, right.place...))
			}
		}
		if keepsLeft && len(rows) == before {
			add(left, o.nulls(), 0, left.place)
		}
	}
	for j, right := range o.rows {
		if keepsRight && !matched[j] {
			add(m.nulls(), right, 1, right.place)
		}
	}
	return rows, m.isSorted || followsRight && o.isSorted
}

func (m modelFrame) nulls() modelRow {
	return modelRow{cells: slices.Repeat([]int64{nullCell}, len(m.names))}
}
