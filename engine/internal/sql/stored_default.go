package sql

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// columnDefault binds the default of a column of the table, and converts it. Errors refer to token
// at. A default without a dialect of its own has the zone and the conversions of the writer.
func (b *binder) columnDefault(col, at int) (plan.Expr, error) {
	if b.Target.Defaults == nil || b.Target.Defaults[col] == "" {
		return b.fitColumn(&plan.Const{Value: column.Null(b.Target.Columns[col].Type)}, col, at)
	}
	name := b.Target.Columns[col].Name
	expr, marker := sqltext.CutMarker(b.Target.Defaults[col])
	d, hasDialect := syntax.ParseDialect(marker.Dialect)
	q, err := ParserOf(d).ParseExpr(expr)
	if err != nil {
		return nil, b.within(b.Change.At, defaultOf, name, err)
	}
	q.Target, q.IsView = b.Target, true
	text := storedText{Query: q, kind: defaultOf, name: name, keepsZone: !hasDialect}
	o, err := b.bindStored(b.Change.At, text, func(v *binder) (outcome, error) {
		x, err := v.valueFor(q.Expr, col, &scope{clause: inDefault})
		if err == nil && hasDialect {
			x, err = v.fitColumn(x, col, q.Lo)
		}
		return outcome{expr: x}, err
	})
	if err != nil || hasDialect {
		return o.expr, err
	}
	return b.fitColumn(o.expr, col, at)
}

// defaultValue computes columnDefault for one row.
func (b *binder) defaultValue(col, at int) (column.Value, error) {
	x, err := b.columnDefault(col, at)
	if err != nil {
		return column.Value{}, err
	} else if c, ok := x.(*plan.Const); ok {
		return c.Value, nil
	}
	return b.evalCell(x, col, at)
}

// Default is the present value of the default of a column.
type Default struct {
	Value    column.Value
	Varies   bool // each row gets its own value, so Value is not set
	Warnings []string
}

// BindDefault binds the default of a column as an INSERT in the dialect d does. It must not use
// macros, which may change, so types are the only objects that it gets from cat.
func BindDefault(
	ctx context.Context, d syntax.Dialect, text, name string, t sqltype.Type, declared sqltype.Declaration,
	cat Catalogue,
) (Default, error) {
	q := &syntax.Query{Tokens: &syntax.Tokens{}, Change: &syntax.Change{}}
	q.Target = &syntax.Target{Defaults: []string{text}}
	q.Target.Add(name, t)
	q.Target.Declaration = func(int) sqltype.Declaration { return declared }
	bind := func(session Session) (Default, error) {
		b := newBinder(ctx, q, cat)
		b.cat, b.zone = typeCatalogue{of: cat, session: session}, b.zoneIn(d)
		b.losses = new(loss.Tally)
		x, err := b.columnDefault(0, 0)
		if c, ok := x.(*plan.Const); ok && err == nil {
			return Default{Value: c.Value, Warnings: append(b.warnings, b.losses.Warnings()...)}, nil
		}
		return Default{Varies: true}, err
	}
	// Binding without a session refuses the functions that would act on that of each writer.
	v, err := bind(nil)
	if _, marker := sqltext.CutMarker(text); v.Varies || marker.Dialect == "" {
		return v, err
	}
	return bind(cat.Session())
}
