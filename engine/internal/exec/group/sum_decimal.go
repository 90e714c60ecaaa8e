package group

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// decimalSum adds the accumulators of a aggregate.WideSum.
func (p *program) decimalSum(ph int, a *plan.Agg) result {
	if c, ok := a.Args[0].(*plan.Call); ok && c.Func == function.WholeInt && !a.Distinct {
		if r := p.sumOfUnits(ph, c.Args[0]); r != nil {
			return r
		}
	}
	if c, ok := a.Args[0].(*plan.Call); ok && c.Func == function.WideOfUnits && !a.Distinct {
		if r := p.sumOfWords(ph, c.Args); r != nil {
			return r
		}
	}
	o := p.operand(a.Args[0])
	if a.Args[0].Type() == column.Int {
		return &decimalSumResult{ints: p.sum(ph, false, o), n: p.count(ph, o)}
	}
	return &decimalSumResult{numbers: share(p, ph, &sumNumbers{args: p.need(ph, o)}), n: p.count(ph, o)}
}

// sumOfWords adds the arguments of function.WideOfUnits as INTs, or returns nil. Both words are
// NULL in the same rows.
func (p *program) sumOfWords(ph int, args []plan.Expr) result {
	scale, ok := args[2].(*plan.Const)
	if !ok {
		return nil
	}
	low := p.operand(args[0])
	r := &decimalSumResult{ints: p.sum(ph, false, low), scale: int(uint8(scale.Value.Int)), n: p.count(ph, low)}
	if c, ok := args[1].(*plan.Const); !ok || c.Value.Int != 0 {
		r.highs = new(p.sum(ph, false, p.operand(args[1])))
	}
	return r
}

// sumOfUnits adds whole FLOATs as they are, or returns nil if that may not be exact. The rounding
// errors of their sum are whole, too, and each is at most 2^-53 of it. So the word in which
// sumFloat collects the errors is exact while it stays below 2^53.
func (p *program) sumOfUnits(ph int, units plan.Expr) result {
	most, rows := function.MaxUnits, float64(p.rows)
	if b := plan.BoundsOf(p.input, units); b.Min.Valid {
		most = max(-b.Min.Float, b.Max.Float)
	}
	if most*rows*rows >= 0x1p105 {
		return nil
	}
	o := p.operand(units)
	f := &sumFloat{args: p.need(ph, o)}
	if most*hotFloatRows < 1<<53 { // a hot record has no errors
		f.unit = 1
	}
	f = share(p, ph, f)
	p.precise[f] = true
	return &decimalSumResult{ints: sum{&f.slot, floatSum}, n: p.count(ph, o)}
}

// sumNumbers is a sum of wide numbers. It has their decimal.Number.Words.
type sumNumbers struct {
	slot
	args []int
}

// roundedBit marks the last word of a sum that has lost digits.
const roundedBit = 1 << 32

func loadSum(p []uint64) aggregate.NumberSum {
	return aggregate.NumberSum{Sum: decimal.OfWords(p[0], p[1], p[2]), Rounded: p[2]&roundedBit != 0}
}

func storeSum(p []uint64, s aggregate.NumberSum) {
	p[0], p[1], p[2] = s.Sum.Words()
	if s.Rounded {
		p[2] |= roundedBit
	}
}

func (*sumNumbers) words() int { return 3 }

func (f *sumNumbers) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	for i, x := range vs[0].Texts(&w.strBuf)[:len(off)] {
		p := state[f.at+int(off[i]):][:3]
		storeSum(p, loadSum(p).Plus(decimal.OfKey(x), aggregate.IsRoundedSum(x)))
	}
	return nil
}

func (f *sumNumbers) updateOne(w *Worker, rec []uint64) {
	vs, _ := w.args(f.args, nil)
	s := loadSum(rec[f.at:])
	var ints [2]uint64
	for _, x := range vs[0].Texts(&w.strBuf) {
		if n, ok := decimal.UnpackInt(x); ok {
			addTo128(ints[:], n)
		} else {
			s = s.Plus(decimal.OfKey(x), aggregate.IsRoundedSum(x))
		}
	}
	rest, _ := decimal.OfUnits(int64(ints[1]), ints[0], 0)
	storeSum(rec[f.at:], s.Plus(rest, false))
}

func (f *sumNumbers) merge(_ *Aggregation, dst, src []uint64) {
	s := loadSum(src[f.at:])
	storeSum(dst[f.at:], loadSum(dst[f.at:]).Plus(s.Sum, s.Rounded))
}

// decimalSumResult returns a sum of INTs or whole FLOATs, or else of numbers, as a wide number.
type decimalSumResult struct {
	ints    sum
	highs   *sum // the sum of the high words, if ints has only the low ones; may be nil
	scale   int  // the decimal scale of INT inputs
	numbers *sumNumbers
	n       *slot
}

func (r *decimalSumResult) emit(_ *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.String, len(off))
	for i, o := range off {
		var s aggregate.NumberSum
		switch {
		case state[r.n.at+int(o)] == 0:
			setNull(out, i)
			continue
		case r.numbers != nil:
			s = loadSum(state[r.numbers.at+int(o):])
		case r.ints.kind == floatSum:
			x, rest := r.ints.float(state, o)
			s.Sum, _ = decimal.OfWhole(x).Add(decimal.OfWhole(rest))
		case r.highs != nil:
			highHi, highLo := r.highs.wide(state, o)
			lowHi, lowLo := r.ints.wide(state, o)
			total, exact := decimal.OfSums(highHi, highLo, lowHi, lowLo, r.scale)
			s = aggregate.NumberSum{Sum: total, Rounded: !exact}
		default:
			hi, lo := r.ints.wide(state, o)
			if r.scale == 0 && hi == int64(lo)>>63 {
				out.SetPackedInt(i, int64(lo))
				continue
			}
			s.Sum, _ = decimal.OfUnits(hi, lo, r.scale) // 38 digits would take 2^63 rows
		}
		out.SetTail(i, s.Append(out.Tail()))
	}
	return nil
}
