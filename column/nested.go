package column

import "github.com/eau2db/eau2/internal/kernel"

// A nested array is a STRING array of JSON texts that has their parts as Children in place of the
// texts. Its structure is that of its values, and need not be that of any type: a child whose
// values differ too much has their texts, and is marked JSON.
//
//	List    row i has the rows Off[i] to Off[i+1] of Children[0]
//	Map     likewise, with the keys in Children[0] and the values in Children[1]
//	Struct  row i has row i of each child, which is the member with the name in Names
//
// Off[0] is 0, and a NULL row has no elements and only NULL members. A NULL child is JSON's null.
// A Formatter returns the texts, byte for byte: see Array.Spelling. For the layout Decimals, see
// decimals.go.

// IsNested reports whether arrays of this layout have Children.
func (l Layout) IsNested() bool { return l == List || l == Struct || l == Map || l == Decimals }

// NewList returns a List. off has one more value than the list has rows, and valid may be nil.
func NewList(off []int32, valid []byte, elements *Array) *Array {
	return (&Array{Layout: List, N: len(off) - 1, Off: off, Children: []*Array{elements}}).nestedWith(valid)
}

// NewMap is NewList for a Map. keys has strings, and no NULL.
func NewMap(off []int32, valid []byte, keys, values *Array) *Array {
	return (&Array{Layout: Map, N: len(off) - 1, Off: off, Children: []*Array{keys, values}}).nestedWith(valid)
}

// NewStruct returns a Struct of n rows. The names must differ.
func NewStruct(n int, valid []byte, names []string, members []*Array) *Array {
	return (&Array{Layout: Struct, N: n, Names: names, Children: members}).nestedWith(valid)
}

// NewNulls returns n NULLs, as a child of which nothing else is known.
func NewNulls(n int) *Array {
	none := make([]byte, (n+7)/8)
	return &Array{Type: Bool, Layout: Bits, N: n, Valid: none, Bits: none, Stats: Stats{Rows: int64(n), Nulls: int64(n)}}
}

func (a *Array) nestedWith(valid []byte) *Array {
	a.Type, a.Valid, a.Transient = String, valid, true
	if a.Stats = a.sliceStats(Stats{Min: Null(String), Max: Null(String)}); a.Stats.Nulls == 0 {
		a.Valid = nil
	}
	return a
}

// AllNull reports whether a has no value.
func (a *Array) AllNull() bool { return a.N == 0 || a.Valid != nil && onesCount(a.Valid) == 0 }

// Text returns row i of an array with plain strings, codes or UUIDs. It may share the memory of a.
func (a *Array) Text(i int) string {
	if a.Layout == Plain {
		return text(a.Data, a.Off[i], a.Off[i+1])
	}
	if a.Layout == UUIDs {
		return a.Value(i).Str
	}
	return a.Dict.Value(a.Code(i))
}

// Code returns row i of an array with codes.
func (a *Array) Code(i int) uint32 {
	switch a.Layout {
	case Code8:
		return uint32(a.C8[i])
	case Code16:
		return uint32(a.C16[i])
	}
	return a.C32[i]
}

// nestedSize returns the part of Size that is in Children and Spelling.
func (a *Array) nestedSize() (size int64) {
	for _, c := range a.Children {
		size += c.sizeWithDict()
	}
	if a.Spelling != nil {
		size += a.Spelling.sizeWithDict()
	}
	return size
}

func (a *Array) sizeWithDict() int64 {
	if a.Dict == nil || a.Dict.Len() > a.N { // a larger one is that of a whole table
		return a.Size()
	}
	off, text := a.Dict.Text()
	return a.Size() + int64(8*len(off)+len(text))
}

// Weight returns about the bytes that a copy of the rows lo to hi takes in the widest layouts, or
// their text if that is longer. Unlike Size, it counts a string or a name each time that it occurs.
func (a *Array) Weight(lo, hi int) int64 {
	const valueBytes = 8
	weight := valueBytes * int64(hi-lo)
	if a.Spelling != nil {
		weight += a.Spelling.Weight(lo, hi)
	}
	switch a.Layout {
	case Plain:
		weight += int64(a.Off[hi] - a.Off[lo])
	case UUIDs:
		weight += kernel.UUIDText * int64(hi-lo)
	case Decimals:
		weight += 2 * valueBytes * int64(len(a.Children)*(hi-lo))
	case Code8:
		weight += codedWeight(a.Dict, a.C8[lo:hi])
	case Code16:
		weight += codedWeight(a.Dict, a.C16[lo:hi])
	case Code32:
		weight += codedWeight(a.Dict, a.C32[lo:hi])
	case List, Map:
		for _, c := range a.Children {
			weight += c.Weight(int(a.Off[lo]), int(a.Off[hi]))
		}
	case Struct:
		for k, c := range a.Children {
			weight += int64(len(a.Names[k]))*int64(hi-lo) + c.Weight(lo, hi)
		}
	}
	return weight
}

func codedWeight[C uint8 | uint16 | uint32](d *Dict, codes []C) (weight int64) {
	off, _ := d.Text()
	for _, c := range codes {
		weight += int64(off[int(c)+1] - off[c])
	}
	return weight
}

// pickParts gives r, which has the rows s of a, their children and spellings.
func (r *Array) pickParts(a *Array, s selection) {
	r.Names, r.Scale, r.Padded, r.Lengths, r.JSON = a.Names, a.Scale, a.Padded, a.Lengths, a.JSON
	if a.Spelling != nil {
		r.Spelling = a.Spelling.pick(s, &Array{})
	}
	if a.Layout == List || a.Layout == Map {
		r.Off, s = pickElements(a.Off, s)
	}
	for _, c := range a.Children {
		r.Children = append(r.Children, c.pick(s, &Array{}))
	}
}

// pickElements returns the offsets of some lists, and the rows of their elements.
func pickElements(off []int32, s selection) (picked []int32, elements selection) {
	picked = pickOffsets(make([]int32, s.n+1), off, s)
	elements.n = int(picked[s.n])
	if s.rows != nil && elements.n < minRun*s.n {
		elements.rows = make([]int32, 0, elements.n)
		for _, row := range s.rows {
			for at := off[row]; at < off[row+1]; at++ {
				elements.rows = append(elements.rows, at)
			}
		}
		return picked, elements
	}
	for _, row := range s.rows {
		elements.runs = append(elements.runs, run{off[row], off[row+1]})
	}
	for _, x := range s.runs {
		elements.runs = append(elements.runs, run{off[x.lo], off[x.hi]})
	}
	return picked, elements
}

// sliceParts is pickParts for the rows from lo on.
func (r *Array) sliceParts(a *Array, lo int) {
	n := r.N
	if a.Spelling != nil {
		r.Spelling = a.Spelling.Slice(lo, n)
	}
	if a.Layout == List || a.Layout == Map {
		r.Off = sliceOffsets(a.Off, lo, n)
		lo, n = int(a.Off[lo]), int(r.Off[n])
	}
	r.Children = nil
	for _, c := range a.Children {
		r.Children = append(r.Children, c.Slice(lo, n))
	}
}
