package eval

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// stringPair compares two STRING columns with dictionaries, by the ranks of their strings in the
// order of all strings. It also compares the bytes of UUIDs.
type stringPair struct {
	program           *Program
	x, y              int
	less, equal, more uint64   // all bits are set if x may be less than y, equal to it, or more
	dicts             dictPair // the last ones, and the ranks of their strings
	ranks             *ranks
}

type dictPair struct{ x, y *column.Dict }

// ranks are the ranks of the strings of two dictionaries, by code. Equal strings have the same
// rank.
type ranks struct{ x, y []uint32 }

// maxRanks is the largest number of strings that are ranked to compare columns.
const maxRanks = 1 << 17

// pairMask returns the mask of the comparison of two STRING columns, or nil.
func (p *Program) pairMask(e *plan.Call, negate bool) mask {
	if !isPlainComparison(e) {
		return nil
	}
	x, ok := e.Args[0].(*plan.Column)
	y, both := e.Args[1].(*plan.Column)
	if !ok || !both || x.T != column.String {
		return nil
	}
	m := &stringPair{program: p, x: x.Index, y: y.Index}
	switch e.Func.Name {
	case "<", "<=", "<>":
		m.less = ^m.less
	}
	switch e.Func.Name {
	case "<=", "=", ">=":
		m.equal = ^m.equal
	}
	switch e.Func.Name {
	case ">", ">=", "<>":
		m.more = ^m.more
	}
	if negate {
		m.less, m.equal, m.more = ^m.less, ^m.equal, ^m.more
	}
	return m
}

func (t *stringPair) ready(b *vector.Batch) bool {
	if t.hasUUIDs(b) {
		return true
	}
	d := dictPair{b.Col(t.x).Dict, b.Col(t.y).Dict}
	if d.x == nil || d.y == nil || d.x.Len()+d.y.Len() > maxRanks {
		return false
	}
	if d != t.dicts {
		t.dicts, t.ranks = d, t.program.ranksOf(d)
	}
	return true
}

func (t *stringPair) narrow(b *vector.Batch, m bitmap) {
	if t.hasUUIDs(b) {
		t.narrowUUIDs(b, m)
		return
	}
	x, y := b.Col(t.x), b.Col(t.y)
	atX, atY := t.ranks.x, t.ranks.y
	for i, old := range m {
		if old == 0 {
			continue
		}
		lo, hi := 64*i, min(64*i+64, len(x.Code))
		codes := y.Code[lo:hi]
		var less, more uint64
		for k, c := range x.Code[lo:hi] {
			p, q := atX[c], atY[codes[k]]
			less = less>>1 | bit64(p < q)<<63
			more = more>>1 | bit64(p > q)<<63
		}
		equal := ^(less | more)
		m[i] &= (less&t.less | equal&t.equal | more&t.more) >> (64 - (hi - lo))
	}
	for _, v := range []*vector.Vec{x, y} {
		if v.Null != nil {
			m.andNot(v.Null)
		}
	}
}

// ranksOf returns the ranks of the strings of two dictionaries.
func (p *Program) ranksOf(d dictPair) *ranks {
	p.mu.Lock()
	defer p.mu.Unlock()
	if known := p.ranks[d]; known != nil {
		return known
	}
	at := &ranks{make([]uint32, d.x.Len()), make([]uint32, d.y.Len())}
	xs, ys := d.x.Order(), d.y.Order()
	for place := uint32(0); len(xs)+len(ys) > 0; place++ {
		c := -1
		switch {
		case len(xs) == 0:
			c = 1
		case len(ys) > 0:
			c = cmp.Compare(d.x.Value(xs[0]), d.y.Value(ys[0]))
		}
		if c <= 0 {
			at.x[xs[0]], xs = place, xs[1:]
		}
		if c >= 0 {
			at.y[ys[0]], ys = place, ys[1:]
		}
	}
	if p.ranks == nil {
		p.ranks = map[dictPair]*ranks{}
	}
	p.ranks[d] = at
	return at
}
