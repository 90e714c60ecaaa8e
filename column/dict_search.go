package column

import (
	"math/bits"
	"sort"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// A paged dictionary has the rank of each string. So a sample of evenly spaced ranks tells between
// which ranks a value would be, and no other string needs to be unpacked.

// ranksPerString is the number of ranks that are unpacked and searched in the time of one string.
const ranksPerString = 32

// dictSearch has the codes of a packed dictionary that may have one of some values.
type dictSearch struct {
	dict   *Packed
	values []string
	codes  []uint64 // a bit for each code; nil if all may
}

// NarrowCodes is Narrow for an array whose codes are those of the dictionary in a frame. The caller
// would otherwise unpack a number of strings, and it does nothing unless it costs less. The frame
// must stay valid while u is in use.
func (u *Unpacker) NarrowCodes(candidates []uint64, a *Array, dict []byte, values []string, strings int64) error {
	if !IsPacked(dict) || versionOf(dict) != pagedVersion || len(values) == 0 {
		return nil
	}
	codes := a.C32
	if a.Layout != Code32 {
		codes = append(widen(a.C8), widen(a.C16)...)
	}
	if _, err := u.openDict(dict, codes); err != nil {
		return err
	}
	s, n := &u.search, u.dict.rows
	if s.dict != u.dict || &s.values[0] != &values[0] || len(s.values) != len(values) {
		// The sample then has about as many strings as the ranges of the values.
		shift := bits.Len(uint(n/len(values))) / 2
		if cost := n/ranksPerString + n>>shift + len(values)<<shift; int64(cost) > min(strings, int64(n/2)) {
			return nil
		}
		found, err := searchByRanks(u.dict, values, shift)
		if err != nil {
			return err
		}
		*s = dictSearch{u.dict, values, found}
	}
	if s.codes != nil {
		kernel.Member(candidates, unsafe.Slice((*int32)(unsafe.Pointer(unsafe.SliceData(codes))), len(codes)), s.codes, 0)
	}
	return nil
}

// searchByRanks returns dictSearch.codes, by a sample of one in 1<<shift strings.
func searchByRanks(p *Packed, strs []string, shift int) ([]uint64, error) {
	if len(p.columns) != 2 || p.columns[1].width != 4 {
		return nil, nil
	}
	ranges := (p.rows-1)>>shift + 1
	sample, places := make([]int32, 0, ranges), make([]int32, ranges) // by range, the index in sample
	buf, top := make([]uint32, 4*packedBlock), uint32(0)
	err := eachRanks(p, buf, func(first int, ranks []uint32) {
		top = max(top, maxCode(ranks))
		for i, rank := range ranks {
			if rank&(1<<(shift&31)-1) == 0 && int(rank) < p.rows {
				places[rank>>shift], sample = int32(len(sample)), append(sample, int32(first+i))
			}
		}
	})
	if err != nil || len(sample) != ranges || int(top) >= p.rows { // see AppendUnranked
		return nil, err
	}
	off, data, err := new(Unpacker).someStrings(p, sample, nil)
	if err != nil {
		return nil, err
	}
	wanted := make([]uint8, ranges)
	for _, s := range strs {
		next := sort.Search(ranges, func(i int) bool { return s < text(data, off[places[i]], off[places[i]+1]) })
		wanted[max(next-1, 0)] = 1
	}
	codes := fullBitmap(p.rows)
	return codes, eachRanks(p, buf, func(first int, ranks []uint32) {
		for i := range ranks {
			ranks[i] >>= shift & 31
		}
		kernel.Lookup(codes[first/64:(first+len(ranks)+63)/64], ranks, 0, wanted)
	})
}

// eachRanks unpacks the ranks of a dictionary into buf, one part after the other.
func eachRanks(p *Packed, buf []uint32, use func(first int, ranks []uint32)) error {
	for first := 0; first < p.rows; first += len(buf) {
		ranks := buf[:min(len(buf), p.rows-first)]
		if err := p.readNumbers(&p.columns[1], span{lo: first, n: len(ranks)}, bytesOf(ranks), nil); err != nil {
			return err
		}
		use(first, ranks)
	}
	return nil
}
