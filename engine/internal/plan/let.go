package plan

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// IsLet reports whether e is a call of function.Let.
func IsLet(e Expr) bool {
	c, ok := e.(*Call)
	return ok && c.Func == function.Let
}

// NewLet returns a call of function.Let. Column function.LambdaParams+i of body is values[i].
func NewLet(values []Expr, body Expr) *Call {
	result := TypeArg(sqltype.Type{Storage: body.Type()})
	c := TypedCall(function.Let, TypeOf(body), TextConst("[]"), result, result)
	c.Args, c.Body = append(c.Args, values...), body
	return c
}

// WithLets eliminates the common subexpressions of e, as nested macros have them: each becomes an
// argument of a Let. That stands where the subexpression is sure to be needed, so it is computed
// for no row that a CASE guards it from. Struct literals whose members are taken are not made.
//
// WithLets returns e itself if Lets would save less than a third of its work, or if e has a
// function such as RAND, of which each use has its own value.
func WithLets(e Expr) Expr {
	g, root := graphOf(e)
	if g.volatile {
		return e
	}
	g.analyze(root)
	before, after := workOf(e, map[Expr]int{}), 0
	for _, v := range g.vertices {
		after += min(len(v.children), 1)
	}
	if 3*after > 2*before {
		return e
	}
	w := letWriter{graph: g, budget: before}
	x := w.region(root, nil)
	if w.budget > 0 {
		return withTypeOf(e, x)
	}
	return e
}

// Exposing rewrites a Let so that its subexpressions that equal one of parts are outside of all
// bodies. That is where the binder looks for the keys of a GROUP BY.
func Exposing(let Expr, parts []Expr) Expr {
	g, root := graphOf(let)
	for _, x := range parts {
		if v := g.add(x, nil, map[Expr]*vertex{}); !v.constant {
			v.op, v.input = x, true
		}
	}
	g.analyze(root)
	w := letWriter{graph: g, budget: root.size + len(g.vertices)}
	return withTypeOf(let, w.region(root, nil))
}

func graphOf(e Expr) (*exprGraph, *vertex) {
	g := &exprGraph{byKey: map[vertexKey]*vertex{}}
	return g, g.add(e, nil, map[Expr]*vertex{})
}

func withTypeOf(e, x Expr) Expr {
	if k := DeclaredKind(e); k != DeclaredKind(x) {
		return WithKind(x, k)
	}
	return x
}

// workOf returns the number of operations that the evaluation of e takes.
func workOf(e Expr, known map[Expr]int) int {
	const most = 1 << 24
	children := Children(e)
	if n, ok := known[e]; ok || len(children) == 0 {
		return n
	}
	n := 1
	if IsLet(e) {
		n = workOf(e.(*Call).Body, known)
	}
	for _, x := range children {
		n = min(n+workOf(x, known), most)
	}
	known[e] = n
	return n
}

// letWriter turns an exprGraph back into a tree.
type letWriter struct {
	graph  *exprGraph
	bound  big.Int // the ids of the vertices that the enclosing Lets have
	budget int     // the operations left; the result is useless once they have run out
}

// letScope is the body of a Let. nil stands for the row.
type letScope struct {
	outer   *letScope
	values  []Expr
	columns map[*vertex]Expr
}

func (s *letScope) bind(v *vertex, x Expr) {
	s.columns[v] = ColumnFor(x, function.LambdaParams+len(s.values), ShortName(x))
	s.values = append(s.values, x)
}

// column returns an input or a bound vertex, which the Lets in between pass on.
func (s *letScope) column(v *vertex) Expr {
	if s == nil {
		return v.op
	}
	if s.columns[v] == nil {
		s.bind(v, s.outer.column(v))
	}
	return s.columns[v]
}

// unbound returns the shared vertices that v always evaluates, and that no Let around it has.
func (w *letWriter) unbound(v *vertex) (all []*vertex) {
	var ids big.Int
	ids.AndNot(&v.strict, &w.bound)
	for id := range ids.BitLen() {
		if ids.Bit(id) == 1 {
			all = append(all, w.graph.vertices[id])
		}
	}
	return all
}

// region returns v, which is the root or is evaluated only for some rows, within its Lets.
func (w *letWriter) region(v *vertex, s *letScope) Expr {
	shared := slices.DeleteFunc(w.unbound(v), func(u *vertex) bool { return u == v })
	slices.SortStableFunc(shared, func(a, b *vertex) int { return cmp.Compare(a.level, b.level) })
	return w.lets(shared, v, s)
}

// lets returns v within a Let for each level of the shared vertices.
func (w *letWriter) lets(shared []*vertex, v *vertex, s *letScope) Expr {
	if len(shared) == 0 || w.budget <= 0 {
		return w.expr(v, s)
	}
	inner, n := &letScope{outer: s, columns: map[*vertex]Expr{}}, 0
	for ; n < len(shared) && shared[n].level == shared[0].level; n++ {
		inner.bind(shared[n], w.expr(shared[n], s))
	}
	for _, u := range shared[:n] {
		w.bound.SetBit(&w.bound, u.id, 1)
		defer w.bound.SetBit(&w.bound, u.id, 0)
	}
	body := w.lets(shared[n:], v, inner)
	return NewLet(inner.values, body)
}

func (w *letWriter) expr(v *vertex, s *letScope) Expr {
	switch {
	case v.input || w.bound.Bit(v.id) == 1:
		return s.column(v)
	case len(v.children) == 0 || w.budget <= 0:
		return v.op
	}
	w.budget--
	v = w.nestLaterConditions(v)
	children := make([]Expr, len(v.children))
	for i, c := range v.children {
		if i > 0 && v.isConditional() {
			children[i] = w.region(c, s)
		} else {
			children[i] = w.expr(c, s)
		}
	}
	return WithChildren(v.op, children)
}

// nestLaterConditions splits a CASE, AND or OR before the first condition that needs a Let, which
// can then serve all that follows it.
func (w *letWriter) nestLaterConditions(v *vertex) *vertex {
	step, ofLength := 1, func(int) Expr { return v.op }
	switch e := v.op.(type) {
	case *Logic:
	case *Case:
		step, ofLength = 2, func(n int) Expr { return &Case{Whens: e.Whens[:n/2], Else: e.Else, T: e.T} }
	default:
		return v
	}
	for i := step; i < len(v.children)-1; i += step {
		if w.unbound(v.children[i]) != nil {
			rest := &vertex{id: v.id, op: ofLength(len(v.children) - i), children: v.children[i:]}
			rest.findStrict()
			w.budget++ // the split is no further operation
			return &vertex{op: ofLength(i + 1), children: append(slices.Clip(v.children[:i]), rest)}
		}
	}
	return v
}

// ShortName returns a name for a column with the values of e. Whole texts would double with each
// level of nested expressions.
func ShortName(e Expr) string {
	const most = 200
	name := e.String()
	if len(name) > most {
		return strings.ToValidUTF8(name[:most], "") + "…"
	}
	return name
}
