package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// lambdaParam returns the parameter of the innermost lambda that has a name, or nil.
func (sc *scope) lambdaParam(name string) plan.Expr {
	for _, p := range slices.Backward(sc.lambdaParams) {
		if strings.EqualFold(p.name, name) {
			return p.expr
		}
	}
	return nil
}

// ofBuiltIn returns a binding for the plain calls of a scalar function whose arguments are not just
// values.
func ofBuiltIn(bind bindScalar) bindCall {
	return ifPlain(func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		return bind(b, function.BuiltIn(e.Name), e, sc)
	})
}

// namedGroups binds REGEXP_EXTRACT and REGEXP_EXTRACT_ALL if they have a list of names for the
// groups.
func (b *binder) namedGroups(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) < 3 || len(e.Args) > 4 {
		return nil, nil
	}
	names, ok := b.writtenList(e.Args[2])
	if !ok || len(names.Items) == 0 {
		return nil, nil
	}
	args, err := b.exprs(slices.Delete(slices.Clone(e.Args), 2, 3), sc)
	if err != nil {
		return nil, err
	}
	if len(args) == 2 {
		args = append(args, &plan.Const{Value: column.StringValue("")})
	}
	var members []sqltype.Member
	seen := map[string]bool{}
	for _, written := range names.Items {
		name, err := b.constant(written, sc)
		if err != nil {
			return nil, err
		}
		if name.Str == "" || seen[name.Str] {
			return nil, b.Errorf(start(written), "", "the names of the groups must be different strings")
		}
		seen[name.Str] = true
		members, args = append(members, sqltype.Member{Name: name.Str, Type: stringType}), append(args, &plan.Const{Value: name})
	}
	groups, t := function.RegexpStruct, sqltype.StructOf(members...)
	if f.Name == "REGEXP_EXTRACT_ALL" {
		groups, t = function.RegexpStructs, sqltype.ListOf(t)
		if b.Dialect.Rules().AbsentGroupsAreNull {
			groups = function.RegexpStructsWithNulls
		}
	}
	x, err := plan.NewCallOf(groups, args...)
	if err != nil {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, e.Lo, "", "%s takes strings", f.Name)
	}
	return plan.WithKind(x, t.Kind), nil
}

// listTransform binds LIST_TRANSFORM(list, lambda).
func (b *binder) listTransform(f *function.Func, call *ast.Call, sc *scope) (plan.Expr, error) {
	e, xs, err := b.lambdaArgs(f, call, 2, sc)
	if err != nil {
		return nil, err
	}
	l, body, err := b.perElement(e, xs[0], sc)
	if err != nil {
		return nil, err
	}
	x, err := l.Transform(xs[0], body)
	return x, b.at(e.Lo, err)
}

// listFilter binds LIST_FILTER(list, lambda).
func (b *binder) listFilter(f *function.Func, call *ast.Call, sc *scope) (plan.Expr, error) {
	e, xs, err := b.lambdaArgs(f, call, 2, sc)
	if err != nil {
		return nil, err
	}
	l, body, err := b.perElement(e, xs[0], sc)
	if err != nil {
		return nil, err
	}
	if body, err = b.asCondition(body, e.Body); err != nil {
		return nil, err
	}
	x, err := l.Call(f, sqltype.ListOf(plan.ElementType(xs[0], sqltype.AnyJSON)), xs[0], body)
	return x, b.at(e.Lo, err)
}

// listReduce binds LIST_REDUCE(list, lambda[, first]).
func (b *binder) listReduce(f *function.Func, call *ast.Call, sc *scope) (plan.Expr, error) {
	e, xs, err := b.lambdaArgs(f, call, 3, sc)
	if err != nil {
		return nil, err
	}
	return b.reduce(f, e, xs[0], xs[1:], sc)
}

// lambdaArgs returns the second argument of a call, a lambda, and binds the others, of which the
// first is a list. Neither the call nor the lambda has more than most arguments.
func (b *binder) lambdaArgs(f *function.Func, call *ast.Call, most int, sc *scope) (*ast.Lambda, []plan.Expr, error) {
	args := call.Args
	if len(args) < 2 || len(args) > most {
		return nil, nil, b.CodedErrorf(sqlstate.UndefinedFunction, call.Lo, "", "%s does not take %s: %s", f.Name,
			syntax.Count(len(args), "argument"), f.Usage)
	}
	e, ok := args[1].(*ast.Lambda)
	if !ok {
		return nil, nil, b.Errorf(start(args[1]), "", "%s needs a lambda: %s", f.Name, f.Usage)
	}
	if n := len(e.Params); n > most || n < most-1 {
		return nil, nil, b.Errorf(e.Lo, "", "the lambda cannot have %s: %s", syntax.Count(n, "parameter"), f.Usage)
	}
	xs, err := b.exprs(slices.Delete(slices.Clone(args), 1, 2), sc)
	if err != nil {
		return nil, nil, err
	}
	list := xs[0]
	if err := plan.CheckList(f.Name, list); err != nil {
		return nil, nil, b.callError(start(args[0]), err)
	}
	if plan.ElementType(list, sqltype.AnyJSON).IsAnyJSON() && !plan.KindOf(list).IsNested() {
		b.warn(f.Name + " takes the elements of a string as JSON, whose strings have quotes; CAST it to a list, as in l::STRING[] or l::BIGINT[]")
	}
	return e, xs, nil
}

// perElement binds a lambda of an element of list and its index, and returns it with its body.
func (b *binder) perElement(e *ast.Lambda, list plan.Expr, sc *scope) (*plan.Lambda, plan.Expr, error) {
	l := plan.NewLambda(plan.ElementType(list, sqltype.AnyJSON), false)
	body, err := b.lambdaBody(l, e, sc, l.Element(e.Params[0].Name), indexParam(l, e))
	return l, body, err
}

func indexParam(l *plan.Lambda, e *ast.Lambda) plan.Expr {
	return l.Param(function.LambdaIndex, e.Params[len(e.Params)-1].Name, intType)
}

// lambdaBody binds the body of e, whose parameters stand for the first of params.
func (b *binder) lambdaBody(l *plan.Lambda, e *ast.Lambda, sc *scope, params ...plan.Expr) (plan.Expr, error) {
	inner := *sc
	inner.lambdaParams = slices.Clip(sc.lambdaParams)
	for i, p := range e.Params {
		if slices.ContainsFunc(e.Params[:i], func(o *ast.Name) bool { return strings.EqualFold(o.Name, p.Name) }) {
			return nil, b.Errorf(p.Lo, "", "the lambda has two parameters called %s", p.Name)
		}
		inner.lambdaParams = append(inner.lambdaParams, item{name: p.Name, expr: params[i]})
	}
	body, err := b.expr(e.Body, &inner)
	if err != nil {
		return nil, err
	}
	var within []plan.Expr
	plan.Walk(body, func(x plan.Expr) bool {
		switch x := x.(type) {
		case *aggRef:
			within = append(within, plan.Exprs(&plan.Aggregate{Aggs: []plan.Agg{x.agg}})...)
		case *windowRef:
			within = append(within, plan.Exprs(x.of)...)
		}
		return true
	})
	if slices.ContainsFunc(within, l.UsedBy) {
		return nil, b.Errorf(e.Lo, "LIST_SUM and LIST_AGGREGATE take a list", "an aggregate or window function cannot use the parameters of a lambda")
	}
	return body, b.charge(e.Lo, b.size(body))
}

// reduce binds LIST_REDUCE. first has its first value, if there is one. The result has a type that
// holds this and the values of the body, so the body is bound again while that type grows.
func (b *binder) reduce(f *function.Func, e *ast.Lambda, list plan.Expr, first []plan.Expr, sc *scope) (plan.Expr, error) {
	elem := plan.ElementType(list, sqltype.AnyJSON)
	t := elem
	if len(first) > 0 {
		t = plan.PartType(first[0])
		head, err := plan.ListLiteral(first)
		if err != nil {
			return nil, b.at(e.Lo, err)
		}
		list = plan.TypedCall(function.JoinedLists, stringType, head, plan.Convert(list, column.String))
	}
	for round := 0; ; round++ {
		l := plan.NewLambda(elem, false)
		before, index := l.Param(function.LambdaResult, e.Params[0].Name, t), indexParam(l, e)
		if len(first) > 0 {
			index, _ = plan.NewCall("-", index, &plan.Const{Value: column.IntValue(1)})
		}
		body, err := b.lambdaBody(l, e, sc, before, l.Element(e.Params[1].Name), index)
		if err != nil {
			return nil, err
		}
		wider := sqltype.Merge(t, plan.PartType(body))
		switch {
		case wider.IsAnyJSON() && !t.Is(wider) && !t.IsNested() || t.IsAnyJSON():
			wider = plan.TypeOf(body)
		case wider.Of == column.Decimal && t.Of == column.Decimal && wider.Scale == t.Scale:
			t = wider
		case wider.Of == column.Decimal && round > 0: // products have ever more digits
			wider = floatType
		}
		if wider.Is(t) {
			x, err := l.Call(f, t, list, plan.WithKind(plan.Convert(body, t.Storage), t.Kind))
			return x, b.at(e.Lo, err)
		}
		t = wider
		if round == 3 {
			return nil, b.Errorf(e.Lo, "", "the lambda returns another type for each element, and needs a cast")
		}
	}
}

// bound stands for an expression that is bound already.
type bound struct {
	ast.Span
	x plan.Expr
}

// inElements binds x IN l and key IN m.
func (b *binder) inElements(left ast.Expr, e *ast.Elements, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs([]ast.Expr{left, e.X}, sc)
	if err != nil {
		return nil, err
	}
	name, x, list := "LIST_CONTAINS", xs[0], xs[1]
	switch t := plan.TypeOf(list); {
	case t.IsMap():
		name = "MAP_CONTAINS"
	case !t.IsNested() && t.Of != column.JSON && !plan.IsAlwaysNull(list):
		return nil, b.Errorf(e.Lo, "write x IN (a, b), CONTAINS(s, part) for a string, or LIST_CONTAINS(s, x) for an array in JSON",
			"IN needs a list, but %s is %s", list, t)
	}
	return b.applyFunc(function.BuiltIn(name), e.Lo, []plan.Expr{list, x})
}

// anyElement binds a comparison with ANY or ALL of the elements of a list. A NULL has no elements.
func (b *binder) anyElement(e ast.Compare, q *ast.Quantified, elements *ast.Elements, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs([]ast.Expr{e.Left, elements.X}, sc)
	if err != nil {
		return nil, err
	}
	xs[1], xs[0] = b.argsOfList(xs[1], xs[0])
	asList := b.arrayLiteral
	if elements.Lo == elements.Hi && b.hasArrayText(elements.Lo) {
		asList = b.arrayInText
	}
	if xs[1], err = asList(xs[1], sqltype.ListOf(plan.PartType(xs[0]))); err != nil {
		return nil, b.Wrap(elements.Lo, "", err)
	}
	if err := plan.CheckList(q.Word, xs[1]); err != nil {
		return nil, b.callError(elements.Lo, err)
	}
	all, elem := q.Word == "ALL", plan.ElementType(xs[1], plan.PartType(xs[0]))
	if a := b.params[elements.Lo]; a.Typed && elements.Lo == elements.Hi && (!a.Value.Valid || a.Value.Str == "[]") && !b.noValues {
		c := &plan.Const{} // the same for all rows, so that no table is read in vain
		if a.Value.Valid {
			c.Value = column.BoolValue(all)
		}
		return &plan.Cast{X: c, To: column.Bool}, nil
	}
	if values := constantElements(xs[1], elem); len(values) > 0 && (all && e.Op == "<>" || !all && e.Op == "=") {
		x, err := b.inList(xs[0], values, func(int) int { return elements.Lo }, opAfter(e.Left))
		return negate(x, all, err)
	}
	list, _ := plan.NewCall("COALESCE", plan.Convert(xs[1], column.String), &plan.Const{Value: column.StringValue("[]")})
	l := plan.NewLambda(elem, true)
	e.Left, e.Right = &bound{e.Left.Place(), xs[0]}, &bound{elements.Span, l.ElementOf(xs[1])}
	e.Not = e.Not != all // true for all means false for none
	body, err := b.comparison(&e, sc)
	if err != nil {
		return nil, err
	}
	x, err := l.Call(function.AnyElement, plan.TypeOf(body), list, body)
	return negate(x, all, b.at(elements.Lo, err))
}

// constantElements returns the elements of a literal or short constant list, and else nil.
func constantElements(list plan.Expr, t sqltype.Type) (values []plan.Expr) {
	if !isConstant(list) {
		return nil
	}
	v, err := eval.ShortConstant(list)
	if c, ok := list.(*plan.Const); ok {
		v, err = c.Value, nil
	}
	var text, all vector.Vec
	var l nested.Lists
	text.Fill(v, 1)
	if err != nil || !v.Valid || v.Type != column.String || l.Open(&text, nil) != nil || len(l.Wrong) > 0 {
		return nil
	}
	nested.Load(&all, l.Elements, int(l.Start[0]), l.Len(0), nil, &t)
	if len(all.Lost) > 0 {
		return nil
	}
	if t.IsWide() && t.Storage == column.Float {
		var f nested.Finder
		f.Begin(l.Elements, nested.AppendRange(nil, l.Start[0], l.End[0]), nil)
		f.LoadDigits(&all)
	}
	for i := range all.Len() {
		values = append(values, &plan.Const{Value: all.Value(i), Kind: t.Kind})
	}
	return values
}

// namesLambdaParam reports whether e has the name of a parameter of a lambda around it.
func (sc *scope) namesLambdaParam(e ast.Expr) (found bool) {
	for _, p := range sc.lambdaParams {
		isParam := func(name string) bool { return strings.EqualFold(name, p.name) }
		ast.Walk(e, func(n ast.Node) {
			name, ok := n.(*ast.Name)
			found = found || ok && (isParam(name.Name) || slices.ContainsFunc(name.Qualifiers, isParam))
		})
	}
	return found
}

// inRowsAsList binds x IN (SELECT …) as x = ANY(ARRAY(SELECT …)), because no subquery can see the
// parameters of a lambda.
func (b *binder) inRowsAsList(e ast.Compare, q ast.Subquery, sc *scope) (plan.Expr, error) {
	e.Op, e.Not, q.Array = "=", false, true
	return b.anyElement(e, &ast.Quantified{Word: "ANY"}, &ast.Elements{Span: q.Span, X: &q}, sc)
}
