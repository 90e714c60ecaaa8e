package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// decimalConst returns the value of a decimal parameter as a DECIMAL with its own scale.
func decimalConst(v column.Value) *plan.Const {
	n, _, _ := decimal.Parse(v.String())
	c := &plan.Const{Value: nested.DecimalValue(n), Kind: sqltype.Numeric.Kind}
	scale := max(n.Scale(), decimal.DisplayScale(v.Str))
	if precision := max(0, n.Magnitude()) + scale; precision <= decimal.MaxDigits {
		c.Kind = sqltype.Decimal(max(1, precision), scale).Kind
	}
	return c
}

func isDecimal(x plan.Expr) bool { return plan.TypeOf(x).Of == column.Decimal }

// parsedDecimal returns x as a DECIMAL if it is a string with a number, and else as it is.
func parsedDecimal(x *plan.Const) *plan.Const {
	if isText(x) {
		if v, ok := nested.ParseDecimal(x.Value.Str); ok {
			return decimalConst(v)
		}
	}
	return x
}

// decimalParams turns the parameters among xs that are strings with numbers into DECIMALs, if
// another of xs is one. Programs pass their decimals as such strings.
func (b *binder) decimalParams(xs []plan.Expr) {
	if len(b.fromArgs) == 0 || !slices.ContainsFunc(xs, isDecimal) {
		return
	}
	for i, x := range xs {
		c, _ := x.(*plan.Const)
		if tok, ok := b.fromArgs[c]; ok && !b.params[tok].Typed {
			xs[i] = parsedDecimal(c)
		}
	}
}

// decimalsInList is decimalParams for the constants and tokens that inConstants returns.
func (b *binder) decimalsInList(list []plan.Expr, toks []int) {
	for i, tok := range toks {
		if b.isParam(tok) && !b.params[tok].Typed {
			list[i] = parsedDecimal(list[i].(*plan.Const))
		}
	}
}

// withDecimalParams returns the arguments of f after decimalParams, if f takes them all in one
// type.
func (b *binder) withDecimalParams(f *function.Func, args []plan.Expr) []plan.Expr {
	if len(b.fromArgs) > 0 && (f.Class == "conditional" || slices.Contains([]string{"+", "-", "*", "/", "%", "DIV"}, f.Name)) {
		args = slices.Clone(args)
		b.decimalParams(args)
	}
	return args
}
