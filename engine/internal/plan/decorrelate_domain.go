package plan

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
)

// domain has a row for each distinct combination of the outer values that a subquery uses, so that
// the subquery can be computed for all of them at once.
type domain struct {
	*unnester
	of   *Subquery
	rows Node

	// lists, if not nil, has the columns of rows and then the values that some of them are digests of.
	lists Node
}

func (o *outer) domain(s *Subquery) *domain {
	rows := o.first
	for _, x := range s.Args {
		if refersTo(x, func(i int) bool { return i >= len(o.first.Fields()) }) {
			rows = o.rows // x is the value of another subquery
		}
	}
	canShare := !HasParams(rows) && !ReadsWorking(rows) && !slices.ContainsFunc(s.Args, VariesPerRow)
	if canShare && AnySideEffects(rows) { // the rows have two readers, and so are materialized
		return &domain{unnester: o.unnester, of: s, rows: distinctArgs(s, rows)}
	}
	return o.domainOf(s, superset(rows))
}

// domainOf returns the domain of the values that the arguments of s have in rows.
func (o *outer) domainOf(s *Subquery, rows Node) *domain {
	a := distinctArgs(s, Prunable(rows))
	d := &domain{unnester: o.unnester, of: s, rows: a}
	if Varies(PruneColumns(a)) {
		d.fail("a subquery cannot use a random value of the query around it in this way: store the rows as a table first")
	}
	return d
}

func distinctArgs(s *Subquery, rows Node) Node {
	a := &Aggregate{Input: rows, Keys: s.Args}
	for _, x := range s.Args {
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
func superset(n Node) Node {
	switch n := n.(type) {
	case *Limit:
		return superset(n.Input)
	case *Sort:
		return superset(n.Input)
	case *Filter, *Project:
		return MapInputs(n, superset)
	case *Join:
		if n.Kind == Inner && !n.KeepLeft && !n.KeepRight {
			return MapInputs(n, superset)
		}
	}
	return n
}

// Varies reports whether a function such as RAND is anywhere in n.
func Varies(n Node) bool {
	return slices.ContainsFunc(Exprs(n), VariesPerRow) || slices.ContainsFunc(n.Inputs(), Varies)
}

// decorrelate returns the rows of n for all rows of d, and the conditions that choose those for
// certain values of the Params. The result has the columns of n and then those of d.
func (d *domain) decorrelate(n Node) (Node, []Expr) {
	keys := d.digestLists(n)
	all := d.evalPerRow(n)
	return all, d.same(keys, ColumnsOf(all)[len(n.Fields()):])
}

// paramsFor returns a Param for each of cols, the columns of a domain.
func paramsFor(cols []Expr) []Expr {
	params := make([]Expr, len(cols))
	for i, c := range cols {
		params[i] = &Param{Index: i, Name: c.String(), T: c.Type()}
	}
	return params
}

// evalPerRow returns the rows of n for all rows of d: the columns of n and then those of d.
func (d *domain) evalPerRow(n Node) Node {
	if !HasParams(n) {
		if !d.copies(d.rows) {
			return d.emptyResult(n)
		}
		return &Join{Left: n, Right: d.rows}
	}
	switch n := n.(type) {
	case *Join:
		return d.join(n)
	case *Union:
		return MapInputs(n, d.evalPerRow)
	case *Recursion:
		return d.recursion(n)
	case *FlatMap:
		if n.Func == function.Repeat { // Repeat reads the last column
			d.fail("INTERSECT ALL and EXCEPT ALL cannot use columns of the query around a subquery")
			return d.emptyResult(n)
		}
		if d.lists != nil && slices.ContainsFunc(Exprs(n), hasParam) {
			return d.unnest(n)
		}
	}
	in := d.evalPerRow(n.Inputs()[0])
	width := len(n.Inputs()[0].Fields())
	cols := ColumnsOf(in)[width:]
	bound := MapExprs(n, func(e Expr) Expr { return d.bind(e, cols) })
	switch n := bound.(type) {
	case *Project:
		return &Project{Input: in, Exprs: slices.Concat(n.Exprs, cols), Names: slices.Concat(n.Names, NamesOf(d.rows))}
	case *Aggregate:
		groups := regroup(n, in, cols)
		if len(n.Keys) == 0 && !slices.ContainsFunc(n.Aggs, severalRows) {
			return d.withEmptyGroups(groups, n.Aggs)
		}
		return groups
	case *Limit:
		return limitPerKey(n, in, cols)
	case *Window:
		return n.within(in, cols)
	case *FlatMap:
		return n.over(in, cols)
	}
	return bound.WithInputs([]Node{in}) // a Filter, or a Sort, which has no limit yet
}

// recursion is evalPerRow for a Recursion. The rows of each round have the columns of d, too. The
// next round is computed for the values that these still have, so each recursion ends by itself.
func (d *domain) recursion(n *Recursion) Node {
	w := &Working{Name: n.Working.Name, Schema: n.Working.Schema}
	w.Columns = slices.Concat(w.Columns, d.rows.Fields())
	width := WidthOf(n)
	cols := ColumnsOf(w)[width:]
	going := &domain{d.unnester, d.of, &Aggregate{Input: w, Keys: cols, Names: NamesOf(d.rows)}, d.lists}
	last := firstColumns(filter(w, d.same(paramsFor(cols), cols)), width)
	r := &Recursion{First: d.evalPerRow(n.First), Next: going.evalPerRow(Replace(n.Next, n.Working, last)), Working: w}
	if n.Distinct != nil {
		r.Distinct = slices.Concat(n.Distinct, cols)
	}
	return r
}

// emptyResult returns no rows with the columns that evalPerRow returns, for a plan that is not used
// because of an error.
func (d *domain) emptyResult(n Node) Node {
	return NewValues(slices.Concat(n.Fields(), d.rows.Fields()))
}

// bind replaces the Params in e by cols.
func (d *domain) bind(e Expr, cols []Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if p, ok := e.(*Param); ok {
			return cols[p.Index]
		}
		return e
	})
}

// same returns the conditions that two rows have the same values in the columns a and b of d.
func (d *domain) same(a, b []Expr) []Expr {
	on := make([]Expr, len(a))
	for i := range a {
		on[i] = d.call("<=>", a[i], b[i])
	}
	return on
}

// withEmptyGroups returns groups, the results of aggs and the columns of d, with a row for each row
// of d. Where there was no group, it has what the aggregates give for no rows.
func (d *domain) withEmptyGroups(groups Node, aggs []Agg) Node {
	j := &Join{KeepLeft: true, Left: d.rows, Right: groups}
	cols := ColumnsOf(j)
	width := len(d.rows.Fields())
	j.On = And(d.same(cols[:width], cols[width+len(aggs):])...)
	results := d.orEmptyResult(aggs)
	for i, r := range results {
		results[i] = shift(r, width)
	}
	return selectColumns(j, results, cols[:width])
}

// join is evalPerRow for a Join. Its rows match only if they are for the same row of d.
func (d *domain) join(n *Join) Node {
	lw, rw, width, added := len(n.Left.Fields()), len(n.Right.Fields()), len(n.Fields()), len(d.rows.Fields())
	if n.Kind == Inner && !n.KeepLeft && !HasParams(n.Left) && HasParams(n.Right) {
		right := d.evalPerRow(n.Right)
		cols := ColumnsOf(&Join{Left: n.Left, Right: right})[width:]
		return MapExprs(n, func(e Expr) Expr { return d.bind(e, cols) }).WithInputs([]Node{n.Left, right})
	}
	left := d.evalPerRow(n.Left)
	cols := ColumnsOf(left)[lw:]
	j := *MapExprs(n, func(e Expr) Expr { return d.bind(makeRoom(e, lw, added), cols) }).(*Join)
	j.Left = left
	if HasParams(n.Right) || n.KeepRight {
		j.Right = d.evalPerRow(n.Right)
		twins := ColumnsOf(&Join{Left: j.Left, Right: j.Right})[lw+added+rw:]
		j.On = And(append(d.same(cols, twins), j.On)...)
		if n.KeepRight {
			for i, c := range cols {
				cols[i] = d.call("COALESCE", c, twins[i])
			}
		}
	}
	out := ColumnsOf(&j)
	return selectColumns(&j, out[:lw], out[lw+added:width+added], cols)
}

// narrowDomains lets a LATERAL compute only for the left rows that pass the WHERE above it.
func narrowDomains(n Node) Node {
	return Transform(n, func(n Node) Node {
		f, ok := n.(*Filter)
		if !ok {
			return n
		}
		p, ok := f.Input.(*Project)
		if !ok {
			return n
		}
		j, ok := p.Input.(*Join)
		if !ok || j.Domain == nil || j.Domain.Inputs()[0] != j.Left {
			return n
		}
		conds, _ := split(Conjuncts(substitute(f.Cond, p.Exprs)), func(e Expr) bool {
			return sideOf(e, WidthOf(j.Left)) == leftSide && !volatile(e) && !HasSubquery(e) && Reporters(e) == 0
		})
		if conds == nil {
			return n
		}
		return Replace(n, j.Domain, j.Domain.WithInputs([]Node{filter(j.Left, conds)}))
	})
}
