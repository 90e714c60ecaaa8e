package sql

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/sor"
)

// insertedSources has the sources whose columns an INSERT takes as they are.
type insertedSources struct {
	spans   []ast.Span // they stand for the sources, of which the binder makes copies
	columns []int      // the column of the table for each of theirs
}

// wholeSources returns the sources of a query such as SELECT * FROM 'file', except those on whose
// column names it may depend.
func wholeSources(n ast.Node) (spans []ast.Span) {
	switch n := n.(type) {
	case *ast.Source:
		return append(wholeSources(n.Of), n.Span)
	case *ast.Set: // a list of files is one, too
		spans = wholeSources(n.First)
		for _, operand := range n.Rest {
			spans = append(spans, wholeSources(operand.Body)...)
		}
	case *ast.Query:
		if n.Order == nil {
			return wholeSources(n.Body)
		}
	case *ast.Select:
		usesNames := cmp.Or(n.Where, n.Having, n.Qualify) != nil || len(n.On)+len(n.Group) > 0
		if usesNames || len(n.Items) != 1 {
			return nil
		}
		if star, ok := n.Items[0].X.(*ast.Star); ok && star.Of == nil && star.Changes == nil {
			return wholeSources(n.From)
		}
	}
	return spans
}

// withDestination returns e, which is a file, with options that name the columns that an INSERT
// fills with it.
func (b *binder) withDestination(e *ast.Source) *ast.Source {
	if !slices.Contains(b.inserted.spans, e.Span) {
		return e
	}
	own, o := *e, *cmp.Or(e.Options, &sor.Options{})
	if o.SQL.Sniff {
		return e
	}
	own.Options = &o
	o.SQL.Casts.Dialect = b.Dialect.String()
	for _, col := range b.inserted.columns {
		t := b.Target.DeclaredType(col)
		t.Kind = t.MapEnums(b.enumOrText)
		var c readoptions.Column
		if b.Target.Constraints != nil {
			c = b.Target.Constraints(col)
		}
		c.Name, c.Type = b.Target.Columns[col].Name, readoptions.Declare(t)
		o.SQL.Destination = append(o.SQL.Destination, c)
	}
	return &own
}

// enumOrText returns an enum with its labels. A lenient table may outlive the type.
func (b *binder) enumOrText(name string) sqltype.Type {
	enum, err := b.enum(name)
	if err != nil {
		return stringType
	}
	return enum
}
