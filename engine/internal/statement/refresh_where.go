package statement

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// refreshWhere replaces the rows of a locked materialized view that st deletes. The condition is
// bound once, with the rights of the caller, and then also filters the rows of the owner's query.
func (s *statement) refreshWhere(tx *cluster.Tx, name string, st *syntax.Change) (*Result, error) {
	schema := *s.now().LoggedSchema(name)
	parsed, err := queryOfMaterialized(schema)
	if err != nil {
		return nil, err
	}
	old, err := s.findOutdated(tx, name, st)
	if err != nil {
		return nil, err
	}
	defer s.becomeOwner(schema)()
	q := &refreshQuery{Query: parsed}
	if err := s.bindRefresh(name, q); err != nil {
		return nil, err
	}
	chosenBy := q.columns.readBy(old.where.Cond)
	byGroups := chosenBy.has(fromAggregate) && q.key != nil && !q.columns.of(q.key).has(fromAggregate)
	if byGroups {
		chosenBy |= q.columns.of(q.key)
		Warn(s.ctx, "the condition reads an aggregate, so it replaces each group of "+name+" whose old or new row meets it")
	} else if chosenBy.has(fromAggregate) {
		Warn(s.ctx, "the condition reads an aggregate, so a group whose value has changed may now be in "+name+
			" twice, or be missing: use the keys of GROUP BY")
	}
	keepsRows := old.table.Rows() > int64(old.matched.Len())
	if keepsRows || byGroups && old.table.Rows() > 0 {
		if err := s.matchZone(name, q, chosenBy); err != nil {
			return nil, err
		}
	}
	r, err := s.replaceOutdated(old, q, byGroups)
	if err != nil || keepsRows || r.Affected == 0 { // a dump goes on to insert rows of any zone
		return r, err
	}
	return orError(r, s.recordZone(name, q))
}

// replaceOutdated deletes old, and adds the rows of q that meet its condition. For byGroups, see
// outdatedRows.extendToGroups.
func (s *statement) replaceOutdated(old *outdatedRows, q *refreshQuery, byGroups bool) (_ *Result, err error) {
	tx, name, cond := old.tx, old.name, old.where.Cond
	schema := *s.now().LoggedSchema(name)
	_, columns := lower.ForTable(q.plan)
	columns = s.domainsForTable(columns)
	keepsColumns := !schema.Materialized.Unpopulated || plan.ColumnsIn(cond) != nil
	if keepsColumns && !fitsColumns(columns, schema.Columns) {
		return nil, sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState,
			"the query of %s has other columns or types now: only a refresh of all rows can adopt them", name)
	}
	var added plan.Node = &plan.Filter{Input: q.plan, Cond: cond}
	if byGroups && old.table.Rows() > 0 {
		if added, err = old.extendToGroups(q); err != nil {
			return nil, inStoredSQL("materialized view "+name, err)
		}
	}
	if err := tx.Delete(s.ctx, old.table, &old.matched); err != nil {
		return nil, err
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
	rows, err := s.optimized(lower.ForColumns(added, kinds))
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

// outdatedRows is the DELETE of a refresh, which has matched its rows.
type outdatedRows struct {
	*modifier
	ids   plan.Node // projects the ids of the rows of where
	where *plan.Filter
}

// findOutdated finds the rows that st deletes. The bound condition keeps its meaning as long as the
// planner of s has its tables.
func (s *statement) findOutdated(tx *cluster.Tx, name string, st *syntax.Change) (*outdatedRows, error) {
	s.renewPlanner(false)
	s.planner.tables.peeks = true // see becomeOwner
	s.planner.tables.files.ReadWhole()
	t, err := s.core.Node.Table(s.ctx, name)
	if err != nil {
		return nil, err
	}
	s.planner.tables.hold(t)
	m := &modifier{statement: s, st: st, tx: tx, name: name, table: t, target: s.targetOf(t)}
	b, err := s.planner.bind(s.ctx, st.For(m.target), s.args)
	if err != nil {
		return nil, err
	}
	Warn(s.ctx, b.Warnings...)
	s.warnOfFiles()
	m.Changes = b.Changes
	where := b.Plan.Inputs()[0].(*plan.Filter)
	if where.Cond, err = plan.Map(where.Cond, s.materializeSubquery); err != nil {
		return nil, err
	}
	isSystem := func(col int) bool { return col >= len(t.Fields()) }
	if isVolatile(where) || slices.ContainsFunc(plan.ColumnsIn(where.Cond), isSystem) {
		return nil, sqlstate.New(sqlstate.FeatureNotSupported,
			"the condition of a refresh must choose old and new rows alike, so it cannot use RANDOM(), ctid or the like")
	}
	old := &outdatedRows{m, b.Plan, new(*where)}
	return old, m.stream(b.Plan)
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
