package statement

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// refresh replaces the rows of a materialized view in one transaction. So readers never wait, and
// CONCURRENTLY only adds PostgreSQL's preconditions.
func (s *statement) refresh(st *syntax.Refresh) (*Result, error) {
	return s.change(st.Name, false, func(tx *cluster.Tx, name string) (r *Result, err error) {
		switch err = s.checkRefresh(st, name); {
		case err != nil:
		case st.NoData:
			r, err = done("%s is unpopulated", name), s.unpopulate(tx, name)
		case st.Delete != nil:
			r, err = s.refreshWhere(tx, name, st.Delete)
		default:
			r, err = s.populate(tx, name)
		}
		if err != nil {
			return nil, s.at(st.Name, err)
		}
		return r, nil
	})
}

func (s *statement) checkRefresh(st *syntax.Refresh, name string) error {
	switch schema := s.now().LoggedSchema(name); {
	case !s.now().Has(name):
		return cluster.ErrNoTable
	case !catalog.IsMaterialized(schema):
		return sqlstate.Errorf(sqlstate.FeatureNotSupported, "%s is not a materialized view", name)
	case st.Concurrently && schema.Materialized.Unpopulated:
		return sqlstate.Errorf(sqlstate.FeatureNotSupported, "CONCURRENTLY cannot be used until %s is populated", name)
	case st.Concurrently && len(schema.Keys) == 0:
		return sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState,
			"CONCURRENTLY needs a unique index on columns of %s; readers do not wait without it, either", name)
	}
	return nil
}

func (s *statement) unpopulate(tx *cluster.Tx, name string) error {
	if _, err := tx.Truncate(s.ctx, name); err != nil {
		return err
	}
	return s.editSchema(name, func(schema *cluster.Schema) { schema.Materialized.Unpopulated = true })
}

// queryOfMaterialized parses the query of a materialized view.
func queryOfMaterialized(schema cluster.Schema) (*syntax.Query, error) {
	q, err := sql.ParseView(schema.Materialized.Query)
	if err != nil {
		return nil, err
	}
	q.UniqueNames = true
	q.Stored.Version = max(q.Stored.Version, sqltext.PostgresPrecedence) // No materialized view is older.
	return q, nil
}

// becomeOwner gives s a new planner for the query of a materialized view, and the rights of its
// owner until restore is called. The tables of the former planner stay open until then.
func (s *statement) becomeOwner(schema cluster.Schema) (restore func()) {
	session, args, former := s.session, s.args, s.planner
	s.session, s.args = session.asOwner(schema.Rights.Owner), nil
	s.planner = s.session.newPlanner(s.ctx)
	s.planner.strict = schema.Strict
	s.planner.tables.peeks = true // a source that others keep changing must not make every attempt conflict
	return func() {
		former.tables.release()
		s.session, s.args = session, args
	}
}

// refreshQuery is the query of a materialized view, with what bindRefresh has made of it.
type refreshQuery struct {
	*syntax.Query
	plan    plan.Node
	columns lineages
	key     groupKey // nil if the columns do not tell the groups apart
}

// bindRefresh binds the query of the view with a name.
func (s *statement) bindRefresh(name string, q *refreshQuery) error {
	b, err := s.bindFiles(func() (*sql.Bound, error) {
		b, err := s.planner.bind(s.ctx, q.Query, nil)
		if err == nil { // bindFiles may replace the plan by its result
			q.columns, q.key = lineageTracer{}.trace(b.Plan), groupKeyOf(b.Plan)
		}
		return b, err
	})
	if err != nil {
		return inStoredSQL("materialized view "+name, err)
	}
	Warn(s.ctx, b.Warnings...)
	s.warnOfFiles()
	q.plan = b.Plan
	return nil
}

// populate gives a locked materialized view the rows of its query, which runs as its owner.
func (s *statement) populate(tx *cluster.Tx, name string) (*Result, error) {
	schema := *s.now().LoggedSchema(name)
	parsed, err := queryOfMaterialized(schema)
	if err != nil {
		return nil, err
	}
	defer s.becomeOwner(schema)()
	q := &refreshQuery{Query: parsed}
	if err := s.bindRefresh(name, q); err != nil {
		return nil, err
	}
	expiry, err := s.newExpiryCheck(name, q)
	if err != nil {
		return nil, err
	}
	rows, columns := lower.ForTable(q.plan)
	if rows, err = s.optimized(rows); err != nil {
		return nil, inStoredSQL("materialized view "+name, err)
	} else if _, err := tx.Truncate(s.ctx, name); err != nil {
		return nil, err
	} else if err := s.adoptColumns(tx, name, schema, s.domainsForTable(columns)); err != nil {
		return nil, err
	} else if err := s.recordZone(name, q); err != nil {
		return nil, err
	}
	r, err := s.addRefreshed(name, rows)
	if err != nil {
		return nil, err
	}
	return orError(r, expiry.finish())
}

// addRefreshed adds the rows of an optimized plan to a materialized view.
func (s *statement) addRefreshed(name string, rows plan.Node) (*Result, error) {
	w, err := s.core.loader.Open(s.ctx, load.Target{Name: name, Mode: load.Refresh})
	if err != nil {
		return nil, err
	}
	defer w.Abort()
	if err := s.core.write(s.ctx, w, rows); err != nil {
		return nil, err
	}
	r := done("%s: %s", name, plan.Plural(w.Len(), "row"))
	r.Affected = w.Len()
	return orError(r, w.Commit(s.ctx))
}

// adoptColumns marks an emptied materialized view as populated, and gives it the columns that its
// query has now. A PIVOT, a file or a replaced table may have changed these.
func (s *statement) adoptColumns(tx *cluster.Tx, name string, schema cluster.Schema, columns sqltype.Schema) error {
	old, next := schema.Columns, columnsInPlaceOf(schema.Columns, columns)
	if slices.Equal(old, next) && !schema.Materialized.Unpopulated {
		return nil
	}
	if !slices.EqualFunc(old, next, func(a, b cluster.Column) bool { return a.Name == b.Name }) {
		why := fmt.Sprintf("the query of %s has other columns now", name)
		if len(schema.Keys)+len(schema.Indexes) > 0 {
			return sqlstate.New(sqlstate.DependentObjectsStillExist, why+": drop its indexes first")
		} else if !schema.Materialized.Unpopulated {
			Warn(s.ctx, why)
		}
	}
	schema.Columns, schema.Materialized.Unpopulated = next, false
	return tx.Alter(s.ctx, name, schema)
}

// columnsInPlaceOf returns the columns of a query for Tx.Alter. Each keeps the comment of the old
// one with its name, and is that column if it has the same type.
func columnsInPlaceOf(old []cluster.Column, columns sqltype.Schema) (next []cluster.Column) {
	byName := map[string]cluster.Column{}
	for _, c := range old {
		byName[c.Name] = c
	}
	for i, declared := range columns.OfResult() {
		f := columns.Columns[i]
		c := byName[f.Name]
		if c.Field != f || c.Declared != declared {
			c = cluster.Column{Field: f, Declared: declared, Fill: column.Null(f.Type), Comment: c.Comment}
		}
		next = append(next, c)
	}
	return next
}
