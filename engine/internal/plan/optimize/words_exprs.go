package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// expr returns e over the new columns, with words where these serve better, and its own words or
// nil.
func (in wordColumns) expr(e plan.Expr) (plan.Expr, *words) {
	if c, ok := e.(*plan.Column); ok {
		return plan.Remap(c, in.at), in.words[c.Index]
	}
	var args []*words
	e, _ = plan.MapChildren(e, func(x plan.Expr) (plan.Expr, error) {
		x, w := in.expr(x)
		args = append(args, w)
		return x, nil
	})
	switch e := e.(type) {
	case *plan.IsNull:
		if args[0] != nil {
			return &plan.IsNull{X: args[0].forNulls(), Negate: e.Negate}, nil
		}
	case *plan.Case:
		return e, in.caseWords(e, args)
	case *plan.Call:
		if e.Func.IsComparison() && len(args) == 2 {
			return in.comparison(e, args), nil
		}
		if slices.ContainsFunc(args, func(w *words) bool { return w != nil }) {
			return in.call(e, args)
		}
	}
	return e, nil
}

// rewritten returns the first result of expr.
func (in wordColumns) rewritten(e plan.Expr) plan.Expr {
	e, _ = in.expr(e)
	return e
}

// call is expr for a call whose arguments are rewritten. Some of them have words.
func (in wordColumns) call(c *plan.Call, args []*words) (plan.Expr, *words) {
	switch f, x := c.Func, args[0]; {
	case f == function.Key && x.has(asDigits) && sqltype.OfArg(plan.ConstAt(c, 1)).Of == column.LongDigits:
		return c, x.inForm(asCollationKey)
	case f == function.WideOfText && x.has(asDigits):
		return x.as(function.WideOfUnits), x.inForm(asWide)
	case f == plan.LookupFunc("COALESCE") && x.has(asWide) && len(args) == 2:
		if n, ok := numberOfKey(c.Args[1], asWide); ok {
			return c, x.orElse(n)
		}
	case function.OfWords[f] != nil && x.has(asWide):
		if x = x.shifted(int(plan.ConstAt(c, 1).Int)); x != nil {
			return convertedWords(f, x)
		}
	case f == function.WideDigits && x.has(asWide):
		if digits := x.shifted(int(plan.ConstAt(c, 1).Int)).digits(int(plan.ConstAt(c, 2).Int)); digits != nil {
			return digits, nil
		}
	case f == function.WideAdd, f == function.WideSub, f == function.WideMul:
		if w := in.arithmetic(c, args); w != nil {
			return w.as(function.WideOfUnits), w
		}
	}
	if c.Func.Class != function.ClassWide {
		return c, nil
	}
	operands := slices.Clone(c.Args)
	for i, w := range args {
		if w.has(asWide) {
			operands[i] = w.as(function.WideOfUnits)
		}
	}
	return plan.WithChildren(c, operands), nil
}

// caseWords returns the words of c, or nil. args has those of its children.
func (in wordColumns) caseWords(c *plan.Case, args []*words) *words {
	isFilter := len(c.Whens) == 1 && plan.IsAlwaysNull(c.Else) // an aggregate skips its other rows
	if isFilter || !slices.ContainsFunc(args, func(w *words) bool { return w.has(asWide) }) {
		return nil
	}
	var branches []*words
	for i, when := range c.Whens {
		if plan.IsUnrepeatable(when.Cond) || plan.HasSubquery(when.Cond) {
			return nil
		}
		branches = append(branches, in.branch(when.Then, args[2*i+1]))
	}
	branches = append(branches, in.branch(c.Else, args[len(args)-1]))
	return oneOfWords(branches, func(xs []plan.Expr) plan.Expr {
		word := &plan.Case{Else: xs[len(c.Whens)], T: column.Int}
		for i, when := range c.Whens {
			word.Whens = append(word.Whens, plan.When{Cond: when.Cond, Then: xs[i]})
		}
		return word
	})
}

// branch is operand for a result of a CASE, which may be NULL.
func (in wordColumns) branch(x plan.Expr, own *words) *words {
	if plan.IsAlwaysNull(x) {
		return &words{low: &plan.Const{Value: column.Null(column.Int)}}
	}
	return in.operand(x, own)
}

// convertedWords is expr for a conversion among function.OfWords.
func convertedWords(f *function.Func, w *words) (plan.Expr, *words) {
	switch {
	case f == function.WideKey:
		return w.key(), w
	case f == function.WideInt && w.high == nil && w.scale == 0:
		return w.low, nil
	}
	return w.as(function.OfWords[f]), nil
}

// arithmetic returns the words of a sum, a difference or a product, or nil.
func (in wordColumns) arithmetic(c *plan.Call, args []*words) *words {
	a, b := in.operand(c.Args[0], args[0]), in.operand(c.Args[1], args[1]).shifted(int(plan.ConstAt(c, 2).Int))
	switch c.Func {
	case function.WideAdd:
		return a.plus(b, 1)
	case function.WideSub:
		return a.plus(b, -1)
	}
	return a.times(b)
}

// operand returns words for x, an operand of function.ClassWide, or nil. own is from expr.
func (in wordColumns) operand(x plan.Expr, own *words) *words {
	if own.has(asWide) {
		return own
	}
	if n, ok := numberOfKey(x, asWide); ok {
		return wordsOfNumber(n, n.Scale()).shifted(0)
	}
	if args := plan.CallOf(function.WideKey, x); args != nil {
		return in.operand(args[0], nil).shifted(int(plan.ConstAt(x.(*plan.Call), 1).Int))
	}
	if x.Type() != column.Int || plan.IsUnrepeatable(x) {
		return nil
	}
	return in.ints(x)
}

// ints returns the INT x as one word.
func (in wordColumns) ints(x plan.Expr) *words {
	w := &words{low: x, most: 1 << 63}
	if in.node != nil {
		w.most = min(w.most, magnitude(in.node, x))
	}
	return w
}

// comparison returns c as a comparison of words, if possible. For args, see call.
func (in wordColumns) comparison(c *plan.Call, args []*words) plan.Expr {
	op, side := c.Func.Name, 0
	if plan.IsConst(c.Args[0]) {
		op, side = c.Func.Flipped, 1
	}
	if c.Args[0].Type() != column.String || !slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, op) {
		return c
	}
	w, other := args[side], c.Args[1-side]
	if plan.CallOf(function.WideKey, c.Args[side]) != nil {
		w = in.operand(c.Args[side], w)
	}
	if w == nil {
		return c
	}
	var x plan.Expr
	if n, ok := numberOfKey(other, w.form); ok {
		x = w.comparedWithNumber(op, n)
	} else if o := in.operand(other, args[1-side]); o != nil && w.has(asWide) && !in.joined {
		x = w.compared(op, o)
	}
	if x == nil {
		return c
	}
	return x
}
