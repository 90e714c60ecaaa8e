package sql

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// insertedSources has the sources whose columns an INSERT takes as they are.
type insertedSources struct {
	spans   []ast.Span // they stand for the sources, of which the binder makes copies
	columns []int      // the column of the table for each of theirs
	hasFile bool       // one of them is a file
	file    string     // the name of the first, for messages

	unitesByName bool
	needsTypes   bool // the query compares rows, or unites them with those of any other source
}

// add adds the sources of a query such as SELECT * FROM 'file', except those on whose column names
// it may depend.
func (s *insertedSources) add(n ast.Node) {
	switch n := n.(type) {
	case *ast.Source:
		s.spans = append(s.spans, n.Span)
		s.add(n.Of)
	case *ast.Set:
		s.add(n.First)
		for _, operand := range n.Rest {
			s.add(operand.Body)
		}
		s.unitesByName, s.needsTypes = true, s.needsTypes || !n.IsFileList
	case *ast.Query:
		if n.Order == nil {
			s.add(n.Body)
		}
	case *ast.Select:
		usesNames := cmp.Or(n.Where, n.Having, n.Qualify) != nil || len(n.On)+len(n.Group) > 0
		if usesNames || len(n.Items) != 1 {
			return
		}
		if star, ok := n.Items[0].X.(*ast.Star); ok && star.Of == nil && star.Changes == nil {
			s.needsTypes = s.needsTypes || n.Distinct
			s.add(n.From)
		}
	}
}

// withDestination returns e, which is a file or a list of them, with options that name the columns
// that an INSERT fills with it.
func (b *binder) withDestination(e *ast.Source, isList bool) *ast.Source {
	if !slices.Contains(b.inserted.spans, e.Span) {
		return e
	}
	own, o := *e, *cmp.Or(e.Options, &sor.Options{})
	if o.SQL.Sniff {
		return e
	}
	own.Options, b.inserted.hasFile = &o, true
	o.SQL.Casts.Dialect = b.Dialect.String()
	match := readoptions.ByPosition
	if isList || b.inserted.unitesByName {
		match = readoptions.ByName
	}
	for _, col := range b.inserted.columns {
		t := b.Target.DeclaredType(col)
		t.Kind = t.MapEnums(b.enumOrText)
		var c readoptions.Column
		if b.Target.Constraints != nil {
			c = b.Target.Constraints(col)
		}
		c.Name, c.Type = b.Target.Columns[col].Name, readoptions.Declare(t)
		if !b.inserted.needsTypes && b.takesAnySpelling(col, t) {
			c.AsText = match
		}
		o.SQL.Destination = append(o.SQL.Destination, c)
	}
	return &own
}

// takesAnySpelling reports whether a column has text, and takes 1.500 if it takes 1.5. Others have
// always got the text of a cast, and might refuse that of the file.
func (b *binder) takesAnySpelling(col int, t sqltype.Type) bool {
	const longestNumber = 20
	isShort := b.Target.Strict && t.Length > 0 && t.Length < longestNumber
	isText := t.IsOnly(column.String) && !t.IsEnum() && !isShort
	return isText && (b.Target.IsRestricted == nil || !b.Target.IsRestricted(col))
}

// fileValueFor converts x, a column of an inserted file for which the dialect asks for a CAST. The
// types of a file follow from its values, so only a value can be wrong, and that is an error.
func (b *binder) fileValueFor(x plan.Expr, col int) plan.Expr {
	to := b.Target.Type(col).Seen()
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
