package group

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// If the plan fixes the domains of the keys, a slot is the same group on all nodes, so no key
// travels. One row of state then has the dense records of a whole morsel. Its phase is the
// complement of theirs, and its last column has these bytes:
//
//	slots           their number in the layout
//	for each page of pageSlots slots that has groups:
//	  page          its number
//	  bitmap        a bit for each slot, which is set if the group exists
//	  for each word of state: the values of these groups, bit-packed
//	padding         kernel.Padding bytes
//
// Keys outside of their domains, such as strings that the dictionary lacks, travel as rows.

// ArraysField is that last column.
var ArraysField = column.Field{Name: "arrays", Type: column.String}

const pageSlots = vector.Size

// RangeSlots is the number of slots of a morsel. The arrays of a row lie within one such range.
const RangeSlots = denseRange

// FirstSlot returns a slot of the range of some arrays, or -1 for a row without arrays.
func FirstSlot(arrays string) int64 {
	in := codec.Reader{B: unsafe.Slice(unsafe.StringData(arrays), len(arrays))}
	_, page := in.Uvarint(), in.Count(math.MaxInt32)
	if in.Err != nil {
		return -1
	}
	return int64(page) * pageSlots
}

// KeysOf returns the expressions that need a domain: the keys of n and the arguments of its
// DISTINCT aggregates.
func KeysOf(n *plan.Aggregate) []plan.Expr {
	keys := slices.Clone(n.Keys)
	for i := range n.Aggs {
		if a := &n.Aggs[i]; needsDistinct(a) {
			keys = append(keys, arguments(a)...)
		}
	}
	return keys
}

// UseArrays adds the ArraysField to the state of a, unless domains is nil. It must be called before
// the first batch, with a domain for each of KeysOf. If a STRING has no dictionary here, its groups
// travel as rows.
func (a *Aggregation) UseArrays(domains []plan.KeyDomain) {
	if domains == nil {
		return
	}
	keys, fields := KeysOf(a.node), append(slices.Clip(a.state().fields), ArraysField)
	for _, of := range a.withChildren() {
		of.form.fields = fields
		of.fixKeys(keys, domains)
	}
}

// withChildren returns the aggregation of each phase.
func (a *Aggregation) withChildren() []*Aggregation {
	all := []*Aggregation{a}
	for _, ph := range a.phases[1:] {
		all = append(all, ph.child)
	}
	return all
}

// fixKeys sets a.fixed if all keys of a have a domain, and its state has only words.
func (a *Aggregation) fixKeys(keys []plan.Expr, domains []plan.KeyDomain) {
	for _, s := range a.form.accumulators {
		switch s.(type) {
		case wordState, presence:
		default:
			return
		}
	}
	var comps []key.Component
	for _, k := range a.keys {
		i := plan.IndexOf(keys, a.exprs[k])
		if i < 0 || a.isText(k) && domains[i].Dict == nil {
			return
		}
		comps = append(comps, key.FixedComponent(a.exprs[k].Type(), k, domains[i], a.strings[k]))
	}
	if fitsDense(comps, a.allWords(), plan.MaxJoinRows) {
		a.fixed = comps
	}
}

// allWords returns the size of a dense record.
func (a *Aggregation) allWords() (words int) {
	for _, f := range a.accumulators {
		words += f.words()
	}
	return words
}

// emitArrays pushes one row with the state of the groups in a range, whose first slot is r.first.
// A set needs no records.
func (r *reader) emitArrays(l *layout, groups *rangeBitmap, recs []uint64) error {
	b := binary.AppendUvarint(r.arrays[:0], uint64(l.Slots))
	head := len(b)
	for i := range groups {
		if groups[i] == (pageBitmap{}) {
			continue
		}
		b = append(binary.AppendUvarint(b, uint64(r.first/pageSlots+i)), bytesOf(groups[i][:])...)
		if !r.a.isSet() {
			b = r.appendWords(b, &groups[i], recs[i*pageSlots*l.stride:], l.stride)
		}
	}
	r.arrays = append(b, make([]byte, kernel.Padding)...)
	if len(b) == head {
		return nil
	}
	f := r.a.form
	r.makeVecs(len(f.fields))
	for c, v := range r.vecs {
		v.Fill(zeroOf(f.fields[c].Type), 1)
	}
	r.vecs[0].Int[0], r.vecs[len(r.vecs)-1].Str[0] = ^int64(f.number), string(r.arrays)
	r.batch.SetCols(1, r.vecs)
	return r.push(&r.batch)
}

// appendWords appends the state of the groups among the records of a page.
func (r *reader) appendWords(b []byte, groups *pageBitmap, recs []uint64, stride int) []byte {
	r.off = groups.offsets(r.off, stride)
	for _, s := range r.a.form.accumulators {
		words, ok := s.(wordState)
		for k := 0; ok && k < words.of.words(); k++ {
			b = r.appendPacked(b, recs[words.of.start()+k:], r.off)
		}
	}
	return b
}

// appendPacked appends words[o] for the offsets of a page, as a kernel.BitPacked.
func (r *reader) appendPacked(b []byte, words []uint64, off []uint32) []byte {
	r.packed = key.Resize(r.packed, len(off))
	values := intBits(r.packed)
	kernel.Gather(r.packed, words, signedOffsets(off))
	// Differences from one value stay small even where the words of extremes cross the sign bit.
	first := r.packed[0]
	kernel.Shift64(r.packed, values, 0, -first)
	lo, hi := kernel.MinMax(values)
	size := kernel.PackedSize(lo, hi)
	b = binary.LittleEndian.AppendUint64(append(b, byte(size)), first+uint64(lo))
	return codec.AppendText(b, kernel.PackInts(values, lo, size))
}

func signedOffsets(off []uint32) []int32 {
	return unsafe.Slice((*int32)(unsafe.Pointer(unsafe.SliceData(off))), len(off))
}

// readPacked reads what appendPacked wrote. The bytes of in must be followed by kernel.Padding.
func readPacked(in *codec.Reader, dst []int64) {
	before := in.B
	p := kernel.BitPacked{Size: in.Count(64), Base: int64(in.Uint64()), Bits: in.Bytes()}
	if p.Size > kernel.MaxPackedBits && p.Size < 64 || len(p.Bits) != (len(dst)*p.Size+7)/8 {
		in.Failf("%d bytes for %d values of %d bits", len(p.Bits), len(dst), p.Size)
	}
	if in.Err == nil {
		p.Bits = before[len(before)-len(in.B)-len(p.Bits) : len(before)+kernel.Padding]
		kernel.UnpackInts(dst, p)
	}
}

// addArrays adds rows of state that have arrays, and belong to the phase of w.
func (w *Worker) addArrays(b *vector.Batch) error {
	if w.a.fixed == nil {
		return errPhase
	}
	w.begin(b.Len(), nil)
	w.a.once.Do(func() { w.a.arrange(w) })
	g := w.grouping(0)
	for _, s := range b.Col(b.Width() - 1).Strings() {
		in := &codec.Reader{B: unsafe.Slice(unsafe.StringData(s), len(s))[:max(0, len(s)-kernel.Padding)]}
		if slots := in.Uvarint(); slots != uint64(g.Slots) {
			in.Failf("%d slots instead of %d", slots, g.Slots)
		}
		for in.Err == nil && len(in.B) > 0 {
			if err := g.addPage(w, in); err != nil {
				return err
			}
		}
		if in.Err != nil {
			return fmt.Errorf("read the arrays of a GROUP BY: %w", in.Err)
		}
	}
	return nil
}

// addPage merges the next page of in into the records of g. Invalid bytes make in fail.
func (g *grouping) addPage(w *Worker, in *codec.Reader) error {
	first := pageSlots * in.Count((g.Slots-1)/pageSlots)
	var groups pageBitmap
	copy(bytesOf(groups[:]), in.Next(pageSlots/8))
	if end := groups.end(); end == 0 || first+end > g.Slots {
		in.Failf("a page without groups, or with more than there are")
		return nil
	}
	if w.a.isSet() {
		return g.mark(first, &groups)
	}
	recs, err := g.rangeOf(first)
	if err != nil {
		return err
	}
	g.off = groups.offsets(g.off, g.stride)
	for i, s := range w.a.form.accumulators {
		words := len(w.a.form.cols[i])
		for len(w.pageCols) < words {
			w.pageCols = append(w.pageCols, &vector.Vec{})
		}
		for _, v := range w.pageCols[:words] {
			v.Reset(column.Int, len(g.off))
			readPacked(in, v.Int)
		}
		if in.Err != nil {
			break
		}
		if err := s.read(w, w.pageCols[:words], recs[first%denseRange*g.stride:], g.off); err != nil {
			return err
		}
	}
	return nil
}

// rangeOf returns the records for the arrays of the range that has a slot. A node that merges only
// some ranges needs none for the others.
func (g *grouping) rangeOf(slot int) ([]uint64, error) {
	if g.ranges == nil {
		g.ranges = make([][]uint64, (g.Slots+denseRange-1)/denseRange)
	}
	i := slot / denseRange
	if g.ranges[i] == nil {
		words := min(denseRange, g.Slots-i*denseRange) * g.stride
		if err := g.memory.Use(8 * int64(words)); err != nil {
			return nil, err
		}
		g.ranges[i] = wordArrays.zeros(words)
	}
	return g.ranges[i], nil
}

// fromArrays returns the records that arrays have brought for the range that begins at lo, or nil.
func (g *grouping) fromArrays(lo int) []uint64 {
	if i := lo / denseRange; i < len(g.ranges) {
		return g.ranges[i]
	}
	return nil
}
