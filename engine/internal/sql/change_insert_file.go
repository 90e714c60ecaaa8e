package sql

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// withDestination returns e, which is a file, with options that describe the columns that an INSERT
// fills with it.
func (b *binder) withDestination(e *ast.Source) *ast.Source {
	f := b.inserted.find(e)
	if f == nil || e.Options != nil && e.Options.SQL.Sniff {
		return e
	}
	if !f.hasAllColumns && !slices.ContainsFunc(f.columns, b.mayDifferFromCopy) {
		return e // the statement can use what other queries have cached
	}
	own, o := *e, *cmp.Or(e.Options, &sor.Options{})
	own.Options = &o
	o.SQL.Casts.Dialect, o.SQL.Casts.Zone = b.Dialect.String(), b.zone.name
	in := readoptions.Insert{Into: readoptions.LenientTable, IsWhole: f.isWhole, Compares: f.compares}
	if b.Target.Strict {
		in.Into = readoptions.StrictTable
	}
	for _, c := range f.columns {
		inserted := b.insertedColumn(c)
		in.Columns = append(in.Columns, inserted)
		if !f.isWhole && inserted.Type.Type().RoundsDigits() {
			in.Uses = b.inserted.usedNames()
		}
	}
	o.SQL.Insert = in
	if !f.hasAllColumns {
		return &own
	}
	b.inserted.hasWholeFile = true
	for _, col := range b.inserted.inOrder {
		var c readoptions.Column
		if b.Target.Constraints != nil {
			c = b.Target.Constraints(col)
		}
		c.Name, c.Type = b.Target.Columns[col].Name, readoptions.Declare(b.typeWithLabels(col))
		o.SQL.Destination = append(o.SQL.Destination, c)
	}
	return &own
}

// mayDifferFromCopy reports whether the type that a file has of itself can change a value of c.
func (b *binder) mayDifferFromCopy(c passedColumn) bool {
	if c.col < 0 {
		return false
	}
	t := b.Target.Type(c.col)
	return t.IsOnly(column.String) || t.Of.IsTime() || t.RoundsDigits()
}

func (b *binder) typeWithLabels(col int) sqltype.Type {
	t := b.Target.Type(col).AsDeclared(b.Target.Declaration(col).Name)
	t.Kind = t.MapEnums(b.enumOrText)
	return t
}

// insertedColumn describes a column of the table to the reader of a file.
func (b *binder) insertedColumn(c passedColumn) readoptions.Inserted {
	if c.col < 0 {
		return readoptions.Inserted{From: c.name}
	}
	t := b.typeWithLabels(c.col)
	in := readoptions.Inserted{From: c.name, Name: b.Target.Columns[c.col].Name, Type: readoptions.Declare(t)}
	declared := b.Target.Declaration(c.col)
	in.Type.Widens, in.Type.IsInferred = t.IsNested() && !declared.Given, declared.MayBeInferred(b.Target.Strict)
	const longestNumber = 20
	isShort := b.Target.Strict && t.Length > 0 && t.Length < longestNumber
	if t.IsOnly(column.String) || t.Of.IsTime() {
		isConstrained := !t.IsInstant() && b.Target.IsRestricted != nil && b.Target.IsRestricted(c.col)
		in.IsRestricted = isShort || t.IsEnum() || isConstrained
	}
	if t.Storage == column.Int {
		_, err := b.assignable(plan.NewColumn(0, c.name, floatType), c.col, b.Change.At)
		in.RefusesFractions = err != nil
	}
	return in
}

// inTypesOfTable completes the columns of a file that its reader has given the types of the table
// of an INSERT. r has the rows of that file, e names it, and t is its table.
func (b *binder) inTypesOfTable(r *rel, e *ast.Source, t plan.Table, isColumnar bool) *rel {
	f := b.inserted.find(e)
	if f == nil || e.Options == nil {
		return r
	}
	inTable, fields := b.cat.NamesInTable(t), sqltype.FieldNames(t.Fields())
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}
	cols := slices.Clone(r.cols)
	for j, i := range e.Options.SQL.Insert.Match(fields) {
		if i < 0 || f.columns[i].col < 0 {
			continue
		}
		col := f.columns[i].col
		if f.list != nil { // the other files have it by this name
			f.list.columns[i].name = fields[j]
		}
		_, isTyped := inTable[fields[j]]
		hasBytes := f.isWhole && isColumnar && b.Target.Type(col).Sub == sqltype.Blob // and no escapes
		b.inserted.noteColumn(col, isTyped || hasBytes)
		if isTyped && !cols[j].null {
			p.Exprs[j] = b.asCopied(p.Exprs[j], b.Target.Type(col))
			cols[j].t = plan.TypeOf(p.Exprs[j])
		}
	}
	if inTable == nil {
		return r
	}
	return &rel{node: p, cols: cols}
}

// asCopied returns x, which a reader has converted to a type, with its times in the session's zone.
func (b *binder) asCopied(x plan.Expr, to sqltype.Type) plan.Expr {
	own := plan.KindOf(x)
	// The reader has left no offset but that of UTC, and only the dialect postgres would show it.
	isInUTC := !b.zone.shifts() && b.Dialect != syntax.Postgres
	switch {
	case to.IsNested() || to.Sub == sqltype.Blob:
		return plan.WithKind(x, sqltype.Kind{}) // the values may have shown another kind
	case !to.Of.IsTime(), own.Order == 0 && isInUTC:
		return x
	}
	x, to.Order = plan.WithKind(x, sqltype.Kind{}), own.Order
	if b.zone.exists() {
		style := b.zone.rules.TimeStyle
		if !b.Target.Strict { // see conform.ZoneOf
			style &^= function.CutNanos
		}
		x = plan.ReadTimes(x, to, b.zone.name, style)
	}
	return plan.WithKind(x, to.Kind)
}

// convertedValue is assignable for a value that the readers of files have converted. The writer of
// the table does the rest, as it does for COPY.
func (b *binder) convertedValue(x plan.Expr, col int) (plan.Expr, error) {
	if k := plan.KindOf(x); k.Of.IsTime() || k.Of == column.Amount || x.Type() != b.Target.Columns[col].Type {
		return b.assignable(x, col, b.Change.At)
	}
	return x, nil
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
