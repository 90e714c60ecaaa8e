package sql

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rules in which a function of LANGUAGE sql differs from other macros.

// isOfFunction is isOfText for the further errors that the types of parameters make certain.
func isOfFunction(err error) bool {
	codes := []string{
		sqlstate.UndefinedColumn, sqlstate.UndefinedTable, sqlstate.UndefinedObject, sqlstate.SyntaxError,
	}
	return errors.Is(err, errResultColumns) || slices.Contains(codes, sqlstate.Of(err))
}

var errResultColumns = errors.New("a function returns other columns than it declares")

// functionParam returns the position of the parameter that n means in sc, or -1. The columns of the
// body hide a parameter, which $1 and function.name still reach.
func (x *expansion) functionParam(sc *scope, n *ast.Name) int {
	for i := range x.params {
		if n.Qualifiers == nil && n.Name == syntax.PositionalName(i) {
			return i
		}
	}
	table := strings.Join(n.Qualifiers, ".")
	if table != "" && !strings.EqualFold(table, x.function.Name.Name) {
		return -1
	}
	isAlias := func(it item) bool { return it.alias && strings.EqualFold(it.name, n.Name) }
	if table == "" && sc.order == aliasFirst && slices.ContainsFunc(sc.aliases, isAlias) {
		return -1
	}
	for ; sc != nil && sc.depth() >= x.depth; sc = sc.outer {
		if i, ambiguous := sc.find(table, n.Name); i >= 0 || ambiguous {
			return -1
		}
	}
	return x.function.Param(n.Name)
}

// strictCondition returns the condition under which the body of a function counts, or nil if it
// always does.
func (x *expansion) strictCondition() plan.Expr {
	if !x.function.Function.Strict || len(x.args) == 0 {
		return nil
	}
	var all []plan.Expr
	for _, arg := range x.args {
		all = append(all, &plan.IsNull{X: arg, Negate: true})
	}
	return plan.And(all...)
}

// macroValue binds the body of a scalar macro.
func (b *binder) macroValue(sc *scope) (plan.Expr, error) {
	if b.macro.function == nil {
		return b.expr(b.Expr, sc)
	}
	args := b.macro.args
	defer func() { b.macro.args = args }()
	return evaluateOnce(args, sc, func(xs []plan.Expr, sc *scope) (plan.Expr, error) {
		b.macro.args = xs
		return b.functionValue(sc)
	})
}

// evaluateOnce returns what bind makes of some operands. All uses of a volatile one see the same
// value, unless the result cannot be the body of a Let.
func evaluateOnce(xs []plan.Expr, sc *scope, bind func([]plan.Expr, *scope) (plan.Expr, error)) (plan.Expr, error) {
	if !slices.ContainsFunc(xs, hasVolatileValue) {
		return bind(xs, sc)
	}
	var values []plan.Expr
	inner := slices.Clone(xs)
	for i, x := range xs {
		if _, isLiteral := x.(*plan.Const); !isLiteral {
			inner[i] = plan.ColumnFor(x, function.LambdaParams+len(values), plan.ShortName(x))
			values = append(values, x)
		}
	}
	body, err := bind(inner, &scope{clause: inWhere}) // no aggregate may take the columns of the Let
	if err != nil || isConstant(body) || plan.AnySubexpr(body, staysOutsideLet) {
		return bind(xs, sc)
	}
	return plan.NewLet(values, body), nil
}

// hasVolatileValue is plan.VariesPerRow, except that ERROR does not count: it has no value.
func hasVolatileValue(x plan.Expr) bool {
	return plan.AnySubexpr(x, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		return ok && c.Func.Varies == function.PerRow && c.Func != function.Raise
	})
}

// staysOutsideLet reports whether the planner has to see e, which the body of a Let would hide.
func staysOutsideLet(e plan.Expr) bool {
	switch e.(type) {
	case *plan.Column, *plan.Const, *plan.Call, *plan.Cast, *plan.Logic, *plan.Not, *plan.IsNull, *plan.Case, *plan.In:
		return false
	}
	return true
}

// functionValue binds the body of a scalar function.
func (b *binder) functionValue(sc *scope) (plan.Expr, error) {
	body, at := b.Expr, b.Expr.Place()
	if t := b.macro.function.Function.Returns[0].Type; t != nil {
		members, err := b.rowMembers(t)
		if err != nil {
			return nil, err
		}
		if q, ok := body.(*ast.Subquery); ok && members != nil {
			if body, err = b.rowValue(q, sc); err != nil {
				return nil, err
			}
		}
		if members != nil && t.IsEnum() && b.namedType(t.EnumName()) == "" { // a cast cannot name a table
			t = writtenType(t.Span, sqltype.StructOf(members...))
		}
		body = &ast.Cast{Span: at, X: body, Type: t, At: t.Lo}
	}
	if given := b.macro.strictCondition(); given != nil {
		body = &ast.Case{Span: at, Whens: []ast.Expr{&bound{at, given}}, Thens: []ast.Expr{body}}
	}
	return b.expr(body, sc)
}

// rowValue binds the query of a function that returns a struct. Its columns are the members, unless
// the only one is a struct itself.
func (b *binder) rowValue(q *ast.Subquery, sc *scope) (ast.Expr, error) {
	around := sc.forSubquery()
	r, err := b.query(q.Query, around)
	if err != nil {
		return nil, err
	}
	columns, values, err := b.resultColumns(r)
	if err != nil {
		return nil, err
	}
	row := &ast.Call{Span: q.Span, Name: "ROW"}
	for i := range columns {
		row.Args = append(row.Args, &bound{q.Span, values[i]})
	}
	x, err := b.expr(row, &scope{clause: inSelect})
	if err != nil {
		return nil, err
	}
	rows := &plan.Project{Input: r.node, Exprs: []plan.Expr{x}, Names: []string{"row"}}
	return &bound{q.Span, b.newSubquery(plan.Subquery{Kind: plan.Scalar, Plan: rows, T: x.Type()}, q, around)}, nil
}

// macroRows binds the body of a macro in FROM. A single column without a name is called alias.
func (b *binder) macroRows(outer *scope, alias string) (*rel, error) {
	if b.macro.function == nil {
		return b.query(b.Body, outer)
	}
	r, err := b.functionRows(outer)
	if err != nil {
		return nil, err
	}
	columns, values, err := b.resultColumns(r)
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: r.node, Exprs: values}
	for i, c := range columns {
		p.Names = append(p.Names, cmp.Or(c.Name, alias))
		if values[i], err = b.castBound(values[i], c.Type, &scope{clause: inSelect}); err != nil {
			return nil, err
		}
	}
	return relOf(p), nil
}

// functionRows binds the body of a function in FROM. One that returns no set has exactly one row.
func (b *binder) functionRows(outer *scope) (*rel, error) {
	if b.Expr != nil {
		x, err := b.macroValue(&scope{outer: outer, clause: inSelect})
		if err != nil {
			return nil, err
		}
		return relOf(rowWith(x)), nil
	}
	for i, x := range b.macro.args {
		b.macro.args[i] = b.sharedValue(x)
	}
	r, err := b.query(b.Body, outer)
	if given := b.macro.strictCondition(); err == nil && given != nil {
		r = &rel{node: &plan.Filter{Input: r.node, Cond: given}, cols: r.cols}
	}
	return r, err
}

// sharedValue returns a volatile x as a subquery, whose uses share one run, as those of a CTE do.
// An x that depends on an outer row stays as it is.
func (b *binder) sharedValue(x plan.Expr) plan.Expr {
	if !hasVolatileValue(x) || plan.HasExpr[*plan.Param](x) {
		return x
	}
	return &plan.Subquery{Kind: plan.Scalar, Plan: rowWith(x), T: x.Type(), At: tokenLocation{b.Tokens, b.Lo}}
}

// rowWith returns one row with the value x.
func rowWith(x plan.Expr) plan.Node {
	one := &plan.Values{Rows: [][]column.Value{{}}}
	return &plan.Project{Input: one, Exprs: []plan.Expr{x}, Names: []string{"value"}}
}

// resultColumns is pairColumns, with an error unless each column has a value.
func (b *binder) resultColumns(r *rel) ([]syntax.ResultColumn, []plan.Expr, error) {
	columns, values, err := b.pairColumns(r)
	if err == nil && len(columns) != len(values) {
		err = b.CodedErrorf(sqlstate.DatatypeMismatch, b.Lo, "", "the query has %s, but RETURNS has %d",
			syntax.Count(len(values), "column"), len(columns)).Because(errResultColumns)
	}
	return columns, values, err
}

// pairColumns returns the columns that a function declares, and the values that its query r has
// for them. A struct or the name of a table stands for its columns.
func (b *binder) pairColumns(r *rel) (columns []syntax.ResultColumn, values []plan.Expr, err error) {
	for i, c := range r.cols {
		columns, values = append(columns, syntax.ResultColumn{Name: c.name}), append(values, columnOf(r.cols, i))
	}
	declared := b.macro.function.Function.Returns
	t := declared[0].Type
	switch {
	case declared[0].Name != "", t == nil && len(values) == 1:
		return declared, values, nil
	case t == nil:
		return columns, values, nil
	}
	members, err := b.rowMembers(t)
	if err != nil || members == nil {
		return declared, values, err
	}
	if len(values) == 1 && r.cols[0].t.IsStruct() {
		whole, err := b.castBound(values[0], writtenType(t.Span, sqltype.StructOf(members...)), &scope{})
		if err != nil {
			return nil, nil, err
		}
		values = nil
		for _, member := range appendMembers(nil, item{expr: whole}, 1, "", false) {
			values = append(values, member.expr)
		}
	}
	columns = make([]syntax.ResultColumn, len(members))
	for i, m := range members {
		columns[i].Name = m.Name
		if i < len(values) && !plan.TypeOf(values[i]).Is(m.Type) {
			columns[i].Type = writtenType(t.Span, m.Type)
		}
	}
	return columns, values, nil
}

// rowMembers returns the columns of the table or the members of the struct that t names, or nil.
func (b *binder) rowMembers(t *ast.Type) (members []sqltype.Member, _ error) {
	if t.IsEnum() && b.namedType(t.EnumName()) == "" {
		switch table, err := b.findTable(t.Enums[0].Name); {
		case err == nil:
			for i, f := range table.Fields() {
				own := sqltype.NewType(f.Type, table.Kinds().At(i)).Seen()
				members = append(members, sqltype.Member{Name: f.Name, Type: own})
			}
			return members, nil
		case !errors.Is(err, ErrNoTable):
			return nil, b.Wrap(t.Lo, "", err)
		}
	}
	expanded, err := ExpandType(t.Type, b.namedType)
	if expanded == nil {
		return t.Members(), b.at(t.Lo, err)
	}
	return expanded.Column.Members(), nil
}

// castBound returns x in the type t, or as it is if t is nil.
func (b *binder) castBound(x plan.Expr, t *ast.Type, sc *scope) (plan.Expr, error) {
	if t == nil {
		return x, nil
	}
	return b.cast(&ast.Cast{Span: t.Span, X: &bound{t.Span, x}, Type: t, At: t.Lo}, sc)
}
