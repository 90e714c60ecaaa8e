package column

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/times"
)

// The frame of a nested array has only one form, which counts as packed. Its payload is a sequence
// of frames, each at a multiple of 64 bytes: a description, and then the packed arrays and
// dictionaries of all nodes. So some rows are read as from any paged frame. The description has the
// unpacked size and the root. A node is, with varints for numbers:
//
//	its nodeKind, its rows, and the flags JSON, NULLs, dictionary and spelling
//	List, Map: its children; frames with the validity, if it has NULLs, and with the offsets
//	Struct: the number of members, and the name and node of each; a frame with the validity
//	Decimals: a byte each for the scale and the form of the text, and then as a Struct
//	values: a frame with the array, and one with its dictionary
//	singles: the digits after the point, or allBits; a frame with integers
//	the node of its Spelling
type nodeKind byte

const (
	valuesNode  nodeKind = iota
	nullsNode            // only NULLs
	singlesNode          // FLOATs that 32 bits hold
	leafNode
	listNode
	structNode
	mapNode
	decimalsNode
	nodeKinds
)

const (
	maxNestedDepth = 256
	maxElements    = math.MaxInt32 - 1
	allBits        = len(powersOfTen) // the integers of a singlesNode are the bits of the floats
)

var nodeOfLayout = map[Layout]nodeKind{
	List: listNode, Struct: structNode, Map: mapNode, Leaf: leafNode, Decimals: decimalsNode,
}

// IsNestedFrame reports whether a frame is that of a nested array. It does not check the frame.
func IsNestedFrame(frame []byte) bool {
	return len(frame) >= FrameHeader && versionOf(frame) == nestedVersion && Kind(frame[6]) == KindArray
}

// nestedWriter collects the two parts of the payload.
type nestedWriter struct {
	description, frames []byte
	err                 error
}

func (a *Array) appendNested(dst []byte) ([]byte, error) {
	w := &nestedWriter{description: binary.AppendUvarint(nil, uint64(a.Size()))}
	w.node(a)
	if w.err != nil {
		return nil, w.err
	}
	dst, at := beginFrame(slices.Grow(dst, len(w.description)+len(w.frames)+3*FrameHeader))
	dst = append(padFrame(AppendFrame(dst, KindValue, w.description), at), w.frames...)
	endFrameOf(dst[at:], KindArray, nestedVersion)
	return dst, nil
}

// padFrame appends zeros until the bytes from at on are a multiple of 64.
func padFrame(b []byte, at int) []byte { return append(b, make([]byte, (at-len(b))&63)...) }

func (w *nestedWriter) node(a *Array) {
	kind, digits := nodeOfLayout[a.Layout], 0
	if kind == valuesNode && a.AllNull() {
		kind = nullsNode
	} else if a.Layout == Float64 && digitsOf(a.F64) < 0 && areSingles(a.F64) {
		kind, digits = singlesNode, digitsOfSingles(a.F64)
	}
	hasDict := kind == valuesNode && a.Dict != nil
	w.description = binary.AppendUvarint(append(w.description, byte(kind)), uint64(a.N))
	for _, flag := range []bool{a.JSON, a.Valid != nil, hasDict, a.Spelling != nil} {
		w.description = codec.AppendFlag(w.description, flag)
	}
	if a.Layout.IsNested() && a.Valid != nil {
		w.array(&Array{Type: Bool, Layout: Bits, N: a.N, Bits: a.Valid})
	}
	switch kind {
	case valuesNode:
		w.array(a)
	case singlesNode:
		w.description = append(w.description, byte(digits))
		w.array(singlesAsInts(a, digits))
	case listNode, mapNode:
		w.array(&Array{Type: Int, Layout: Int32, N: a.N + 1, I32: a.Off})
	case structNode:
		w.description = binary.AppendUvarint(w.description, uint64(len(a.Names)))
	case decimalsNode:
		w.description = append(w.description, a.Scale, a.textForm(), byte(len(a.Children)))
	}
	if hasDict && w.err == nil {
		w.frames, w.err = a.Dict.AppendPaged(w.frames)
		w.frames = padFrame(w.frames, 0)
	}
	for k, c := range a.Children {
		if kind == structNode || kind == decimalsNode {
			w.description = codec.AppendText(w.description, a.Names[k])
		}
		w.node(c)
	}
	if a.Spelling != nil {
		w.node(a.Spelling)
	}
}

func (w *nestedWriter) array(a *Array) {
	if w.err != nil {
		return
	}
	w.frames, w.err = new(Packer).appendFlat(w.frames, a, maxElements)
	w.frames = padFrame(w.frames, 0)
}

func areSingles(v []float64) bool {
	return !slices.ContainsFunc(v, func(x float64) bool { return float64(float32(x)) != x })
}

// single returns the float of 32 bits that is nearest to n / scale.
func single(n int32, scale float64) float64 { return float64(float32(float64(n) / scale)) }

// digitsOfSingles returns the fewest digits after the point with which single gives all of v, or
// allBits.
func digitsOfSingles(v []float64) int {
	return slices.IndexFunc(append(powersOfTen[:], 0), func(scale float64) bool {
		return scale == 0 || !slices.ContainsFunc(v, func(x float64) bool {
			n := math.RoundToEven(x * scale)
			return !(math.Abs(n) < 1<<27) || math.Float64bits(single(int32(n), scale)) != math.Float64bits(x)
		})
	})
}

func singlesAsInts(a *Array, digits int) *Array {
	r := &Array{Type: Int, Layout: Int32, N: a.N, Valid: a.Valid, I32: make([]int32, a.N)}
	r.Stats = r.sliceStats(Stats{})
	for i, x := range a.F64 {
		if digits == allBits {
			r.I32[i] = int32(math.Float32bits(float32(x)))
		} else {
			r.I32[i] = int32(math.RoundToEven(x * powersOfTen[digits]))
		}
	}
	return r
}

// singlesOfInts is the inverse of singlesAsInts.
func singlesOfInts(a *Array, digits int) *Array {
	floats := MakeHuge[float64](a.N)
	if digits == allBits {
		for i, n := range a.I32 {
			floats[i] = float64(math.Float32frombits(uint32(n)))
		}
	} else {
		for i, n := range a.I32 {
			floats[i] = single(n, powersOfTen[digits])
		}
	}
	r := &Array{Type: Float, Layout: Float64, N: a.N, Valid: a.Valid, F64: floats}
	r.Stats = r.sliceStats(Stats{Min: Null(Float), Max: Null(Float)})
	return r
}

// nestedReader reads what a nestedWriter wrote. After an error it returns any arrays.
type nestedReader struct {
	codec.Reader // reads the description
	frames       []byte
}

// openNested returns a reader at the start of the description. It checks only that.
func openNested(frame []byte) *nestedReader {
	r := &nestedReader{frames: frame[FrameHeader:]}
	if description, err := ReadFrame(r.frame(), KindValue); err != nil {
		r.Fail(err)
	} else {
		r.B = description
	}
	return r
}

// readNested returns the given rows of a nested array, which ascend, or all if rows is nil.
func readNested(frame []byte, rows []int32) (*Array, error) {
	if rows == nil {
		if _, err := ReadFrame(frame, KindArray); err != nil {
			return nil, err
		}
	}
	distinct := slices.Compact(slices.Clone(rows))
	r := openNested(frame)
	r.Size()
	a := r.node(-1, distinct, maxNestedDepth)
	if r.Err == nil && !a.Layout.IsNested() {
		r.Failf("the root has no children")
	}
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("read array: %w", corrupt(err))
	}
	if len(distinct) < len(rows) {
		repeated := make([]int32, len(rows))
		for i, row := range rows {
			at, _ := slices.BinarySearch(distinct, row)
			repeated[i] = int32(at)
		}
		a = a.Gather(repeated)
	}
	return a, nil
}

// frame returns the next frame.
func (r *nestedReader) frame() []byte {
	frame, whole := FirstFrame(r.frames)
	if !whole {
		r.Failf("a frame is missing")
	}
	r.frames = r.frames[min((len(frame)+63)&^63, len(r.frames)):]
	return frame[:len(frame):len(frame)]
}

// array returns the given rows of the next frame, which must have n.
func (r *nestedReader) array(n int, rows []int32) *Array {
	frame := r.frame()
	if r.Err != nil || IsNestedFrame(frame) {
		r.Failf("a nested frame within another")
		return NewNulls(0)
	}
	picks := rows
	if !IsPacked(frame) {
		picks = nil
	}
	a, err := new(Unpacker).Array(frame, picks)
	switch {
	case err != nil:
		r.Fail(err)
		return NewNulls(0)
	case picks == nil && a.N != n:
		r.Failf("%d values in place of %d", a.N, n)
	case picks == nil && rows != nil:
		a = a.Gather(rows)
	}
	a.Transient = true
	return a
}

// node reads the given rows of a node, which must have want rows unless that is negative.
func (r *nestedReader) node(want int, rows []int32, depth int) *Array {
	kind, n := nodeKind(r.Count(int(nodeKinds)-1)), r.Count(maxElements)
	isJSON, hasNulls, hasDict, hasSpelling := r.Flag(), r.Flag(), r.Flag(), r.Flag()
	if want >= 0 && n != want || depth == 0 || len(rows) > 0 && int(rows[len(rows)-1]) >= n {
		r.Failf("a node with %d rows, at depth %d", n, maxNestedDepth-depth)
	}
	if r.Err != nil {
		return NewNulls(0)
	}
	picked := n
	if rows != nil {
		picked = len(rows)
	}
	var valid []byte
	if hasNulls && kind >= listNode {
		if valid = r.array(n, rows).Bits; len(valid) < (picked+7)/8 {
			r.Failf("no validity")
			return NewNulls(0)
		}
	}
	var a *Array
	switch kind {
	case valuesNode:
		a = r.values(n, rows, hasDict)
	case nullsNode:
		a = NewNulls(picked)
	case singlesNode:
		digits := r.Count(allBits)
		if a = r.array(n, rows); a.Layout != Int32 {
			r.Failf("floats without their integers")
			return a
		}
		a = singlesOfInts(a, digits)
	case leafNode:
		a = &Array{Layout: Leaf, N: picked}
	case structNode:
		a = r.members(NewStruct(picked, valid, nil, nil), n, rows, depth)
	case decimalsNode:
		a = (&Array{Layout: Decimals, N: picked, Scale: r.Byte()}).nestedWith(valid)
		form := r.Byte()
		a.Lengths, a.Padded = times.LengthScale(int64(form)), form == paddedForm
		if !r.members(a, n, rows, depth).hasNumberChildren() {
			r.Failf("decimals without their numbers")
		}
	default:
		a = r.lists(kind, n, rows, valid, depth)
	}
	a.JSON = isJSON && a.hasStrings()
	if hasSpelling {
		if a.Spelling = r.node(n, rows, depth-1); !a.Spelling.hasStrings() {
			a.Spelling = nil
		}
	}
	return a
}

// members reads the names and the children of a, and returns it.
func (r *nestedReader) members(a *Array, n int, rows []int32, depth int) *Array {
	for left := r.Count(len(r.B)); left > 0 && r.Err == nil; left-- {
		a.Names, a.Children = append(a.Names, r.Text()), append(a.Children, r.node(n, rows, depth-1))
	}
	return a
}

func (a *Array) hasStrings() bool { return a.Layout >= Code8 && a.Layout <= Plain }

func (r *nestedReader) values(n int, rows []int32, hasDict bool) *Array {
	a := r.array(n, rows)
	var d *Dict
	var err error
	if hasDict {
		frame := r.frame()
		if rows != nil && a.N > 0 && r.Err == nil && a.hasStrings() && a.Layout != Plain {
			if own, err := new(Unpacker).LookUp(a, frame); own != nil && err == nil {
				return own
			}
		}
		d, err = ReadDict(frame)
	}
	if err == nil {
		err = a.SetDict(d)
	}
	if err != nil {
		r.Fail(err)
	}
	return a
}

// lists reads the rest of a listNode or a mapNode.
func (r *nestedReader) lists(kind nodeKind, n int, rows []int32, valid []byte, depth int) *Array {
	off := r.array(n+1, nil).I32
	if r.Err != nil || len(off) != n+1 || off[0] != 0 || !kernel.Ascending(off) {
		r.Failf("offsets do not ascend")
		return NewNulls(0)
	}
	all := int(off[n])
	if rows != nil {
		lists := rows
		picked := pickOffsets(make([]int32, len(lists)+1), off, selection{n: len(lists), rows: lists})
		rows = make([]int32, 0, picked[len(lists)])
		for _, list := range lists {
			for at := off[list]; at < off[list+1]; at++ {
				rows = append(rows, at)
			}
		}
		off = picked
	}
	first := r.node(all, rows, depth-1)
	if kind == listNode {
		return NewList(off, valid, first)
	}
	if first.N > 0 && (!first.hasStrings() || first.Valid != nil) {
		r.Failf("keys that are no strings")
	}
	return NewMap(off, valid, first, r.node(all, rows, depth-1))
}
