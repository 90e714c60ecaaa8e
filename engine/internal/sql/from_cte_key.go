package sql

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// WITH RECURSIVE … USING KEY has one row for each key. It is planned as a plain recursion whose
// working table carries all of its state from round to round. A last column has the role of a row.
const (
	roleOld    = iota // an earlier round has made it
	roleNew           // the last round has made it
	roleResult        // the recursion has ended
)

// keyedRecursion binds the query of w, which has USING KEY and the first rows first.
func (b *binder) keyedRecursion(w *ast.With, first *rel, step ast.SetOperand, outer *scope) (*rel, error) {
	if w.Query.Order != nil || step.ByName {
		return nil, b.Errorf(w.Name.Lo, "", "a recursive query cannot have ORDER BY or BY NAME")
	}
	all, err := b.rename(first, w.Name, w.Columns)
	if err != nil {
		return nil, err
	}
	known := maps.Clone(b.ctes)
	for ; ; b.ctes = maps.Clone(known) { // repeat until the types of the columns stay the same
		cols := all.cols
		working := &plan.Working{Name: w.Name.Name, Schema: plan.SchemaOf(withRole(all.node, roleNew))}
		self, err := b.keyedTables(w, working, cols, step)
		if err != nil {
			return nil, err
		}
		b.ctes[w] = self
		next, err := b.round(step.Body, working, outer)
		if err != nil {
			return nil, err
		}
		if next, err = b.likeAnchor(w, next, all); err != nil {
			return nil, err
		}
		if all, err = b.combine(all, next, ast.SetOperand{Op: "UNION", All: true, Body: step.Body}); err != nil {
			return nil, err
		}
		if !reads(next.node, working) {
			return b.keyedResult(w, all, outer)
		}
		if !slices.Equal(cols, all.cols) {
			continue
		}
		first = b.withMemberNames(first, all)
		state := self.recurring
		if needsAllRows(w) {
			state = inRoles(working, cols, "<=", roleNew)
		}
		rounds := recursion(withRole(first.node, roleNew), keyedRound(state.node, next.node, self.rel.node), working, true)
		return b.keyedResult(w, inRoles(rounds, withoutJSON(cols, nil), "=", roleResult), outer)
	}
}

func (b *binder) keyedResult(w *ast.With, rows *rel, outer *scope) (*rel, error) {
	r, err := b.groupByKey(w, rows)
	if err != nil {
		return nil, err
	}
	return b.orderUnion(r, w.Query, outer)
}

// keyedTables returns what a round sees of w. After UNION ALL, the name of w stands for the rows
// of the last round. After UNION, it stands for the rows of the result that those have changed.
func (b *binder) keyedTables(w *ast.With, working plan.Node, cols []scopeCol, step ast.SetOperand) (boundCTE, error) {
	all, err := b.groupByKey(w, inRoles(working, cols, "<=", roleNew))
	if err != nil {
		return boundCTE{}, err
	}
	// Only the keys of the last round are grouped again.
	old, made := inRoles(working, cols, "<", roleNew), inRoles(working, cols, "=", roleNew)
	touched := joinedByKey(w, plan.Semi, old, made)
	updated, err := b.groupByKey(w, &rel{node: &plan.Union{Ins: []plan.Node{touched.node, made.node}}, cols: cols})
	if err != nil {
		return boundCTE{}, err
	}
	if !needsAllRows(w) {
		all.node = &plan.Union{Ins: []plan.Node{joinedByKey(w, plan.Anti, old, made).node, updated.node}}
	}
	if step.All {
		return boundCTE{rel: made, recurring: all}, nil
	}
	before, err := b.groupByKey(w, touched)
	if err != nil {
		return boundCTE{}, err
	}
	changed, err := b.combine(updated, before, ast.SetOperand{Op: "EXCEPT", Body: step.Body})
	return boundCTE{rel: changed, recurring: all}, err
}

// needsAllRows reports whether an aggregate of w cannot go on from its result so far.
func needsAllRows(w *ast.With) bool {
	return slices.ContainsFunc(w.Key, func(it *ast.Item) bool {
		call, ok := it.X.(*ast.Call)
		if !ok {
			return false
		}
		isExtreme := (call.Name == "MIN" || call.Name == "MAX") && len(call.Args) == 1
		return !isExtreme || it.Alias != nil || !isPlain(call)
	})
}

// joinedByKey returns the rows of left whose key right has (kind is Semi) or lacks (Anti).
func joinedByKey(w *ast.With, kind plan.JoinKind, left, right *rel) *rel {
	j, sc := &plan.Join{Left: left.node, Right: right.node}, &scope{cols: left.cols}
	cols := plan.ColumnsOf(j)
	for _, it := range w.Key {
		if name, ok := it.X.(*ast.Name); ok {
			i, _ := sc.find("", name.Name)
			j.On = plan.And(j.On, sameKey(plan.KeyOf(cols[i]), plan.KeyOf(cols[len(left.cols)+i])))
		}
	}
	j.Kind = kind
	return &rel{node: j, cols: left.cols}
}

// sameKey returns a <=> b for collation keys of one type.
func sameKey(a, b plan.Expr) plan.Expr {
	return plan.TypedCall(function.BuiltIn("<=>"), boolType, a, b)
}

// keyedRound returns the next working table: the state and the rows that the round has made, or the
// state as the result if the round has read no rows.
func keyedRound(state, made, read plan.Node) plan.Node {
	types := sqltype.FieldTypes(state.Fields())
	rows := &plan.Union{Ins: []plan.Node{withRole(state, roleOld), withRole(coerce(made, types), roleNew)}}
	count := &plan.Aggregate{Input: read, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: []string{"read"}}
	j := &plan.Join{Left: rows, Right: count}
	cols := plan.ColumnsOf(j)
	role, goesOn := cols[len(types)], compareInt(cols[len(types)+1], ">", 0)
	j.On = plan.Or(goesOn, compareInt(role, "=", roleOld))
	role = &plan.Case{T: column.Int, Whens: []plan.When{{Cond: goesOn, Then: role}}, Else: plan.IntConst(roleResult)}
	return &plan.Project{Input: j, Exprs: append(cols[:len(types)], role), Names: plan.NamesOf(rows)}
}

func compareInt(x plan.Expr, op string, n int64) plan.Expr {
	cond, _ := plan.NewCall(op, x, plan.IntConst(n))
	return cond
}

func withRole(n plan.Node, role int64) plan.Node {
	return &plan.Project{Input: n, Exprs: append(plan.ColumnsOf(n), plan.IntConst(role)), Names: append(plan.NamesOf(n), "role")}
}

// inRoles returns the rows of n whose role passes a comparison, without the role.
func inRoles(n plan.Node, cols []scopeCol, op string, role int64) *rel {
	all, width := plan.ColumnsOf(n), len(cols)
	rows := &plan.Filter{Input: n, Cond: compareInt(all[width], op, role)}
	return &rel{node: &plan.Project{Input: rows, Exprs: all[:width], Names: plan.NamesOf(n)[:width]}, cols: cols}
}

func isKeyAggregate(it *ast.Item) bool {
	_, ok := it.X.(*ast.Call)
	return ok
}

// groupByKey returns a row for each key of w. A column without an aggregate has its last value.
func (b *binder) groupByKey(w *ast.With, rows *rel) (*rel, error) {
	at := w.Name.Span
	s := &ast.Select{Span: at, From: boundFrom{rel: rows.as(w.Name.Name)}, Items: make([]*ast.Item, len(rows.cols))}
	sc := &scope{cols: rows.cols}
	for _, it := range w.Key {
		name, isKey := it.X.(*ast.Name)
		if isKey {
			s.Group = append(s.Group, name)
		} else if call, ok := it.X.(*ast.Call); ok {
			if len(call.Args) > 0 {
				name, _ = call.Args[0].(*ast.Name)
			}
			name = cmp.Or(it.Alias, name)
		}
		if name == nil {
			return nil, b.Errorf(start(it.X), "", "USING KEY takes columns, and aggregates of a column or with its name after AS")
		}
		i, _ := sc.find("", name.Name)
		if i < 0 {
			return nil, b.unknownColumn(sc, name)
		}
		if before := s.Items[i]; before != nil && (!isKey || isKeyAggregate(before)) {
			return nil, b.Errorf(name.Hi, "", "USING KEY names %s twice", name.Name)
		}
		s.Items[i] = &ast.Item{X: it.X}
	}
	if s.Group == nil {
		return nil, b.Errorf(at.Lo, "", "USING KEY needs a column without an aggregate")
	}
	for i, c := range rows.cols {
		if s.Items[i] == nil {
			s.Items[i] = &ast.Item{X: &ast.Call{Span: at, Name: "LAST", Nulls: "RESPECT", Args: []ast.Expr{&bound{at, columnOf(rows.cols, i)}}}}
		}
		s.Items[i].Alias = &ast.Name{Span: at, Name: c.name}
	}
	return b.query(s, nil)
}

// recurring returns the rows of recurring.name for a CTE from w outwards, or nil.
func (b *binder) recurring(w *ast.With, n *ast.Name) *rel {
	if len(n.Qualifiers) != 1 || !strings.EqualFold(n.Qualifiers[0], "recurring") {
		return nil
	}
	for w != nil && !strings.EqualFold(w.Name.Name, n.Name) {
		w = w.Before
	}
	return b.ctes[w].recurring
}
