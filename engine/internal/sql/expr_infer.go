package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// inference gives parameters the types of their contexts while a query is bound. A parameter is
// open until it has a type, and so is an expression whose type depends only on open parameters. The
// first context decides.
type inference struct {
	types []sqltype.Type // each parameter's type; sqltype.Unknown while it is open
	seen  map[ast.Expr]bool
}

var boolType = sqltype.Type{Storage: column.Bool}

// paramType returns the type of a parameter that stands beside values of type t. It is plain: how a
// column spells its dates or numbers does not concern a client.
func paramType(t sqltype.Type) sqltype.Type {
	switch of := t.Shown(); {
	case t.IsUnknown():
		return stringType
	case t.IsList() && (!t.Elem().IsNested() || t.Elem().IsUnknown()):
		return sqltype.ListOf(paramType(t.Elem()))
	case t.IsNested():
		return sqltype.AnyJSON
	case t.Storage == column.String && t.Sub != sqltype.NoSubtype && !t.Unclear():
		return t.Sub.Type()
	case of.IsTime(), of == column.Time, of == column.Interval:
		return kindType(of)
	case of == column.Decimal:
		return t
	}
	return sqltype.Type{Storage: t.Storage}
}

// wantAt gives a type to token i, if that is an open parameter.
func (b *binder) wantAt(i int, t sqltype.Type) {
	if b.isOpenAt(i) {
		b.inference.types[b.params[i].Index] = paramType(t.Base())
	}
}

func (b *binder) isOpenAt(i int) bool {
	return b.inference != nil && b.isParam(i) && b.inference.types[b.params[i].Index].IsUnknown()
}

// want gives a type to those of es that are open.
func (b *binder) want(t sqltype.Type, es ...ast.Expr) {
	t = t.Seen()
	for _, e := range es {
		if !b.isOpen(e) {
			continue
		}
		switch e := e.(type) {
		case *ast.Literal:
			b.wantAt(e.Lo, t)
		case *ast.List:
			if t.IsList() {
				b.want(t.Elem(), e.Items...)
			}
		case *ast.Binary:
			if t.Storage != column.String || isInterval(e.Right) {
				b.want(t, alike(e)...)
			}
		default:
			b.want(t, alike(e)...)
		}
	}
}

func (b *binder) isOpen(e ast.Expr) bool {
	if b.inference == nil {
		return false
	} else if l, ok := e.(*ast.Literal); ok {
		return b.isOpenAt(l.Lo) || l.Kind == ast.Null
	}
	parts := alike(e)
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(e ast.Expr) bool { return !b.isOpen(e) })
}

func isInterval(e ast.Expr) bool {
	_, ok := ast.Bare(e).(*ast.Interval)
	return ok
}

// alike returns the parts of e that have one type, from which that of e follows.
func alike(e ast.Expr) []ast.Expr {
	switch e := e.(type) {
	case *ast.Paren:
		return []ast.Expr{e.X}
	case *ast.Unary:
		if e.Op != "NOT" {
			return []ast.Expr{e.X}
		}
	case *ast.Binary:
		if shifts[e.Op] != "" && isInterval(e.Right) {
			return []ast.Expr{e.Left}
		} else if len(e.Op) == 1 {
			return []ast.Expr{e.Left, e.Right}
		}
	case *ast.List:
		return e.Items
	case *ast.Case:
		if e.Else == nil {
			return e.Thens
		}
		return append(slices.Clip(e.Thens), e.Else)
	case *ast.Call:
		f := function.BuiltIn(e.Name)
		// The aliases of IF are no special form, so only the overloads find their condition.
		if f != nil && f.Alike && f.Class == "conditional" && (f.Conditions == 0 || e.Name == f.Name) {
			return e.Args[min(f.Conditions, len(e.Args)):]
		}
	}
	return nil
}

// typeOf returns the common type of those of es that have one.
func (b *binder) typeOf(sc *scope, es ...ast.Expr) (_ sqltype.Type, ok bool) {
	defer func(budget int) { b.budget = budget }(b.budget)
	var xs []plan.Expr
	for _, e := range es {
		if b.isOpen(e) {
			continue
		}
		if x, err := b.expr(e, sc); err == nil && !plan.IsAlwaysNull(x) {
			xs = append(xs, x)
		}
	}
	t, _, _ := plan.CommonType(xs...)
	return t, xs != nil
}

// same gives those of es that are open the type of the others. Rows are taken value by value.
func (b *binder) same(sc *scope, es ...ast.Expr) {
	if b.inference == nil || len(es) == 0 {
		return
	}
	first, isRow := tuple(es[0])
	for i := range first {
		var values []ast.Expr
		for _, e := range es {
			if row, _ := tuple(e); i < len(row) {
				values = append(values, row[i])
			}
		}
		b.same(sc, values...)
	}
	if !isRow && slices.ContainsFunc(es, b.isOpen) {
		if t, ok := b.typeOf(sc, es...); ok {
			b.want(t, es...)
		}
	}
}

// wantColumns gives types to the open columns of a query.
func (b *binder) wantColumns(n ast.Node, cols []scopeCol) {
	if b.inference == nil {
		return
	}
	switch n := n.(type) {
	case *ast.Query:
		b.wantColumns(n.Body, cols)
	case *ast.Set:
		b.wantColumns(n.First, cols)
	case *ast.Select:
		for i := 0; i < min(len(cols), len(n.Items)) && !isStar(n.Items[i].X); i++ {
			if !cols[i].null {
				b.want(cols[i].t, n.Items[i].X)
			}
		}
	}
}

// wantByName is wantColumns for the query of INSERT … BY NAME.
func (b *binder) wantByName(n ast.Node) {
	if b.inference == nil {
		return
	}
	switch n := n.(type) {
	case *ast.Query:
		b.wantByName(n.Body)
	case *ast.Set:
		b.wantByName(n.First)
	case *ast.Select:
		for _, it := range n.Items {
			if it.Alias == nil {
				continue
			}
			if of, err := b.targetColumns([]*ast.Name{it.Alias}); err == nil {
				b.want(b.Target.Type(of[0]), it.X)
			}
		}
	}
}

// infer gives types to the open operands of e, before it is bound.
func (b *binder) infer(e ast.Expr, sc *scope) {
	if b.inference == nil || b.inference.seen[e] {
		return
	}
	b.inference.seen[e] = true // typeOf binds the operands, too
	switch e := e.(type) {
	case *ast.Binary:
		b.inferOperands(e, sc)
		return
	case *ast.Compare:
		b.inferComparison(e, sc)
	case *ast.Call:
		b.inferArguments(e, sc)
	case *ast.Logic:
		if e.Symbols[0] == "&&" {
			b.same(sc, e.Args...)
		}
		b.want(boolType, e.Args...)
	case *ast.Between:
		b.same(sc, e.X, e.From, e.To)
	case *ast.Case:
		if e.X != nil {
			b.same(sc, append(slices.Clip(e.Whens), e.X)...)
		}
	case *ast.Cast:
		t := e.Type.Type
		if b.aliasType(e) != "" { // a name
			t = stringType
		} else if b.IsBareNumeric(e.Type) {
			t = sqltype.Numeric
		}
		b.want(t, e.X)
	case *ast.Interval:
		b.want(intType, e.X)
	case *ast.Index:
		if t, _ := b.typeOf(sc, e.X); t.IsMap() {
			b.want(t.KeyType(), e.At)
		} else if t.IsList() {
			b.want(intType, e.At)
		}
	case *ast.Slice:
		b.want(intType, e.From, e.To, e.Step)
	}
	b.same(sc, alike(e)...)
}

func (b *binder) inferComparison(e *ast.Compare, sc *scope) {
	right := e.Right
	if q, ok := right.(*ast.Quantified); ok {
		right = b.listParam(q).X
	}
	if e.Op[0] == '?' && right == e.Right {
		b.wantJSONB(e.Op, e.Left, e.Right)
	}
	if e.Op == "LIKE" || e.Op == "REGEXP" || e.Op == syntax.SimilarTo {
		b.want(stringType, e.Left, e.Right, e.Escape)
	}
	switch r := right.(type) {
	case *ast.Elements:
		b.inferElement(sc, r.X, e.Left)
	case *ast.Constants:
		t, ok := b.typeOf(sc, e.Left)
		for i := r.Lo; ok && i < r.Hi; i++ {
			b.wantAt(i, t)
		}
	case *ast.Row:
		if e.Op == "IN" || right != e.Right {
			b.same(sc, append([]ast.Expr{e.Left}, r.Items...)...)
			break
		}
		b.same(sc, e.Left, r)
	default:
		b.same(sc, e.Left, r)
	}
}

// inferElement gives types to a list and a value like its elements.
func (b *binder) inferElement(sc *scope, list, elem ast.Expr) {
	if b.isOpen(list) {
		t, ok := b.typeOf(sc, elem)
		if !ok {
			t = stringType
		}
		b.want(sqltype.ListOf(t), list)
	}
	if b.isOpen(elem) {
		if t, _ := b.typeOf(sc, list); t.IsList() {
			b.want(t.Elem(), elem)
		}
	}
}

func (b *binder) inferOperands(e *ast.Binary, sc *scope) {
	switch {
	case e.Op == "AT TIME ZONE":
		b.want(zonedType, e.Left)
		return
	case e.Op == "->" || e.Op == "->>":
		b.want(sqltype.AnyJSON, e.Left)
		return
	case isPathOperator(e), isTypedOperator(e), !b.isOpen(e.Left) && !b.isOpen(e.Right):
		return
	}
	t, ok := b.typeOf(sc, e.Left, e.Right)
	switch of := t.Shown(); {
	case e.Op == "||":
		if !t.IsList() && (!t.IsAnyJSON() || !b.Dialect.Rules().JsonOperators) {
			t = stringType
		}
	case e.Op == "-" && b.deletesFrom(t):
		t = stringType
	case !ok, e.Op == "POWER", of == column.Interval && shifts[e.Op] == "":
		t = floatType
	case of == column.Date && e.Op == "+":
		t = intType
	case e.Op == "+" && (of.IsTime() || of == column.Time):
		t = sqltype.Interval.Type()
	case of.IsNumber():
		t = sqltype.Type{Storage: t.NumberType()}
	}
	b.want(t, e.Left, e.Right)
}

func (b *binder) inferArguments(e *ast.Call, sc *scope) {
	args := e.Args
	if f := b.lookup(e).function; f != nil && f.Signature != nil {
		b.wantParams(f.Signature.Params, args)
	}
	if !slices.ContainsFunc(args, b.isOpen) || alike(e) != nil {
		return
	}
	last := args[len(args)-1]
	entry := b.lookup(e)
	f, agg, window, infer := entry.function, entry.aggregate, aggregate.LookupWindow(e.Name), entry.infer
	switch isAggregate := agg != nil; {
	case entry.exists() && b.callsMacro(e):
	case isAggregate && agg.Param == aggregate.RowLimit, window != nil && window.EndsWithInt:
		b.want(intType, last)
	case isAggregate && (agg.Param == aggregate.Fraction || e.Order != nil && len(args) == 1):
		b.want(floatType, last)
	case isAggregate:
	case window != nil && window.Offset && len(args) > 1:
		b.want(intType, args[1])
		b.same(sc, args[0], last)
	case infer != nil:
		infer(b, args)
	case sessionFunctions[e.Name].flag == len(args):
		b.want(boolType, last)
	case f == nil, f.Name == "FORMAT":
	case f.Class != function.ClassList:
		b.inferByOverload(f, args, sc)
	case len(args) == 2 && f.List.Params == "lx":
		b.inferElement(sc, args[0], last)
	case len(args) == 2 && f.List.Params == "xl":
		b.inferElement(sc, last, args[0])
	case f.Alike:
		b.same(sc, args...)
	}
}

// inferTimeAfterUnit takes the second argument as a timestamp.
func (b *binder) inferTimeAfterUnit(args []ast.Expr) {
	b.want(sqltype.Timestamp.Type(), args[1:min(2, len(args))]...)
}

// inferByOverload gives open arguments the types of the overload that takes the others best. If
// that leaves a choice, it prefers text, and then FLOAT.
func (b *binder) inferByOverload(f *function.Func, args []ast.Expr, sc *scope) {
	types, open := make([]column.Type, len(args)), make([]bool, len(args))
	for i, e := range args {
		t, ok := b.typeOf(sc, e)
		types[i], open[i] = t.Storage, !ok
		if !ok {
			types[i] = column.String
		} else if t.Of.IsNumber() && f.Class == "numeric" {
			types[i] = t.NumberType()
		}
	}
	o, want, _ := f.Resolve(types, open)
	if want != nil && want[0] == column.Int && !slices.Contains(open, false) {
		types[0], open[0] = column.Float, false
		if other, floats, _ := f.Resolve(types, open); floats != nil && floats[0] == column.Float {
			o, want = other, floats
		}
	}
	for i, t := range want {
		if t != column.String || !o.AsText { // else any type will do, and another context may have one
			b.want(sqltype.Type{Storage: t}, args[i])
		}
	}
}

// inferSeries gives types to the arguments of GENERATE_SERIES.
func (b *binder) inferSeries(args []ast.Expr, sc *scope) {
	if !slices.ContainsFunc(args, b.isOpen) {
		return
	}
	ends, step := args[:min(2, len(args))], intType
	if t, _ := b.typeOf(sc, args...); t.Storage == column.String || slices.ContainsFunc(args, isInterval) {
		b.want(sqltype.Timestamp.Type(), ends...)
		step = sqltype.Interval.Type()
	}
	b.want(step, args...)
}
