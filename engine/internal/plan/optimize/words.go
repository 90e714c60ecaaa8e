package optimize

import (
	"cmp"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// words are INTs with the numbers of a STRING expression, as the decimal.Split of their units.
// Both are NULL in the same rows. The methods return nil for what words cannot compute.
type words struct {
	low, high plan.Expr // high is nil if it is 0
	clamped   plan.Expr // nil, or a column with function.ClampWords of them, by which a top-k can skip groups
	scale     int
	most      float64    // a limit for the absolute units
	form      numberForm // the form of the STRING
	ofSum     bool       // the words come from sums of INTs, so the high word is rarely needed
}

// numberForm says how a STRING has a number.
type numberForm uint8

const (
	asWide numberForm = iota // see function.ClassWide
	asDigits
	asCollationKey
)

const (
	// maxWordUnits surely has 38 digits. Longer results must be rounded, which words do not do.
	maxWordUnits = 0.999e38
	// maxWordNodes limits the expression of a high word, which repeats those of the low ones.
	maxWordNodes = 200
)

func constWords(units decimal.Split, scale int) *words {
	w := &words{low: plan.IntConst(units.Low), scale: scale}
	w.most = math.Abs(float64(float64(units.High)*0x1p64) + float64(units.Low))
	if units.High != 0 {
		w.high = plan.IntConst(units.High)
	}
	return w
}

// wordsOfNumber returns the words of a constant.
func wordsOfNumber(n decimal.Number, scale int) *words {
	if units, fits := n.Split(scale); fits {
		return constWords(units, scale)
	}
	return nil
}

// numberOfKey returns the number whose key e is, if e is a constant.
func numberOfKey(e plan.Expr, form numberForm) (_ decimal.Number, ok bool) {
	c, ok := e.(*plan.Const)
	if !ok || !c.Value.Valid || form == asDigits {
		return decimal.Number{}, false
	}
	if form == asWide {
		return decimal.OfKey(c.Value.Str), c.Type() == column.String && !aggregate.IsRoundedSum(c.Value.Str)
	}
	n, _, _ := decimal.Parse(strings.Trim(c.Shown, "'"))
	return n, string(sqltype.WideNumbers(0, 0).AppendKey(nil, n.String())) == c.Value.Str
}

func (w *words) has(form numberForm) bool { return w != nil && w.form == form }

func (w *words) inForm(form numberForm) *words {
	r := *w
	r.form = form
	return &r
}

// mapped returns w with f of each word.
func (w *words) mapped(f func(plan.Expr) plan.Expr) *words {
	r := *w
	r.low = f(w.low)
	if w.high != nil {
		r.high = f(w.high)
	}
	if w.clamped != nil {
		r.clamped = f(w.clamped)
	}
	return &r
}

// forNulls returns an INT that is NULL in the same rows.
func (w *words) forNulls() plan.Expr { return cmp.Or(w.clamped, w.low) }

func (w *words) highOrZero() plan.Expr {
	if w.high == nil {
		return plan.IntConst(0)
	}
	return w.high
}

// as returns a call of function.WideOfUnits, or of one of function.OfWords.
func (w *words) as(f *function.Func) plan.Expr {
	return plan.MustCall(f, w.low, w.highOrZero(), plan.IntConst(int64(w.scale)))
}

func (w *words) key() plan.Expr { return w.as(function.OfWords[function.WideKey]) }

// digits returns the digits of w for a column with a scale.
func (w *words) digits(scale int) plan.Expr {
	if w == nil || w.scale > scale || w.atScale(scale) == nil {
		return nil
	}
	return w.atScale(scale).as(function.DigitsOfWords)
}

// oneOfWords returns the words of numbers that come from several sources. choose returns the
// expression of a word, given that of each source.
func oneOfWords(sources []*words, choose func([]plan.Expr) plan.Expr) *words {
	r, hasHigh := &words{}, false
	for _, w := range sources {
		if !w.has(asWide) {
			return nil
		}
		r.scale = max(r.scale, w.scale)
	}
	var lows, highs []plan.Expr
	for _, w := range sources {
		if w = w.atScale(r.scale); w == nil || w.isTooLarge() {
			return nil
		}
		high := w.high
		if high == nil {
			high = plan.MustCall(function.MulAddLow, plan.IntConst(0), w.low, plan.IntConst(0)) // 0, with the NULLs
		}
		r.most, hasHigh = max(r.most, w.most), hasHigh || w.high != nil
		lows, highs = append(lows, w.low), append(highs, high)
	}
	r.low = choose(lows)
	if hasHigh {
		r.high = choose(highs)
	}
	return r
}

// isTooLarge reports whether the units or their expressions exceed their limits.
func (w *words) isTooLarge() bool {
	nodes := 0
	plan.Walk(cmp.Or(w.high, w.low), func(plan.Expr) bool {
		nodes++
		return true
	})
	return w.most >= maxWordUnits || nodes > maxWordNodes
}

// sortKeys returns INTs with the order of the numbers. The first one should decide most
// comparisons, since a top-k filters by it.
func (w *words) sortKeys() []plan.Expr {
	switch {
	case w.high == nil:
		return []plan.Expr{w.low}
	case w.clamped != nil:
		return []plan.Expr{w.clamped, w.high, w.low}
	case w.ofSum:
		return []plan.Expr{plan.MustCall(function.ClampWords, w.low, w.high), w.high, w.low}
	}
	return []plan.Expr{w.high, w.low}
}

// shifted returns w times 10^digits.
func (w *words) shifted(digits int) *words {
	if w == nil || w.scale-digits > math.MaxUint8 {
		return nil
	}
	r := *w
	r.scale -= digits
	return r.atScale(max(r.scale, 0))
}

// atScale returns the same numbers with a scale that is not smaller.
func (w *words) atScale(scale int) *words {
	const intDigits = 18
	if w == nil || w.scale == scale {
		return w
	}
	step := min(scale-w.scale, intDigits)
	factor := constWords(decimal.Split{Low: int64(math.Pow10(step))}, step)
	return w.times(factor).atScale(scale)
}

// plus returns w + o * sign.
func (w *words) plus(o *words, sign int64) *words {
	if w == nil || o == nil {
		return nil
	}
	scale := max(w.scale, o.scale)
	return w.atScale(scale).mulAdd(o.atScale(scale), constWords(decimal.Split{Low: sign}, 0))
}

// times returns w * o. One of them must have only one word.
func (w *words) times(o *words) *words {
	if w == nil || o == nil {
		return nil
	}
	if o.high != nil {
		w, o = o, w
	}
	if o.high != nil || w.scale+o.scale > math.MaxUint8 {
		return nil
	}
	return constWords(decimal.Split{}, w.scale+o.scale).mulAdd(w, o)
}

// mulAdd returns w + b * m in units of w. m has one word.
func (w *words) mulAdd(b, m *words) *words {
	if w == nil || b == nil {
		return nil
	}
	r := &words{scale: w.scale, most: w.most + float64(b.most*m.most), ofSum: w.ofSum || b.ofSum}
	r.low = plan.MustCall(function.MulAddLow, w.low, b.low, m.low)
	r.high = plan.MustCall(function.MulAddHigh, w.low, w.highOrZero(), b.low, b.highOrZero(), m.low)
	if r.isTooLarge() {
		return nil
	}
	if r.most < safeInt {
		r.high = nil
	}
	return r
}

// orElse returns COALESCE of w and a constant.
func (w *words) orElse(n decimal.Number) *words {
	c := wordsOfNumber(n, w.scale)
	if c == nil || w.high == nil && c.high != nil {
		return nil
	}
	r := *w
	r.low, r.clamped, r.most = plan.Operator("COALESCE", w.low, c.low), nil, max(w.most, c.most)
	if w.high != nil {
		r.high = plan.Operator("COALESCE", w.high, c.highOrZero())
	}
	return &r
}

// compared returns the comparison of w with o.
func (w *words) compared(op string, o *words) plan.Expr {
	scale := max(w.scale, o.scale)
	switch w, o = w.atScale(scale), o.atScale(scale); {
	case w == nil || o == nil:
		return nil
	case w.high == nil && o.high == nil:
		return plan.Operator(op, w.low, o.low)
	}
	return plan.Operator(op, plan.MustCall(function.CompareWords, w.low, w.highOrZero(), o.low, o.highOrZero()), plan.IntConst(0))
}

// comparedWithNumber is compared for a constant. Leaves are compared one by one, so that their
// statistics can skip chunks.
func (w *words) comparedWithNumber(op string, n decimal.Number) plan.Expr {
	switch op {
	case ">", "<=":
		n, _ = n.Round(w.scale, decimal.Floor)
	case "<", ">=":
		n, _ = n.Round(w.scale, decimal.Ceiling)
	}
	c := wordsOfNumber(n, w.scale)
	if c == nil {
		return nil
	}
	if w.ofSum || !plan.IsColumn(w.high) {
		return w.compared(op, c)
	}
	low := plan.Operator(op, w.low, c.low)
	high := func(op string) plan.Expr { return plan.Operator(op, w.high, c.highOrZero()) }
	switch op {
	case "=":
		return plan.And(low, high(op))
	case "<>":
		return plan.Or(low, high(op))
	}
	return plan.And(high(op[:1]+"="), plan.Or(high(op[:1]), low))
}
