package sql

import (
	"cmp"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/sor"
)

// insertedSource is a source whose columns an INSERT takes as they are.
type insertedSource struct {
	span    ast.Span
	columns []int // the column of the table for each
}

// wholeSource returns the source of a query such as SELECT * FROM 'file', or nil if the query may
// depend on the names of its columns.
func wholeSource(n ast.Node) *ast.Source {
	switch n := n.(type) {
	case *ast.Query:
		if n.Order == nil {
			return wholeSource(n.Body)
		}
	case *ast.Select:
		usesNames := cmp.Or(n.Where, n.Having, n.Qualify) != nil || len(n.On)+len(n.Group) > 0
		if usesNames || len(n.Items) != 1 {
			return nil
		}
		if star, ok := n.Items[0].X.(*ast.Star); ok && star.Of == nil && star.Changes == nil {
			source, _ := n.From.(*ast.Source)
			return source
		}
	}
	return nil
}

// withDestination returns e, which is a file, with options that name the columns that an INSERT
// fills with it.
func (b *binder) withDestination(e *ast.Source) *ast.Source {
	if b.inserted == nil || b.inserted.span != e.Span { // e may be a copy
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
		c := readoptions.Column{Name: b.Target.Columns[col].Name, Type: readoptions.Declare(t)}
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
