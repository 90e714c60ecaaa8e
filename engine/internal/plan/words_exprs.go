package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqltype"
)

// expr returns e over the new columns, with words where these serve better, and its own words or
// nil.
func (in wordColumns) expr(e Expr) (Expr, *words) {
	if c, ok := e.(*Column); ok {
		return remap(c, in.at), in.words[c.Index]
	}
	var args []*words
	e, _ = MapChildren(e, func(x Expr) (Expr, error) {
		x, w := in.expr(x)
		args = append(args, w)
		return x, nil
	})
	switch e := e.(type) {
	case *IsNull:
		if args[0] != nil {
			return &IsNull{X: args[0].forNulls(), Negate: e.Negate}, nil
		}
	case *Case:
		return e, in.caseWords(e, args)
	case *Call:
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
func (in wordColumns) rewritten(e Expr) Expr {
	e, _ = in.expr(e)
	return e
}

// call is expr for a call whose arguments are rewritten. Some of them have words.
func (in wordColumns) call(c *Call, args []*words) (Expr, *words) {
	switch f, x := c.Func, args[0]; {
	case f == function.Key && x.has(asDigits) && sqltype.OfArg(constAt(c, 1)).Of == column.LongDigits:
		return c, x.inForm(asCollationKey)
	case f == function.WideOfText && x.has(asDigits):
		return x.as(function.WideOfUnits), x.inForm(asWide)
	case f == lookup("COALESCE") && x.has(asWide) && len(args) == 2:
		if n, ok := numberOfKey(c.Args[1], asWide); ok {
			return c, x.orElse(n)
		}
	case function.OfWords[f] != nil && x.has(asWide):
		if x = x.shifted(int(constAt(c, 1).Int)); x != nil {
			return convertedWords(f, x)
		}
	case f == function.WideDigits && x.has(asWide):
		if digits := x.shifted(int(constAt(c, 1).Int)).digits(int(constAt(c, 2).Int)); digits != nil {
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
	return withChildren(c, operands), nil
}

// caseWords returns the words of c, or nil. args has those of its children.
func (in wordColumns) caseWords(c *Case, args []*words) *words {
	isFilter := len(c.Whens) == 1 && IsAlwaysNull(c.Else) // an aggregate skips its other rows
	if isFilter || !slices.ContainsFunc(args, func(w *words) bool { return w.has(asWide) }) {
		return nil
	}
	var branches []*words
	for i, when := range c.Whens {
		if isUnrepeatable(when.Cond) || HasSubquery(when.Cond) {
			return nil
		}
		branches = append(branches, in.branch(when.Then, args[2*i+1]))
	}
	branches = append(branches, in.branch(c.Else, args[len(args)-1]))
	return oneOfWords(branches, func(xs []Expr) Expr {
		word := &Case{Else: xs[len(c.Whens)], T: column.Int}
		for i, when := range c.Whens {
			word.Whens = append(word.Whens, When{when.Cond, xs[i]})
		}
		return word
	})
}

// branch is operand for a result of a CASE, which may be NULL.
func (in wordColumns) branch(x Expr, own *words) *words {
	if IsAlwaysNull(x) {
		return &words{low: &Const{Value: column.Null(column.Int)}}
	}
	return in.operand(x, own)
}

// convertedWords is expr for a conversion among function.OfWords.
func convertedWords(f *function.Func, w *words) (Expr, *words) {
	switch {
	case f == function.WideKey:
		return w.key(), w
	case f == function.WideInt && w.high == nil && w.scale == 0:
		return w.low, nil
	}
	return w.as(function.OfWords[f]), nil
}

// arithmetic returns the words of a sum, a difference or a product, or nil.
func (in wordColumns) arithmetic(c *Call, args []*words) *words {
	a, b := in.operand(c.Args[0], args[0]), in.operand(c.Args[1], args[1]).shifted(int(constAt(c, 2).Int))
	switch c.Func {
	case function.WideAdd:
		return a.plus(b, 1)
	case function.WideSub:
		return a.plus(b, -1)
	}
	return a.times(b)
}

// operand returns words for x, an operand of function.ClassWide, or nil. own is from expr.
func (in wordColumns) operand(x Expr, own *words) *words {
	if own.has(asWide) {
		return own
	}
	if n, ok := numberOfKey(x, asWide); ok {
		return wordsOfNumber(n, n.Scale()).shifted(0)
	}
	if args := CallOf(function.WideKey, x); args != nil {
		return in.operand(args[0], nil).shifted(int(constAt(x.(*Call), 1).Int))
	}
	if x.Type() != column.Int || isUnrepeatable(x) {
		return nil
	}
	return in.ints(x)
}

// ints returns the INT x as one word.
func (in wordColumns) ints(x Expr) *words {
	w := &words{low: x, most: 1 << 63}
	if in.node != nil {
		w.most = min(w.most, magnitude(in.node, x))
	}
	return w
}

// comparison returns c as a comparison of words, if possible. For args, see call.
func (in wordColumns) comparison(c *Call, args []*words) Expr {
	op, side := c.Func.Name, 0
	if isConst(c.Args[0]) {
		op, side = c.Func.Flipped, 1
	}
	if c.Args[0].Type() != column.String || !slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, op) {
		return c
	}
	w, other := args[side], c.Args[1-side]
	if CallOf(function.WideKey, c.Args[side]) != nil {
		w = in.operand(c.Args[side], w)
	}
	if w == nil {
		return c
	}
	var x Expr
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
