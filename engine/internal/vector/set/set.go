package set

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"math/bits"
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/RoaringBitmap/roaring/v2/roaring64"
)

// Set is a set of INTs. Any number of goroutines may read a Set while nobody changes it. The zero
// Set is empty.
type Set struct {
	dense  bitset            // used if the others are nil
	pieces []bitset          // see InPieces
	sparse *roaring64.Bitmap // the members, taken as unsigned numbers

	// These are made when needed, and dropped by a change.
	mu      sync.Mutex
	table   *Table
	encoded string
}

// bitset has a bit for each number from base on.
type bitset struct {
	base  int64 // a multiple of 64
	words []uint64
}

// A Set may be dense if its bits take at most freeBytes, or at most memberBytes for each member.
const (
	freeBytes   = 1 << 10
	memberBytes = 16
)

// Of returns the set of the numbers xs.
func Of(xs ...int64) *Set {
	s := &Set{sparse: roaring64.New()}
	for _, x := range xs {
		s.sparse.Add(uint64(x))
	}
	s.chooseForm()
	return s
}

// Has reports whether x is in the set.
func (s *Set) Has(x int64) bool {
	if s.sparse != nil {
		return s.sparse.Contains(uint64(x))
	}
	if s.pieces != nil {
		return s.Within(x, x)
	}
	return s.dense.has(x)
}

func (w *bitset) has(x int64) bool {
	at := uint64(x) - uint64(w.base)
	return at>>6 < uint64(len(w.words)) && w.words[at>>6]>>(at&63)&1 != 0
}

// Add adds x to the set.
func (s *Set) Add(x int64) {
	s.beginChange()
	if s.sparse == nil {
		at := uint64(x) - uint64(s.dense.base)
		if at>>6 < uint64(len(s.dense.words)) {
			s.dense.words[at>>6] |= 1 << (at & 63)
			return
		}
		s.makeSparse()
	}
	s.sparse.Add(uint64(x))
}

// Len returns the number of members.
func (s *Set) Len() int64 {
	if s.sparse != nil {
		return int64(s.sparse.GetCardinality())
	}
	n := int64(0)
	for _, w := range s.bitsets() {
		n += w.count()
	}
	return n
}

func (w *bitset) count() (n int64) {
	for _, x := range w.words {
		n += int64(bits.OnesCount64(x))
	}
	return n
}

// All returns an iterator over the members, smallest first.
func (s *Set) All() iter.Seq[int64] {
	return func(yield func(int64) bool) {
		if s.sparse == nil {
			for _, w := range s.bitsets() {
				if !w.each(yield) {
					break
				}
			}
			return
		}
		below := s.sparse.Iterator()
		for below.AdvanceIfNeeded(1 << 63); below.HasNext(); {
			if !yield(int64(below.Next())) {
				return
			}
		}
		for it := s.sparse.Iterator(); it.HasNext() && it.PeekNext() < 1<<63; {
			if !yield(int64(it.Next())) {
				return
			}
		}
	}
}

// each calls yield for the members, and returns false as soon as that does.
func (w *bitset) each(yield func(int64) bool) bool {
	for i, x := range w.words {
		for ; x != 0; x &= x - 1 {
			if !yield(w.base + int64(64*i+bits.TrailingZeros64(x))) {
				return false
			}
		}
	}
	return true
}

// bounds returns the smallest and the largest member. ok is false if the set is empty.
func (s *Set) bounds() (lo, hi int64, ok bool) {
	if s.sparse == nil {
		return s.dense.bounds()
	}
	if s.sparse.IsEmpty() {
		return 0, 0, false
	}
	lo, hi = int64(s.sparse.Minimum()), int64(s.sparse.Maximum())
	if hi < 0 && lo >= 0 { // the members have both signs
		it := s.sparse.Iterator()
		it.AdvanceIfNeeded(1 << 63)
		lo = int64(it.Next())
		hi, _ = s.largest()
	}
	return lo, hi, true
}

// largest returns the largest member that is not negative.
func (s *Set) largest() (int64, bool) {
	n := s.sparse.Rank(math.MaxInt64)
	if n == 0 {
		return 0, false
	}
	x, err := s.sparse.Select(n - 1)
	return int64(x), err == nil
}

func (w *bitset) bounds() (lo, hi int64, ok bool) {
	first, last := slices.IndexFunc(w.words, func(x uint64) bool { return x != 0 }), len(w.words)-1
	if first < 0 {
		return 0, 0, false
	}
	for w.words[last] == 0 {
		last--
	}
	lo = w.base + int64(64*first+bits.TrailingZeros64(w.words[first]))
	hi = w.base + int64(64*last+63-bits.LeadingZeros64(w.words[last]))
	return lo, hi, true
}

// Within reports whether a member lies from lo to hi.
func (s *Set) Within(lo, hi int64) bool {
	if lo > hi {
		return false
	}
	if s.sparse != nil {
		if lo < 0 && hi >= 0 {
			return s.Within(lo, -1) || s.Within(0, hi)
		}
		it := s.sparse.Iterator()
		it.AdvanceIfNeeded(uint64(lo))
		return it.HasNext() && it.PeekNext() <= uint64(hi)
	}
	if s.pieces != nil {
		return slices.ContainsFunc(overlapping(s.pieces, lo, hi), func(w bitset) bool { return w.within(lo, hi) })
	}
	return s.dense.within(lo, hi)
}

func (w *bitset) within(lo, hi int64) bool {
	if len(w.words) == 0 || hi < w.base {
		return false
	}
	lo = max(lo, w.base)
	from, to := (uint64(lo) - uint64(w.base)), (uint64(hi) - uint64(w.base))
	if from/64 >= uint64(len(w.words)) {
		return false
	}
	to = min(to, 64*uint64(len(w.words))-1)
	for i := from / 64; i <= to/64; i++ {
		x := w.words[i]
		if i == from/64 {
			x &= ^uint64(0) << (from & 63)
		}
		if i == to/64 {
			x &= ^uint64(0) >> (63 - to&63)
		}
		if x != 0 {
			return true
		}
	}
	return false
}

// Clone returns a set with the same members.
func (s *Set) Clone() *Set {
	if s.sparse != nil {
		return &Set{sparse: s.sparse.Clone()}
	}
	return &Set{dense: bitset{s.dense.base, slices.Clone(s.dense.words)}, pieces: s.pieces} // pieces are immutable
}

// makeSparse makes the set sparse.
func (s *Set) makeSparse() {
	if s.sparse != nil {
		return
	}
	s.sparse = s.dense.sparse()
	s.dense = bitset{}
}

// fewRuns is the factor by which run-length encoding must shrink a bitmap to be used.
const fewRuns = 8

// sparse returns the members as a roaring bitmap.
func (w *bitset) sparse() *roaring64.Bitmap {
	end := w.base + 64*int64(len(w.words))
	if w.base >= 0 && w.base < 1<<32 && end <= 1<<32 && end >= w.base && w.base&0xffff == 0 {
		low := roaring.FromDense(w.words, true)
		if w.base > 0 {
			low = roaring.AddOffset64(low, w.base)
		}
		if low.IsEmpty() {
			return roaring64.New()
		}
		runs := low.Clone()
		runs.RunOptimize()
		// The library takes quadratic time to check runs, so they must be few.
		if fewRuns*runs.GetSerializedSizeInBytes() < low.GetSerializedSizeInBytes() {
			low = runs
		}
		return roaring64.Roaring32AsRoaring64(low)
	}
	b := roaring64.New()
	many := make([]uint64, 0, 1<<12)
	for i, x := range w.words {
		for ; x != 0; x &= x - 1 {
			if many = append(many, uint64(w.base)+uint64(64*i+bits.TrailingZeros64(x))); len(many) == cap(many) {
				b.AddMany(many)
				many = many[:0]
			}
		}
	}
	b.AddMany(many)
	return b
}

// chooseForm chooses the form that suits the members.
func (s *Set) chooseForm() {
	lo, hi, ok := s.bounds()
	if !ok {
		s.dense, s.sparse = bitset{}, nil
		return
	}
	room := (uint64(hi)-uint64(lo))/8 + 16
	fits := room <= freeBytes || room/memberBytes <= uint64(s.Len())
	switch {
	case s.sparse == nil && !fits:
		s.makeSparse()
	case s.sparse != nil && fits:
		s.dense, s.sparse = s.toBitset(lo, hi), nil
	}
}

// toBitset returns the members as bits. They must all lie from lo to hi.
func (s *Set) toBitset(lo, hi int64) bitset {
	w := newBitset(lo, hi)
	it := s.sparse.ManyIterator()
	for buf := make([]uint64, 1<<10); ; {
		n := it.NextMany(buf)
		if n == 0 {
			return w
		}
		for _, x := range buf[:n] {
			at := x - uint64(w.base)
			w.words[at>>6] |= 1 << (at & 63)
		}
	}
}

// newBitset returns an empty bitset with room for lo to hi. If lo is near 0, the bitset begins at
// 0, so that bitsets line up.
func newBitset(lo, hi int64) bitset {
	base := lo &^ 0xffff
	if lo >= 0 && lo <= hi-lo {
		base = 0
	}
	return bitset{base, newWords((uint64(hi)-uint64(base))/64 + 1)}
}

// Or adds the members of o.
func (s *Set) Or(o *Set) {
	s.beginChange()
	o = o.joined()
	switch {
	case s.sparse == nil && s.dense.covers(o):
		s.dense.or(o)
	case o.sparse == nil && o.dense.covers(s):
		c := o.Clone()
		c.dense.or(s)
		s.dense, s.sparse = c.dense, nil
	default:
		s.makeSparse()
		s.sparse.Or(o.asSparse())
		s.chooseForm()
	}
}

// covers reports whether w has room for all members of o.
func (w *bitset) covers(o *Set) bool {
	lo, hi := o.dense.base, o.dense.base+64*int64(len(o.dense.words))-1
	if o.sparse != nil {
		var ok bool
		if lo, hi, ok = o.bounds(); !ok {
			return true
		}
	}
	return len(w.words) > 0 && lo >= w.base && (lo > hi || (uint64(hi)-uint64(w.base))/64 < uint64(len(w.words)))
}

// or adds the members of o, which w covers.
func (w *bitset) or(o *Set) {
	if o.sparse == nil {
		at := (o.dense.base - w.base) / 64
		for i, x := range o.dense.words {
			w.words[at+int64(i)] |= x
		}
		return
	}
	for x := range o.All() {
		at := uint64(x) - uint64(w.base)
		w.words[at>>6] |= 1 << (at & 63)
	}
}

// asSparse returns the members as a roaring bitmap, which the caller must not change.
func (s *Set) asSparse() *roaring64.Bitmap {
	if s.sparse != nil {
		return s.sparse
	}
	return s.joined().dense.sparse()
}

// And removes the members that are not in o.
func (s *Set) And(o *Set) { s.intersect(o, true) }

// AndNot removes the members that are in o.
func (s *Set) AndNot(o *Set) { s.intersect(o, false) }

// intersect keeps the members that are in o, or, if keep is false, those that are not.
func (s *Set) intersect(o *Set, keep bool) {
	s.beginChange()
	o = o.joined()
	switch {
	case s.sparse == nil && o.sparse == nil:
		for i := range s.dense.words {
			first := s.dense.base + int64(64*i)
			x := uint64(0)
			if at := (uint64(first) - uint64(o.dense.base)) / 64; first >= o.dense.base && at < uint64(len(o.dense.words)) {
				x = o.dense.words[at]
			}
			if !keep {
				x = ^x
			}
			s.dense.words[i] &= x
		}
	case s.sparse == nil:
		for i, w := range s.dense.words {
			for rest := w; rest != 0; rest &= rest - 1 {
				k := bits.TrailingZeros64(rest)
				if o.Has(s.dense.base+int64(64*i+k)) != keep {
					w &^= 1 << k
				}
			}
			s.dense.words[i] = w
		}
	case o.sparse == nil:
		var left []uint64
		for it := s.sparse.Iterator(); it.HasNext(); {
			if x := it.Next(); o.Has(int64(x)) == keep {
				left = append(left, x)
			}
		}
		s.sparse = roaring64.BitmapOf(left...)
	case keep:
		s.sparse.And(o.sparse)
	default:
		s.sparse.AndNot(o.sparse)
	}
	s.chooseForm()
}

// Equal reports whether both sets have the same members.
func (s *Set) Equal(o *Set) bool { return s.asSparse().Equals(o.asSparse()) }

// Encoded is MarshalBinary with a cache, since each stage of a query may send the set.
func (s *Set) Encoded() (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.encoded != "" {
		return s.encoded, nil
	}
	b, err := s.MarshalBinary()
	s.encoded = string(b)
	return s.encoded, err
}

// MarshalBinary returns the set as the portable form of a 64-bit roaring bitmap.
func (s *Set) MarshalBinary() ([]byte, error) {
	b, err := s.asSparse().MarshalBinary()
	if err != nil {
		return nil, fmt.Errorf("write a set: %w", err)
	}
	return b, nil
}

var errBytes = errors.New("these bytes are not a set")

// UnmarshalBinary reads the bytes that MarshalBinary wrote.
func (s *Set) UnmarshalBinary(b []byte) (err error) {
	defer func() {
		if p := recover(); p != nil { // the library panics at some bytes that it does not check
			err = fmt.Errorf("%w: %v", errBytes, p)
		}
	}()
	const least = 12 // bytes of an entry: the upper 32 bits of its numbers, and a bitmap
	if len(b) < 8 || binary.LittleEndian.Uint64(b) > uint64(len(b)-8)/least {
		return errBytes // the library would allocate memory for as many entries as the bytes claim
	}
	r := roaring64.New()
	if err := r.UnmarshalBinary(b); err != nil {
		return fmt.Errorf("%w: %w", errBytes, err)
	}
	if err := r.Validate(); err != nil && !r.IsEmpty() {
		return fmt.Errorf("%w: %w", errBytes, err)
	}
	s.beginChange()
	s.dense, s.sparse = bitset{}, r
	s.chooseForm()
	return nil
}
