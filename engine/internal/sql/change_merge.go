package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// action is a bound branch.
type action struct {
	when   ast.Matching
	cond   plan.Expr   // may be nil
	values []plan.Expr // the row that the action writes, or nil
	acts   bool        // the action is not DO NOTHING
}

func (b *binder) mergeInto(m *ast.Merge) (*changedRows, error) {
	source, err := b.from(m.Source, nil)
	if err != nil {
		return nil, err
	}
	if (&scope{cols: source.cols}).hasTable(b.Change.Alias) {
		return nil, b.Errorf(start(m.Source), "give one of them another name: "+b.Change.Alias+" AS x",
			"the table and the source are both called %s", b.Change.Alias)
	}
	target, width := b.targetRows(), len(b.Target.Columns)
	r := &rel{cols: slices.Concat(target.cols, source.cols)}
	j := &plan.Join{Left: target.node, Right: source.node}
	keys, err := b.mergeCondition(m, j, target, source)
	if err != nil {
		return nil, err
	}
	for _, k := range keys { // the name of a key means that of the table, where a row has both
		r.cols[k.right].hidden = true
	}
	var actions []action
	unchanged := slices.Repeat([]bool{true}, width)
	for _, w := range m.Branches {
		if slices.ContainsFunc(actions, func(a action) bool { return a.when == w.When && a.cond == nil }) {
			return nil, b.Errorf(w.At, "", "no row reaches this WHEN, because an earlier one has no condition")
		}
		if w.WholeRow {
			if w, err = b.withSourceColumns(*w, r.cols, source, keys); err != nil {
				return nil, err
			}
		}
		cols := r.cols
		if w.When == ast.OnlySource {
			cols = slices.Concat(target.cols, source.cols)
		}
		a, same, err := b.branch(w, inMerge, cols)
		if err != nil {
			return nil, err
		}
		for col := range a.values {
			unchanged[col] = unchanged[col] && same != nil && same[col]
		}
		actions = append(actions, a)
	}
	rows := b.merged(j, r.cols, actions)
	for _, i := range source.starIndexes() {
		rows.others = append(rows.others, width+1+i)
	}
	rows.unchanged = unchanged
	// With these forms, the source has the names of the table's columns as a rule.
	rows.tableFirst = m.Using != nil || slices.ContainsFunc(m.Branches, func(w *ast.Branch) bool { return w.WholeRow })
	return rows, nil
}

// mergeCondition binds ON or USING as the condition of j, and returns the columns of USING.
func (b *binder) mergeCondition(m *ast.Merge, j *plan.Join, target, source *rel) (keys []pair, err error) {
	both := &rel{node: j, cols: slices.Concat(target.cols, source.cols)}
	if m.Using == nil {
		j.On, err = b.cond(m.On, &scope{cols: both.cols, clause: inOn})
		return nil, err
	}
	if keys, err = b.pairs(target, source, &ast.Join{Using: m.Using}, m.Using[0].Lo); err != nil {
		return nil, err
	}
	return keys, b.merge(both, j, keys, false)
}

// branch binds w. cols are those of the table, its ids, and those of the source, of which w sees
// the sides that its rows have. unchanged is as for assignAll, or nil.
func (b *binder) branch(w *ast.Branch, in clause, cols []scopeCol) (a action, unchanged []bool, err error) {
	width, sc := len(b.Target.Columns), &scope{cols: slices.Clone(cols), clause: in}
	for i := range sc.cols {
		if w.When == ast.OnlySource && i < width || w.When == ast.OnlyTarget && i > width {
			sc.cols[i].table, sc.cols[i].hidden = "", true
		}
	}
	a = (action{when: w.When, acts: w.Deletes || w.Set != nil || w.Insert != nil})
	if w.Cond != nil {
		a.cond, err = b.cond(w.Cond, sc)
	}
	switch {
	case err != nil:
	case w.Set != nil:
		a.values, unchanged, err = b.assignAll(w.Set, b.storedRow(cols, 0), sc)
	case w.Insert != nil:
		a.values, err = b.insertedRow(w, sc)
	}
	return a, unchanged, err
}

// insertedRow returns the values of the row that w inserts.
func (b *binder) insertedRow(w *ast.Branch, sc *scope) ([]plan.Expr, error) {
	given, values := w.Insert.Values, make([]plan.Expr, len(b.Target.Columns))
	of, err := b.targetColumns(w.Insert.Columns)
	if w.Insert.Columns == nil && b.Dialect.Rules().FewerValues {
		of = of[:min(len(of), len(given))]
	}
	if err == nil && given != nil && len(given) != len(of) {
		err = b.CodedErrorf(sqlstate.SyntaxError, start(given[0]), "", "a row has %s, for %s",
			syntax.Count(len(given), "value"), syntax.Count(len(of), "column"))
	}
	for i := 0; i < len(given) && err == nil; i++ {
		if of[i] == b.Target.Identity && b.Target.Always && !w.Overriding && !isDefault(given[i]) {
			return nil, b.generatedAlways()
		}
		values[of[i]], err = b.assigned(given[i], of[i], sc)
	}
	if err != nil {
		return nil, err
	}
	return values, b.addDefaults(values)
}

// merged returns the changes that actions make for the rows of j, an inner join of the table and a
// source, and for the rows without a match. cols are the columns of j.
func (b *binder) merged(j *plan.Join, cols []scopeCol, actions []action) *changedRows {
	width, yes, no := len(b.Target.Columns), &plan.Const{Value: column.BoolValue(true)}, &plan.Const{Value: column.BoolValue(false)}
	// The first action whose condition holds is chosen. Nested CASEs evaluate no other expression.
	var choices [3]choice
	for i, a := range slices.Backward(actions) {
		nothing := &plan.Const{Value: column.Null(column.Int)}
		number := nothing
		if a.acts {
			number = &plan.Const{Value: column.IntValue(int64(i))}
			j.KeepRight, j.KeepLeft = j.KeepRight || a.when == ast.OnlySource, j.KeepLeft || a.when == ast.OnlyTarget
		}
		if c := &choices[a.when]; c.last == nil && a.cond != nil {
			c.last = nothing
		}
		choices[a.when].prepend(a.cond, number)
	}
	rows, chosen := &changedRows{id: columnOf(cols, width), onlyDeletes: true}, choice{}
	chosen.prepend(nil, choices[ast.Matched].expr(column.Int))
	if j.KeepRight {
		chosen.prepend(&plan.IsNull{X: rows.id}, choices[ast.OnlySource].expr(column.Int))
	}
	if j.KeepLeft {
		j.Right = withColumn(j.Right, yes)
		chosen.prepend(&plan.IsNull{X: plan.ColumnsOf(j)[len(cols)]}, choices[ast.OnlyTarget].expr(column.Int))
	}
	n := withColumn(optimize.NarrowJoin(j), chosen.expr(column.Int))
	number := plan.ColumnsOf(n)[len(n.Exprs)-1]
	rows.from = (&rel{node: n, cols: cols})
	if choices[ast.Matched].last == nil || slices.ContainsFunc(actions, func(a action) bool { return !a.acts || a.cond != nil }) {
		rows.from.node = &plan.Filter{Input: n, Cond: &plan.IsNull{X: number, Negate: true}}
	}

	var updates [][]plan.Expr
	values, writes := make([]choice, width), choice{}
	for i, a := range slices.Backward(actions) {
		if !a.acts {
			continue
		}
		taken := isAction(number, i)
		if a.values != nil && a.when != ast.OnlySource {
			updates = append(updates, a.values)
		}
		if a.values != nil {
			writes.prepend(taken, yes)
			rows.onlyDeletes = false
		} else {
			writes.prepend(taken, no)
			if b.Change.Returning != nil {
				a.values = b.storedRow(cols, 0)
			}
		}
		for col, x := range a.values {
			values[col].prepend(taken, guardSubqueries(taken, x))
		}
	}
	for col, c := range values {
		rows.values = append(rows.values, c.expr(b.Target.Columns[col].Type))
	}
	if !rows.onlyDeletes && writes.whens != nil {
		rows.writes = writes.expr(column.Bool)
	}
	rows.updated = updatedColumns(b.storedRow(cols, 0), updates...)
	if j.KeepRight {
		rows.inserted = b.insertedValues(actions, number)
	}
	return rows
}

// isAction returns the condition that number, which is that of the action for a row, is i.
func isAction(number plan.Expr, i int) plan.Expr {
	return &plan.In{X: number, List: []column.Value{column.IntValue(int64(i))}}
}

// insertedValues returns changedRows.inserted. For number, see isAction.
func (b *binder) insertedValues(actions []action, number plan.Expr) (values []plan.Expr) {
	for col, f := range b.Target.Columns {
		c := choice{last: &plan.Const{Value: column.Null(f.Type)}}
		for i, a := range actions {
			if a.when == ast.OnlySource && a.values != nil {
				taken := isAction(number, i)
				c.prepend(taken, guardSubqueries(taken, a.values[col]))
			}
		}
		values = append(values, c.expr(f.Type))
	}
	return values
}

// choice builds a CASE from its last result to its first.
type choice struct {
	whens []plan.When
	last  plan.Expr
}

// prepend adds a result. The first one is ELSE, whatever its condition is.
func (c *choice) prepend(cond, x plan.Expr) {
	switch {
	case c.last == nil:
		c.last = x
	case c.whens != nil || !plan.Equal(x, c.last):
		c.whens = slices.Insert(c.whens, 0, plan.When{Cond: cond, Then: x})
	}
}

// expr returns the CASE, which is NULL without results.
func (c *choice) expr(t column.Type) plan.Expr {
	switch {
	case c.last == nil:
		return &plan.Const{Value: column.Null(t)}
	case c.whens == nil:
		return c.last
	}
	return &plan.Case{Whens: c.whens, Else: c.last, T: t}
}

// guardSubqueries returns x with NULLs as the outer values of its subqueries in the rows where cond
// is false. They become joins, which would otherwise fail for rows that do not need them.
func guardSubqueries(cond, x plan.Expr) plan.Expr {
	x, _ = plan.Map(x, func(x plan.Expr) (plan.Expr, error) {
		q, ok := x.(*plan.Subquery)
		if !ok || q.Args == nil {
			return x, nil
		}
		guarded := *q
		guarded.Args = nil
		for _, arg := range q.Args {
			guarded.Args = append(guarded.Args, plan.OnlyWhere(cond, arg))
		}
		return &guarded, nil
	})
	return x
}

// withColumn returns the columns of n, and then x.
func withColumn(n plan.Node, x plan.Expr) *plan.Project {
	return &plan.Project{Input: n, Exprs: append(plan.ColumnsOf(n), x), Names: append(plan.NamesOf(n), "branch")}
}
