package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// insertSource binds the rows that in inserts. of has the column of the table for each of their
// columns.
func (b *binder) insertSource(in *ast.Insert) (r *rel, of []int, err error) {
	if in.ByName {
		b.wantByName(in.Query)
		b.findInsertedFiles(in.Query, nil)
		if r, err = b.query(in.Query, nil); err != nil {
			return nil, nil, err
		}
		given := namesAt(b.Change.At, r.cols)
		if b.IsGenerated() || methodsOfSteps(b.Source) != nil {
			b.spellAsTarget(given)
		}
		if of, err = b.targetColumns(given); err != nil {
			return nil, nil, err
		}
		return r, of, b.checkIdentity(in, of)
	}
	if of, err = b.targetColumns(in.Columns); err != nil {
		return nil, nil, err
	}
	mayBeFewer := in.Columns == nil && b.Dialect.Rules().FewerValues
	if mayBeFewer && in.Rows != nil {
		of = of[:min(len(of), b.valuesIn(in.Rows[0]))]
	}
	if err := b.checkIdentity(in, of); err != nil {
		return nil, nil, err
	}
	switch {
	case in.Query != nil:
		var cols []scopeCol
		for _, col := range of {
			cols = append(cols, scopeCol{t: b.Target.Type(col).Seen()})
		}
		b.wantColumns(in.Query, cols)
		b.findInsertedFiles(in.Query, of)
		if r, err = b.query(in.Query, nil); err == nil && mayBeFewer {
			of = of[:min(len(of), len(r.cols))]
		}
	case in.Rows != nil:
		r, err = b.insertedRows(in, of)
	default:
		of = nil
		r, err = b.from(nil, nil)
	}
	return r, of, err
}

func (b *binder) valuesIn(r ast.InsertedRow) (n int) {
	if r.Exprs != nil {
		return len(r.Exprs)
	}
	for range b.Constants(r.At) {
		n++
	}
	return n
}

// namesAt returns the names of cols as if they were written at token at.
func namesAt(at int, cols []scopeCol) []*ast.Name {
	names := make([]*ast.Name, len(cols))
	for i, c := range cols {
		names[i] = &ast.Name{Span: ast.Span{Lo: at, Hi: at}, Name: c.name}
	}
	return names
}

// spellAsTarget gives the columns of a DataFrame, which may be named after the fields of a Go
// struct, the names of the table. Each must be like only one of these.
func (b *binder) spellAsTarget(given []*ast.Name) {
	for _, n := range given {
		var alike []string
		for _, c := range b.Target.Columns {
			if names.Alike(c.Name, n.Name) {
				alike = append(alike, c.Name)
			}
		}
		if len(alike) == 1 {
			n.Name = alike[0]
		}
	}
}

// checkIdentity returns an error if one of the columns of gets a value that it refuses.
func (b *binder) checkIdentity(in *ast.Insert, of []int) error {
	i := slices.Index(of, b.Target.Identity)
	if i < 0 || !b.Target.Always || in.Overriding {
		return nil
	}
	given := func(r ast.InsertedRow) bool { return i >= len(r.Exprs) || !isDefault(r.Exprs[i]) }
	if in.Query != nil || slices.ContainsFunc(in.Rows, given) {
		return b.generatedAlways()
	}
	return nil
}

func (b *binder) insert(in *ast.Insert) (*changedRows, error) {
	r, of, err := b.insertSource(in)
	if err != nil {
		return nil, err
	}
	if len(r.cols) != len(of) {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, b.Change.At, "", "the query returns %s, for %s of %s",
			syntax.Count(len(r.cols), "column"), syntax.Count(len(of), "column"), b.Change.Table.Name)
	}
	b.warnOfFileNames(r)
	values := make([]plan.Expr, len(b.Target.Columns))
	for i, x := range plan.ColumnsOf(r.node) {
		if r.cols[i].null {
			x = &plan.Const{Value: column.Null(x.Type())}
		}
		values[of[i]] = x
		if in.Query == nil {
			continue
		}
		if values[of[i]], err = b.selectedValue(x, r.node, i, of[i]); err != nil {
			return nil, err
		}
	}
	return &changedRows{from: r, values: values, given: of}, b.addDefaults(values)
}

// selectedValue converts x, column i of the query n, for a column of the table.
func (b *binder) selectedValue(x plan.Expr, n plan.Node, i, col int) (plan.Expr, error) {
	if b.inserted.converted[col] {
		return b.convertedValue(x, col)
	}
	x = b.selectedArgAs(x, n, i, b.Target.Type(col))
	y, err := b.assignable(x, col, b.Change.At)
	if err != nil && b.inserted.hasWholeFile {
		return b.assignable(b.fileValueFor(x, col), col, b.Change.At)
	}
	return y, err
}

// generatedAlways returns the error for a value that the identity column refuses.
func (b *binder) generatedAlways() error {
	return b.CodedErrorf(sqlstate.GeneratedAlways, b.Change.At, "leave the column out",
		"column %s is GENERATED ALWAYS, and takes values only after OVERRIDING SYSTEM VALUE", b.Target.Columns[b.Target.Identity].Name)
}

// addDefaults completes the values of a new row, in which the missing ones are nil.
func (b *binder) addDefaults(values []plan.Expr) (err error) {
	for col := 0; col < len(values) && err == nil; col++ {
		if values[col] == nil {
			values[col], err = b.assigned(nil, col, nil)
		}
	}
	return err
}

// insertedRows computes the rows of VALUES, for the columns of of the table. They are plain text
// and numbers, to which the writer of the table gives their meaning.
func (b *binder) insertedRows(in *ast.Insert, of []int) (*rel, error) {
	v := &plan.Values{Rows: make([][]column.Value, len(in.Rows))}
	for _, col := range of {
		v.Columns = append(v.Columns, b.Target.Columns[col])
	}
	for i, r := range in.Rows {
		if i&0xfff == 0 && b.ctx.Err() != nil {
			return nil, b.ctx.Err()
		}
		var err error
		v.Rows[i] = make([]column.Value, len(of))
		if r.Exprs == nil {
			err = b.row(v.Rows[i], r.At, of)
			for k := 0; k < len(of) && b.Target.Strict; k++ {
				v.Rows[i][k] = b.valueWithoutPadding(v.Rows[i][k], of[k])
			}
		} else if len(r.Exprs) != len(of) {
			err = b.CodedErrorf(sqlstate.SyntaxError, r.At, "", "a row has %s, for %s", syntax.Count(len(r.Exprs), "value"),
				syntax.Count(len(of), "column"))
		}
		for k := 0; k < len(r.Exprs) && err == nil; k++ {
			v.Rows[i][k], err = b.insertedValue(r.Exprs[k], of[k], in.Subqueries)
		}
		if err != nil {
			return nil, err
		}
	}
	return relOf(v), nil
}

// insertedValue computes a value of a column. Only if it mayRead tables does it run subqueries:
// other statements may be batched, and would not see the rows of the earlier ones.
func (b *binder) insertedValue(e ast.Expr, col int, mayRead bool) (column.Value, error) {
	if isDefault(e) {
		return b.defaultValue(col, start(e))
	}
	x, err := b.valueFor(e, col, &scope{clause: inValues})
	if err != nil {
		return column.Value{}, err
	}
	switch {
	case !plan.HasSubquery(x):
		return b.computed(x, col, start(e))
	case !mayRead:
		return column.Value{}, b.CodedErrorf(sqlstate.FeatureNotSupported, start(e), "write INSERT INTO t SELECT …",
			"VALUES cannot have a subquery in a macro")
	case b.noValues:
		return column.Null(b.Target.Columns[col].Type), nil
	}
	if x, err = b.assignable(x, col, start(e)); err != nil {
		return column.Value{}, err
	}
	return b.runNow(x, start(e))
}

// copyIn binds st.Into. As in PostgreSQL, an identity column takes given values.
func (b *binder) copyIn(st *syntax.CopyStream) (*changedRows, error) {
	of, err := b.targetColumns(st.ColumnNames)
	sent, values := &plan.Values{}, make([]plan.Expr, len(b.Target.Columns))
	for i := 0; i < len(of) && err == nil; i++ {
		f := b.Target.Columns[of[i]]
		t, converts := st.Types[i]
		if !converts {
			t.Storage = f.Type
		}
		sent.Add(f.Name, t)
		values[of[i]] = plan.NewColumn(i, f.Name, t)
		if t.IsUnknown() {
			values[of[i]] = &plan.Const{Value: column.Null(f.Type)}
		} else if converts {
			values[of[i]], err = b.assignable(values[of[i]], of[i], b.Change.At)
		} else {
			values[of[i]] = b.withoutPadding(values[of[i]], of[i])
		}
	}
	if err != nil {
		return nil, err
	}
	return &changedRows{from: relOf(sent), values: values}, b.addDefaults(values)
}
