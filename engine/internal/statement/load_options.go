package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// runLoader loads a file with the casts of the session, and stores its rejects.
func (s *statement) runLoader(
	st *syntax.Load, name string, in input.Files, subset *load.Subset,
) (report *sor.Report, warnings []string, err error) {
	target := load.Target{Name: name, Mode: load.Append, Subset: subset}
	if !st.Append {
		target = s.newTable(name, st.Parts)
		target.Home = st.Home
	}
	o := load.Options{Options: st.Options, FromAll: st.FromAll}
	o.KeepsDomains = slices.ContainsFunc(st.Parts, makesStrict)
	o.Checked = func(ctx context.Context, cols []int) context.Context { return withCheckedColumns(ctx, name, cols) }
	o.Enum = func(name string) sqltype.Type {
		if e, ok := s.catalog().Enum(name); ok {
			return sqltype.EnumOf(name, e.Labels)
		}
		return sqltype.Type{Storage: column.String} // a lenient table may outlive the type
	}
	o.SQL.Casts, err = sql.BindFileTypes(s.ctx, s.planner, s.session.Settings().Dialect, o.SQL.Casts)
	var tables *rejectTables
	if err == nil && o.SQL.Rejects.Store {
		o.SQL.Hooks.Rejects = &readoptions.Rejects{Limit: o.SQL.Rejects.Limit}
		tables, err = s.findRejectTables(&st.Options)
	}
	if err == nil {
		report, warnings, err = s.core.loader.Load(s.ctx, target, in, o)
	}
	if err != nil || tables == nil {
		return report, warnings, err
	}
	// The rows may be committed, so the statement must neither fail nor be retried.
	if err := tables.store(objstore.Name(st.Path.Name), o.SQL.Hooks.Rejects); err != nil {
		warnings = append(warnings, "the rejected rows were not stored: "+err.Error())
	}
	return report, warnings, nil
}

// bindList is bindSubset for the list of a COPY or of a LOAD that appends, and fits st to it. The
// list of a LOAD only describes the file if it has all columns of the table in their order, or if
// options add or rename columns.
func (s *statement) bindList(tx *cluster.Tx, name string, st *syntax.Load) (*load.Subset, error) {
	o := &st.Options
	if st.Into == nil || o.Columns == nil {
		return s.bindSubset(st.Into, tx, name)
	}
	t, err := s.peek(name)
	if err != nil {
		return nil, s.at(st.Table, err)
	}
	defer t.Release()
	listsAll := slices.EqualFunc(o.Columns, t.Fields(), func(c sor.Column, f column.Field) bool { return c.Name == f.Name })
	if listsAll || o.FileColumn != "" || o.SQL.Parquet.RowNumbers || o.SQL.Renames() {
		return nil, nil
	}
	if !slices.ContainsFunc(o.Columns, func(c sor.Column) bool { return c.Typed }) {
		o.Columns = nil
	}
	return s.bindSubset(st.Into, tx, name)
}

// bindSubset returns the columns that COPY t (a, b) FROM names, and the defaults of the others.
// It returns nil if there is no list.
func (s *statement) bindSubset(into *syntax.Change, tx *cluster.Tx, name string) (*load.Subset, error) {
	if into == nil {
		return nil, nil
	}
	m := &modifier{statement: s, st: into, tx: tx, name: name}
	n, err := m.bind()
	if m.w != nil {
		m.w.Abort() // the Loader has its own writer
	}
	if err != nil {
		return nil, err
	}
	p, subset, all := n.(*plan.Project), &load.Subset{}, sqltype.FieldNames(m.target.Columns)
	for _, f := range p.Input.Fields() {
		subset.Columns = append(subset.Columns, slices.Index(all, f.Name))
	}
	defaults := make([]*eval.Evaluator, len(all))
	for col := range defaults {
		if !slices.Contains(subset.Columns, col) {
			defaults[col] = eval.New(lower.Expr(p.Exprs[col]))
		}
	}
	subset.Defaults = func(rows int) ([]*vector.Vec, error) { return m.computeDefaults(defaults, rows) }
	firstIdentity := m.next
	subset.Restart = func() { m.next = firstIdentity }
	return subset, nil
}

// computeDefaults returns the next values of the columns that have an evaluator.
func (m *modifier) computeDefaults(defaults []*eval.Evaluator, rows int) (_ []*vector.Vec, err error) {
	b, values := vector.NewBatch(rows, nil), make([]*vector.Vec, len(defaults))
	b.Losses, b.Stop = loss.From(m.ctx), m.ctx.Err
	for col := 0; col < len(defaults) && err == nil; col++ {
		if defaults[col] == nil {
			continue
		}
		if values[col], err = defaults[col].Eval(b); err == nil && col == m.target.Identity {
			values[col], err = m.identities(values[col], b)
			m.session.noteNextValue(m.planner.generatesFor, m.generated)
		}
	}
	return values, err
}
