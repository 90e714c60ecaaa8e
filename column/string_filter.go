package column

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
)

// stringFilter finds the compressed strings that may equal one of some values. Such a string has
// the length of a value, a first symbol with which one begins, and a last with which one ends. So
// the filter does not depend on how the writer has cut a string into symbols.
type stringFilter struct {
	values  []string
	affixes map[symbol]uint8 // isPrefix and isSuffix
	lengths [256]bool        // the set of the values' lengths, modulo 256

	frame *Packed
	roles [maxSymbols]uint8 // each symbol of frame has 0, or isKnown and its entry in affixes
}

const (
	isPrefix = 1 << iota
	isSuffix
	isKnown
)

func newStringFilter(values []string) *stringFilter {
	f := &stringFilter{values: values, affixes: map[symbol]uint8{}}
	add := func(affix string, role uint8) {
		var s symbol
		s[maxSymbol] = byte(copy(s[:maxSymbol], affix))
		f.affixes[s] |= role
	}
	for _, v := range values {
		f.lengths[uint8(len(v))] = true
		for n := 1; n <= min(len(v), maxSymbol); n++ {
			add(v[:n], isPrefix)
			add(v[len(v)-n:], isSuffix)
		}
	}
	return f
}

// Narrow clears bit i of candidates if row lo+i of the open array certainly has none of some
// strings. It decodes no string, and may leave any bit set. It is fast if each call gets the same
// slice of values, which must not change.
func (u *Unpacker) Narrow(candidates []uint64, lo int, values []string) error {
	p := u.open
	if p.symbols == nil || lo%packedBlock != 0 || len(values) == 0 {
		return nil
	}
	return u.filterFor(p, values).narrowFrom(lo, candidates)
}

// Candidates is Narrow for an array whose codes are those of the dictionary in a frame. It returns
// the rows that may have one of the strings. ok is false if the frame is not paged. The frame must
// stay valid while u is in use.
func (u *Unpacker) Candidates(a *Array, dict []byte, values []string) (rows []int32, ok bool, err error) {
	if !IsPacked(dict) || versionOf(dict) != pagedVersion || len(values) == 0 {
		return nil, false, nil
	}
	codes := a.C32
	if a.Layout != Code32 {
		codes = slices.Concat(widen(a.C8), widen(a.C16))
	}
	top, err := u.openDict(dict, codes)
	if err != nil {
		return nil, false, err
	}
	const blockWords = packedBlock / 64
	used, f := usedCodes(codes, int(top)), u.filterFor(u.dict, values)
	for at := 0; at < len(used) && err == nil; at += blockWords {
		if block := used[at:min(at+blockWords, len(used))]; slices.Max(block) != 0 {
			err = f.narrowFrom(64*at, block)
		}
	}
	if slices.Max(used) == 0 {
		return nil, err == nil, err
	}
	for row, c := range codes {
		if used[c/64]&(1<<(c%64)) != 0 && !a.IsNull(row) {
			rows = append(rows, int32(row))
		}
	}
	return rows, err == nil, err
}

// usedCodes returns a bit for each code up to top, which is set at least for some codes. If those
// lie together, all between them are set.
func usedCodes(codes []uint32, top int) []uint64 {
	used := make([]uint64, top/64+1)
	if len(codes) > 0 {
		if least, _ := kernel.MinMax(codes); top-int(least) < len(codes)/2 {
			for i := int(least) / 64; i < len(used); i++ {
				used[i] = math.MaxUint64
			}
			used[top/64] >>= 63 - top%64
			return used
		}
	}
	for _, c := range codes {
		used[c/64] |= 1 << (c % 64)
	}
	return used
}

// filterFor returns the filter for some values in the strings of p.
func (u *Unpacker) filterFor(p *Packed, values []string) *stringFilter {
	if u.filter == nil || &u.filter.values[0] != &values[0] || len(u.filter.values) != len(values) {
		u.filter = newStringFilter(values)
	}
	f := u.filter
	if f.frame != p {
		f.frame = p
		clear(f.roles[:])
	}
	return f
}

// narrowFrom is Unpacker.Narrow for the frame of f.
func (f *stringFilter) narrowFrom(lo int, candidates []uint64) error {
	p := f.frame
	return p.eachBlock(&p.columns[0], span{lo: lo, n: min(64*len(candidates), p.rows-lo)}, func(b *blockRows) {
		f.narrow(candidates[b.at/64:(b.at+b.wanted+63)/64], b)
	})
}

// narrow is Unpacker.Narrow for a block.
func (f *stringFilter) narrow(candidates []uint64, b *blockRows) {
	var lengths [packedBlock]uint8
	var starts [packedBlock + 1]uint32 // the index of each string's first symbol
	readWanted(b, lengths[:])
	readWanted(b, starts[1:])
	kernel.PrefixSums(starts[1 : b.wanted+1])
	codes := b.Bytes()
	if b.Err != nil {
		return
	}
	for i, w := range candidates {
		var kept uint64
		for ; w != 0; w &= w - 1 {
			row := uint(64*i+bits.TrailingZeros64(w)) % packedBlock
			if !f.lengths[lengths[row]] {
				continue
			}
			first, end := starts[row], starts[row+1]
			if first == end || f.mayBe(isSuffix, codeAt(codes, end-1)) && f.mayBe(isPrefix, codeAt(codes, first)) {
				kept |= w & -w
			}
		}
		candidates[i] = kept
	}
}

// codeAt returns the code at a position, or 0 if there are fewer.
func codeAt(codes []byte, position uint32) uint16 {
	at := uint(position) * 3 / 2
	if at+2 > uint(len(codes)) {
		return 0
	}
	return binary.LittleEndian.Uint16(codes[at:at+2]) >> (position & 1 * 4) % maxSymbols
}

// mayBe reports whether a symbol has a role in one of the values.
func (f *stringFilter) mayBe(role uint8, code uint16) bool {
	if f.roles[code] == 0 {
		f.roles[code] = isKnown | f.affixes[f.frame.symbols[code]]
	}
	return f.roles[code]&role != 0
}
