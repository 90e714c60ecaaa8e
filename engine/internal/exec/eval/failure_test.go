package eval

import (
	"math"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func mustApply(t *testing.T, name string, args ...plan.Expr) plan.Expr {
	t.Helper()
	e, err := plan.ApplyNamed(name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestConstantsDecideWhetherACallCanFail(t *testing.T) {
	s, n, x := &plan.Column{T: column.String}, &plan.Column{T: column.Int}, &plan.Column{T: column.Float}
	text, whole := plan.TextConst, plan.IntConst
	half := &plan.Const{Value: column.FloatValue(0.5)}
	for _, c := range []struct {
		name        string
		safe, risky []plan.Expr
	}{
		{"LIKE", []plan.Expr{s, s}, []plan.Expr{s, s, s}},
		{"LIKE", []plan.Expr{s, s, text("!")}, []plan.Expr{s, s, text("!!")}},
		{"REGEXP", []plan.Expr{s, text("a+")}, []plan.Expr{s, s}},
		{"REGEXP_EXTRACT", []plan.Expr{s, text("(a)"), whole(1)}, []plan.Expr{s, text("(a)"), whole(2)}},
		{"+", []plan.Expr{x, half}, []plan.Expr{n, whole(1)}},
		{"*", []plan.Expr{x, half}, []plan.Expr{x, x}},
		{"/", []plan.Expr{n, n}, []plan.Expr{x, half}},
		{"DIV", []plan.Expr{n, whole(2)}, []plan.Expr{n, whole(-1)}},
		{"STRICT %", []plan.Expr{n, whole(2)}, []plan.Expr{n, n}},
		{"ROUND", []plan.Expr{n, whole(2)}, []plan.Expr{n, whole(-1)}},
		{"LPAD", []plan.Expr{s, whole(5), s}, []plan.Expr{s, n, s}},
		{"LPAD", []plan.Expr{s, mustApply(t, "GREATEST", whole(5), whole(0))}, []plan.Expr{s, mustApply(t, "GREATEST", n, whole(0))}},
		{"DATE_TRUNC", []plan.Expr{text("month"), s}, []plan.Expr{text("moon"), s}},
		{"JSON_EXTRACT", []plan.Expr{s, text("$.a")}, []plan.Expr{s, s}},
	} {
		f := plan.LookupFunc(c.name)
		if e := plan.MustCall(f, c.safe...); plan.CanFail(e) {
			t.Errorf("%s can fail", e)
		}
		if e := plan.MustCall(f, c.risky...); !plan.CanFail(e) {
			t.Errorf("%s cannot fail", e)
		}
	}
}

func TestACallCanFailIfItsLambdaCan(t *testing.T) {
	l := plan.NewLambda(plan.IntType, false)
	list := plan.NewColumn(0, "l", sqltype.ListOf(plan.IntType))
	e, err := l.Transform(list, mustApply(t, "+", l.Element("x"), plan.IntConst(1)))
	if err != nil || !plan.CanFail(e) {
		t.Errorf("%v cannot fail: %v", e, err)
	}
}

// Package function tests the kernels without a lambda.
func TestSafeLambdasAndCastsNeverFail(t *testing.T) {
	var calls []plan.Expr
	for _, elem := range []sqltype.Type{plan.IntType, plan.StringType, sqltype.AnyJSON, sqltype.ListOf(plan.IntType)} {
		a, b, x := plan.NewColumn(0, "a", sqltype.ListOf(elem)), plan.NewColumn(1, "b", sqltype.ListOf(elem)), plan.NewColumn(1, "x", elem)
		calls = append(calls, mustApply(t, "LIST_CONTAINS", a, x), mustApply(t, "LIST_POSITION", a, x), mustApply(t, "LIST_APPEND", a, x),
			mustApply(t, "LIST_HAS_ALL", a, b), mustApply(t, "LIST_INTERSECT", a, b), mustApply(t, "LIST_DISTINCT", a),
			mustApply(t, "LIST_SORT", a), mustApply(t, "ARRAY_TO_STRING", a, plan.TextConst(",")))
		for f, result := range map[*function.Func]sqltype.Type{
			function.AnyElement:               plan.BoolType,
			plan.LookupFunc("LIST_FILTER"):    sqltype.ListOf(elem),
			plan.LookupFunc("LIST_TRANSFORM"): sqltype.ListOf(plan.BoolType),
		} {
			l := plan.NewLambda(elem, false)
			e, err := l.Call(f, result, a, &plan.IsNull{X: l.Element("e")})
			if err != nil {
				t.Fatal(err)
			}
			calls = append(calls, e)
		}
	}
	for _, f := range function.All() {
		for _, o := range f.Overloads {
			isTested := slices.ContainsFunc(calls, func(e plan.Expr) bool { return plan.CallOf(f, e) != nil })
			if o.Lambda != nil && !o.CanFail(make([]function.Known, len(o.Args))) && !isTested {
				t.Errorf("%s needs a call in this test", f.Name)
			}
		}
	}
	for from := range extremes {
		for to := range extremes {
			if cast := (&plan.Cast{X: &plan.Column{T: from}, To: to}); from != to && !plan.CanFail(cast) {
				calls = append(calls, cast)
			}
		}
	}
	for _, e := range calls {
		evalOnExtremes(t, e)
	}
}

var extremes = map[column.Type][]column.Value{
	column.Bool:  {column.BoolValue(true)},
	column.Int:   {column.IntValue(0), column.IntValue(math.MinInt64), column.IntValue(math.MaxInt64)},
	column.Float: {column.FloatValue(0), column.FloatValue(-math.MaxFloat64), column.FloatValue(math.NaN())},
	column.String: {
		column.StringValue(""), column.StringValue("\xff"), column.StringValue("1e999"), column.StringValue("1e30"), column.StringValue("[]"),
		column.StringValue("[1,"), column.StringValue(`{"a": 1}`), column.StringValue("[2, null, 2]"), column.StringValue("[[1], null, []]"),
		column.StringValue(`["a", 1e999, 9223372036854775808, "\ud800", {}]`),
	},
}

// evalOnExtremes evaluates an expression of up to two columns for all pairs of values.
func evalOnExtremes(t *testing.T, e plan.Expr) {
	types := []column.Type{column.Bool, column.Bool}
	plan.AnySubexpr(e, func(e plan.Expr) bool {
		if c, ok := e.(*plan.Column); ok {
			types[c.Index] = c.T
		}
		return false
	})
	valuesAt := func(i int) []column.Value {
		return slices.Concat(extremes[types[i]], []column.Value{column.Null(types[i])})
	}
	ev := New(e)
	for _, a := range valuesAt(0) {
		for _, b := range valuesAt(1) {
			cols := []*vector.Vec{new(vector.Vec), new(vector.Vec)}
			cols[0].Fill(a, 1)
			cols[1].Fill(b, 1)
			if _, err := ev.Eval(vector.NewBatch(1, cols)); err != nil {
				t.Errorf("%s fails for %v and %v: %v", e, a, b, err)
			}
		}
	}
}
