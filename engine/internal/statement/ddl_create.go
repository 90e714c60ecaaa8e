package statement

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// createAs makes a table of the rows of a query.
func (s *statement) createAs(st *syntax.CreateTableAs) (*Result, error) {
	return s.withOptions(st.Name, st.Parts, func() (name string, r *Result, err error) {
		if st.Replace || st.NoData {
			return s.createTable(st)
		}
		r, err = s.streamingFiles(func() (r *Result, err error) {
			name, r, err = s.createTable(st)
			return r, err
		})
		return name, r, err
	})
}

// createTable is one attempt of createAs. It returns the stored name, if it has made a table.
func (s *statement) createTable(st *syntax.CreateTableAs) (string, *Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, st.Temporary)
	if err != nil {
		return "", nil, err
	} else if st.IfNotExists && s.exists(ref.Name) {
		return "", done("%s exists already", name), nil
	}
	name, n, err := s.fillTable(st, ref, name)
	if errors.Is(err, cluster.ErrTableExists) {
		if st.IfNotExists { // another node was faster
			return "", done("%s exists already", name), nil
		}
		err = s.at(st.Name, err)
	}
	if err != nil {
		return "", nil, err
	}
	r := done("%s: %s", name, plan.Plural(n, "row"))
	r.Affected = n
	s.warnOfFewReplicas(name)
	s.warnNotTemporary("table", name, st.Temporary)
	return name, r, nil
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
		rows, schema, err := s.rowsForTable(st, name, forms)
		if err != nil {
			return name, 0, err
		}
		fill := func(w *load.Writer) error { return s.core.write(s.ctx, w, rows) }
		n, err := s.storeTable(s.ctx, ref, s.newTable(name, st.Parts).WithColumns(schema), false, fill)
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

// rowsForTable is bindForTable for the query of st, and checks the options of the table with a
// stored name. With NO DATA, no part of the query runs.
func (s *statement) rowsForTable(
	st *syntax.CreateTableAs, name string, forms tableForms,
) (rows plan.Node, columns sqltype.Schema, err error) {
	if st.NoData {
		columns, err = s.columnsForTable(st.Query)
		rows = &plan.Values{Schema: sqltype.Schema{Columns: columns.Columns}}
	} else {
		rows, columns, err = s.bindForTable(st.Query, forms)
	}
	if err != nil {
		return nil, columns, err
	}
	options, err := s.checkOptions(name, columns, st.Parts)
	if err != nil {
		return nil, columns, s.at(st.Name, err)
	}
	if st.Replace {
		s.core.warnOfLostRetention(s.ctx, name, options)
	}
	return rows, columns, nil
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
	return w.Query(columnfile.Copying(ctx), n, o)
}

// replaceTable makes a table of the rows of a query, in the place of the one that has its name. If
// the query reads that one, the rows that others append meanwhile stay, as if they came afterwards.
func (s *statement) replaceTable(
	st *syntax.CreateTableAs, ref syntax.Ref, forms tableForms,
) (name string, n int64, err error) {
	if name, err = s.replaceable(ref); err != nil {
		return "", 0, err
	}
	target := s.newTable(name, st.Parts)
	r, err := s.replacing(s.ctx, ref, target)
	if err != nil {
		return "", 0, err
	}
	defer r.End()
	if s.retrying {
		if err := r.HoldSchema(s.ctx); err != nil {
			return "", 0, err
		}
	}
	rows, schema, err := s.rowsForTable(st, name, forms)
	if err != nil {
		return "", 0, err
	}
	old := s.planner.tables.reads(name)
	if old != nil {
		r.Read(old)
	}
	target.Replaces = r
	w, err := s.core.loader.Open(s.ctx, target.WithColumns(schema))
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

// storeTable makes the table t, with the rows that fill adds. If replaces is set, it takes the
// place of the one that ref names, whose rows must not matter to fill.
func (s *statement) storeTable(
	ctx context.Context, ref syntax.Ref, t load.Target, replaces bool, fill func(*load.Writer) error,
) (rows int64, err error) {
	if replaces {
		if t.Replaces, err = s.replacing(ctx, ref, t); err != nil {
			return 0, err
		}
		defer t.Replaces.End()
		s.core.warnOfLostRetention(ctx, t.Name, t.Schema)
	}
	w, err := s.core.loader.Open(ctx, t)
	if err != nil {
		return 0, err
	}
	defer w.Abort()
	err = fill(w)
	if err == nil && replaces {
		err = t.Replaces.Hold(ctx)
	}
	if err != nil {
		return 0, err
	}
	rows = w.Len()
	return rows, w.Commit(ctx)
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

// replacing locks a table in order to replace it by t. No foreign key may refer to it then.
func (s *statement) replacing(ctx context.Context, ref syntax.Ref, t load.Target) (*cluster.Replacement, error) {
	name := t.Name
	if err := s.allowReplace(name); err != nil {
		return nil, err
	}
	r, err := s.core.Node.ReplacingWith(ctx, name, t.TableOptions)
	if err != nil {
		return nil, err
	} else if err := cmp.Or(s.recheck(), s.checkNoChildren(ref, name)); err != nil {
		r.End()
		return nil, err
	}
	s.warnOfLostFiles(name)
	return r, nil
}
