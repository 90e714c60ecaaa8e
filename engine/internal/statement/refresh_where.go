package statement

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/lower"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltype"
)

// refreshWhere replaces the rows of a locked materialized view that st deletes. The condition is
// bound once, with the rights of the caller, and then also filters the rows of the owner's query.
func (s *statement) refreshWhere(tx *cluster.Tx, name string, st *syntax.Change) (*Result, error) {
	schema := *s.now().LoggedSchema(name)
	parsed, err := queryOfMaterialized(schema)
	if err != nil {
		return nil, err
	}
	cond, err := s.deleteOutdated(tx, name, st)
	if err != nil {
		return nil, err
	}
	defer s.becomeOwner(schema)()
	q := &refreshQuery{Query: parsed}
	if err := s.bindRefresh(name, q); err != nil {
		return nil, err
	}
	if q.columns.readBy(cond).has(fromAggregate) {
		Warn(s.ctx, "the condition reads an aggregate, so a group whose value has changed may now be in "+name+
			" twice, or be missing: use the keys of GROUP BY")
	}
	keepsRows, err := s.viewHasRows(name)
	if keepsRows {
		err = s.matchZone(name, q, cond)
	}
	if err != nil {
		return nil, err
	}
	r, err := s.addWhere(tx, name, q.plan, cond)
	if err != nil || keepsRows || r.Affected == 0 { // a dump goes on to insert rows of any zone
		return r, err
	}
	return orError(r, s.recordZone(name, q))
}

func (s *statement) viewHasRows(name string) (bool, error) {
	t, err := s.peek(name)
	if err != nil {
		return false, err
	}
	defer t.Release()
	return t.Rows() > 0, nil
}

// addWhere adds those of all rows of a view's query for which cond holds.
func (s *statement) addWhere(tx *cluster.Tx, name string, all plan.Node, cond plan.Expr) (*Result, error) {
	schema := *s.now().LoggedSchema(name)
	_, columns := lower.ForTable(all)
	columns = s.domainsForTable(columns)
	keepsColumns := !schema.Materialized.Unpopulated || plan.ColumnsIn(cond) != nil
	if keepsColumns && !fitsColumns(columns, schema.Columns) {
		return nil, sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState,
			"the query of %s has other columns or types now: only a refresh of all rows can adopt them", name)
	}
	if schema.Materialized.Unpopulated {
		if err := s.adoptColumns(tx, name, schema, columns); err != nil {
			return nil, err
		}
	}
	var kinds sqltype.Kinds
	for i, c := range s.now().LoggedSchema(name).Columns {
		kinds.Set(i, c.Declared.Kind)
	}
	rows, err := s.optimized(lower.ForColumns(&plan.Filter{Input: all, Cond: cond}, kinds))
	if err != nil {
		return nil, inStoredSQL("materialized view "+name, err)
	}
	return s.addRefreshed(name, rows)
}

// fitsColumns reports whether a query has the names and types of some stored columns. Whether
// numbers are stored as digits does not count, because that depends on the rows of the sources.
func fitsColumns(query sqltype.Schema, stored []cluster.Column) bool {
	seen := func(c cluster.Column) sqltype.Type {
		return sqltype.Type{Storage: c.Type, Kind: c.Declared.Kind}.Seen().Base()
	}
	return slices.EqualFunc(columnsInPlaceOf(nil, query), stored, func(a, b cluster.Column) bool {
		return a.Name == b.Name && seen(a) == seen(b)
	})
}

// deleteOutdated runs the DELETE of a refresh. It returns its bound condition, which keeps its
// meaning as long as the planner of s has its tables.
func (s *statement) deleteOutdated(tx *cluster.Tx, name string, st *syntax.Change) (plan.Expr, error) {
	s.renewPlanner(false)
	s.planner.tables.peeks = true // see becomeOwner
	s.planner.tables.files.ReadWhole()
	t, err := s.core.Node.Table(s.ctx, name)
	if err != nil {
		return nil, err
	}
	s.planner.tables.hold(t)
	m := &modifier{statement: s, st: st, tx: tx, name: name, table: t, target: targetOf(t)}
	b, err := s.planner.bind(s.ctx, st.For(m.target), s.args)
	if err != nil {
		return nil, err
	}
	Warn(s.ctx, b.Warnings...)
	Warn(s.ctx, s.planner.tables.files.Warnings()...)
	m.Changes = b.Changes
	where := b.Plan.Inputs()[0].(*plan.Filter) // the plan projects the ids of these rows
	if where.Cond, err = plan.Map(where.Cond, s.materializeSubquery); err != nil {
		return nil, err
	}
	isSystem := func(col int) bool { return col >= len(t.Fields()) }
	if isVolatile(where) || slices.ContainsFunc(plan.ColumnsIn(where.Cond), isSystem) {
		return nil, sqlstate.New(sqlstate.FeatureNotSupported,
			"the condition of a refresh must choose old and new rows alike, so it cannot use RANDOM(), ctid or the like")
	}
	cond := where.Cond
	if err := m.stream(b.Plan); err != nil {
		return nil, err
	}
	return cond, tx.Delete(s.ctx, t, &m.matched)
}

// materializeSubquery runs x if it is an uncorrelated subquery, and returns one that reads the
// result. Correlated ones run for both the old and the new rows, on the same snapshot.
func (s *statement) materializeSubquery(x plan.Expr) (_ plan.Expr, err error) {
	q, ok := x.(*plan.Subquery)
	if !ok || plan.HasParams(q.Plan) {
		return x, nil
	}
	own := *q
	switch q.Kind {
	case plan.Exists:
		first := &plan.Limit{Input: q.Plan, Limit: 1}
		own.Plan = &plan.Project{Input: first, Exprs: []plan.Expr{plan.IntConst(1)}, Names: []string{"found"}}
	case plan.Scalar:
		own.Plan = &plan.Limit{Input: q.Plan, Limit: 2}
	}
	own.Plan, err = s.planner.materializeResult(s.ctx, own.Plan)
	return &own, err
}

// isVolatile reports whether n or one of its subqueries calls a function such as RANDOM.
func isVolatile(n plan.Node) bool {
	return slices.ContainsFunc(plan.Exprs(n), plan.VariesPerRow) || slices.ContainsFunc(n.Inputs(), isVolatile) ||
		slices.ContainsFunc(plan.Subqueries(n), func(q *plan.Subquery) bool { return isVolatile(q.Plan) })
}
