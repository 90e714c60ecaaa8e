package group

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// The functions below turn values into words that have the same order as unsigned numbers. The
// order of ^word is the reverse.

const signBit = 1 << 63

func orderInt(v int64) uint64 { return uint64(v) ^ signBit }

func intOf(w uint64) int64 { return int64(w ^ signBit) }

func orderFloat(f float64) uint64 {
	b := math.Float64bits(f)
	return b ^ (uint64(int64(b)>>63) | signBit)
}

func floatOf(w uint64) float64 {
	return math.Float64frombits(w ^ (uint64(int64(^w)>>63) | signBit))
}

// extreme has the largest BOOL, INT or FLOAT as an ordered word. If reverse is true, it has the
// smallest, as a reversed word.
type extreme struct {
	slot
	args    []int
	reverse bool
}

func (*extreme) words() int { return 1 }

func (f *extreme) update(w *Worker, state []uint64, off []uint32) error {
	operand := w.operands[f.args[0]]
	null := vector.BoolBytes(operand.Null)
	p := state[f.at:]
	flip := f.flip()
	switch v := &operand.All; v.Form {
	case key.Int8:
		maxInts(p, off, v.I8, null, flip)
	case key.Int16:
		maxInts(p, off, v.I16, null, flip)
	case key.Int32:
		maxInts(p, off, v.I32, null, flip)
	case key.Int64:
		maxInts(p, off, v.I64, null, flip)
	case key.Bool:
		maxInts(p, off, v.U8, null, flip)
	case key.Float64:
		flip ^= signBit
		x := v.F64[:len(off)]
		for i, o := range off {
			word := orderFloat(x[i]) ^ flip
			if null != nil {
				word &= uint64(null[i]) - 1
			}
			p[o] = max(p[o], word)
		}
	}
	return nil
}

// flip returns the bits that turn an INT into its word by xor.
func (f *extreme) flip() uint64 {
	if f.reverse {
		return signBit ^ math.MaxUint64
	}
	return signBit
}

func maxInts[T kernel.Integer](p []uint64, off []uint32, v []T, null []uint8, flip uint64) {
	v = v[:len(off)]
	if null != nil {
		null = null[:len(off)]
		for i, o := range off {
			p[o] = max(p[o], (uint64(v[i])^flip)&(uint64(null[i])-1)) // 0 changes nothing
		}
		return
	}
	for i, o := range off {
		p[o] = max(p[o], uint64(v[i])^flip)
	}
}

func (f *extreme) updateOne(w *Worker, rec []uint64) {
	vs, _ := w.args(f.args, nil)
	v := vs[0]
	if v.N == 0 {
		return
	}
	switch v.Form {
	case key.Int8:
		keepInts(f, rec, v.I8)
	case key.Int16:
		keepInts(f, rec, v.I16)
	case key.Int32:
		keepInts(f, rec, v.I32)
	case key.Int64:
		keepInts(f, rec, v.I64)
	case key.Bool:
		keepInts(f, rec, v.U8)
	case key.Float64:
		lo, hi := kernel.MinMax(v.F64)
		f.keep(rec, orderFloat(lo), orderFloat(hi))
	}
}

func keepInts[T kernel.Integer](f *extreme, rec []uint64, v []T) {
	lo, hi := kernel.MinMax(v)
	f.keep(rec, orderInt(int64(lo)), orderInt(int64(hi)))
}

func (f *extreme) keep(rec []uint64, lo, hi uint64) {
	if f.reverse {
		rec[f.at] = max(rec[f.at], ^lo)
	} else {
		rec[f.at] = max(rec[f.at], hi)
	}
}

func (f *extreme) merge(_ *Aggregation, dst, src []uint64) { dst[f.at] = max(dst[f.at], src[f.at]) }

// orderedWords returns BOOL, INT or FLOAT values as ordered words, reversed if reverse is true.
func (w *Worker) orderedWords(v *key.Values, reverse bool) []uint64 {
	w.wordBuf = key.Resize(w.wordBuf, v.N)
	flip := uint64(0)
	if reverse {
		flip = math.MaxUint64
	}
	if v.Form == key.Float64 {
		for i, f := range v.F64 {
			w.wordBuf[i] = orderFloat(f) ^ flip
		}
		return w.wordBuf
	}
	for i, x := range v.Ints(&w.intBuf[0]) {
		w.wordBuf[i] = orderInt(x) ^ flip
	}
	return w.wordBuf
}

// extremeString has a handle of the largest STRING, or of the smallest if reverse is true.
type extremeString struct {
	slot
	args    []int
	reverse bool
}

// The second word is a radix.TextWord that the best string has had, flipped for MIN. Most strings
// lose against it, and so need no look at the best one.
func (*extremeString) words() int { return 2 }

func (f *extremeString) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	v, strs := vs[0], w.strings(f.args[0])
	if strs.isBaseDict(v.Dict) {
		return f.updateRanks(v, w, p, off)
	}
	oneGroup := len(off) >= 64 && slices.Equal(off[1:], off[:len(off)-1])
	if v.Form == key.UUIDs {
		return f.updateUUIDs(v.IDs[:len(off)], w, p, off, oneGroup)
	}
	text := v.Texts(&w.strBuf)
	w.operands[f.args[0]].KeepsFew = oneGroup
	if oneGroup {
		text, off = text[f.best(text[:len(off)]):], off[:1]
	}
	w.rowBuf, w.candidates = key.Resize(w.rowBuf, len(off)), key.Resize(w.candidates, len(off))
	rows, candidates, n, flip := w.rowBuf, w.candidates, 0, allBitsIf(f.reverse)
	for i, o := range off {
		word, bound := radix.TextWord(text[i])^flip, p[o+1]
		_, worse := bits.Sub64(word, bound, 0)
		rows[n], candidates[n], p[o+1] = int32(i), o, max(word, bound)
		n += int(worse ^ 1)
	}
	strs.prefetch(p, candidates[:n])
	for _, i := range rows[:n] {
		if o := off[i]; p[o] == 0 || f.better(text[i], strs.value(p[o])) {
			h, err := strs.replace(p[o], w.ownString(f.args[0], text[i]))
			if err != nil {
				return err
			}
			p[o] = h
		}
	}
	return nil
}

// updateRanks compares ranks in the dictionary instead of strings. As ranks may need a sort, a
// large dictionary must first have many rows.
func (f *extremeString) updateRanks(v *key.Values, w *Worker, p []uint64, off []uint32) error {
	var rank []uint32
	strs := w.strings(f.args[0])
	cheap := v.Dict.Len() <= vector.Size || v.Dict.Ranked()
	if cheap || !w.operands[f.args[0]].Borrowed && strs.baseDict.isMuchUsed(v.N) {
		rank = v.Dict.Rank()
	}
	for i, c := range v.Codes(&w.codeBuf) {
		o := off[i]
		switch old := p[o]; {
		case old == 0:
			p[o] = codeHandle(c)
		case old&pooled != 0 || rank == nil:
			if f.better(v.Dict.Value(c), strs.value(old)) {
				p[o] = codeHandle(c)
			}
		case (rank[c] > rank[handleCode(old)]) != f.reverse && c != handleCode(old):
			p[o] = codeHandle(c)
		}
	}
	return nil
}

// best returns the index of the best of some strings. Most lose by their first byte.
func (f *extremeString) best(text []string) (at int) {
	best, flip := text[0], byte(0)
	if f.reverse {
		flip = 0xff
	}
	for i, s := range text {
		if (s == "" || best == "" || s[0]^flip >= best[0]^flip) && f.better(s, best) {
			best, at = s, i
		}
	}
	return at
}

func (f *extremeString) better(a, b string) bool {
	if f.reverse {
		return a < b
	}
	return a > b
}

func (f *extremeString) merge(a *Aggregation, dst, src []uint64) {
	d, s := &dst[f.at], src[f.at]
	if s != 0 && (*d == 0 || f.better(a.text(f.args[0], s), a.text(f.args[0], *d))) {
		*d = s
	}
}

// maxTop is the largest K for which the values are in the record.
const maxTop = 8

// top has the k largest numbers, or the smallest if reverse is true, as ordered words, best first.
// If there are fewer than k values, the others are the zeros of the new record. The count of values
// tells how many there are.
type top struct {
	slot
	args    []int
	k       int
	reverse bool
}

func (f *top) words() int { return f.k }

func (f *top) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	words := w.orderedWords(vs[0], f.reverse)[:len(off)]
	p := state[f.at:]
	switch f.k {
	case 1:
		for i, o := range off {
			p[o] = max(p[o], words[i])
		}
	case 2:
		for i, o := range off {
			q, x := p[o:o+2:o+2], words[i]
			a := q[0]
			q[0] = max(a, x)
			q[1] = max(q[1], min(a, x))
		}
	default:
		for i, o := range off {
			kernel.InsertTop(p[o:int(o)+f.k], words[i])
		}
	}
	return nil
}

func (f *top) merge(_ *Aggregation, dst, src []uint64) {
	d, s := dst[f.at:], src[f.at:]
	if f.k == 2 {
		d[0], d[1] = max(d[0], s[0]), max(min(d[0], s[0]), d[1], s[1])
		return
	}
	for _, x := range src[f.at : f.at+f.k] {
		kernel.InsertTop(dst[f.at:f.at+f.k], x)
	}
}
