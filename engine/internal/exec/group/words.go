package group

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// The aggregates of this file return one word of a number of 128 bits: see decimal.Split.

// sumWord adds the accumulators of aggregate.SumLow, SumHigh or SumClamped, which share them.
func (p *program) sumWord(ph int, a *plan.Agg) result {
	o := p.operand(a.Args[0])
	return &sumWordResult{sum: p.sum(ph, false, o), n: p.count(ph, o), of: a.Func}
}

type sumWordResult struct {
	sum sum
	n   *slot
	of  *aggregate.Func
}

func (s *sumWordResult) emit(_ *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.Int, len(off))
	p, n, words := state[s.sum.at:], state[s.n.at:], out.Int[:len(off)]
	switch isWide := s.sum.kind == wideSum; {
	case s.of == aggregate.SumHigh && !isWide:
		clear(words)
	case s.of == aggregate.SumHigh:
		for i, o := range off {
			words[i] = decimal.SplitOf(int64(p[o+1]), p[o]).High
		}
	case s.of == aggregate.SumClamped && isWide:
		for i, o := range off {
			words[i] = decimal.SplitOf(int64(p[o+1]), p[o]).Clamped()
		}
	default:
		for i, o := range off {
			words[i] = int64(p[o])
		}
	}
	for i, o := range off {
		if n[o] == 0 {
			out.SetNull(i)
		}
	}
	return nil
}

// extremeLow adds the accumulators of aggregate.MinLow or aggregate.MaxLow.
func (p *program) extremeLow(ph int, a *plan.Agg) result {
	args := p.need(ph, p.operand(a.Args[0]), p.operand(a.Args[1]))
	f := share(p, ph, &extremeWords{extreme{args: args, reverse: a.Func == aggregate.MinLow}})
	return &extremeResult{of: &f.extreme, typ: column.Int, n: p.count(ph, args[0])}
}

// extremeWords is extreme for two words. The low one comes first.
type extremeWords struct{ extreme }

func (*extremeWords) words() int { return 2 }

func (f *extremeWords) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	low, high := vs[0].Ints(&w.intBuf[0])[:len(off)], vs[1].Ints(&w.intBuf[1])[:len(off)]
	p, flip := state[f.at:], f.flip()
	for i, o := range off {
		keepWords((*[2]uint64)(p[o:]), uint64(low[i])^flip, uint64(high[i])^flip)
	}
	return nil
}

func (f *extremeWords) updateOne(w *Worker, rec []uint64) {
	vs, _ := w.args(f.args, nil)
	low, best, flip := vs[0].Ints(&w.intBuf[0]), (*[2]uint64)(rec[f.at:]), f.flip()
	for i, high := range vs[1].Ints(&w.intBuf[1])[:len(low)] {
		keepWords(best, uint64(low[i])^flip, uint64(high)^flip)
	}
}

func (f *extremeWords) merge(_ *Aggregation, dst, src []uint64) {
	keepWords((*[2]uint64)(dst[f.at:]), src[f.at], src[f.at+1])
}

func keepWords(best *[2]uint64, low, high uint64) {
	if high > best[1] || high == best[1] && low > best[0] {
		best[0], best[1] = low, high
	}
}
