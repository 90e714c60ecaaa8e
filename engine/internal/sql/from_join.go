package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// join binds a join and its sides.
func (b *binder) join(e *ast.Join, outer *scope) (*rel, error) {
	l, err := b.from(e.Left, outer)
	if err != nil {
		return nil, err
	}
	around, left := outer, (&scope{outer: outer, cols: l.cols, clause: inFrom}).forSubquery()
	if isLateral(e.Right) {
		around = left
	}
	r, err := b.from(e.Right, around)
	if err != nil && around == outer && (lacksFrom(e.Right) || b.missesLeft(err)) { // only now, so that its own names come first
		around = left
		r, err = b.from(e.Right, around)
	}
	if err != nil {
		return nil, err
	}
	for i, c := range r.cols {
		isFirst := i == 0 || c.table != r.cols[i-1].table || c.schema != r.cols[i-1].schema
		if isFirst && c.table != "" && !c.system && (&scope{cols: l.cols}).hasTable(names.Qualified(c.schema, c.table)) {
			return nil, b.Errorf(start(e.Right), "give one of them another name: "+c.table+" AS x", "two tables in FROM are called %s", c.table)
		}
	}
	tok, t := e.At, syntax.JoinTypes[e.Kind]
	if t.KeepLeft {
		r = b.withPresence(r)
	}
	if t.KeepRight {
		l = b.withPresence(l)
	}
	width := len(l.cols)
	if err := b.charge(tok, width+len(r.cols)); err != nil {
		return nil, err
	}
	n := &plan.Join{Kind: joinKind(t), KeepLeft: t.KeepLeft, KeepRight: t.KeepRight, Left: l.node, Right: r.node}
	both := &rel{node: n, cols: append(l.cols, r.cols...), star: l.starIndexes()}
	for _, i := range r.starIndexes() {
		both.star = append(both.star, width+i)
	}
	switch {
	case e.On != nil:
		n.On, err = b.cond(e.On, &scope{outer: outer, cols: both.cols, clause: inOn})
	case t.Natural || len(e.Using) > 0:
		var same []pair
		if same, err = b.pairs(l, r, e, tok); err == nil {
			err = b.merge(both, n, same, t.AsOf)
		}
	}
	lateral := around != outer && around.args != nil
	switch {
	case err != nil:
	case t.Positional && !lateral:
		both.node = byPosition(l.node, r.node)
	case lateral && (t.KeepRight || t.AsOf || t.Positional):
		err = b.Errorf(tok, "", "the right side of a %s JOIN cannot use columns of the left side", strings.ToUpper(e.Kind))
	case lateral:
		both.node, err = optimize.Lateral(n, around.args, tokenLocation{b.Tokens, tok})
	case t.AsOf:
		var rows plan.Node
		if rows, err = optimize.AsOf(n); err != nil {
			return nil, b.Wrap(tok, "", err)
		}
		both.node = plan.Replace(both.node, n, rows) // USING may have put a Project above n
		both.cols = withoutJSON(both.cols, plan.Kinds(both.node))
	}
	if joinKind(t) != plan.Inner {
		both.cols, both.star = l.cols, l.star
	}
	return both, err
}

// isLateral reports whether the right side of a join sees the columns of the left side: it has a
// LATERAL or a function.
func isLateral(n ast.Node) bool {
	if j, ok := n.(*ast.Join); ok {
		return isLateral(j.Left) || isLateral(j.Right)
	}
	_, call := n.(*ast.Source).Of.(*ast.Call)
	return call || n.(*ast.Source).Lateral
}

// lacksFrom reports whether n is a derived table without FROM, such as (SELECT UNNEST(list)).
func lacksFrom(n ast.Node) bool {
	if source, ok := n.(*ast.Source); ok {
		if q, ok := source.Of.(*ast.Query); ok {
			s, ok := q.Body.(*ast.Select)
			return ok && s.From == nil
		}
	}
	return false
}

// pair is a column of the left side and one of the right side that USING or NATURAL merges. Both
// are indexes in the columns of the join.
type pair struct {
	left, right, tok int
	isLast           bool // the pair is the last in USING
}

// pairs returns the columns that the join e of l and r merges, in the order of l. tok is the word
// JOIN.
func (b *binder) pairs(l, r *rel, e *ast.Join, tok int) ([]pair, error) {
	ls, rs := &scope{cols: l.cols}, &scope{cols: r.cols}
	var ps []pair
	paired := make([]bool, len(l.cols))
	add := func(name string, at int) error {
		left, err := b.oneColumn(ls, name, at)
		if err != nil {
			return err
		}
		if paired[left] {
			return b.Errorf(at, "", "USING names %s twice", name)
		}
		paired[left] = true
		right, err := b.oneColumn(rs, name, at)
		ps = append(ps, pair{left, len(l.cols) + right, at, len(ps) == len(e.Using)-1})
		return err
	}
	for _, c := range e.Using {
		if err := add(c.Name, c.Lo); err != nil {
			return nil, err
		}
	}
	if len(ps) > 0 {
		rank := make([]int, len(l.cols)) // each column's position in *, from 1
		for at, i := range l.starIndexes() {
			rank[i] = at + 1
		}
		sorting.Sort(ps, func(x, y pair) int { return cmp.Compare(rank[x.left], rank[y.left]) })
		return ps, nil
	}
	for _, i := range l.starIndexes() {
		if j, _ := rs.find("", l.cols[i].name); j < 0 {
			continue
		}
		if err := add(l.cols[i].name, tok); err != nil {
			return nil, err
		}
	}
	if len(ps) == 0 {
		b.warnings = append(b.warnings, "the tables of a NATURAL JOIN have no common column, so it joins every row with every row")
	}
	return ps, nil
}

// oneColumn returns the index of the only column called name.
func (b *binder) oneColumn(sc *scope, name string, at int) (int, error) {
	i, ambiguous := sc.find("", name)
	if i < 0 {
		i, ambiguous = sc.findImplicit("", name)
	}
	switch {
	case ambiguous:
		return 0, b.ambiguous(sc, name, at)
	case i < 0:
		return 0, b.CodedErrorf(sqlstate.UndefinedColumn, at, "USING needs columns that both sides have",
			"there is no column %s in %s", name, cmp.Or(strings.Join(tablesOf(sc.cols), ", "), "one side"))
	}
	return i, nil
}

// merge adds to n that the columns of the pairs are equal. r is the relation of n. Of each pair one
// column remains, which comes first in *: that of the preserved side, or a new one if both are
// preserved. The others can only be used with the names of their tables. With AsOf, the pair that
// is named last is compared with >=.
func (b *binder) merge(r *rel, n *plan.Join, pairs []pair, asOf bool) error {
	full := n.KeepLeft && n.KeepRight
	width := len(r.cols)
	first := make([]int, 0, len(r.star))
	var equal, merged []plan.Expr
	for _, p := range pairs {
		left, right := columnOf(r.cols, p.left), columnOf(r.cols, p.right)
		b.noteColumn(&r.cols[p.left], p.tok, false)
		b.noteColumn(&r.cols[p.right], p.tok, false)
		sign := "="
		if asOf && p.isLast {
			sign = ">="
		}
		eq, err := b.compare(sign, b.asDeclared(left), b.asDeclared(right), p.tok)
		if err != nil {
			return err
		}
		equal = append(equal, eq)
		switch {
		case full:
			sides := []plan.Expr{b.asDeclared(left), b.asDeclared(right)}
			if err := b.typeLiterals(p.tok, sides); err != nil {
				return err
			}
			x, err := b.apply(p.tok, "COALESCE", sides...)
			if err != nil {
				return err
			}
			first = append(first, width+len(merged))
			merged = append(merged, x)
			r.cols[p.left].hidden, r.cols[p.right].hidden = true, true
			r.cols = append(r.cols, scopeCol{name: r.cols[p.left].name, t: plan.TypeOf(x)})
		case n.KeepRight:
			first = append(first, p.right)
			r.cols[p.left].hidden = true
		default:
			first = append(first, p.left)
			r.cols[p.right].hidden = true
		}
	}
	n.On = plan.And(equal...)
	if len(merged) > 0 {
		p := &plan.Project{Input: n}
		for i, c := range r.cols {
			if i < width {
				p.Exprs = append(p.Exprs, columnOf(r.cols, i))
			}
			p.Names = append(p.Names, c.name)
		}
		p.Exprs = append(p.Exprs, merged...)
		r.node = p
	}
	if b.Dialect.Rules().UsingKeepsPlace {
		r.star = starInPlace(r, pairs, first)
		return nil
	}
	isFirst := make([]bool, len(r.cols))
	for _, i := range first {
		isFirst[i] = true
	}
	for _, i := range r.star {
		if !r.cols[i].hidden && !isFirst[i] {
			first = append(first, i)
		}
	}
	r.star = first
	return nil
}

// starInPlace returns the columns of * in r with merged[i] in place of the left one of pairs[i].
func starInPlace(r *rel, pairs []pair, merged []int) (star []int) {
	replaced := map[int]int{}
	for i, p := range pairs {
		replaced[p.left], replaced[p.right] = merged[i], -1
	}
	for _, col := range r.star {
		if other, ok := replaced[col]; ok && other >= 0 {
			star = append(star, other)
		} else if !ok && !r.cols[col].hidden {
			star = append(star, col)
		}
	}
	return star
}

// missesLeft reports whether the right side of a join, which failed with err, may see the left.
func (b *binder) missesLeft(err error) bool {
	code := sqlstate.Of(err)
	return b.Dialect.Rules().ImplicitLateral && (code == sqlstate.UndefinedColumn || code == sqlstate.UndefinedTable)
}

// byPosition returns the rows of left and right side by side. NULLs fill the shorter one.
func byPosition(left, right plan.Node) plan.Node {
	numbered := func(n plan.Node) plan.Node {
		w := &plan.Window{Input: n}
		w.Add(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: plan.DefaultFrame}, w.Result)
		return w
	}
	j := &plan.Join{KeepLeft: true, KeepRight: true, Left: numbered(left), Right: numbered(right)}
	cols := plan.ColumnsOf(j)
	l, r := plan.WidthOf(left), len(cols)-1
	j.On, _ = plan.NewCall("=", cols[l], cols[r])
	number, _ := plan.NewCall("COALESCE", cols[l], cols[r])
	sorted := &plan.Sort{Input: j, Keys: []plan.SortKey{{Expr: number}}, Limit: -1}
	return &plan.Project{Input: sorted, Exprs: slices.Concat(cols[:l], cols[l+1:r]), Names: slices.Concat(plan.NamesOf(left), plan.NamesOf(right))}
}

func joinKind(t syntax.JoinType) plan.JoinKind {
	switch {
	case t.Semi:
		return plan.Semi
	case t.Anti:
		return plan.Anti
	}
	return plan.Inner
}
