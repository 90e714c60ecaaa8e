package sql

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// body is a bound query of WITH, and its size in the plan.
type body struct {
	rel  *rel
	size int
}

// with returns the query of WITH that name means, from w outwards, or nil if there is none.
func (b *binder) with(w *ast.With, name *ast.Name) (*rel, error) {
	for w != nil && !strings.EqualFold(w.Name.Name, name.Name) {
		w = w.Before
	}
	if w == nil {
		return nil, nil
	}
	if known, ok := b.bodies[w]; ok {
		if known.rel == nil {
			return nil, b.errorf(name.Lo, "", "%s can use itself only after the last UNION of its query", name.Name)
		}
		return known.rel, b.take(name.Lo, known.size)
	}
	before := b.left
	b.bodies[w] = body{}
	r, err := b.withBody(w)
	if err == nil {
		r, err = b.rename(r, w.Name, w.Columns)
	}
	b.bodies[w] = body{r, before - b.left}
	return r, err
}

// withBody binds the query of w, which may use itself.
func (b *binder) withBody(w *ast.With) (*rel, error) {
	u, ok := w.Query.Body.(*ast.Set)
	if !ok || !w.Recursive || len(u.Rest) == 0 || u.Rest[len(u.Rest)-1].Op != "UNION" {
		return b.query(w.Query, nil)
	}
	last := u.Rest[len(u.Rest)-1]
	first, err := b.query(&ast.Set{Span: u.Span, First: u.First, Rest: u.Rest[:len(u.Rest)-1]}, nil)
	if err != nil {
		return nil, err
	}
	known := maps.Clone(b.bodies)
	for all := first; ; b.bodies = maps.Clone(known) { // until the types of the columns stay the same
		working := &plan.Working{Name: w.Name.Name, Schema: all.node.Fields(), Kinds: plan.Kinds(all.node)}
		self, err := b.rename(&rel{node: working, cols: all.cols}, w.Name, w.Columns)
		if err != nil {
			return nil, err
		}
		b.bodies[w] = body{rel: self}
		next, err := b.query(last.Body, nil)
		if err != nil {
			return nil, err
		}
		before := all.cols
		switch all, err = b.combine(all, next, last); {
		case err != nil:
			return nil, err
		case !reads(next.node, working):
			return b.orderUnion(all, w.Query, nil)
		case w.Query.Order != nil || last.ByName:
			return nil, b.errorf(w.Name.Lo, "", "a recursive query cannot have ORDER BY or BY NAME")
		case slices.Equal(before, all.cols):
			return b.orderUnion(&rel{node: recursion(first.node, next.node, working, last.All), cols: all.cols}, w.Query, nil)
		}
	}
}

// reads reports whether n reads w.
func reads(n plan.Node, w *plan.Working) bool {
	return n == plan.Node(w) || slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return reads(in, w) })
}

func recursion(first, next plan.Node, w *plan.Working, all bool) plan.Node {
	n, types := &plan.Recursion{Working: w}, []column.Type(nil)
	for _, c := range plan.ColumnsOf(w) {
		if types = append(types, c.Type()); !all {
			n.Distinct = append(n.Distinct, plan.KeyOf(c))
		}
	}
	n.First, n.Next = coerce(first, types), coerce(next, types)
	return n
}

// rename returns r with the names of the columns from x (a, b), if there are any.
func (b *binder) rename(r *rel, name *ast.Name, columns []*ast.Name) (*rel, error) {
	if len(columns) == 0 {
		return r, nil
	}
	if len(columns) != len(r.cols) {
		return nil, b.errorf(columns[0].Lo, "", "%s has %s, but its query returns %s", name.Name, count(len(columns), "column name"), count(len(r.cols), "column"))
	}
	n := *r
	n.cols = slices.Clone(r.cols)
	for i, t := range columns {
		n.cols[i].name = t.Name
	}
	return &n, nil
}
