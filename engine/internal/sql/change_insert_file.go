package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/sor"
)

// insertedSources has the sources whose columns an INSERT takes as they are.
type insertedSources struct {
	sources []*ast.Source
	columns []int // the column of the table for each of theirs
	hasFile bool  // one of them is a file
}

// wholeSources returns the sources of a query such as SELECT * FROM 'file'. It returns nil if the
// query may depend on the names or the types of their columns.
func wholeSources(n ast.Node) []*ast.Source {
	switch n := n.(type) {
	case *ast.Source:
		return append(wholeSources(n.Of), n)
	case *ast.Set: // a list of files is one, too
		all := wholeFiles(n.First)
		for _, operand := range n.Rest {
			more := wholeFiles(operand.Body)
			if all == nil || more == nil {
				return nil
			}
			all = append(all, more...)
		}
		return all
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
	return nil
}

// wholeFiles is wholeSources, but returns nil unless the rows come from files.
func wholeFiles(n ast.Node) []*ast.Source {
	all := wholeSources(n)
	if all == nil {
		return nil
	}
	switch innermost := all[0].Of.(type) {
	case *ast.Name:
		if innermost.IsFile() {
			return all
		}
	case *ast.Call:
		if syntax.Readers[strings.ToLower(innermost.Name)] {
			return all
		}
	}
	return nil
}

// withDestination returns e, which is a file, with options that name the columns that an INSERT
// fills with it.
func (b *binder) withDestination(e *ast.Source) *ast.Source {
	isIt := func(s *ast.Source) bool { return s.Span == e.Span } // the binder makes copies
	if !slices.ContainsFunc(b.inserted.sources, isIt) {
		return e
	}
	own, o := *e, *cmp.Or(e.Options, &sor.Options{})
	if o.SQL.Sniff {
		return e
	}
	own.Options, b.inserted.hasFile = &o, true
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

// fileValueFor converts x, a column of an inserted file, if the dialect would ask for a CAST. The
// types of a file follow from its values, so only a value can be wrong, and that is an error.
func (b *binder) fileValueFor(x plan.Expr, col int) plan.Expr {
	to := b.Target.Type(col).Seen()
	if _, err := b.assignable(x, col, noToken); err == nil {
		return x
	}
	number := plan.AsNumber(x)
	switch {
	case x.Type() == column.Bool && (to.Storage != column.String || to.Of.IsNumber()):
		return plan.Convert(x, column.Int)
	case to.Storage == column.String:
		return x
	case isText(x):
		return b.readText(x, to.Storage, explicitCast)
	case number.Type() != column.String && to.Storage < number.Type():
		context := "column " + b.Target.Columns[col].Name
		if advice := b.wideningFor(x, col); advice != "" {
			context += "; " + advice
		}
		return plan.TypedCall(function.ExactNumber, sqltype.Type{Storage: to.Storage},
			plan.Convert(number, column.Float), plan.TextConst(context))
	}
	return x
}

// enumOrText returns an enum with its labels. A lenient table may outlive the type.
func (b *binder) enumOrText(name string) sqltype.Type {
	enum, err := b.enum(name)
	if err != nil {
		return stringType
	}
	return enum
}
