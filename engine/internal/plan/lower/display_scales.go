package lower

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Each value of a NUMERIC without a declared scale has a display scale: 0.1 and 0.10 are equal, but
// their texts differ. Numbers do not carry it, so filters, joins and sorts pay nothing for it. A
// plan that makes such texts gets an INT column beside each NUMERIC, which comes from the digits in
// the table. Column pruning removes those that no text needs.
//
// A display scale only adds zeros. So 0 is a safe value wherever it is not known. It is NULL only
// where its number is.

// WithDisplayScales returns a bound plan with a further column for each NUMERIC of n, which has its
// display scales, and the indexes of the NUMERICs.
func WithDisplayScales(n plan.Node) (_ plan.Node, numerics []int) {
	if numerics = numericColumns(n); numerics == nil {
		return n, nil
	}
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for _, i := range numerics {
		p.Exprs, p.Names = append(p.Exprs, plan.MustCall(function.DisplayScale, p.Exprs[i])), append(p.Names, scaleName)
	}
	return p, numerics
}

const scaleName = "scale"

// numericColumns returns the indexes of the columns of n that have display scales.
func numericColumns(n plan.Node) (cols []int) {
	for i, k := range plan.Kinds(n) {
		if k.Of == column.Decimal && k.AnyScale {
			cols = append(cols, i)
		}
	}
	return cols
}

// displayScales has the expressions for the display scales of some columns, by their indexes.
type displayScales map[int]plan.Expr

// of returns the display scale of e, by the rules of PostgreSQL.
func (s displayScales) of(e plan.Expr) plan.Expr {
	if k := kindOf(e); k.Of == column.Decimal && !k.AnyScale {
		if _, varies := e.(*plan.Param); !varies { // a template runs with values of any scale
			return plan.IntConst(int64(k.Scale))
		}
	}
	if e.Type() != column.Float || plan.VariesPerRow(e) || plan.HasSubquery(e) { // e must run only once
		return plan.IntConst(0)
	}
	switch e := e.(type) {
	case *plan.Column:
		if x := s[e.Index]; x != nil {
			return x
		}
	case *plan.Cast:
		if e.X.Type() == column.String {
			return plan.MustCall(function.ScaleOfText, e.X)
		} else if e.Kind.Of == column.Decimal {
			return s.of(e.X)
		}
	case *plan.Case:
		c := &plan.Case{Else: s.of(e.Else), T: column.Int}
		for _, w := range e.Whens {
			c.Whens = append(c.Whens, plan.When{Cond: w.Cond, Then: s.of(w.Then)})
		}
		return c
	case *plan.Call:
		return s.ofCall(e)
	}
	return plan.IntConst(0)
}

func (s displayScales) ofCall(e *plan.Call) plan.Expr {
	switch {
	case e.Func == function.FromText, e.Func == function.TryFromText:
		return plan.MustCall(function.ScaleOfText, e.Args[0])
	case e.IsExact() && !e.Kind.AnyScale:
		return plan.IntConst(int64(plan.TypeOf(e).AsDecimal().Scale))
	case e.Kind.Of != column.Decimal:
		return plan.IntConst(0)
	case e.Func == function.Path || e.Func == function.Element:
		return plan.MustCall(function.ScaleOfText, partAsText(e.Func, e.Args[0], e.Args[1]))
	}
	switch e.Operator() {
	case "NEG", "ABS", "NULLIF":
		return s.of(e.Args[0])
	case "+", "-", "%":
		return plan.Operator("GREATEST", s.of(e.Args[0]), s.of(e.Args[1]))
	case "*":
		return plan.Operator("+", s.of(e.Args[0]), s.of(e.Args[1]))
	case "GREATEST", "LEAST":
		c := &plan.Case{Else: plan.IntConst(0), T: column.Int}
		for _, x := range e.Args {
			c.Whens = append(c.Whens, plan.When{Cond: plan.Operator("=", x, e), Then: s.of(x)})
		}
		return c
	case "COALESCE":
		c := &plan.Case{Else: plan.IntConst(0), T: column.Int}
		for _, x := range e.Args {
			c.Whens = append(c.Whens, plan.When{Cond: &plan.IsNull{X: x, Negate: true}, Then: s.of(x)})
		}
		return c
	}
	return plan.IntConst(0)
}

// ofAgg returns the aggregate that computes the display scale of g.
func (s displayScales) ofAgg(g plan.Agg) (_ plan.Agg, ok bool) {
	if len(g.Args) == 0 || !kindOf(g.Args[0]).AnyScale || g.T != column.Float {
		return plan.Agg{}, false
	}
	x, scale := g.Args[0], s.of(g.Args[0])
	if _, constant := scale.(*plan.Const); constant {
		return plan.Agg{}, false
	}
	switch g.Func {
	case aggregate.Sum:
		return largestScale(scale), true
	case aggregate.Min:
		return plan.Agg{Func: aggregate.ArgMin, Args: []plan.Expr{scale, x}, T: column.Int}, true
	case aggregate.Max:
		return plan.Agg{Func: aggregate.ArgMax, Args: []plan.Expr{scale, x}, T: column.Int}, true
	}
	if !g.Func.Picks() || !g.Func.Ordered && !g.Func.WindowOnly() {
		return plan.Agg{}, false
	}
	known := plan.When{Cond: &plan.IsNull{X: x, Negate: true}, Then: scale} // both pick the same row
	g.Args, g.T = slices.Clone(g.Args), column.Int
	g.Args[0] = &plan.Case{Whens: []plan.When{known}, Else: &plan.Const{Value: column.Null(g.T)}, T: g.T}
	return g, true
}

func largestScale(scale plan.Expr) plan.Agg {
	return plan.Agg{Func: aggregate.Max, Args: []plan.Expr{scale}, T: column.Int}
}

// scaledRows is an operator whose first columns are those of the original one.
type scaledRows struct {
	node   plan.Node
	scales displayScales // over node
}

// withScales returns the first width columns of r, and the display scales of some.
func (r scaledRows) withScales(width int, cols []int) plan.Node {
	if plan.WidthOf(r.node) == width && cols == nil {
		return r.node
	}
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node)[:width], Names: plan.NamesOf(r.node)[:width]}
	for _, i := range cols {
		p.Exprs, p.Names = append(p.Exprs, r.scales.of(p.Exprs[i])), append(p.Names, scaleName)
	}
	return p
}

func scaleColumn(i int) plan.Expr { return &plan.Column{Index: i, Name: scaleName, T: column.Int} }

// scalesAfter returns the display scales of cols if they follow width other columns.
func scalesAfter(width int, cols []int) displayScales {
	s := displayScales{}
	for k, i := range cols {
		s[i] = scaleColumn(width + k)
	}
	return s
}

// scaler replaces the calls of function.DisplayScale. It has the operators that it has seen, since
// one with several readers must stay one.
type scaler map[plan.Node]scaledRows

// useDisplayScales returns a bound plan in which display scales come from the tables.
func useDisplayScales(n plan.Node) plan.Node {
	asks := func(e plan.Expr) bool { return plan.CallOf(function.DisplayScale, e) != nil }
	if !anyBound(n, map[plan.Node]bool{}, func(plan.Node) bool { return false }, asks) {
		return n
	}
	return scaler{}.sameColumns(n)
}

func (s scaler) sameColumns(n plan.Node) plan.Node { return s.rows(n).withScales(plan.WidthOf(n), nil) }

func (s scaler) rows(n plan.Node) scaledRows {
	r, ok := s[n]
	if !ok {
		r = s.scale(withSpelledSubqueries(n))
		s[n] = r
	}
	return r
}

// withSpelledSubqueries returns a projection in which the columns that are subqueries for a NUMERIC
// are read from its text. So one run gives both the number and its display scale.
func withSpelledSubqueries(n plan.Node) plan.Node {
	isNumeric := func(e plan.Expr) bool {
		_, ok := e.(*plan.Subquery)
		return ok && kindOf(e).AnyScale
	}
	p, ok := n.(*plan.Project)
	if !ok || !slices.ContainsFunc(p.Exprs, isNumeric) {
		return n
	}
	texts := &plan.Project{Input: p.Input, Exprs: slices.Clone(p.Exprs), Names: p.Names}
	numbers := &plan.Project{Input: texts, Exprs: plan.ColumnsOf(p), Names: p.Names}
	for i, e := range p.Exprs {
		if isNumeric(e) {
			texts.Exprs[i] = plan.Spelled(e)
			numbers.Exprs[i] = plan.OfDigits(plan.NewColumn(i, p.Names[i], textType), sqltype.Numeric)
		}
	}
	return numbers
}

// resolve returns n without calls of function.DisplayScale, given the scales of its input.
func (s scaler) resolve(n plan.Node, in displayScales) plan.Node {
	return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
			if args := plan.CallOf(function.DisplayScale, e); args != nil {
				return in.of(args[0])
			}
			if q, ok := e.(*plan.Subquery); ok && q.Step == "" && s.rows(q.Plan).node != q.Plan {
				own := *q
				own.Plan = s.sameColumns(q.Plan)
				return &own
			}
			return e
		})
	})
}

func (s scaler) scale(n plan.Node) scaledRows {
	if hidesDigits(n) {
		n = withStoredColumns(n)
	}
	switch n := n.(type) {
	case *plan.Scan:
		return scanWithDigits(n)
	case *plan.Recursion:
		return scaledRows{node: n}
	case *plan.Join:
		return s.join(n)
	case *plan.Union:
		width, cols := plan.WidthOf(n), numericColumns(n)
		return scaledRows{plan.MapInputs(n, func(in plan.Node) plan.Node { return s.rows(in).withScales(width, cols) }), scalesAfter(width, cols)}
	case *plan.Filter, *plan.Sort, *plan.Limit, *plan.Project, *plan.Aggregate, *plan.Window, *plan.FlatMap:
		if m, ok := n.(*plan.FlatMap); ok && m.Func != nil && m.Func != function.Repeat { // Func sees all columns
			break
		}
		in := s.rows(n.Inputs()[0])
		return scaledOver(plan.MapInputs(s.resolve(n, in.scales), func(plan.Node) plan.Node { return in.node }), plan.WidthOf(n.Inputs()[0]), in.scales)
	}
	return scaledRows{node: plan.MapInputs(n, s.sameColumns)}
}

// scanWithDigits adds the digits of the NUMERICs that n reads as number leaves.
func scanWithDigits(n *plan.Scan) scaledRows {
	scan, scales := *n, displayScales{}
	for _, i := range numericColumns(n) {
		if own := tableColumn(n, i); own != n.Cols[i] {
			scales[i] = plan.MustCall(function.ScaleOfText, &plan.Column{Index: len(scan.Cols), Name: n.Table.Fields()[own].Name, T: column.String})
			scan.Cols = append(slices.Clip(scan.Cols), own)
		}
	}
	if len(scales) == 0 {
		return scaledRows{node: n}
	}
	return scaledRows{&scan, scales}
}

// scaledOver adds display scales to an operator whose input has them after width other columns.
func scaledOver(n plan.Node, width int, in displayScales) scaledRows {
	scales := displayScales{}
	switch n := n.(type) {
	case *plan.Project:
		cols := numericColumns(n)
		if cols == nil {
			return scaledRows{node: n}
		}
		p := &plan.Project{Input: n.Input, Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
		for _, i := range cols {
			p.Exprs, p.Names = append(p.Exprs, in.of(n.Exprs[i])), append(p.Names, scaleName)
		}
		return scaledRows{p, scalesAfter(len(n.Exprs), cols)}
	case *plan.Aggregate:
		a := &plan.Aggregate{Input: n.Input, Keys: n.Keys, Aggs: slices.Clip(n.Aggs), Names: slices.Clip(n.Names)}
		add := func(col int, g plan.Agg) {
			scales[col] = scaleColumn(len(a.Names))
			a.Aggs, a.Names = append(a.Aggs, g), append(a.Names, scaleName)
		}
		for i, key := range n.Keys {
			if kindOf(key).AnyScale {
				add(i, largestScale(in.of(key)))
			}
		}
		for i, g := range n.Aggs {
			if g, ok := in.ofAgg(g); ok {
				add(len(n.Keys)+i, g)
			}
		}
		return scaledRows{a, scales}
	case *plan.FlatMap:
		m, end := *n, plan.WidthOf(n.Input)
		maps.Copy(scales, in)
		for i, p := range n.Parts {
			if p.Type.AnyScale {
				p.Type = textType
				scales[width+i] = plan.MustCall(function.ScaleOfText, plan.NewColumn(end+len(m.Parts), p.Name, p.Type))
				m.Parts = append(slices.Clip(m.Parts), p)
			}
		}
		return withoutGap(&m, width, end, scales)
	case *plan.Window:
		w, end := *n, plan.WidthOf(n.Input)
		maps.Copy(scales, in)
		for i, c := range n.Calls {
			if g, ok := in.ofAgg(c.Agg); ok {
				scales[width+i] = scaleColumn(end + len(w.Calls))
				w.Calls = append(slices.Clip(w.Calls), plan.WindowCall{Agg: g, Frame: c.Frame, Only: c.Only})
			}
		}
		return withoutGap(&w, width, end, scales)
	}
	return scaledRows{n, in}
}

func (s scaler) join(n *plan.Join) scaledRows {
	if n.Domain != nil || n.AsOf { // rules rely on the form of its right side
		return scaledRows{node: n}
	}
	left, right := s.rows(n.Left), s.rows(n.Right)
	width, end := plan.WidthOf(n.Left), plan.WidthOf(left.node)
	j := plan.MapExprs(s.resolve(n, nil), func(e plan.Expr) plan.Expr {
		return shift(e, width, end-width)
	}).WithInputs([]plan.Node{left.node, right.node})
	scales := displayScales{}
	maps.Copy(scales, left.scales)
	if n.Kind == plan.Inner || n.Kind == plan.Single {
		for i, x := range right.scales {
			scales[width+i] = shift(x, 0, end)
		}
	}
	return withoutGap(j, width, end, scales)
}

// withoutGap returns the rows of n without its columns from lo to hi, which only scales refer to.
func withoutGap(n plan.Node, lo, hi int, scales displayScales) scaledRows {
	if lo == hi {
		return scaledRows{n, scales}
	}
	p := &plan.Project{Input: n, Exprs: slices.Delete(plan.ColumnsOf(n), lo, hi), Names: slices.Delete(plan.NamesOf(n), lo, hi)}
	width, cols := len(p.Exprs), slices.Sorted(maps.Keys(scales))
	for _, i := range cols {
		p.Exprs, p.Names = append(p.Exprs, scales[i]), append(p.Names, scaleName)
	}
	return scaledRows{p, scalesAfter(width, cols)}
}
