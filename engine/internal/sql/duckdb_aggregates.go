package sql

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the aggregates of DuckDB that are written with others.

// orderedMode binds MODE(x ORDER BY y), in which the order breaks ties.
func (b *binder) orderedMode(e *ast.Call, sc *scope) (plan.Expr, error) {
	list, err := b.ordered(aggregate.ArrayAgg, e, sc)
	if err != nil {
		return nil, err
	}
	return b.formula("a[b]", e, sc, list, plan.TypedCall(function.FirstMode, intType, list))
}

// discreteMedian binds the MEDIAN of values that have no mean, or returns nil.
func (b *binder) discreteMedian(e *ast.Call, sc *scope) (plan.Expr, error) {
	inner, err := b.aggScope(sc, e.Name, e.Lo)
	if err != nil {
		return nil, err
	}
	x, err := b.expr(e.Args[0], inner)
	if err != nil || !isText(x) && x.Type() != column.Bool && !plan.KindOf(x).IsNested() {
		return nil, err
	}
	call := *e
	call.Args = []ast.Expr{&bound{e.Span, x}, &ast.Value{Span: e.Span, Value: column.FloatValue(0.5)}}
	return b.ordered(aggregate.QuantileDisc, &call, sc)
}

// otherBin returns the formula for the key of the values like x that are in no bin of a histogram.
func otherBin(x plan.Expr) string {
	switch t := plan.TypeOf(x); {
	case t.Storage == column.Int:
		return "9223372036854775807"
	case t.Storage == column.Float:
		return "'infinity'::FLOAT"
	case t.Of.IsTime():
		return "'infinity'::" + t.Of.String()
	case t.IsList():
		return "[]"
	case isText(x):
		return "''"
	}
	return ""
}

func (b *binder) isOtherBin(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, 1, e.Args, e.Name+"(bin)"); err != nil {
		return nil, err
	}
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	if otherBin(x) == "" && !plan.IsAlwaysNull(x) {
		return nil, b.noBins(e, x)
	}
	return b.formula("a = "+cmp.Or(otherBin(x), "NULL"), e, sc, x)
}

func (b *binder) noBins(e *ast.Call, x plan.Expr) error {
	return b.CodedErrorf(sqlstate.UndefinedFunction, e.Lo, "", "a histogram of %s has no bins", b.typeNameOf(x))
}

// blobHistogram adds g, the HISTOGRAM of a BLOB. It counts hexadecimal digits, since the keys of
// its result must be text.
func (b *binder) blobHistogram(g plan.Agg, tok int, sc *scope) (plan.Expr, error) {
	call := &ast.Call{Span: ast.Span{Lo: tok, Hi: tok}, Name: g.Func.Name}
	digits, err := b.formula("HEX(a)", call, sc, g.Args[0])
	if err != nil {
		return nil, err
	}
	g.Args = []plan.Expr{digits}
	counts, err := b.addTo(sc, g, tok)
	if err != nil {
		return nil, err
	}
	return b.formula("MAP(LIST_TRANSFORM(MAP_KEYS(a), lambda k: FROM_HEX(k)), MAP_VALUES(a))", call, sc, counts)
}

// binnedHistogram binds HISTOGRAM(x, upper bounds) and HISTOGRAM_EXACT(x, values).
func (b *binder) binnedHistogram(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 || e.Distinct || e.Over != nil {
		return nil, nil
	}
	inner, err := b.aggScope(sc, e.Name, e.Lo)
	if err != nil {
		return nil, err
	}
	args, err := b.exprs(e.Args, inner)
	if err != nil {
		return nil, err
	}
	x, test := args[0], ">="
	if e.Name == "HISTOGRAM_EXACT" {
		test = "="
	}
	if x.Type() == column.Float || x.Type() == column.Int && plan.TypeOf(args[1]).Elem().Storage == column.Float {
		x = asDouble(x) // the bounds are not rounded
	}
	if otherBin(x) == "" {
		return nil, b.noBins(e, x)
	}
	bins, err := plan.ConvertNested(args[1], sqltype.ListOf(plan.TypeOf(x)))
	if err != nil {
		return nil, b.at(e.Lo, err)
	}
	bin, err := b.formula("IF(a IS NULL, NULL, COALESCE(LIST_MIN(LIST_FILTER(b, lambda v: v "+test+" a)), "+otherBin(x)+"))", e, inner, x, bins)
	if err != nil {
		return nil, err
	}
	results := []plan.Expr{bin, bins}
	for i, name := range []string{"HISTOGRAM", "ANY_VALUE"} {
		if results[i], err = b.call(&ast.Call{Span: e.Span, Name: name, Filter: e.Filter, Args: []ast.Expr{&bound{e.Span, results[i]}}}, sc); err != nil {
			return nil, err
		}
	}
	const zeros = "MAP(LIST_SORT(LIST_DISTINCT(b)), LIST_TRANSFORM(LIST_DISTINCT(b), lambda v: 0))"
	return b.formula("IF(a IS NULL, NULL, MAP_CONCAT("+zeros+", a))", e, sc, results...)
}
