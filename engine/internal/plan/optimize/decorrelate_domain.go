package optimize

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// domain has a row for each distinct combination of the outer values that a subquery uses, so that
// the subquery can be computed for all of them at once.
type domain struct {
	*unnester
	of   *plan.Subquery
	rows plan.Node

	// lists, if not nil, has the columns of rows and then the values that some of them are digests of.
	lists plan.Node
}

func (o *outer) domain(s *plan.Subquery) *domain {
	rows := o.first
	for _, x := range s.Args {
		if refersTo(x, func(i int) bool { return i >= plan.WidthOf(o.first) }) {
			rows = o.rows // x is the value of another subquery
		}
	}
	canShare := !plan.HasParams(rows) && !plan.ReadsWorking(rows) && !slices.ContainsFunc(s.Args, plan.VariesPerRow)
	if canShare && plan.AnySideEffects(rows) { // the rows have two readers, and so are materialized
		return &domain{unnester: o.unnester, of: s, rows: distinctArgs(s, rows)}
	}
	return o.domainOf(s, superset(rows))
}

// domainOf returns the domain of the values that the arguments of s have in rows.
func (o *outer) domainOf(s *plan.Subquery, rows plan.Node) *domain {
	a := distinctArgs(s, plan.Prunable(rows))
	d := &domain{unnester: o.unnester, of: s, rows: a}
	if plan.Varies(PruneColumns(a)) {
		d.fail("a subquery cannot use a random value of the query around it in this way: store the rows as a table first")
	}
	return d
}

func distinctArgs(s *plan.Subquery, rows plan.Node) plan.Node { return distinctOf(rows, s.Args) }

// distinctOf returns the distinct combinations of keys, which are expressions over rows.
func distinctOf(rows plan.Node, keys []plan.Expr) plan.Node {
	a := &plan.Aggregate{Input: rows, Keys: keys}
	for _, x := range keys {
		a.Names = append(a.Names, x.String())
	}
	return a
}

// fail sets an error at the position of the subquery.
func (d *domain) fail(message string) {
	if d.err == nil {
		d.err = d.of.Wrap(errors.New(message))
	}
}

// superset returns n, perhaps with more rows. It leaves out limits, which may choose other rows
// each time that they run.
func superset(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Limit:
		return superset(n.Input)
	case *plan.Sort:
		return superset(n.Input)
	case *plan.Filter, *plan.Project:
		return plan.MapInputs(n, superset)
	case *plan.Join:
		if n.Kind == plan.Inner && !n.KeepLeft && !n.KeepRight {
			return plan.MapInputs(n, superset)
		}
	}
	return n
}

// decorrelate returns the rows of n for all rows of d, and the conditions that choose those for
// certain values of the Params. The result has the columns of n and then those of d.
func (d *domain) decorrelate(n plan.Node) (plan.Node, []plan.Expr) {
	keys := d.digestLists(n)
	all := d.evalPerRow(n)
	return all, d.same(keys, plan.ColumnsOf(all)[plan.WidthOf(n):])
}

// paramsFor returns a Param for each of cols, the columns of a domain.
func paramsFor(cols []plan.Expr) []plan.Expr {
	params := make([]plan.Expr, len(cols))
	for i, c := range cols {
		params[i] = &plan.Param{Index: i, Name: c.String(), T: c.Type()}
	}
	return params
}

// evalPerRow returns the rows of n for all rows of d: the columns of n and then those of d.
func (d *domain) evalPerRow(n plan.Node) plan.Node {
	if !plan.HasParams(n) {
		if !d.copies(d.rows) {
			return d.emptyResult(n)
		}
		return &plan.Join{Left: n, Right: d.rows}
	}
	switch n := n.(type) {
	case *plan.Join:
		return d.join(n)
	case *plan.Union:
		return plan.MapInputs(n, d.evalPerRow)
	case *plan.Recursion:
		return d.recursion(n)
	case *plan.FlatMap:
		if n.Func == function.Repeat { // Repeat reads the last column
			d.fail("INTERSECT ALL and EXCEPT ALL cannot use columns of the query around a subquery")
			return d.emptyResult(n)
		}
		if d.lists != nil && slices.ContainsFunc(plan.Exprs(n), plan.HasParam) {
			return d.unnest(n)
		}
	}
	in := d.evalPerRow(n.Inputs()[0])
	width := plan.WidthOf(n.Inputs()[0])
	cols := plan.ColumnsOf(in)[width:]
	bound := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return d.bind(e, cols) })
	switch n := bound.(type) {
	case *plan.Project:
		return &plan.Project{Input: in, Exprs: slices.Concat(n.Exprs, cols), Names: slices.Concat(n.Names, plan.NamesOf(d.rows))}
	case *plan.Aggregate:
		groups := regroup(n, in, cols)
		if len(n.Keys) == 0 && !slices.ContainsFunc(n.Aggs, severalRows) {
			return d.withEmptyGroups(groups, n.Aggs)
		}
		return groups
	case *plan.Limit:
		return limitPerKey(n, in, cols)
	case *plan.Window:
		return windowWithin(n, in, cols)
	case *plan.FlatMap:
		return flatMapOver(n, in, cols)
	}
	return bound.WithInputs([]plan.Node{in}) // a Filter, or a Sort, which has no limit yet
}

// recursion is evalPerRow for a Recursion. The rows of each round have the columns of d, too. The
// next round is computed for the values that these still have, so each recursion ends by itself.
func (d *domain) recursion(n *plan.Recursion) plan.Node {
	w := &plan.Working{Name: n.Working.Name, Schema: n.Working.Schema}
	w.Columns = slices.Concat(w.Columns, d.rows.Fields())
	width := plan.WidthOf(n)
	cols := plan.ColumnsOf(w)[width:]
	going := &domain{d.unnester, d.of, &plan.Aggregate{Input: w, Keys: cols, Names: plan.NamesOf(d.rows)}, d.lists}
	last := firstColumns(filter(w, d.same(paramsFor(cols), cols)), width)
	r := &plan.Recursion{First: d.evalPerRow(n.First), Next: going.evalPerRow(plan.Replace(n.Next, n.Working, last)), Working: w}
	if n.Distinct != nil {
		r.Distinct = slices.Concat(n.Distinct, cols)
	}
	return r
}

// emptyResult returns no rows with the columns that evalPerRow returns, for a plan that is not used
// because of an error.
func (d *domain) emptyResult(n plan.Node) plan.Node {
	return plan.NewValues(slices.Concat(n.Fields(), d.rows.Fields()))
}

// bind replaces the Params in e by cols.
func (d *domain) bind(e plan.Expr, cols []plan.Expr) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if p, ok := e.(*plan.Param); ok {
			return cols[p.Index]
		}
		return e
	})
}

// same returns the conditions that two rows have the same values in the columns a and b of d.
func (d *domain) same(a, b []plan.Expr) []plan.Expr {
	on := make([]plan.Expr, len(a))
	for i := range a {
		on[i] = d.call("<=>", a[i], b[i])
	}
	return on
}

// withEmptyGroups returns groups, the results of aggs and the columns of d, with a row for each row
// of d. Where there was no group, it has what the aggregates give for no rows.
func (d *domain) withEmptyGroups(groups plan.Node, aggs []plan.Agg) plan.Node {
	j := &plan.Join{KeepLeft: true, Left: d.rows, Right: groups}
	cols := plan.ColumnsOf(j)
	width := plan.WidthOf(d.rows)
	j.On = plan.And(d.same(cols[:width], cols[width+len(aggs):])...)
	results := d.orEmptyResult(aggs)
	for i, r := range results {
		results[i] = plan.Shift(r, width)
	}
	return selectColumns(j, results, cols[:width])
}

// join is evalPerRow for a Join. Its rows match only if they are for the same row of d.
func (d *domain) join(n *plan.Join) plan.Node {
	lw, rw, width, added := plan.WidthOf(n.Left), plan.WidthOf(n.Right), plan.WidthOf(n), plan.WidthOf(d.rows)
	if n.Kind == plan.Inner && !n.KeepLeft && !plan.HasParams(n.Left) && plan.HasParams(n.Right) {
		right := d.evalPerRow(n.Right)
		cols := plan.ColumnsOf(&plan.Join{Left: n.Left, Right: right})[width:]
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return d.bind(e, cols) }).WithInputs([]plan.Node{n.Left, right})
	}
	left := d.evalPerRow(n.Left)
	cols := plan.ColumnsOf(left)[lw:]
	j := *plan.MapExprs(n, func(e plan.Expr) plan.Expr { return d.bind(plan.MakeRoom(e, lw, added), cols) }).(*plan.Join)
	j.Left = left
	if plan.HasParams(n.Right) || n.KeepRight {
		j.Right = d.evalPerRow(n.Right)
		twins := plan.ColumnsOf(&plan.Join{Left: j.Left, Right: j.Right})[lw+added+rw:]
		j.On = plan.And(append(d.same(cols, twins), j.On)...)
		if n.KeepRight {
			for i, c := range cols {
				cols[i] = d.call("COALESCE", c, twins[i])
			}
		}
	}
	out := plan.ColumnsOf(&j)
	return selectColumns(&j, out[:lw], out[lw+added:width+added], cols)
}

// NarrowDomains lets a LATERAL compute only for the left rows that pass the WHERE above it. It must
// run before [Shared], which may name the domain.
func NarrowDomains(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		f, ok := n.(*plan.Filter)
		if !ok {
			return n
		}
		p, ok := f.Input.(*plan.Project)
		if !ok {
			return n
		}
		j, ok := p.Input.(*plan.Join)
		if !ok || j.Domain == nil || j.Domain.Inputs()[0] != j.Left {
			return n
		}
		conds, _ := split(plan.Conjuncts(substitute(f.Cond, p.Exprs)), func(e plan.Expr) bool {
			return plan.SideOf(e, plan.WidthOf(j.Left)) == plan.LeftSide && !plan.Volatile(e) && !plan.HasSubquery(e) && plan.Reporters(e) == 0
		})
		if conds == nil {
			return n
		}
		return plan.Replace(n, j.Domain, j.Domain.WithInputs([]plan.Node{filter(j.Left, conds)}))
	})
}
