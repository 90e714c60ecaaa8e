package sql

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// WITH RECURSIVE … USING KEY has one row for each key. It is planned as a plain recursion whose
// working table carries all of its state from round to round. A last column has the role of a row.
const (
	roleOld    = iota // an earlier round has made it
	roleNew           // the last round has made it
	roleResult        // the recursion has ended
	roleRead          // a copy of a row that this round has read; if there is none, the recursion ends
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
	for ; ; b.ctes = maps.Clone(known) { // until the types of the columns stay the same
		cols := all.cols
		working := &plan.Working{Name: w.Name.Name, Schema: plan.SchemaOf(withRole(all.node, roleNew))}
		self, err := b.keyedTables(w, working, cols, step)
		if err != nil {
			return nil, err
		}
		b.ctes[w] = self
		next, err := b.query(step.Body, outer)
		if err != nil {
			return nil, err
		}
		next = respelled(next, all, asAnchor)
		if all, err = b.combine(all, next, ast.SetOperand{Op: "UNION", All: true, Body: step.Body}); err != nil {
			return nil, err
		}
		if !reads(next.node, working) {
			return b.keyedResult(w, all, outer)
		}
		if !slices.Equal(cols, all.cols) {
			continue
		}
		state := self.recurring
		if slices.ContainsFunc(w.Key, isKeyAggregate) { // aggregates need all rows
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
	current, err := b.groupByKey(w, inRoles(working, cols, "<=", roleNew))
	if err != nil || step.All {
		return boundCTE{rel: inRoles(working, cols, "=", roleNew), recurring: current}, err
	}
	before, err := b.groupByKey(w, inRoles(working, cols, "=", roleOld))
	if err != nil {
		return boundCTE{}, err
	}
	changed, err := b.combine(current, before, ast.SetOperand{Op: "EXCEPT", Body: step.Body})
	return boundCTE{rel: changed, recurring: current}, err
}

// keyedRound returns the next working table: the state and the rows that the round has made, or the
// state as the result if the round has read no rows.
func keyedRound(state, made, read plan.Node) plan.Node {
	marks := &plan.Project{Input: read, Names: plan.NamesOf(state)}
	var types []column.Type
	for _, c := range plan.ColumnsOf(state) {
		types = append(types, c.Type())
		marks.Exprs = append(marks.Exprs, &plan.Const{Value: column.Null(c.Type()), Kind: plan.KindOf(c)})
	}
	rows := &plan.Union{Ins: []plan.Node{withRole(state, roleOld), withRole(coerce(made, types), roleNew), withRole(marks, roleRead)}}
	cols, w := plan.ColumnsOf(rows), &plan.Window{Input: rows}
	role := cols[len(types)]
	highest := plan.Agg{Func: function.Max, Args: []plan.Expr{role}, T: column.Int}
	goesOn := compareRole(w.Add(plan.WindowCall{Agg: highest, Frame: plan.DefaultFrame}, w.Result), "=", roleRead)
	keep := plan.Or(compareRole(role, "=", roleOld), plan.And(goesOn, compareRole(role, "=", roleNew)))
	cols[len(types)] = &plan.Case{T: column.Int, Whens: []plan.When{{Cond: goesOn, Then: role}}, Else: intConst(roleResult)}
	return &plan.Project{Input: &plan.Filter{Input: w, Cond: keep}, Exprs: cols, Names: plan.NamesOf(rows)}
}

func compareRole(x plan.Expr, op string, role int64) plan.Expr {
	cond, _ := plan.NewCall(op, x, intConst(role))
	return cond
}

func withRole(n plan.Node, role int64) plan.Node {
	return &plan.Project{Input: n, Exprs: append(plan.ColumnsOf(n), intConst(role)), Names: append(plan.NamesOf(n), "role")}
}

// inRoles returns the rows of n whose role passes a comparison, without the role.
func inRoles(n plan.Node, cols []scopeCol, op string, role int64) *rel {
	all, width := plan.ColumnsOf(n), len(cols)
	rows := &plan.Filter{Input: n, Cond: compareRole(all[width], op, role)}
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
