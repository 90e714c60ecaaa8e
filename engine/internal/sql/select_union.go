package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// union binds queries with UNION, INTERSECT or EXCEPT between them.
func (b *binder) union(u *ast.Set, outer *scope) (*rel, error) {
	left, err := b.query(u.First, outer)
	for i := 0; i < len(u.Rest) && err == nil; i++ {
		var right *rel
		b.wantColumns(u.Rest[i].Body, left.cols)
		b.keepOIDs(u.Rest[i].Body, left.cols)
		if right, err = b.query(u.Rest[i].Body, outer); err == nil {
			left, err = b.combine(left, right, u.Rest[i])
		}
	}
	return left, err
}

// combine returns the result of l o r. Each column gets a type that fits both.
func (b *binder) combine(l, r *rel, o ast.SetOperand) (*rel, error) {
	if o.ByName {
		l, r = alignedByName(l, r)
	}
	if len(l.cols) != len(r.cols) {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, start(o.Body), "", "%s needs the same number of columns: %d and %d", o.Op, len(l.cols), len(r.cols))
	}
	l, r = b.numbersAsTexts(l, r), b.numbersAsTexts(r, l)
	if !b.Dialect.Rules().LabelsNeedCasts {
		l, r = withLabelLiterals(l, r), withLabelLiterals(r, l)
	}
	l, r = b.withCommonNumbers(b.withMemberNames(l, r), b.withMemberNames(r, l))
	l, r = b.timesBeside(l, r), b.timesBeside(r, l)
	l, r = b.withDecimals(respelled(l, r, textOnly), respelled(r, l, asFirst))
	types := make([]column.Type, len(l.cols))
	for i := range types {
		lt, rt := l.cols[i].t.Storage, r.cols[i].t.Storage
		switch {
		case l.cols[i].null:
			types[i] = rt
		case r.cols[i].null:
			types[i] = lt
		default:
			var ok bool
			if types[i], _, ok = plan.Unify(columnOf(l.cols, i), columnOf(r.cols, i)); !ok {
				return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(o.Body), "CAST one of them",
					"column %d of the %s, %s, is %s in the SELECT before and %s in this one",
					i+1, o.Op, l.cols[i].name, l.cols[i].t.DisplayNameIn(b.Vocabulary()),
					r.cols[i].t.DisplayNameIn(b.Vocabulary()))
			}
		}
	}
	for i := 0; i < len(types) && (o.Op != "UNION" || !o.All); i++ {
		if _, err := plan.Keys(false, columnOf(l.cols, i), columnOf(r.cols, i)); err != nil {
			return nil, b.callError(start(o.Body), err)
		}
	}
	left, right := coerce(l.node, types), coerce(r.node, types)
	out := &rel{cols: make([]scopeCol, len(types))}
	if o.Op == "UNION" {
		out.node = unite(left, right, o.All)
	} else {
		var err error
		if out.node, err = compareRows(left, right, o); err != nil {
			return nil, b.Wrap(start(o.Body), "", err)
		}
	}
	for i := range types {
		t := sqltype.NewType(types[i], l.cols[i].t.Kind.With(r.cols[i].t.Kind))
		if uniteAsQuotients(l, r, i) {
			t = asQuotients(t)
		}
		out.cols[i] = scopeCol{name: l.cols[i].name, t: t, null: l.cols[i].null && r.cols[i].null}
		out.cols[i].isDeclared = l.cols[i].isDeclared && r.cols[i].isDeclared
	}
	return out, nil
}

// What respelled does, each beside what comes before.
const (
	textOnly = iota // nested values become text beside a column of text
	asFirst         // dates and amounts get spellings that mean the same in the other column
	asAnchor        // a recursion rounds numbers to the anchor's DECIMALs, whose scale would grow
)

// isLiteralColumn reports whether a column of n is a literal.
func isLiteralColumn(n plan.Node, col int) (ok bool) {
	if p, is := n.(*plan.Project); is {
		_, ok = p.Exprs[col].(*plan.Const)
	}
	return ok
}

// respelled returns r as it can share its columns with l.
func respelled(r, l *rel, how int) *rel {
	out, exprs := r, plan.ColumnsOf(r.node)
	for i, c := range l.cols[:min(len(l.cols), len(r.cols))] {
		switch own := r.cols[i].t; {
		case own.IsNested() && c.t.Coarse().Is(stringType) && !c.null && !isLiteralColumn(l.node, i):
			exprs[i] = plan.WithKind(exprs[i], sqltype.Kind{})
		case r.cols[i].null && !c.null && c.t != c.t.Coarse():
			exprs[i] = &plan.Const{Value: column.Null(c.t.Storage), Kind: c.t.Kind}
		case how != textOnly && c.t.Clashes(own.Kind):
			exprs[i] = plan.Respell(exprs[i], c.t.Kind)
		case how == asAnchor && c.t.Of == column.Decimal && !own.Is(c.t) && own.Storage != column.String:
			exprs[i] = plan.ToDecimal(exprs[i], c.t)
		default:
			continue
		}
		if out == r {
			out = &rel{node: &plan.Project{Input: r.node, Exprs: exprs, Names: plan.NamesOf(r.node)}, cols: slices.Clone(r.cols)}
		}
		out.cols[i].t = plan.TypeOf(exprs[i])
	}
	return out
}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

func unite(left, right plan.Node, all bool) plan.Node {
	if a, ok := left.(*plan.Aggregate); ok && !all && len(a.Aggs) == 0 && slices.EqualFunc(a.Keys, plan.ColumnsOf(a.Input), plan.Equal) {
		if before, ok := a.Input.(*plan.Union); ok { // the last UNION removes all repeated rows
			left = before
		}
	}
	u := &plan.Union{Ins: []plan.Node{left, right}}
	if l, ok := left.(*plan.Union); ok {
		u.Ins = append(append([]plan.Node(nil), l.Ins...), right)
	}
	if !all {
		return plan.DistinctRows(u)
	}
	return u
}

// compareRows returns the rows of an INTERSECT or EXCEPT. It groups equal rows of both sides, and
// counts how many of a group come from the right.
func compareRows(left, right plan.Node, o ast.SetOperand) (plan.Node, error) {
	if fewer := optimize.RowsAmong(right, left); fewer != right {
		right = fewer
	} else if o.Op == "INTERSECT" {
		left = optimize.RowsAmong(left, right)
	}
	if o.Op == "EXCEPT" && !o.All && slices.ContainsFunc(plan.Kinds(left), sqltype.Kind.IsNested) {
		if slices.Equal(plan.Kinds(left), plan.Kinds(right)) {
			return exceptByJoin(left, right)
		}
	}
	side := func(n plan.Node, right bool) plan.Node {
		return &plan.Project{Input: n, Exprs: append(plan.ColumnsOf(n), &plan.Const{Value: column.BoolValue(right)}), Names: append(plan.NamesOf(n), "right")}
	}
	u := &plan.Union{Ins: []plan.Node{side(left, false), side(right, true)}}
	cols, names := plan.ColumnsOf(u), plan.NamesOf(u)
	width := len(cols) - 1
	fromRight, err := plan.NewAgg(plan.Agg{Func: aggregate.Sum, Args: cols[width:]})
	if err != nil {
		return nil, err
	}
	all, err := plan.NewAgg(plan.Agg{Func: aggregate.Count})
	if err != nil {
		return nil, err
	}
	groups := plan.Grouped(&plan.Aggregate{Input: u, Keys: cols[:width], Aggs: []plan.Agg{fromRight, all}, Names: append(names[:width:width], "right", "rows")})
	call := func(name string, args ...plan.Expr) plan.Expr {
		x, e := plan.NewCall(name, args...)
		if e != nil {
			err = e
		}
		return x
	}
	counts := plan.ColumnsOf(groups)[width:]
	r, l := counts[0], call("-", counts[1], counts[0])
	zero := &plan.Const{Value: column.IntValue(0)}
	keep, times := call("=", r, zero), call("-", l, r)
	if o.Op == "INTERSECT" {
		keep, times = plan.And(call(">", r, zero), call(">", l, zero)), call("LEAST", l, r)
	}
	if err != nil {
		return nil, err
	}
	var out plan.Node = &plan.Filter{Input: groups, Cond: keep}
	if o.All {
		counted := &plan.Project{Input: groups, Exprs: append(plan.ColumnsOf(groups)[:width:width], times), Names: append(names[:width:width], "times")}
		out = &plan.FlatMap{Input: counted, Func: function.Repeat, Name: "row"}
	}
	return &plan.Project{Input: out, Exprs: plan.ColumnsOf(out)[:width], Names: names[:width]}, nil
}

// exceptByJoin returns the rows of an EXCEPT whose sides have the same kinds. A group would keep
// each nested value beside its key. So only the rows that remain are grouped, or none if they have
// a key.
func exceptByJoin(left, right plan.Node) (plan.Node, error) {
	j := &plan.Join{Kind: plan.Anti, Left: left, Right: right}
	width, cols := plan.WidthOf(left), plan.ColumnsOf(&plan.Join{Left: left, Right: right})
	for i, x := range cols[:width] {
		same, err := plan.NewCall("<=>", plan.KeyOf(x), plan.KeyOf(cols[width+i]))
		if x.Type() != column.String { // a decimal may have more digits
			same, err = plan.ApplyNamed("<=>", x, cols[width+i])
		}
		if err != nil {
			return nil, err
		}
		j.On = plan.And(j.On, same)
	}
	return plan.DistinctRows(j), nil
}

// coerce returns n with its columns converted to types.
func coerce(n plan.Node, types []column.Type) plan.Node {
	cols, same := plan.ColumnsOf(n), true
	for i, t := range types {
		if cols[i].Type() != t {
			same = false
			sum := &plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{cols[i]}, T: column.Float}
			if cols[i].Type() == column.Int && plan.SummandsOf(n, sum).Largest < 1<<53 { // filters can still be pushed down
				cols[i] = plan.Convert(cols[i], t)
			} else {
				cols[i] = plan.ConvertID(cols[i], t)
			}
		}
	}
	if same {
		return n
	}
	return &plan.Project{Input: n, Exprs: cols, Names: plan.NamesOf(n)}
}

// orderUnion applies the ORDER BY and LIMIT at the end of a UNION. They can use only the columns of
// its result.
func (b *binder) orderUnion(r *rel, u *ast.Query, outer *scope) (*rel, error) {
	visible := len(r.cols)
	sc := &scope{outer: outer, cols: r.cols, clause: inUnionOrder}
	s := &selectBinder{binder: b, items: make([]item, visible)}
	exprs, names := plan.ColumnsOf(r.node), plan.NamesOf(r.node)
	var keys []plan.SortKey
	order, err := b.expandedKeys(u.Order, sc)
	if err != nil {
		return nil, err
	}
	for _, o := range order {
		if isAll(o.X) {
			for _, x := range exprs[:visible] {
				keys = append(keys, sortKeys(o, x)...)
			}
			continue
		}
		at, err := s.ordinal(o.X, inOrderBy)
		if err != nil {
			return nil, err
		}
		if at < 0 {
			e, err := b.unionKey(o.X, u.Body, sc)
			if err != nil {
				return nil, err
			}
			if at = plan.IndexOf(exprs, e); at < 0 {
				at = len(exprs)
				exprs, names = append(exprs, e), append(names, e.String())
			}
		}
		keys = append(keys, sortKeys(o, plan.ColumnFor(exprs[at], at, names[at]))...)
	}
	if len(exprs) > visible {
		r.node = &plan.Project{Input: r.node, Exprs: exprs, Names: names}
	}
	if len(keys) > 0 {
		r.node = &plan.Sort{Input: r.node, Keys: keys, Limit: -1}
	}
	if r.node, err = b.limit(r.node, u.Limit, outer); err != nil {
		return nil, err
	}
	if len(exprs) > visible {
		r.node = &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node)[:visible], Names: names[:visible]}
	}
	return r, nil
}
