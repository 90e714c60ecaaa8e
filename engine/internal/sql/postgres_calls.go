package sql

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file gives calls the meaning that they have in the dialect Postgres, and names their
// results. The files convert_*.go do the same for literals and casts.

// appliedInUTC is applied without regard to the zone of the session.
func (b *binder) appliedInUTC(f *function.Func, at int, args ...plan.Expr) (plan.Expr, error) {
	short := false
	if f.WidthOfFirst > 0 && b.Dialect.Rules().ShortFloats {
		args = slices.Clone(args)
		short = b.asFloat32s(args[:min(f.WidthOfFirst, len(args))])
	}
	args = b.sizedOperands(f, args)
	x, err := b.appliedToBase(f, at, args)
	if err != nil || len(args) == 0 {
		return x, err
	} else if short && x.Type() == column.Float {
		return toFloat32(x, b.trying), nil
	}
	return b.withQuotient(b.withResultWidth(b.withPrecision(x, f, args), b.division(f, args), args...)), nil
}

// appliedToBase is appliedInUTC without the width of the result.
func (b *binder) appliedToBase(f *function.Func, at int, args []plan.Expr) (plan.Expr, error) {
	if f.IsUser() || len(args) == 0 {
		return plan.Apply(f, args...)
	}
	args = b.withDecimalParams(f, args)
	if !b.Dialect.Rules().StrictFunctions {
		return plan.Apply(b.division(f, args), args...)
	}
	args, err := b.arguments(f, at, slices.Clone(args))
	if err != nil {
		return nil, err
	}
	f = b.division(f, args)
	if f.Name == "ASCII" {
		f = function.BuiltIn("UNICODE")
	}
	x, err := plan.Apply(f, args...)
	if err != nil {
		return nil, err
	}
	if adjust := callsOf(b.Dialect)[f.Name].result; adjust != nil {
		if y, err := adjust(f, args, x); y != nil || err != nil {
			return y, err
		}
	}
	if f.StrictInCasts || b.trying && f.StrictFails() {
		return x, nil
	}
	return strictly(f, x), nil
}

// division returns the function that divides args in the dialect, or f if that is no division.
func (b *binder) division(f *function.Func, args []plan.Expr) *function.Func {
	if b.Dialect.Rules().IntegerDivision && f.Name == "/" && args[0].Type() == column.Int && args[len(args)-1].Type() == column.Int {
		return function.BuiltIn("DIV")
	}
	if b.Dialect.Rules().QuietFloats && f.Name == "DIV" && slices.ContainsFunc(args, func(x plan.Expr) bool { return x.Type() == column.Float }) {
		return function.BuiltIn("/")
	}
	return f
}

// arguments changes args to what f takes in the dialect Postgres, and returns them.
func (b *binder) arguments(f *function.Func, at int, args []plan.Expr) ([]plan.Expr, error) {
	isTime := func(x plan.Expr) bool {
		s, _ := b.quoted(x)
		return len(s) > 8 && function.IsTime(s)
	}
	if f.Class == "operator" && f.TakesTimes() && slices.ContainsFunc(args, isTime) {
		return args, nil
	}
	if adjust := callsOf(b.Dialect)[f.Name].arguments; adjust != nil {
		var err error
		if args, err = adjust(b, at, args); err != nil {
			return nil, err
		}
	}
	if _, err := plan.NewCallOf(f, args...); err == nil || f.Class == "conditional" {
		return args, nil
	}
	for _, o := range f.Overloads {
		typed := slices.Clone(args)
		for i, x := range args[:min(len(args), len(o.Args))] {
			if y, err := b.literalAs(x, o.Args[i]); err == nil {
				typed[i] = y
			}
		}
		if _, err := plan.NewCallOf(f, typed...); err == nil {
			return typed, nil
		}
	}
	return args, nil
}

// strictly returns x with the strict variant of f, if there is one, in place of its outermost call.
func strictly(f *function.Func, x plan.Expr) plan.Expr {
	variant := f.Strict
	if variant == nil {
		return x
	}
	if c, ok := x.(*plan.Call); ok && c.Func == f {
		if y, err := plan.NewCallOf(variant, c.Args...); err == nil {
			return plan.WithKind(y, c.Kind)
		}
	} else if ok && c.Func == function.Original {
		around := *c
		around.Args = append([]plan.Expr{strictly(f, c.Args[0])}, c.Args[1:]...)
		return &around
	}
	return x
}

// isDouble reports whether PostgreSQL would have x as double precision, and not as numeric. It
// rounds their halves differently. A plain FLOAT column counts as double precision.
func isDouble(x plan.Expr) bool {
	t := plan.TypeOf(x)
	if t.Storage != column.Float || t.Of == column.Decimal || t.Domain == sqltype.Quotient {
		return false
	}
	switch x := x.(type) {
	case *plan.Column, *plan.Param, *plan.Subquery:
		return true
	case *plan.Cast: // see asDouble
		return x.X.Type() == column.Float && !x.Try
	case *aggRef:
		return slices.ContainsFunc(x.agg.Args, isDouble)
	case *windowRef:
		return isDouble(&x.aggRef)
	case *plan.Call:
		if x.IsExact() {
			return false
		}
	}
	return slices.ContainsFunc(plan.Children(x), isDouble)
}

func asDouble(x plan.Expr) plan.Expr {
	return &plan.Cast{X: plan.Convert(x, column.Float), To: column.Float}
}

// asNumeric returns the number x as a numeric without a declared scale.
func asNumeric(x plan.Expr) plan.Expr {
	switch {
	case x.Type() == column.Int:
		return plan.Numeric(x)
	case plan.TypeOf(x).Of == column.Decimal:
		return x
	}
	return plan.ToDecimal(x, sqltype.Numeric)
}

// summed returns the result x of g. In the dialect Postgres, a sum of bigints is numeric.
func (b *binder) summed(g plan.Agg, x plan.Expr) plan.Expr {
	if !b.Dialect.Rules().NumericSums || !g.As.IsHuge() {
		return x
	}
	return plan.Numeric(x)
}

// isSmall reports whether PostgreSQL would have the INT x as an integer of at most 32 bits.
func isSmall(x plan.Expr) bool {
	switch x := x.(type) {
	case *plan.Const:
		return x.Value.Int >= math.MinInt32 && x.Value.Int <= math.MaxInt32
	case *plan.Case:
		return isSmall(x.Else) && !slices.ContainsFunc(x.Whens, func(w plan.When) bool { return !isSmall(w.Then) })
	case *plan.Cast:
		return x.X.Type() == column.Bool
	case *plan.Call:
		return x.Func == function.InRange || x.Func.Name == "LENGTH"
	}
	return x.Type() == column.Bool
}

// numericPart returns a part of the time x as EXTRACT does in the dialect Postgres, where seconds
// have a fraction. whole is the part in the other dialects.
func (b *binder) numericPart(tok int, unit string, x, whole plan.Expr) (plan.Expr, error) {
	scale := map[string]int{"SECOND": 6, "MILLISECOND": 3, "MS": 3}[unit]
	if unit == "EPOCH" {
		if micros, err := b.apply(tok, "MICROSECOND", x); err == nil && whole.Type() == column.Int && plan.KindOf(x).Of != column.Date {
			micros, _ = plan.NewCall("/", plan.Try(micros, x), plan.IntConst(1e6))
			return plan.NewCall("+", whole, micros)
		}
		return plan.Convert(whole, column.Float), nil
	} else if scale > 0 {
		micros, err := b.partOf(tok, "US", []ast.Expr{nil, &bound{Span: ast.Span{Lo: tok, Hi: tok}, x: x}}, nil)
		if err != nil {
			return nil, err
		}
		whole, _ = plan.NewCall("/", micros, plan.IntConst(int64(math.Pow10(scale))))
	}
	return plan.WithKind(plan.Convert(whole, column.Float), sqltype.Decimal(15, scale).Kind), nil
}

// leadingName returns the column or function with which an expression such as doc #> path begins,
// or "".
func leadingName(e ast.Expr) (name string) {
	ast.Walk(e, func(n ast.Node) {
		if start(n) != start(e) {
			return
		}
		if c, ok := n.(*ast.Call); ok {
			name = c.Written
		} else if c, ok := n.(*ast.Name); ok && c.Qualifiers == nil {
			name = c.Name
		}
	})
	return name
}

// resultName returns the name of a column without an alias in the dialect Postgres. A weak name
// gives way to the type of a cast around e.
func (b *binder) resultName(e ast.Expr) (name string, weak bool) {
	switch e := ast.Bare(e).(type) {
	case *ast.Name:
		return e.Name, false
	case *ast.Member:
		return e.Name, false
	case *ast.Index:
		return b.resultName(e.X)
	case *ast.Call:
		if e.Name == "TRIM" {
			return cmp.Or(map[string]string{"LEADING": "ltrim", "TRAILING": "rtrim"}[e.Side], "btrim"), false
		}
		return cmp.Or(e.Written, strings.ToLower(e.Name)), false
	case *ast.Binary:
		if isPathOperator(e) && concatBeforeArrows(e) == nil {
			return cmp.Or(leadingName(e), e.Op), false
		}
	case *ast.Cast:
		if name, weak = b.resultName(e.X); weak {
			name = b.typeName(e.Type.Word)
		}
		return name, weak
	case *ast.Case:
		if name, weak = b.resultName(e.Else); weak {
			name = "case"
		}
		return name, weak
	case *ast.List:
		return "array", false
	case *ast.Row:
		return "row", false
	case *ast.Interval:
		return "interval", true
	case *ast.Literal:
		if e.Kind == ast.Time {
			return b.typeName(strings.ToLower(e.Prefix)), true
		}
	case *ast.Subquery:
		if e.Exists {
			return "exists", false
		} else if e.Array {
			return "array", false
		} else if s, ok := e.Query.Body.(*ast.Select); ok && s.Items[0].Alias != nil {
			return s.Items[0].Alias.Name, false
		} else if ok {
			name, _ = b.resultName(s.Items[0].X)
			return name, false
		}
	}
	return "?column?", true
}

// typeName returns PostgreSQL's name of the type that a word names.
func (b *binder) typeName(word string) string {
	named, _ := sqltype.Lookup(word, b.Vocabulary())
	return cmp.Or(named.Postgres, syntax.Folded(word))
}
