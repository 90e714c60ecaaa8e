package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// listAggregate binds the calls of aggregates that are written with others, or that have a further
// argument and then return a list. It returns nil for all other calls.
func (b *binder) listAggregate(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	last := len(e.Args) - 1
	if f == aggregate.GroupObject {
		return b.groupObject(e, sc)
	}
	if f.Best != nil && last == f.Args && e.Order == nil && !e.Distinct {
		return b.firstN(f, e, sc)
	}
	if f.Param != aggregate.Fraction || last < 0 {
		return nil, nil
	}
	fractions, ok := b.writtenList(e.Args[last])
	if !ok || len(fractions.Items) == 0 {
		return nil, nil
	}
	xs := make([]plan.Expr, len(fractions.Items))
	for i, p := range fractions.Items {
		one := *e
		one.Args = append(slices.Clone(e.Args[:last]), p)
		var err error
		if xs[i], err = b.ordered(f, &one, sc); err != nil {
			return nil, err
		}
	}
	list, err := plan.ListLiteral(xs)
	if err != nil {
		return nil, b.at(e.Lo, err)
	}
	return plan.OnlyWhere(&plan.IsNull{X: xs[0], Negate: true}, list), nil
}

// groupObject binds JSON_GROUP_OBJECT.
func (b *binder) groupObject(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 2, 2, e.Args, aggregate.GroupObject.Usage); err != nil {
		return nil, err
	}
	if e.Distinct {
		return nil, b.Errorf(e.Lo, "", "%s does not take DISTINCT", e.Name)
	}
	var lists [2]plan.Expr
	for i := range lists {
		one := *e
		one.Args = e.Args[i : i+1]
		var err error
		if lists[i], err = b.ordered(aggregate.ArrayAgg, &one, sc); err != nil {
			return nil, err
		}
	}
	return plan.NewMap(b.serverParts(b.zone.forJSON(lists[0]), stringType), b.forJSON(lists[1]), false)
}

// firstN binds MIN(x, n), MAX(x, n), ARG_MIN(x, y, n) and ARG_MAX(x, y, n).
func (b *binder) firstN(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	written, inner, err := b.orderedArgs(e, f, e.Lo, sc)
	if err != nil {
		return nil, err
	}
	args, err := b.exprs(written, inner)
	if err != nil {
		return nil, err
	}
	var n column.Value
	if isConstant(args[f.Args]) {
		n, _ = eval.Constant(args[f.Args])
	}
	if n.Type != column.Int || !n.Valid || n.Int < 1 || n.Int > aggregate.MaxRows {
		return nil, b.Errorf(start(written[f.Args]), twoArgHints[f], "the n of %s must be a whole number from 1 to %d", f.Usage, aggregate.MaxRows)
	}
	if sc, err = b.filtered(e, sc); err != nil {
		return nil, err
	}
	x, key := plan.AsJSON(args[0]), args[f.Args-1]
	b.warnIfUnclear(key)
	part := x
	if plan.SubtypeOf(x) == sqltype.Blob {
		part = plan.OnlyWhere(&plan.IsNull{X: x, Negate: true}, plan.ToJSON(x))
	}
	isJSON := &plan.Const{Value: column.BoolValue(plan.TypeOf(part).IsNested())}
	g := plan.Agg{Func: f.Best, Args: []plan.Expr{part, plan.OrderKeyOf(key), &plan.Const{Value: n}, isJSON}}
	list, err := b.addAggregate(g, e.Lo, sc)
	if err != nil {
		return nil, err
	}
	return plan.WithKind(list, sqltype.ListOf(plan.PartType(x)).Kind), nil
}

// collected binds LIST(x), whose arguments have the scope inner. A window collects only scalars in
// the order of their frame. Otherwise it joins the texts of the elements, as for GROUP_CONCAT.
func (b *binder) collected(e *ast.Call, tok int, x plan.Expr, inner, sc *scope) (list plan.Expr, err error) {
	if e.Name == "JSON_AGG" && b.Dialect.Rules().TextsOfServer {
		x = b.serverJSON(x)
	}
	g := plan.Collected(x, function.CollectedComma)
	t := plan.TypeOf(x)
	isScalar := g.Func == aggregate.Collect && !t.IsWide() && !plan.IsLongWhole(t)
	joinsTexts := sc.over != nil && !(isScalar && takesFrameAsItIs(e, sc.over))
	if joinsTexts {
		g.Func, g.Args = aggregate.GroupConcat, []plan.Expr{plan.ToJSON(x)}
	}
	g.Distinct = e.Distinct
	if g.OrderBy, err = b.innerOrder(e, inner); err != nil {
		return nil, err
	}
	if list, err = b.addAggregate(g, tok, sc); err == nil && joinsTexts {
		list, err = b.apply(tok, "CONCAT", &plan.Const{Value: column.StringValue("[")}, list, &plan.Const{Value: column.StringValue("]")})
	}
	if err != nil {
		return nil, err
	}
	list = plan.WithKind(list, sqltype.ListOf(plan.PartType(x)).Kind)
	if g.Distinct {
		return plan.DistinctByValue(list, x)
	}
	return list, nil
}

func takesFrameAsItIs(e *ast.Call, o *over) bool {
	return !e.Distinct && e.Order == nil && o.frame.Exclude == plan.NoOthers
}

// array binds ARRAY(SELECT …), of which q is the scalar subquery.
func (b *binder) array(e *ast.Subquery, q *plan.Subquery) (plan.Expr, error) {
	x := plan.ColumnsOf(q.Plan)[0]
	g := plan.Collected(x, ",")
	q.Plan, q.T = &plan.Aggregate{Input: q.Plan, Aggs: []plan.Agg{g}, Names: []string{g.String()}}, column.String
	list, err := b.apply(e.Lo, "COALESCE", q, &plan.Const{Value: column.StringValue("[]")})
	if err != nil {
		return nil, err
	}
	return plan.WithKind(list, sqltype.ListOf(plan.PartType(x)).Kind), nil
}

// listMad binds LIST_MAD. A formula would not give it the scale of the dialect.
func (b *binder) listMad(e *ast.Call, sc *scope) (plan.Expr, error) {
	list, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	return b.applyFunc(function.BuiltIn("LIST_AGGREGATE"), e.Lo, []plan.Expr{list, stringConst(aggregate.Mad.Name)})
}
