package group

import (
	"bytes"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// hotPlan is the compact form of dense records while rows come in. Counts and sums of small INTs
// are fields of one word, side by side, so that one addition adds a row to all of them. Sums of
// FLOATs with the same sign are plain sums, because their rounding errors stay below 1e-9 for the
// rows of a hot record. Before a field can overflow, the hot records are added to the full records
// and start again from zero.
type hotPlan struct {
	stride int // words of a record: first the fields, then the floats, then the pairs
	words  int // words with fields
	// lanes is the number of copies of all records. Rows take them in turn, so that rows with equal
	// keys do not form a dependency chain.
	lanes  int
	rows   int // number of rows after which the hot records are added to the full ones
	fields []hotField
	consts []uint64 // the constant that every row adds to each word
	// sparse has the counts of values of which few are NULL. Only the NULLs are counted, beside the
	// records, and subtracted from the rows.
	sparse []*countValues
	// If byNulls is set, the lanes come once for each subset of sparse instead, and take the rows in
	// which just these are NULL.
	byNulls bool
	floats  []*sumFloat
	pairs   []*sumFloat   // compensated sums; four of them share eight words
	rest    []accumulator // accumulators without a compact form
}

// hotField is an accumulator in a part of a word. The bits from shift to shift+bits have the sum of
// value-bias.
type hotField struct {
	of      accumulator
	operand int // operand that is added, or -1 to add 1 for each row
	times   int // operand by which it is multiplied, or -1
	ones    bool
	args    []int // rows in which one of these operands is NULL add nothing
	bias    int64
	perRow  uint64 // largest number that a row can add
	word    int
	shift   uint
	bits    uint
}

const (
	// hotFloatRows is the number of rows that a plain sum of FLOATs may take. 2^22 rounding errors
	// of 2^-53 are 5e-10.
	hotFloatRows = 1 << 22
	hotLaneWords = 1 << 10 // largest size of the records with several lanes
	hotLanes     = 4
	hotNullWords = 1 << 11 // largest size of all copies of the records with byNulls
	hotPairSlots = 32      // more slots leave few rows with the key of the row before
	hotQuadSlots = 1 << 10 // up to this number, it pays to add several pairs at a time
	hotMinRows   = 1 << 12 // must be at least the batch size
)

// planHot returns the compact form for the accumulators of phase 0. It takes at least minRows rows
// at a time. planHot returns nil if a compact form gains nothing. w has loaded the first batch.
func (p *program) planHot(w *Worker, slots int, minRows int64) *hotPlan {
	h := &hotPlan{}
	for _, f := range p.phases[0].accumulators {
		if c, ok := f.(*countValues); ok && w.phase == 0 && 4*kernel.Sum(vector.BoolBytes(w.nulls(c.args))) <= int64(w.rows) {
			h.sparse = append(h.sparse, c)
		} else if field, ok := p.hotField(f); ok {
			h.fields = append(h.fields, field)
		} else if s, ok := f.(*sumFloat); ok && p.hotFloat(s) {
			h.floats = append(h.floats, s)
		} else if ok && slots <= hotQuadSlots {
			h.pairs = append(h.pairs, s)
		} else {
			h.rest = append(h.rest, f)
		}
	}
	if len(h.pairs) == 1 && slots > hotPairSlots {
		h.rest, h.pairs = append(h.rest, h.pairs[0]), nil
	}
	if len(h.fields)+len(h.sparse)+len(h.floats)+len(h.pairs) < 2 || len(h.fields) == 0 {
		return nil
	}
	most := int64(1) << 31
	if len(h.floats) > 0 {
		most = hotFloatRows
	}
	most = min(most, 1<<bits.Len64(uint64(max(p.rows, minRows)-1)))
	least := max(minRows, min(most, 32*int64(slots)))
	words := math.MaxInt
	for rows := most; rows >= least; rows /= 2 {
		if n := h.pack(rows); n < words {
			words, h.rows = n, int(rows)
		}
	}
	h.words = h.pack(int64(h.rows))
	for len(h.pairs)%4 != 0 && len(h.floats) > 0 { // a free place costs nothing
		h.pairs, h.floats = append(h.pairs, h.floats[0]), h.floats[1:]
	}
	h.stride = h.words + len(h.floats)
	if len(h.pairs) > 0 {
		h.stride = (h.stride+3)&^3 + (len(h.pairs)+3)/4*8 // aligned for vector registers
	}
	h.lanes = 1
	// Additions to pairs take longest, and the growing dictionary of a file has unused slots.
	if words := slots * h.stride; words <= hotLaneWords || len(h.pairs) > 0 && words <= 8*hotLaneWords {
		h.lanes = hotLanes
	}
	if n := len(h.sparse); n > 0 && n < 8 && slots*h.stride<<n <= hotNullWords {
		h.byNulls = true
		if slots*h.stride*h.lanes<<n > hotNullWords {
			h.lanes = 1
		}
	}
	h.consts = make([]uint64, h.words)
	for i := range h.fields {
		f := &h.fields[i]
		if f.operand < 0 {
			h.consts[f.word] += 1 << f.shift
		} else {
			h.consts[f.word] -= uint64(f.bias) << f.shift
		}
	}
	return h
}

// copies returns how often there is a hot record for each slot.
func (h *hotPlan) copies() int {
	if h.byNulls {
		return h.lanes << len(h.sparse)
	}
	return h.lanes
}

// hotFloat reports whether a plain sum is precise enough for f.
func (p *program) hotFloat(f *sumFloat) bool {
	b := p.bounds[f.args[0]]
	return f.unit > 0 || !p.precise[f] && len(f.args) == 1 && b.Min.Valid && (b.Min.Float >= 0 || b.Max.Float <= 0)
}

// hotField returns f as a field. ok is false unless f is a count or a sum that fits.
func (p *program) hotField(f accumulator) (hotField, bool) {
	h := hotField{of: f, operand: -1, times: -1, perRow: 1}
	switch f := f.(type) {
	case *countRows:
		return h, true
	case *countValues:
		h.operand, h.ones, h.args = f.args[0], true, f.args
		return h, true
	case *sumInt:
		h.operand, h.args = f.args[0], f.args
		b := p.bounds[h.operand]
		if !b.Min.Valid { // a BOOL
			b.Min.Int, b.Max.Int = 0, 1
		}
		if b.Min.Int < 0 {
			h.bias = b.Min.Int
		}
		h.perRow = uint64(b.Max.Int - h.bias)
		return h, h.bias == 0 || len(f.args) == 1 && b.NonNull
	case *sumProductInt:
		h.operand, h.times, h.args = f.args[f.x], f.args[f.y], f.args
		x, y := p.bounds[h.operand], p.bounds[h.times]
		h.perRow = p.magnitude(h.operand) * p.magnitude(h.times)
		return h, x.Min.Valid && y.Min.Valid && x.Min.Int >= 0 && y.Min.Int >= 0
	}
	return h, false
}

// pack places the fields for a number of rows. It returns the number of words that they take.
func (h *hotPlan) pack(rows int64) int {
	order := make([]int, len(h.fields))
	for i := range h.fields {
		f := &h.fields[i]
		order[i] = i
		hi, lo := bits.Mul64(f.perRow, uint64(rows))
		f.bits = max(1, uint(bits.Len64(lo)))
		if hi != 0 {
			f.bits = 64
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return int(h.fields[b].bits) - int(h.fields[a].bits) })
	var used []uint
place:
	for _, i := range order {
		f := &h.fields[i]
		for w := range used {
			if used[w]+f.bits <= 64 {
				f.word, f.shift = w, used[w]
				used[w] += f.bits
				continue place
			}
		}
		f.word, f.shift = len(used), 0
		used = append(used, f.bits)
	}
	return len(used)
}

// addHot adds the rows of the batch of w to the hot records. w must have loaded the operands.
func (g *grouping) addHot(w *Worker) error {
	h := g.hotPlan
	words := g.Slots * h.stride
	if g.hot == nil {
		if err := g.memory.Use(8 * int64(words*h.copies())); err != nil {
			return err
		}
		g.hot = wordArrays.zeros(words * h.copies())
	}
	if g.hotRows+w.rows > h.rows {
		if err := g.flushHot(w.a); err != nil {
			return err
		}
	}
	g.hotRows += w.rows
	w.enc.Index(g.Layout, w.rows, h.stride)
	off := w.enc.Off
	if h.lanes > 1 {
		kernel.Spread(off, uint32(words))
	}
	if err := g.countNulls(w, off); err != nil {
		return err
	}
	for word := range h.words {
		h.add(w, word, g.hot, off)
	}
	for k, f := range h.floats {
		v := w.summands(f.args[0], f.args).F64
		if f.unit == 0 {
			addFloats(g.hot[h.words+k:], off, v)
		} else {
			addUnits(g.hot[h.words+k:], off, v, f.unit)
		}
	}
	var columns [4][]float64
	for k, f := range h.pairs {
		columns[k%4] = w.summands(f.args[0], f.args).F64
		buf := &w.floatBuf[k%4]
		if len(f.args) > 1 { // the next sum may zero other rows of it
			*buf = append((*buf)[:0], columns[k%4]...)
			columns[k%4] = *buf
		}
		if k%4 == 3 || k == len(h.pairs)-1 {
			kernel.ScatterSums(g.hot[h.pairAt(k&^3):], off, columns[:k%4+1])
		}
	}
	if len(h.rest) == 0 {
		return nil
	}
	if err := g.makeDense(g.Slots); err != nil {
		return err
	}
	w.enc.Index(g.Layout, w.rows, g.stride)
	return w.update(h.rest, g.dense, w.enc.Off)
}

// countNulls counts the NULLs of the batch of w for hotPlan.sparse. With byNulls, it moves
// their rows to other copies of the records.
func (g *grouping) countNulls(w *Worker, off []uint32) error {
	h := g.hotPlan
	for k, f := range h.sparse {
		null := w.nulls(f.args)
		if null == nil {
			continue
		}
		if h.byNulls {
			kernel.AffineAdd32(off, vector.BoolBytes(null), uint32(g.Slots*h.stride*h.lanes<<k), 0)
			continue
		}
		if g.hotNulls == nil {
			n := (len(h.sparse) + h.stride - 1) / h.stride * len(g.hot)
			if err := g.memory.Use(4 * int64(n)); err != nil {
				return err
			}
			g.hotNulls = column.MakeHuge[uint32](n)
		}
		w.rowBuf = key.RowsWith(w.rowBuf, null, true)
		counts := g.nullCounts(k)
		for _, row := range w.rowBuf {
			counts[off[row]]++
		}
	}
	return nil
}

// nullCounts returns the NULLs for hotPlan.sparse[k], by the offsets of the hot records.
func (g *grouping) nullCounts(k int) []uint32 {
	return g.hotNulls[k/g.hotPlan.stride*len(g.hot)+k%g.hotPlan.stride:]
}

// pairAt returns the word of a record with the sum of pair k. Its error is four words later.
func (h *hotPlan) pairAt(k int) int { return h.stride - 8*(k/4+1) + k%4 }

func addFloats(p []uint64, off []uint32, v []float64) {
	v = v[:len(off)]
	for i, o := range off {
		p[o] = math.Float64bits(math.Float64frombits(p[o]) + v[i])
	}
}

// addUnits is addFloats for whole units, whose plain sums have no errors.
func addUnits(p []uint64, off []uint32, v []float64, unit float64) {
	const rounds = 3 << 51 // a sum with it has no fraction
	v = v[:len(off)]
	for i, o := range off {
		p[o] = math.Float64bits(math.Float64frombits(p[o]) + (float64(v[i]*unit) + rounds - rounds))
	}
}

// add adds the values of the rows to the fields of one word.
func (h *hotPlan) add(w *Worker, word int, hot []uint64, off []uint32) {
	buf := key.Resize(w.hotBuf, w.rows)
	w.hotBuf = buf
	add, first := h.consts[word], true
	for i := range h.fields {
		f := &h.fields[i]
		if f.word != word || f.operand < 0 {
			continue
		}
		shiftValues(buf, w.hotValues(f), f.shift, add, first)
		add, first = 0, false
	}
	p := hot[word:]
	if first {
		for _, o := range off {
			p[o] += add
		}
		return
	}
	kernel.ScatterAdd(p, off, buf)
}

// shiftValues sets dst to the values times 2^shift plus add. If set is false, it adds them to dst.
func shiftValues(dst []uint64, v *key.Values, shift uint, add uint64, set bool) {
	switch v.Form {
	case key.Int8:
		shiftInto(dst, v.I8, shift, add, set)
	case key.Int16:
		shiftInto(dst, v.I16, shift, add, set)
	case key.Int32:
		shiftInto(dst, v.I32, shift, add, set)
	case key.Int64:
		shiftInto(dst, v.I64, shift, add, set)
	case key.Bool:
		shiftInto(dst, v.U8, shift, add, set)
	}
}

func shiftInto[T kernel.Integer](dst []uint64, v []T, shift uint, add uint64, set bool) {
	if set {
		kernel.Shift64(dst, v, shift, add)
	} else {
		kernel.ShiftAdd64(dst, v, shift, add)
	}
}

// hotValues returns the numbers that the rows add to a field. They are 0 for NULL.
func (w *Worker) hotValues(f *hotField) *key.Values {
	v := &w.hotValue
	switch {
	case f.ones:
		if len(w.hotOnes) < w.rows {
			w.hotOnes = bytes.Repeat([]byte{1}, w.rows)
		}
		*v = key.Values{Form: key.Bool, N: w.rows, U8: w.hotOnes[:w.rows]}
		if null := w.nulls(f.args); null != nil {
			w.hotBytes = key.Resize(w.hotBytes, w.rows)
			kernel.Fill(w.hotBytes, v.U8, null, 0)
			v.U8 = w.hotBytes
		}
	case f.times >= 0:
		return w.hotProducts(w.summands(f.operand, f.args), &w.operands[f.times].All)
	default:
		return w.summands(f.operand, f.args)
	}
	return v
}

func (w *Worker) hotProducts(x, y *key.Values) *key.Values {
	v := &w.hotValue
	if x.Form == key.Int8 && y.Form == key.Int8 {
		w.hotShorts = key.Resize(w.hotShorts, w.rows)
		kernel.MulInt8(w.hotShorts, x.I8, y.I8)
		*v = key.Values{Form: key.Int16, N: w.rows, I16: w.hotShorts}
		return v
	}
	w.hotInts = key.Resize(w.hotInts, w.rows)
	a, b := x.Ints(&w.intBuf[0]), y.Ints(&w.intBuf[1])
	for i := range w.hotInts {
		w.hotInts[i] = a[i] * b[i]
	}
	*v = key.Values{Form: key.Int64, N: w.rows, I64: w.hotInts}
	return v
}

// flushHot adds the hot records to the full ones and clears them.
func (g *grouping) flushHot(a *Aggregation) error {
	g.hotRows = 0
	if err := g.makeDense(g.Slots); err != nil {
		return err
	}
	g.drain(0, g.Slots, g.dense)
	clear(g.hotNulls)
	clear(g.hot)
	return nil
}

// drainAll is drain for several workers. While no field can overflow, it first adds their hot
// records to each other, which takes one addition for a word.
func drainAll(groups []*grouping, lo, hi int, recs []uint64) {
	var sum *grouping
	rows := 0
	for _, g := range groups {
		if g.hot == nil {
			continue
		}
		h := g.hotPlan
		plain := g.hotNulls == nil && h.copies() == 1 && len(h.pairs) == 0
		rows += g.hotRows
		if sum != nil && plain && rows <= h.rows {
			h.addRecords(sum.hot[lo*h.stride:hi*h.stride], g.hot[lo*h.stride:])
			continue
		}
		if sum != nil {
			sum.drain(lo, hi, recs)
		}
		sum, rows = g, g.hotRows
	}
	if sum != nil {
		sum.drain(lo, hi, recs)
	}
}

// addRecords adds the hot records of src, which have no pairs, to those of dst.
func (h *hotPlan) addRecords(dst, src []uint64) {
	src, stride := src[:len(dst)], h.stride
	if stride == h.words {
		kernel.ShiftAdd64(dst, intBits(src), 0, 0)
		return
	}
	for word := range h.words {
		for o := word; o < len(dst); o += stride {
			dst[o] += src[o]
		}
	}
	to, from := floatBits(dst), floatBits(src)
	for word := h.words; word < stride; word++ {
		for o := word; o < len(to); o += stride {
			to[o] += from[o]
		}
	}
}

// drain adds the hot records from lo to hi to full records. recs begins with the full record for
// lo.
func (g *grouping) drain(lo, hi int, recs []uint64) {
	h, stride := g.hotPlan, g.stride
	for lane := range h.copies() {
		first := (lane*g.Slots + lo) * h.stride
		from := g.hot[first:][:(hi-lo)*h.stride]
		for k, f := range h.sparse {
			if lane/h.lanes>>k&1 != 0 { // a copy for its NULLs
				continue
			}
			rows := h.fields[0]
			rows.of = f
			h.drainField(&rows, from, recs, stride)
			if g.hotNulls == nil {
				continue
			}
			nulls := g.nullCounts(k)[first:]
			for o, to := 0, f.at; o < len(from); o, to = o+h.stride, to+stride {
				recs[to] -= uint64(nulls[o])
			}
		}
		for i := range h.fields {
			h.drainField(&h.fields[i], from, recs, stride)
		}
		for k, s := range h.floats {
			for o, to := h.words+k, s.at; o < len(from); o, to = o+h.stride, to+stride {
				if from[o] != 0 {
					addPair(recs[to:], math.Float64frombits(from[o])/max(1, s.unit), 0)
				}
			}
		}
		for k, s := range h.pairs {
			for o, to := h.pairAt(k), s.at; o < len(from); o, to = o+h.stride, to+stride {
				addPair(recs[to:], math.Float64frombits(from[o]), math.Float64frombits(from[o+4]))
			}
		}
	}
}

// drainField adds a field of hot records to full records. It also adds zeros, since a branch for
// the records without rows would often be mispredicted.
func (h *hotPlan) drainField(f *hotField, hot, recs []uint64, stride int) {
	to := recs[f.of.start():]
	addField(to, uint(stride), hot[f.word:], uint(h.stride), f, 1)
	if f.bias != 0 {
		rows := &h.fields[0]
		addField(to, uint(stride), hot[rows.word:], uint(h.stride), rows, uint64(f.bias))
	}
}

// addField adds a multiple of a field in each step-th word of src to each stride-th word of dst.
//
//go:noinline // the loop would lose its registers
func addField(dst []uint64, stride uint, src []uint64, step uint, f *hotField, factor uint64) {
	shift, mask := f.shift&63, uint64(math.MaxUint64)>>(64-f.bits)
	for from, to := uint(0), uint(0); from < uint(len(src)); from, to = from+step, to+stride {
		dst[to] += factor * (src[from] >> shift & mask)
	}
}
