package sql

import (
	"context"
	"errors"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Inspector computes the rows of DESCRIBE, SUMMARIZE and SHOW while a query is bound. A plan with
// such rows is not cached.
type Inspector interface {
	// Describe returns the rows of DESCRIBE, with DuckDB's columns.
	Describe(columns []DescribedColumn) (*plan.Values, error)
	// Summarize runs n, and returns the rows of SUMMARIZE for its columns, also as DuckDB has them.
	Summarize(ctx context.Context, n plan.Node, columns []DescribedColumn) (*plan.Values, error)
	// Show runs a SHOW statement with the rights of the session. text is that of the whole query.
	Show(ctx context.Context, st syntax.Statement, text string) (*plan.Values, error)
	// LoadedFiles returns the rows of LOADED_FILES.
	LoadedFiles(of plan.Table) (*plan.Values, error)
}

// DescribedColumn is a column of the table or query after DESCRIBE or SUMMARIZE.
type DescribedColumn struct {
	Name, Type string
	Table      plan.Table // nil unless a table is described
}

// inspect returns the rows that ask gets from the session, for the text at token at.
func (b *binder) inspect(at int, ask func(Session) (*plan.Values, error)) (*rel, error) {
	session := b.cat.Session()
	if session == nil {
		return nil, b.Wrap(at, "", errCannotRun)
	}
	b.varies = true
	v, err := ask(session)
	if errors.As(err, new(*syntax.Error)) {
		return nil, err
	} else if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return relOf(v), b.charge(at, tableSize)
}

// describe binds DESCRIBE or SUMMARIZE, which do not see the columns of the query around them.
func (b *binder) describe(d *ast.Describe) (*rel, error) {
	if d.Summarize && b.inRound {
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, d.Lo, "", "SUMMARIZE cannot be part of a recursion")
	}
	in, err := b.describedRows(d)
	if err != nil {
		return nil, err
	}
	var columns []DescribedColumn
	rows := &plan.Project{Input: in.node}
	for _, i := range in.starIndexes() {
		c := in.cols[i]
		described := DescribedColumn{Name: c.name, Type: c.t.ShownIn(b.Vocabulary())}
		if b.Dialect.Rules().FullTypeOf { // scripts compare it with DuckDB's own spellings
			described.Type = nameInDuckDB(c.t)
		}
		if c.origin.table != nil {
			described.Table = *c.origin.table
		}
		columns = append(columns, described)
		rows.Exprs, rows.Names = append(rows.Exprs, columnOf(in.cols, i)), append(rows.Names, c.name)
	}
	return b.inspect(d.Lo, func(s Session) (*plan.Values, error) {
		switch {
		case !d.Summarize:
			return s.Describe(columns)
		case b.zone.exists():
			return s.Summarize(b.ctx, b.withShownValues(rows), columns)
		}
		return s.Summarize(b.ctx, rows, columns)
	})
}

// describedRows binds what follows DESCRIBE or SUMMARIZE. If DESCRIBE has a single source, nothing
// reads its rows, so the first ones of a large file do.
func (b *binder) describedRows(d *ast.Describe) (*rel, error) {
	if d.Summarize || b.described != nil {
		return b.from(d.Of, nil)
	}
	b.described = onlySource(d.Of)
	defer func() { b.described = nil }()
	r, err := b.from(d.Of, nil)
	if err != nil && b.described != nil { // later rows may have what is missing
		b.described = &ast.Source{} // matches no file, and keeps an inner DESCRIBE from trying twice
		return b.from(d.Of, nil)
	}
	return r, err
}

// onlySource returns the table or file below some plain SELECTs, or nil.
func onlySource(n ast.Node) *ast.Source {
	switch n := n.(type) {
	case *ast.Query:
		return onlySource(n.Body)
	case *ast.Select:
		return onlySource(n.From)
	case *ast.Source:
		if q, ok := n.Of.(*ast.Query); ok {
			return onlySource(q)
		}
		return n
	}
	return nil
}

// show binds a SHOW statement. Its first column also has the name that DuckDB gives it.
func (b *binder) show(e *ast.Show) (*rel, error) {
	st := e.Statement.(syntax.Statement)
	r, err := b.inspect(e.Lo, func(s Session) (*plan.Values, error) { return s.Show(b.ctx, st, b.Source) })
	if err != nil {
		return nil, err
	}
	switch st.(type) {
	case *syntax.ShowTables:
		r.cols[0].implicitName = "name"
	case *syntax.ShowDatabases:
		r.cols[0].implicitName = "database_name"
	}
	return r, nil
}

// duckDBSettings binds DUCKDB_SETTINGS().
func (b *binder) duckDBSettings(call *ast.Call) (*rel, error) {
	if err := b.wantArgs(call.Lo, 0, 0, call.Args, call.Name+"()"); err != nil {
		return nil, err
	}
	return b.inspect(call.Lo, func(session Session) (*plan.Values, error) {
		v := &plan.Values{}
		for name := range strings.FieldsSeq("name value description input_type scope") {
			v.Add(name, stringType)
		}
		v.Add("aliases", sqltype.ListOf(stringType))
		for _, name := range syntax.SettingNames() {
			setting, _ := syntax.FindSetting(name)
			value, _ := session.Setting(setting.Name)
			aliases := "[]"
			if synonym := syntax.SynonymOfSetting(name); synonym != "" {
				aliases = `["` + synonym + `"]`
			}
			var row []column.Value
			for _, text := range []string{name, value, setting.Description(), setting.InputType(), "LOCAL", aliases} {
				row = append(row, column.StringValue(text))
			}
			v.Rows = append(v.Rows, row)
		}
		return v, nil
	})
}
