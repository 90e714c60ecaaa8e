package statement

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/lower"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltype"
)

// createAs makes a table of the rows of a query.
func (s *statement) createAs(st *syntax.CreateTableAs) (*Result, error) {
	return s.creatingSorted(st.Name, st.ClusterBy, func() (*Result, error) {
		if st.Replace || st.NoData {
			return s.createTable(st)
		}
		return s.restarting(func() (*Result, error) { return s.createTable(st) })
	})
}

// createTable is one attempt of createAs.
func (s *statement) createTable(st *syntax.CreateTableAs) (*Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, st.Temporary)
	if err != nil {
		return nil, err
	} else if st.IfNotExists && s.exists(ref.Name) {
		return done("%s exists already", name), nil
	}
	if err := checkHistory(name, st.History.Period); err != nil {
		return nil, s.at(st.Name, err)
	}
	name, n, err := s.fillTable(st, ref, name)
	if err == nil {
		err = s.sortNewTable(name, st.ClusterBy)
	}
	if errors.Is(err, cluster.ErrTableExists) {
		if st.IfNotExists { // another node was faster
			return done("%s exists already", name), nil
		}
		err = s.at(st.Name, err)
	}
	if err != nil {
		return nil, err
	}
	r := done("%s: %s", name, plan.Plural(n, "row"))
	r.Affected = n
	s.warnOfFewReplicas(name)
	s.warnNotTemporary("table", name, st.Temporary)
	return r, nil
}

// tableForms returns a bound plan for a new table of the rows of another, and the columns of that.
type tableForms func(plan.Node) (plan.Node, sqltype.Schema)

// fillTable writes and commits the table of st, and returns its name and the number of its rows.
// It tries to store sums as INTs first.
func (s *statement) fillTable(st *syntax.CreateTableAs, ref syntax.Ref, name string) (string, int64, error) {
	try := func(forms tableForms) (string, int64, error) {
		if st.Replace && !s.needsPlainCreate(name) {
			return s.replaceTable(st, ref, forms)
		}
		rows, schema, err := s.rowsForTable(st, forms)
		if err != nil {
			return name, 0, err
		}
		n, err := s.core.save(s.ctx, name, rows, schema)
		return name, n, err
	}
	triedInts, warned := false, s.countWarnings()
	made, n, err := try(func(n plan.Node) (plan.Node, sqltype.Schema) {
		if rows, schema := lower.ForTableOfInts(n); rows != nil {
			triedInts = true
			return rows, schema
		}
		return lower.ForTable(n)
	})
	if triedInts && sqlstate.Of(err) == sqlstate.NumericValueOutOfRange {
		s.keepWarnings(warned)
		return try(lower.ForTable)
	}
	return made, n, err
}

// save makes a new table of the rows of an optimized plan, and returns their number.
func (c *Core) save(ctx context.Context, name string, n plan.Node, schema sqltype.Schema) (int64, error) {
	w, err := c.loader.NewWriter(ctx, name, "", schema.Columns, schema.OfResult()...)
	if err != nil {
		return 0, err
	}
	defer w.Abort()
	if err := c.write(ctx, w, n); err != nil {
		return 0, err
	}
	rows := w.Len()
	return rows, w.Commit(ctx)
}

// rowsForTable is bindForTable for the query of st. With NO DATA, no part of that runs.
func (s *statement) rowsForTable(st *syntax.CreateTableAs, forms tableForms) (plan.Node, sqltype.Schema, error) {
	if !st.NoData {
		rows, columns, err := s.bindForTable(st.Query, forms)
		if err == nil {
			err = s.checkSortKey(st.Name.Name, columns, st.ClusterBy)
		}
		return rows, columns, err
	}
	columns, err := s.columnsForTable(st.Query)
	return &plan.Values{Schema: sqltype.Schema{Columns: columns.Columns}}, columns, err
}

// columnsForTable returns the columns that a table of the rows of a query would have.
func (s *statement) columnsForTable(q *syntax.Query) (columns sqltype.Schema, err error) {
	s.planner.mode = describing
	_, err = s.planner.tables.files.Describe(func() error {
		b, err := s.planner.bind(s.ctx, q, s.args)
		if err == nil {
			_, columns = lower.ForTable(b.Plan)
		}
		return err
	})
	s.planner.assigned = nil
	return s.domainsForTable(columns), err
}

// bindForTable returns the optimized plan of a query, and its columns.
func (s *statement) bindForTable(q *syntax.Query, forms tableForms) (n plan.Node, schema sqltype.Schema, err error) {
	if n, err = s.boundPlan(q); err != nil {
		return nil, schema, err
	}
	n, schema = forms(n)
	schema = s.domainsForTable(schema)
	n, err = s.optimized(n)
	return n, schema, err
}

// domainsForTable returns the columns of a query with the domains that a table of its rows keeps:
// all in a strict session, except for the enum types of other databases. Other sessions keep only
// those of partitions, which limit no values.
func (s *statement) domainsForTable(schema sqltype.Schema) sqltype.Schema {
	if s.planner.strict {
		return s.withOwnEnums(schema)
	}
	base := schema.Base()
	for i, k := range schema.Kinds {
		if k.IsPartitionTime() {
			base.Kinds.Set(i, k)
		}
	}
	return base
}

// withOwnEnums returns some columns with text for the enum types that this database lacks.
func (s *statement) withOwnEnums(schema sqltype.Schema) sqltype.Schema {
	schema.Kinds = slices.Clone(schema.Kinds)
	for i, k := range schema.Kinds {
		schema.Kinds[i] = k.MapEnums(func(name string) sqltype.Type {
			if !s.now().Has(name) {
				return sqltype.Type{Storage: column.String}
			}
			return sqltype.EnumOf(name, nil)
		})
	}
	return schema
}

// write adds the rows of an optimized plan to w, which must be empty. If they are many, the nodes
// that compute them do so.
func (c *Core) write(ctx context.Context, w *load.Writer, n plan.Node) error {
	o := c.Runner.OptionsFor(ctx, w)
	ctx, stop := c.report(ctx, n, &o)
	defer stop()
	return w.Query(load.Copying(ctx), n, o)
}

// replaceTable makes a table of the rows of a query, in the place of the one that has its name. If
// the query reads that one, the rows that others append meanwhile stay, as if they came afterwards.
func (s *statement) replaceTable(
	st *syntax.CreateTableAs, ref syntax.Ref, forms tableForms,
) (name string, n int64, err error) {
	if name, err = s.replaceable(ref); err != nil {
		return "", 0, err
	}
	r, err := s.replacing(s.ctx, ref, name, nil)
	if err != nil {
		return "", 0, err
	}
	defer r.End()
	if s.retrying {
		if err := r.HoldSchema(s.ctx); err != nil {
			return "", 0, err
		}
	}
	rows, schema, err := s.rowsForTable(st, forms)
	if err != nil {
		return "", 0, err
	}
	old := s.planner.tables.reads(name)
	if old != nil {
		r.Read(old)
	}
	w, err := s.core.loader.Replace(s.ctx, r, schema.Columns, schema.OfResult()...)
	if err != nil {
		return "", 0, err
	}
	defer w.Abort()
	if err = s.core.write(s.ctx, w, rows); err != nil {
		return "", 0, err
	}
	n = w.Len()
	if old == nil {
		err = r.Hold(s.ctx)
	} else if err = s.addLater(r, w); err == nil { // most of them, so that others wait for less
		if err = r.HoldSchema(s.ctx); err == nil {
			err = s.addLater(r, w)
		}
	}
	if err != nil {
		return "", 0, err
	}
	return name, n, w.Commit(s.ctx)
}

// replaceEmpty stores the table that d defines, in the place of the one that ref names.
func (s *statement) replaceEmpty(ref syntax.Ref, d *definition) error {
	name, err := s.replaceable(ref)
	if err != nil {
		return err
	}
	d.rename(name)
	return s.core.Node.Retaining(s.ctx, &d.Schema, func(ctx context.Context) error {
		r, err := s.replacing(ctx, ref, name, &d.Schema)
		if err != nil {
			return err
		}
		defer r.End()
		if err := r.Hold(ctx); err != nil {
			return err
		}
		columns := d.columns()
		w, err := s.core.loader.Replace(ctx, r, columns.Columns, d.declarations()...)
		if err != nil {
			return err
		}
		return d.commit(ctx, w)
	})
}

// addLater adds the rows to w that others have appended to the old table. If w has other columns,
// the statement must be retried, to compute its rows from these, too.
func (s *statement) addLater(r *cluster.Replacement, w *load.Writer) error {
	t, err := r.Later(s.ctx)
	if t == nil || err != nil {
		return err
	}
	defer t.Release()
	if !slices.Equal(t.Fields(), w.Fields()) {
		return cluster.ErrReplaced
	}
	return w.Query(s.ctx, plan.NewScan(t), s.core.Runner.Options(s.ctx))
}

// replaceable returns the stored name of a table that is about to be replaced, if it exists.
func (s *statement) replaceable(ref syntax.Ref) (string, error) {
	name, err := s.nameOf(ref.Name)
	if err != nil {
		return "", s.at(ref, err)
	}
	return name, s.checkRelation(ref, plainTable)
}

// replacing locks a table in order to replace it. No foreign key may refer to it then. next is the
// definition of the new table, or nil if that has only columns.
func (s *statement) replacing(
	ctx context.Context, ref syntax.Ref, name string, next *cluster.Schema,
) (*cluster.Replacement, error) {
	if err := s.allowReplace(name); err != nil {
		return nil, err
	}
	r, err := s.core.Node.Replacing(ctx, name)
	if err != nil {
		return nil, err
	} else if err := cmp.Or(s.recheck(), s.checkNoChildren(ref, name)); err != nil {
		r.End()
		return nil, err
	}
	s.core.warnOfLostRetention(ctx, name, next)
	s.warnOfLostFiles(name)
	return r, nil
}
