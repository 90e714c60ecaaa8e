package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/collate"
)

// createEmpty makes a table without rows, to insert into.
func (s *statement) createEmpty(st *sql.CreateTable) (*Result, error) {
	if st.IfNotExists && s.exists(st.Name.Name) {
		return done("%s exists already", st.Name.Name), nil
	}
	w, err := s.NewWriter(s.ctx, st.Name.Name, "", st.Columns, st.Declarations()...)
	if err == nil {
		defer w.Abort()
		s.warnings = append(s.warnings, w.LostTypes()...)
		err = w.Commit(s.ctx)
	}
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", st.Name.Name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	if len(st.Unchecked) > 0 {
		s.warnings = append(s.warnings, "not checked, because there are no constraints: "+strings.Join(st.Unchecked, ", "))
	}
	s.warnNotTemporary(st.Name, st.Temporary)
	return done("%s: 0 rows", st.Name.Name), nil
}

// insert appends rows to a table.
func (s *statement) insert(st *sql.Insert) (*Result, error) {
	name, err := s.nameOf(st.Table.Name)
	if err != nil {
		return nil, s.at(st.Table, err)
	}
	w, err := s.Append(s.ctx, name)
	if err != nil {
		return nil, s.noTable(st.Table, err)
	}
	defer w.Abort()
	of, err := s.targets(st, w.Fields())
	if err != nil {
		return nil, err
	}
	rows := int64(0)
	if st.Values != nil {
		rows, err = s.insertValues(st, w, of)
	} else {
		rows, err = s.insertQuery(st, w, of)
	}
	if err != nil {
		return nil, err
	}
	if err := w.Commit(s.ctx); err != nil {
		return nil, s.at(st.Table, err)
	}
	r := done("%s: %s inserted", st.Table.Name, plan.Plural(rows, "row"))
	r.Affected, r.Warnings = rows, w.Warnings()
	return r, nil
}

// noTable is at for the table of an INSERT. If there is none, it says how to make it.
func (s *statement) noTable(ref sql.Ref, err error) error {
	err = s.at(ref, err)
	if e := (*sql.Error)(nil); errors.As(err, &e) && errors.Is(err, cluster.ErrNoTable) && e.Hint == "" {
		e.Hint = fmt.Sprintf("CREATE TABLE %s AS SELECT …, or CREATE TABLE %[1]s (name TYPE, …), makes it", ref.Name)
	}
	return err
}

// targets returns the positions in the table of the columns that an INSERT has values for.
func (s *statement) targets(st *sql.Insert, fields []column.Field) ([]int, error) {
	if st.Columns == nil {
		all := make([]int, len(fields))
		for i := range all {
			all[i] = i
		}
		return all, nil
	}
	var of []int
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.Name
	}
	for _, c := range st.Columns {
		i := slices.Index(names, c.Name)
		switch {
		case i < 0:
			return nil, sql.NewError(s.text, c.Pos, fmt.Sprintf("%s has no column %s", st.Table.Name, c.Name), sql.DidYouMean(c.Name, names), nil)
		case slices.Contains(of, i):
			return nil, sql.NewError(s.text, c.Pos, fmt.Sprintf("column %s is given twice", c.Name), "", nil)
		}
		of = append(of, i)
	}
	return of, nil
}

// insertValues writes the rows of VALUES. of has the column of each value; the others are NULL.
func (s *statement) insertValues(st *sql.Insert, w *load.Writer, of []int) (int64, error) {
	var into collate.Schema
	for _, c := range of {
		into.Add(w.Fields()[c].Name, collate.NewType(w.Fields()[c].Type, w.Kinds().At(c)))
	}
	var rows [][]column.Value
	err := s.tables.lookUp(func() (err error) {
		rows, err = st.Values.Bind(s.ctx, s.tables, s.args, into)
		return err
	})
	if err != nil {
		return 0, err
	}
	row := make([]column.Value, len(w.Fields()))
	for i, f := range w.Fields() {
		row[i] = column.Null(f.Type)
	}
	for _, values := range rows {
		for i, c := range of {
			row[c] = values[i]
		}
		if err := w.Row(s.ctx, row); err != nil {
			return 0, err
		}
	}
	return int64(len(rows)), nil
}

// insertQuery writes the rows of a query.
func (s *statement) insertQuery(st *sql.Insert, w *load.Writer, of []int) (int64, error) {
	b, err := s.bindTables(st.Query)
	if err != nil {
		return 0, err
	}
	from := plan.ColumnsOf(b.Plan)
	if len(from) != len(of) {
		return 0, sql.NewError(s.text, st.Table.Pos, fmt.Sprintf("the query returns %s, for %s of %s",
			plan.Plural(int64(len(from)), "column"), plan.Plural(int64(len(of)), "column"), st.Table.Name), "", nil)
	}
	p := &plan.Project{Input: b.Plan}
	for _, f := range w.Fields() {
		p.Exprs, p.Names = append(p.Exprs, &plan.Const{Value: column.Null(f.Type)}), append(p.Names, f.Name)
	}
	for i, c := range of {
		if b.Nulls != nil && b.Nulls[i] {
			continue
		}
		name, to := w.Fields()[c].Name, collate.NewType(w.Fields()[c].Type, w.Kinds().At(c))
		if p.Exprs[c], err = plan.Assign(from[i], to); err != nil {
			message, hint, _ := strings.Cut(err.Error(), "; ")
			return 0, sql.NewError(s.text, st.Table.Pos, "column "+name+" "+message, hint, nil)
		}
		if k := plan.KindOf(p.Exprs[c]); k.IsNested() {
			w.From(c, k)
		}
	}
	s.warnings = append(append(s.warnings, b.Warnings...), s.tables.files.Warnings()...)
	n, err := s.optimized(p)
	if err != nil {
		return 0, err
	}
	err = s.write(s.ctx, w, n)
	return w.Len(), err
}
