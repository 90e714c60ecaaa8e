package sql

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// BindCast returns the CAST or TRY_CAST of column 0 to the type of a table's column, for readers
// of files. The dialect and the zone are those of readoptions.Casts.
func BindCast(dialect, zone string, from, to sqltype.Type, try bool) (plan.Expr, error) {
	b, err := binderWithoutText(context.Background(), dialect, zone, emptyCatalogue{})
	if err != nil {
		return nil, err
	}
	b.notesParts = true
	how := explicitCast
	if try {
		how = tryCast
	}
	return b.convert(plan.NewColumn(0, "x", from), castTypeOf(to), how)
}

func binderWithoutText(ctx context.Context, dialect, zone string, cat Catalogue) (*binder, error) {
	d, _ := syntax.ParseDialect(dialect)
	q, err := ParserOf(d).ParseExpr("x")
	if err != nil {
		return nil, err
	}
	b := newBinder(ctx, q, cat)
	b.zoneName = cmp.Or(zone, b.zoneName)
	b.zone = b.zoneIn(d)
	return b, nil
}

// emptyCatalogue has what a cast asks a Catalogue for.
type emptyCatalogue struct{ Catalogue }

func (emptyCatalogue) Session() Session { return nil }

func (emptyCatalogue) Table(context.Context, TableRef) (plan.Table, error) { return nil, ErrNoTable }

// castTypeOf returns the type of a column as a cast names it.
func castTypeOf(t sqltype.Type) sqltype.Type {
	t = t.Seen()
	t.Order = 0
	switch {
	case isWideInteger(t):
		return t.Definition().Type
	case t.RoundsDigits() && t.Scale > 0:
		return sqltype.Decimal(max(int(t.Precision), int(t.Length)), int(t.Scale))
	}
	return t
}

// BindFileTypes returns the casts of a LOAD in a dialect, with the labels of their enums.
func BindFileTypes(
	ctx context.Context, cat Catalogue, d syntax.Dialect, casts readoptions.Casts,
) (readoptions.Casts, error) {
	b, err := binderWithoutText(ctx, d.String(), "", cat)
	if err != nil {
		return casts, err
	}
	return b.bindFileTypes(casts)
}

func (b *binder) bindFileTypes(casts readoptions.Casts) (_ readoptions.Casts, err error) {
	casts.Dialect, casts.Zone = b.Dialect.String(), b.zone.name
	casts = casts.MapTypes(func(t sqltype.Type) sqltype.Type {
		t.Kind = t.MapEnums(func(name string) sqltype.Type {
			enum, failed := b.enum(name)
			if errors.Is(failed, ErrNoTable) {
				_, own := names.KindOf(name)
				failed = sqlstate.Errorf(sqlstate.UndefinedObject, "unknown type %s", own)
			}
			err = cmp.Or(err, failed)
			return enum
		})
		return t
	})
	return casts, err
}

// withBoundTypes returns e with options that say how the fields of its file are cast.
func (b *binder) withBoundTypes(e *ast.Source) (_ *ast.Source, err error) {
	if e.Options == nil || e.Options.SQL.Casts.Types == nil {
		return e, nil
	}
	bound, o := *e, *e.Options
	bound.Options = &o
	o.SQL.Casts, err = b.bindFileTypes(o.SQL.Casts)
	return &bound, err
}

// inGivenDomains returns the rows of a file with the enums and widths that its casts have checked.
func (b *binder) inGivenDomains(r *rel, o *sor.Options) *rel {
	for name, declared := range o.SQL.Casts.Types {
		t := declared.Type()
		if !t.IsEnum() && !(t.IsNarrow() && b.Dialect.Rules().SizedCasts) {
			continue
		}
		for i, c := range r.cols {
			if strings.EqualFold(c.name, name) && c.t.Is(t) {
				r = r.withColumn(i, plan.InDomain(columnOf(r.cols, i), t.Kind))
				r.cols[i].t = t
			}
		}
	}
	return r
}
