package plan

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/decimal"
)

// Each value of a NUMERIC without a declared scale has a display scale: 0.1 and 0.10 are equal, but
// their texts differ. Numbers do not carry it, so filters, joins and sorts pay nothing for it. A
// plan that makes such texts gets an INT column beside each NUMERIC, which comes from the digits in
// the table. Column pruning removes those that no text needs.
//
// A display scale only adds zeros. So 0 is a safe value wherever it is not known. It is NULL only
// where its number is.

// Spelled is DigitsOf with zeros up to the display scale of x.
func Spelled(x Expr) Expr {
	k := kindOf(x)
	c, constant := x.(*Const)
	switch {
	case k.Of != column.Decimal || VariesPerRow(x):
		return DigitsOf(x)
	case constant && c.Value.Valid:
		return text(string(decimal.AppendPadded(nil, function.NumberOf(c.Value).String(), int(k.Scale))))
	case !k.AnyScale:
		return mustCall(function.WidePad, DigitsOf(x), integer(int64(k.Scale)))
	case hasSubquery(x):
		return DigitsOf(x)
	}
	return mustCall(function.WidePad, DigitsOf(x), mustCall(function.DisplayScale, x))
}

// WithDisplayScales returns a bound plan with a further column for each NUMERIC of n, which has its
// display scales, and the indexes of the NUMERICs.
func WithDisplayScales(n Node) (_ Node, numerics []int) {
	if numerics = numericColumns(n); numerics == nil {
		return n, nil
	}
	p := &Project{Input: n, Exprs: ColumnsOf(n), Names: NamesOf(n)}
	for _, i := range numerics {
		p.Exprs, p.Names = append(p.Exprs, mustCall(function.DisplayScale, p.Exprs[i])), append(p.Names, scaleName)
	}
	return p, numerics
}

const scaleName = "scale"

// numericColumns returns the indexes of the columns of n that have display scales.
func numericColumns(n Node) (cols []int) {
	for i, k := range Kinds(n) {
		if k.Of == column.Decimal && k.AnyScale {
			cols = append(cols, i)
		}
	}
	return cols
}

// displayScales has the expressions for the display scales of some columns, by their indexes.
type displayScales map[int]Expr

// of returns the display scale of e, by the rules of PostgreSQL.
func (s displayScales) of(e Expr) Expr {
	if k := kindOf(e); k.Of == column.Decimal && !k.AnyScale {
		if _, varies := e.(*Param); !varies { // a template runs with values of any scale
			return integer(int64(k.Scale))
		}
	}
	if e.Type() != column.Float || VariesPerRow(e) || hasSubquery(e) { // it must run only once
		return integer(0)
	}
	switch e := e.(type) {
	case *Column:
		if x := s[e.Index]; x != nil {
			return x
		}
	case *Cast:
		if e.X.Type() == column.String {
			return mustCall(function.ScaleOfText, e.X)
		} else if e.Kind.Of == column.Decimal {
			return s.of(e.X)
		}
	case *Case:
		c := &Case{Else: s.of(e.Else), T: column.Int}
		for _, w := range e.Whens {
			c.Whens = append(c.Whens, When{w.Cond, s.of(w.Then)})
		}
		return c
	case *Call:
		return s.ofCall(e)
	}
	return integer(0)
}

func (s displayScales) ofCall(e *Call) Expr {
	switch {
	case e.Func == function.FromText:
		return mustCall(function.ScaleOfText, e.Args[0])
	case e.Func == function.OfUnits:
		return integer(int64(scaleOfUnits(e)))
	case e.Kind.Of != column.Decimal:
		return integer(0)
	}
	switch operatorName(e) {
	case "NEG", "ABS", "NULLIF":
		return s.of(e.Args[0])
	case "+", "-", "%":
		return operator("GREATEST", s.of(e.Args[0]), s.of(e.Args[1]))
	case "*":
		return operator("+", s.of(e.Args[0]), s.of(e.Args[1]))
	case "COALESCE":
		c := &Case{Else: integer(0), T: column.Int}
		for _, x := range e.Args {
			c.Whens = append(c.Whens, When{&IsNull{X: x, Negate: true}, s.of(x)})
		}
		return c
	}
	return integer(0)
}

// ofAgg returns the aggregate that computes the display scale of g.
func (s displayScales) ofAgg(g Agg) (_ Agg, ok bool) {
	if len(g.Args) != 1 || !kindOf(g.Args[0]).AnyScale || g.T != column.Float {
		return Agg{}, false
	}
	x, scale := g.Args[0], s.of(g.Args[0])
	if _, constant := scale.(*Const); constant {
		return Agg{}, false
	}
	switch g.Func {
	case function.Sum:
		return largestScale(scale), true
	case function.Min:
		return Agg{Func: function.ArgMin, Args: []Expr{scale, x}, T: column.Int}, true
	case function.Max:
		return Agg{Func: function.ArgMax, Args: []Expr{scale, x}, T: column.Int}, true
	}
	return Agg{}, false
}

func largestScale(scale Expr) Agg { return Agg{Func: function.Max, Args: []Expr{scale}, T: column.Int} }

// scaledRows is an operator whose first columns are those of the original one.
type scaledRows struct {
	node   Node
	scales displayScales // over node
}

// withScales returns the first width columns of r, and the display scales of some.
func (r scaledRows) withScales(width int, cols []int) Node {
	if widthOf(r.node) == width && cols == nil {
		return r.node
	}
	p := &Project{Input: r.node, Exprs: ColumnsOf(r.node)[:width], Names: NamesOf(r.node)[:width]}
	for _, i := range cols {
		p.Exprs, p.Names = append(p.Exprs, r.scales.of(p.Exprs[i])), append(p.Names, scaleName)
	}
	return p
}

func scaleColumn(i int) Expr { return &Column{Index: i, Name: scaleName, T: column.Int} }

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
type scaler map[Node]scaledRows

// useDisplayScales returns a bound plan in which display scales come from the tables.
func useDisplayScales(n Node) Node {
	asks := func(e Expr) bool { return callOf(function.DisplayScale, e) != nil }
	if !anyBound(n, map[Node]bool{}, func(Node) bool { return false }, asks) {
		return n
	}
	return scaler{}.sameColumns(n)
}

func (s scaler) sameColumns(n Node) Node { return s.rows(n).withScales(widthOf(n), nil) }

func (s scaler) rows(n Node) scaledRows {
	r, ok := s[n]
	if !ok {
		r = s.scale(n)
		s[n] = r
	}
	return r
}

// resolve returns n without calls of function.DisplayScale, given the scales of its input.
func (s scaler) resolve(n Node, in displayScales) Node {
	return MapExprs(n, func(e Expr) Expr {
		return rewrite(e, func(e Expr) Expr {
			if args := callOf(function.DisplayScale, e); args != nil {
				return in.of(args[0])
			}
			if q, ok := e.(*Subquery); ok && q.Step == "" && s.rows(q.Plan).node != q.Plan {
				own := *q
				own.Plan = s.sameColumns(q.Plan)
				return &own
			}
			return e
		})
	})
}

func (s scaler) scale(n Node) scaledRows {
	switch n := n.(type) {
	case *Scan:
		return scanWithDigits(n)
	case *Recursion:
		return scaledRows{node: n}
	case *Join:
		return s.join(n)
	case *Union:
		width, cols := widthOf(n), numericColumns(n)
		return scaledRows{mapInputs(n, func(in Node) Node { return s.rows(in).withScales(width, cols) }), scalesAfter(width, cols)}
	case *Filter, *Sort, *Limit, *Project, *Aggregate, *Window, *FlatMap:
		if m, ok := n.(*FlatMap); ok && m.Func != nil && m.Func != function.Repeat { // it sees all columns
			break
		}
		in := s.rows(n.Inputs()[0])
		return scaledOver(mapInputs(s.resolve(n, in.scales), func(Node) Node { return in.node }), widthOf(n.Inputs()[0]), in.scales)
	}
	return scaledRows{node: mapInputs(n, s.sameColumns)}
}

// scanWithDigits adds the digits of the NUMERICs that n reads as number leaves.
func scanWithDigits(n *Scan) scaledRows {
	scan, scales := *n, displayScales{}
	for _, i := range numericColumns(n) {
		if own := n.TableColumn(i); own != n.Cols[i] {
			scales[i] = mustCall(function.ScaleOfText, &Column{Index: len(scan.Cols), Name: n.Table.Fields()[own].Name, T: column.String})
			scan.Cols = append(slices.Clip(scan.Cols), own)
		}
	}
	if len(scales) == 0 {
		return scaledRows{node: n}
	}
	return scaledRows{&scan, scales}
}

// scaledOver adds display scales to an operator whose input has them after width other columns.
func scaledOver(n Node, width int, in displayScales) scaledRows {
	scales := displayScales{}
	switch n := n.(type) {
	case *Project:
		cols := numericColumns(n)
		if cols == nil {
			return scaledRows{node: n}
		}
		p := &Project{Input: n.Input, Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
		for _, i := range cols {
			p.Exprs, p.Names = append(p.Exprs, in.of(n.Exprs[i])), append(p.Names, scaleName)
		}
		return scaledRows{p, scalesAfter(len(n.Exprs), cols)}
	case *Aggregate:
		a := &Aggregate{Input: n.Input, Keys: n.Keys, Aggs: slices.Clip(n.Aggs), Names: slices.Clip(n.Names)}
		add := func(col int, g Agg) {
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
	case *FlatMap:
		return withoutGap(n, width, widthOf(n.Input), in)
	case *Window:
		w, end := *n, widthOf(n.Input)
		maps.Copy(scales, in)
		for i, c := range n.Calls {
			if g, ok := in.ofAgg(c.Agg); ok && c.Func == function.Sum {
				scales[width+i] = scaleColumn(end + len(w.Calls))
				w.Calls = append(slices.Clip(w.Calls), WindowCall{Agg: g, Frame: c.Frame})
			}
		}
		return withoutGap(&w, width, end, scales)
	}
	return scaledRows{n, in}
}

func (s scaler) join(n *Join) scaledRows {
	if n.Domain != nil || n.AsOf { // rules rely on the form of its right side
		return scaledRows{node: n}
	}
	left, right := s.rows(n.Left), s.rows(n.Right)
	width, end := widthOf(n.Left), widthOf(left.node)
	j := MapExprs(s.resolve(n, nil), func(e Expr) Expr {
		return rewrite(e, func(e Expr) Expr {
			if c, ok := e.(*Column); ok && c.Index >= width {
				moved := *c
				moved.Index += end - width
				return &moved
			}
			return e
		})
	}).WithInputs([]Node{left.node, right.node})
	scales := displayScales{}
	maps.Copy(scales, left.scales)
	if n.Kind == Inner || n.Kind == Single {
		for i, x := range right.scales {
			scales[width+i] = shift(x, end)
		}
	}
	return withoutGap(j, width, end, scales)
}

// withoutGap returns the rows of n without its columns from lo to hi, which only scales refer to.
func withoutGap(n Node, lo, hi int, scales displayScales) scaledRows {
	if lo == hi {
		return scaledRows{n, scales}
	}
	p := &Project{Input: n, Exprs: slices.Delete(ColumnsOf(n), lo, hi), Names: slices.Delete(NamesOf(n), lo, hi)}
	width, cols := len(p.Exprs), slices.Sorted(maps.Keys(scales))
	for _, i := range cols {
		p.Exprs, p.Names = append(p.Exprs, scales[i]), append(p.Names, scaleName)
	}
	return scaledRows{p, scalesAfter(width, cols)}
}
