package group

import (
	"math"
	"math/bits"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/kernel"
)

// sketch estimates the number of distinct values. Up to 192 values, it has the set of their hashes
// and is exact. With more values, it is a HyperLogLog with 2^12 registers (standard error 1.04/64 =
// 1.6 %) and Ertl's estimator ("New cardinality estimation algorithms for HyperLogLog sketches",
// 2017).
//
// The state has two words. The first is the handle of a block in the pool. The second has the class
// of the block and, in the lower bits, the number of hashes in it. A block begins with two words
// for linking: the handle of the next sketch, and the second word of this one. A block of class 0
// to 5 is a hash set with 8<<class words. Class 6 has the registers, a byte for each.
type sketch struct {
	slot
	args []int
}

const (
	sketchBits      = 12
	registers       = 1 << sketchBits
	registerClass   = 6
	maxHashes       = (8 << (registerClass - 1)) / 4 * 3 // what the largest set takes
	sketchClassBits = 32
	sketchHeader    = 2
	maxRank         = 64 - sketchBits + 1 // largest value of a register
)

func (*sketch) words() int { return 2 }

func (f *sketch) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	hashes := w.hashes(vs[0], w.strings(f.args[0]))
	if len(w.a.keys) == 0 && p[1]>>sketchClassBits == registerClass {
		regs, err := w.ownRegisters(p)
		for _, h := range hashes {
			addRegister(regs, h)
		}
		return err
	}
	for i, o := range off {
		if err := w.addHash(p[o:o+2], hashes[i]); err != nil {
			return err
		}
	}
	return nil
}

// hashes returns a hash of each value. It is never 0.
func (w *Worker) hashes(v *key.Values, strs *stringHandles) []uint64 {
	w.wordBuf = key.Resize(w.wordBuf, v.N)
	h := w.wordBuf
	switch {
	case strs.isBaseDict(v.Dict) && strs.baseDict.isMuchUsed(v.N):
		byCode := strs.baseDict.stringHashes()
		for i, c := range v.Codes(&w.codeBuf) {
			h[i] = byCode[c]
		}
	case v.Form == key.Text || v.Dict != nil:
		for i, s := range v.Texts(&w.strBuf) {
			h[i] = max(1, xxh3.HashString(s))
		}
	case v.Form == key.UUIDs:
		w.textBuf = key.Resize(w.textBuf, v.N*kernel.UUIDText)
		kernel.FormatUUIDs(w.textBuf, v.IDs)
		for i := range h {
			h[i] = max(1, xxh3.Hash(w.textBuf[i*kernel.UUIDText:][:kernel.UUIDText]))
		}
	case v.Form == key.Float64:
		for i, f := range v.F64 {
			h[i] = max(1, key.Mix(key.Mix(key.FloatCode(f))))
		}
	default:
		for i, x := range v.Ints(&w.intBuf[0]) {
			h[i] = max(1, key.Mix(key.Mix(uint64(x))))
		}
	}
	return h
}

func (d *baseDict) stringHashes() []uint64 {
	d.hashed.Do(func() {
		dict := d.Load()
		d.hashes = make([]uint64, dict.Len())
		for c := range d.hashes {
			d.hashes[c] = max(1, xxh3.HashString(dict.Value(uint32(c))))
		}
	})
	return d.hashes
}

// addHash adds h to the sketch whose state is in two words.
func (w *Worker) addHash(state []uint64, h uint64) error {
	if state[0] == 0 {
		if err := w.newSketch(state, 0); err != nil {
			return err
		}
	}
	class, n := state[1]>>sketchClassBits, state[1]&(1<<sketchClassBits-1)
	b := w.pool.at(state[0]&(1<<poolShift-1) - 1)[sketchHeader:]
	if class == registerClass {
		addRegister(b, h)
		return nil
	}
	size := uint64(8) << class
	if !addToSet(b[:size], h) {
		return nil
	}
	n++
	state[1] = class<<sketchClassBits | n
	if 4*n <= 3*size {
		return nil
	}
	old := b[:size]
	if err := w.newSketch(state, class+1); err != nil {
		return err
	}
	for _, x := range old {
		if x != 0 {
			if err := w.addHash(state, x); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Worker) newSketch(state []uint64, class uint64) error {
	size := 8 << class
	if class == registerClass {
		size = registers / 8
	}
	addr, err := w.pool.alloc(sketchHeader + size)
	if err != nil {
		return err
	}
	clear(w.pool.at(addr)[:sketchHeader+size])
	state[0], state[1] = uint64(w.number)<<poolShift|addr+1, class<<sketchClassBits
	return nil
}

// addToSet adds h to a hash set with open addressing, and reports whether it is new. The set must
// have room.
func addToSet(set []uint64, h uint64) bool {
	mask := uint64(len(set) - 1)
	for p := h & mask; ; p = (p + 1) & mask {
		if set[p] == h {
			return false
		}
		if set[p] == 0 {
			set[p] = h
			return true
		}
	}
}

func addRegister(regs []uint64, h uint64) {
	i := h >> (64 - sketchBits)
	rank := uint64(bits.LeadingZeros64(h<<sketchBits|1<<(sketchBits-1)) + 1)
	w, shift := &regs[i>>3], i&7*8
	if *w>>shift&0xff < rank {
		*w = *w&^(0xff<<shift) | rank<<shift
	}
}

func (f *sketch) merge(a *Aggregation, dst, src []uint64) {
	d, s := dst[f.at:f.at+2], src[f.at:f.at+2]
	if s[0] == 0 {
		return
	}
	if d[0] == 0 {
		copy(d, s)
		return
	}
	_, db := a.list(d[0])
	_, sb := a.list(s[0])
	sb[0], sb[1] = db[0], s[1]
	db[0] = s[0]
}

// estimate returns the number of distinct values in a sketch and all sketches that are linked to
// it. regs is memory for the computation.
func (a *Aggregation) estimate(state []uint64, regs *[registers / 8]uint64) int64 {
	if state[0] == 0 {
		return 0
	}
	_, b := a.list(state[0])
	if class := state[1] >> sketchClassBits; b[0] == 0 && class < registerClass {
		return int64(state[1] & (1<<sketchClassBits - 1))
	}
	if seen, exact := a.sketchHashes(state, regs); exact {
		return int64(len(seen))
	}
	return int64(math.Round(cardinality(regs[:])))
}

// sketchHashes returns the hashes of a sketch and all sketches that are linked to it. exact is
// false if they have more than maxHashes. Then it sets regs to the merged registers of all.
func (a *Aggregation) sketchHashes(state []uint64, regs *[registers / 8]uint64) (seen []uint64, exact bool) {
	seen, exact = make([]uint64, 0, 16), true
	for head, info := state[0], state[1]; head != 0; {
		_, b := a.list(head)
		body, class := b[sketchHeader:], info>>sketchClassBits
		head, info = b[0], 0
		if head != 0 {
			_, next := a.list(head)
			info = next[1]
		}
		if class == registerClass {
			if exact {
				clear(regs[:])
			}
			exact = false
			mergeRegisters(regs[:], body)
			continue
		}
		for _, h := range body[:8<<class] {
			if h != 0 {
				seen = append(seen, h)
			}
		}
	}
	if exact {
		slices.Sort(seen)
		if seen = slices.Compact(seen); len(seen) <= maxHashes {
			return seen, true
		}
		clear(regs[:]) // the result must not depend on how the rows were divided among workers
	}
	for _, h := range seen {
		addRegister(regs[:], h)
	}
	return nil, false
}

func mergeRegisters(dst, src []uint64) {
	for i := range dst {
		d, s, m := dst[i], src[i], uint64(0)
		for shift := 0; shift < 64; shift += 8 {
			m |= max(d>>shift&0xff, s>>shift&0xff) << shift
		}
		dst[i] = m
	}
}

// cardinality returns the estimate of Ertl's improved raw estimator.
func cardinality(regs []uint64) float64 {
	const q = maxRank - 1
	var count [q + 2]float64
	for _, w := range regs {
		for shift := 0; shift < 64; shift += 8 {
			count[w>>shift&0xff]++
		}
	}
	z := registers * tau(1-float64(count[q+1]/registers))
	for k := q; k >= 1; k-- {
		z = 0.5 * (z + count[k])
	}
	z += float64(registers * sigma(count[0]/registers))
	return registers * registers / (2 * math.Ln2) / z
}

func sigma(x float64) float64 {
	if x == 1 {
		return math.Inf(1)
	}
	y, z := 1.0, x
	for {
		x *= x
		old := z
		z += float64(x * y)
		y += y
		if z == old {
			return z
		}
	}
}

func tau(x float64) float64 {
	if x == 0 || x == 1 {
		return 0
	}
	y, z := 1.0, 1-x
	for {
		x = math.Sqrt(x)
		old := z
		y *= 0.5
		z -= float64((1 - x) * (1 - x) * y)
		if z == old {
			return z / 3
		}
	}
}
