package parquet

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/engine/internal/vector"
)

// Typed is N values in one of the types of Arrow and Parquet. The members of a NULL are NULL, and
// it has no elements.
type Typed struct {
	N int
	// Vec has the NULLs, and the values unless the fields below have them. Times are INTs in their
	// unit. So are decimals, which must be up to a precision of 18.
	*vector.Vec
	// Words has UUIDs, intervals or decimals, as the 16 bytes that each has in Arrow. Intervals must
	// not be negative in Parquet.
	Words    [][2]uint64
	Offsets  []int32 // the start of each list or map in the child, from 0 to the child's N
	Children []Typed // the members of structs, the elements of lists, or the entries of maps
}

// Plain returns the values of a vector as they are.
func Plain(v *vector.Vec) Typed { return Typed{N: v.Len(), Vec: v} }

// entries has the levels on the way from a column to a leaf. There is an entry for each row of the
// current Typed, and one for each NULL or empty list further up.
type entries struct {
	defs     []uint8 // nil if all are def
	reps     []uint8 // nil outside of lists
	def, rep uint8   // the greatest levels so far
	inList   uint8   // the definition level from which an entry has a row
}

// shred adds values to the encoders of their leaves, and returns the encoders after these. at has
// the levels of their parent.
func shred(to []*encoder, typ arrow.DataType, t Typed, nullable bool, at entries) []*encoder {
	if nullable {
		at = at.optional(t.Null)
	}
	switch typ := typ.(type) {
	case arrow.ListLikeType:
		return shred(to, typ.Elem(), t.Children[0], typ.ID() == arrow.LIST, at.repeated(t.Offsets))
	case *arrow.StructType:
		for i, member := range t.Children {
			to = shred(to, typ.Field(i).Type, member, typ.Field(i).Nullable, at)
		}
		return to
	}
	to[0].add(t, at)
	return to[1:]
}

// optional returns the levels of rows of which some are null, which may be nil.
func (e entries) optional(null []bool) entries {
	parents, isNull := e.defs, vector.BoolBytes(null)
	e.def++
	switch {
	case parents != nil:
		e.defs = slices.Clone(parents)
		row := 0
		for i, def := range parents {
			if def == e.def-1 && (null == nil || !null[row]) {
				e.defs[i]++
			}
			row += int(one(def >= e.inList))
		}
	case bytes.IndexByte(isNull, 1) >= 0:
		e.defs = make([]uint8, len(isNull))
		for i, n := range isNull {
			e.defs[i] = e.def - n
		}
	}
	return e
}

// repeated returns the levels of the elements of lists.
func (e entries) repeated(offsets []int32) entries {
	rows := len(offsets) - 1
	parents, elements := max(rows, len(e.defs)), int(offsets[rows])
	r := entries{def: e.def + 1, rep: e.rep + 1, inList: e.def + 1}
	defs, reps := appendEqual(nil, r.def, parents+elements), appendEqual(nil, r.rep, parents+elements)
	n, row := 0, 0
	for i := range parents {
		def, length := e.def, 0
		reps[n] = 0
		if e.defs != nil {
			def = e.defs[i]
		}
		if e.reps != nil {
			reps[n] = e.reps[i]
		}
		if def >= e.inList {
			length, row = int(offsets[row+1]-offsets[row]), row+1
		}
		if length == 0 {
			defs[n], length = def, 1
		}
		n += length
	}
	r.reps = reps[:n]
	if n > elements {
		r.defs = defs[:n]
	}
	return r
}

// appendEqual appends a level n times.
func appendEqual(levels []uint8, level uint8, n int) []uint8 {
	at := len(levels)
	levels = resize(levels, at+n)
	for ; at < len(levels); at += 8 { // the last word may end in the padding
		binary.LittleEndian.PutUint64(levels[at:at+8], uint64(level)*0x0101010101010101)
	}
	return levels
}

// pageLevels has the levels of the n entries of a page that is written.
type pageLevels struct {
	n    int
	reps []uint8
	defs []uint8 // the entries after these have the greatest level
}

func (l *pageLevels) reset() { *l = pageLevels{reps: l.reps[:0], defs: l.defs[:0]} }

// add adds the entries for some rows of a leaf whose greatest definition level is def.
func (l *pageLevels) add(e entries, rows int, def uint8) {
	l.reps = append(l.reps, e.reps...)
	if e.defs != nil {
		l.defs = append(appendEqual(l.defs, def, l.n-len(l.defs)), e.defs...)
	}
	l.n += max(rows, len(e.defs))
}

// nulls returns the number of entries without a value.
func (l *pageLevels) nulls(def uint8) int { return len(l.defs) - bytes.Count(l.defs, []byte{def}) }

// appendTo appends the repetition and definition levels, each as one run after its length.
func (l *pageLevels) appendTo(b []byte, of *leaf) []byte {
	add := func(levels []uint8, greatest int) {
		b = append(b, 0, 0, 0, 0)
		at := len(b)
		if len(levels) == 0 {
			b = append(binary.AppendUvarint(b, uint64(l.n)<<1), uint8(greatest))
		} else {
			b = appendPacked(b, appendEqual(levels, uint8(greatest), l.n-len(levels)), bitsOf(greatest))
		}
		binary.LittleEndian.PutUint32(b[at-4:], uint32(len(b)-at))
	}
	if of.rep > 0 {
		add(l.reps, of.rep)
	}
	add(l.defs, of.def)
	return b
}
