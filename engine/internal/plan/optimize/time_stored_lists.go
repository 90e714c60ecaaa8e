package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/times"
)

// The children of stored lists have the numbers of their times, but no statistics tell their scale.
// If the caller finds it, UNNEST, paths and lambdas take the numbers. The lists themselves stay as
// they are, with their spelling.

// ListScales returns the scale of the times at a path in a column, or nil. An index in the path is
// 0, and stands for all elements.
type ListScales func(t plan.Table, col int, path jsontext.Path) *times.Scale

var eachElement = jsontext.Path{{Array: true}}

// UseListScales returns n, which is not optimized yet, with such numbers. It returns nil if there
// is no use for any.
func UseListScales(n plan.Node, scales ListScales) plan.Node {
	r := &listRewriter{scales: scales}
	n = plan.Transform(UseLeaves(n), func(n plan.Node) plan.Node {
		in := n // has the columns of the expressions
		if ins := n.Inputs(); len(ins) == 1 {
			in = ins[0]
		} else if _, isJoin := n.(*plan.Join); !isJoin {
			return n
		}
		if f := unnestOf(n); f != nil {
			n = r.unnest(f)
		}
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return r.expr(e, r.columnsOf(in)) })
	})
	if !r.changed {
		return nil
	}
	return n
}

type listRewriter struct {
	scales  ListScales
	changed bool
}

// scaleFinder returns the scale of the times at a path in a column of an expression, or nil.
type scaleFinder func(c *plan.Column, path jsontext.Path) *times.Scale

// within is find for an expression.
func (find scaleFinder) within(e plan.Expr, path jsontext.Path) *times.Scale {
	if x, steps, t, ok := plan.PathOf(e); ok && t.IsNested() {
		return find.within(x, slices.Concat(steps, path))
	}
	if c, ok := e.(*plan.Column); ok {
		return find(c, path)
	}
	return nil
}

// columnsOf returns the scaleFinder for the columns of n.
func (r *listRewriter) columnsOf(n plan.Node) scaleFinder {
	return func(c *plan.Column, path jsontext.Path) *times.Scale {
		if s, ok := n.(*plan.Scan); ok {
			path = slices.Clone(path)
			for i := range path {
				path[i].Index = 0
			}
			return r.scales(s.Table, s.Cols[c.Index], path)
		}
		if f := unnestOf(n); f != nil && c.Index >= plan.WidthOf(f.Input) {
			p := f.Parts[c.Index-plan.WidthOf(f.Input)]
			if list, steps := placeOfPart(f, p); list != nil && p.Type.IsNested() {
				return r.columnsOf(f.Input).within(list, slices.Concat(eachElement, steps, path))
			}
		}
		from := plan.Origin(n, c)
		return r.columnsOf(from.Input).within(from.Expr, path)
	}
}

// placeOfPart returns the JSON array and the path in its elements whose value p is, or nil.
func placeOfPart(n *plan.FlatMap, p plan.Part) (list plan.Expr, _ jsontext.Path) {
	steps, err := jsontext.ParsePath(p.Path)
	if err != nil || p.Of != plan.Value {
		return nil, nil
	}
	if l := n.Lists[p.List]; l.Separator == "" && !l.Members {
		return l.X, steps
	}
	return nil, nil
}

// numbersIn returns a call of function.TimeAtPath or TimesOfElements, and what unpacks its numbers.
// The call is nil if s is, or if they do not fit.
func numbersIn(f *function.Func, x plan.Expr, path jsontext.Path, s *times.Scale) (plan.Expr, scaled) {
	t := scaled{Scale: s, Numbers: lambdaElement}
	if s != nil && len(s.Forms) > 1 {
		t.Code = lambdaElement
	}
	if s == nil || t.listable() == nil {
		return nil, t
	}
	return plan.MustCall(f, x, plan.TextConst(s.Encode()), plan.TextConst(path.String())), t
}

// listOf returns the times at a path in the elements of a list. ok is false if they have no scale.
func (find scaleFinder) listOf(list plan.Expr, path jsontext.Path) (l scaledList, ok bool) {
	s := find.within(list, slices.Concat(eachElement, path))
	l.numbers, l.elem = numbersIn(function.TimesOfElements, list, path, s)
	return l, l.numbers != nil
}

// unnest gives each Part that is a time a List of its own.
func (r *listRewriter) unnest(n *plan.FlatMap) *plan.FlatMap {
	m := *n
	m.Lists, m.Parts = slices.Clone(n.Lists), slices.Clone(n.Parts)
	for i, p := range n.Parts {
		list, steps := placeOfPart(n, p)
		if list == nil || !p.Type.Of.IsTime() {
			continue
		}
		if l, ok := r.columnsOf(n.Input).listOf(list, steps); ok {
			m.Parts[i].List, m.Parts[i].Path = len(m.Lists), "$"
			m.Lists = append(m.Lists, plan.List{X: l.text()})
			m.Aligned, r.changed = n.Aligned || len(n.Lists) == 1, true
		}
	}
	return &m
}

// expr rewrites the paths and lambdas in e.
func (r *listRewriter) expr(e plan.Expr, find scaleFinder) plan.Expr {
	changed := false
	e = plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if c, ok := e.(*plan.Call); ok {
			if x := r.call(c, find); x != nil {
				changed = true
				return x
			}
		}
		return e
	})
	if !changed {
		return e
	}
	r.changed = true
	return Simplify(e)
}

// call is expr for the topmost operator. It returns nil if that stays.
func (r *listRewriter) call(c *plan.Call, find scaleFinder) plan.Expr {
	if x, path, t, ok := plan.PathOf(c); ok && t.Of.IsTime() {
		if number, t := numbersIn(function.TimeAtPath, x, path, find.within(x, path)); number != nil {
			return plan.WithKind(t.unpack(number).text(), c.Kind)
		}
	}
	if c.Body == nil {
		return nil
	}
	if typeAt(c, 1).Of.IsTime() {
		if l, ok := find.listOf(c.Args[0], nil); ok {
			return l.inLambda(c)
		}
		return nil
	}
	with := *c
	with.Body = r.expr(c.Body, func(col *plan.Column, path jsontext.Path) *times.Scale {
		if col.Index != function.LambdaElement || !typeAt(c, 1).IsNested() {
			return nil
		}
		return find.within(c.Args[0], slices.Concat(eachElement, path))
	})
	if with.Body == c.Body {
		return nil
	}
	return &with
}
