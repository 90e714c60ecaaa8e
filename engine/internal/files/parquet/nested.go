package parquet

import (
	"context"
	"math"
	"math/bits"
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// maxText is the greatest length of the text of a column of a chunk.
const maxText = math.MaxInt32

var errRows = damaged("its columns have different rows")

// nestedReader makes the nested array of a column with groups or lists. Each leaf is decoded alone,
// and the levels of the last leaf in a group or list tell which rows that has.
type nestedReader struct {
	file    *File
	chunk   chunk
	scratch *scratch
	levels  levelRuns // the levels of the last leaf
	lost    loss.NonFinite
}

// levelRuns has the levels of all entries of a leaf in a chunk.
type levelRuns struct{ reps, defs []uint8 }

func (l *levelRuns) add(reps, defs []uint32) {
	n := len(l.defs)
	l.reps, l.defs = resize(l.reps, n+len(reps)), resize(l.defs, n+len(defs))
	kernel.Convert(l.reps[n:], reps)
	kernel.Convert(l.defs[n:], defs)
}

// slots says which entries of a leaf begin a row of a child: those with up to this repetition
// level, and at least this definition level. They are the levels of the innermost list around it.
type slots struct{ rep, def uint8 }

// nested returns the rows of p in a chunk: a nested array, or the texts of variants.
func (d *Decoder) nested(ctx context.Context, f *File, c chunk, p *part) (*column.Array, error) {
	r := nestedReader{file: f, chunk: c, scratch: d.scratch, levels: d.levelRuns}
	a, err := r.read(ctx, p, slots{})
	d.levelRuns, d.lost = r.levels, r.lost
	switch {
	case err != nil:
		return nil, err
	case a.N != c.n:
		return nil, errRows
	case a.Weight(0, a.N) > maxText:
		return nil, column.ErrTooMuchText
	}
	a.JSON = false
	return a, nil
}

func (r *nestedReader) read(ctx context.Context, p *part, in slots) (*column.Array, error) {
	switch {
	case p.variant != nil:
		return r.variants(ctx, p, in)
	case p.items != nil:
		return r.lists(ctx, p, in)
	case p.members != nil:
		return r.structs(ctx, p, in)
	}
	return r.values(ctx, p.node, in)
}

func (r *nestedReader) structs(ctx context.Context, p *part, in slots) (*column.Array, error) {
	var names []string
	var members []*column.Array
	for _, m := range p.members {
		a, err := r.read(ctx, m, in)
		if err != nil {
			return nil, err
		}
		names, members = append(names, m.name), append(members, a)
		if a.N != members[0].N {
			return nil, errRows
		}
	}
	n := members[0].N
	valid := r.validity(n, p, in)
	if p.wanted != nil {
		names, members = p.wantedArrays(members, valid)
	}
	return checkNulls(column.NewStruct(n, valid, names, members))
}

// validity returns which of the n rows of p are not NULL, or nil if all are.
func (r *nestedReader) validity(n int, p *part, in slots) []byte {
	present := uint8(p.present)
	if len(r.levels.defs) == 0 {
		return nil
	}
	if least, _ := kernel.MinMax(r.levels.defs); least >= present {
		return nil
	}
	valid, row := make([]byte, n/8+1), uint(0)
	for i, def := range r.levels.defs {
		isSlot := one(r.levels.reps[i] <= in.rep) & one(def >= in.def)
		valid[row>>3] |= uint8(isSlot&one(def >= present)) << (row & 7)
		row += uint(isSlot)
	}
	return valid[:(n+7)/8]
}

func (r *nestedReader) lists(ctx context.Context, p *part, in slots) (_ *column.Array, err error) {
	items := slots{uint8(p.items.rep), uint8(p.items.def)}
	var keys *column.Array
	if p.key != nil {
		if keys, err = r.read(ctx, p.key, items); err != nil {
			return nil, err
		}
	}
	elements, err := r.read(ctx, p.elem, items)
	if err != nil {
		return nil, err
	}
	off, rows, n := make([]int32, min(len(r.levels.defs), r.mostRows(in))+2), uint32(0), uint32(0)
	for i, def := range r.levels.defs { // branches would often be mispredicted
		rep := r.levels.reps[i]
		off[rows] = int32(n)
		rows += one(rep <= in.rep) & one(def >= in.def)
		n += one(rep <= items.rep) & one(def >= items.def)
	}
	off = off[:rows+1]
	off[rows] = int32(n)
	if int(n) != elements.N || off[0] != 0 || keys != nil && keys.N != elements.N {
		return nil, errRows
	}
	if keys == nil {
		return checkNulls(column.NewList(off, r.validity(int(rows), p, in), elements))
	}
	return checkNulls(column.NewMap(off, r.validity(int(rows), p, in), nested.AsKeys(keys), elements))
}

// checkNulls returns a, or an error if a NULL in it has elements or members.
func checkNulls(a *column.Array) (*column.Array, error) {
	for i, valid := range a.Valid {
		for nulls := ^valid; nulls != 0; nulls &= nulls - 1 {
			row := 8*i + bits.TrailingZeros8(nulls)
			switch {
			case row >= a.N:
			case a.Layout != column.Struct && a.Off[row] != a.Off[row+1],
				a.Layout == column.Struct && slices.ContainsFunc(a.Children, func(c *column.Array) bool { return !c.IsNull(row) }):
				return nil, errRows
			}
		}
	}
	return a, nil
}

// mostRows returns a limit for the number of slots.
func (r *nestedReader) mostRows(in slots) int {
	if in.rep == 0 {
		return r.chunk.n
	}
	return len(r.levels.defs)
}

// values returns a row of a leaf for each of its slots, and notes its levels.
func (r *nestedReader) values(ctx context.Context, leaf *node, in slots) (*column.Array, error) {
	if unit := leaf.storedUnit(); unit != 0 && leaf.kind == int64s { // dates are better off with a dictionary
		numbers := new(*leaf)
		numbers.numbers = unit
		a, err := r.decode(ctx, numbers, in)
		if err != nil || a.N == 0 {
			return a, err
		}
		if a = typetext.TimeArray(a, unit); a != nil && !a.AllNull() {
			return a, nil
		}
	}
	return r.decode(ctx, leaf, in)
}

// decode is values, but the type of leaf decides whether times are strings or INTs.
func (r *nestedReader) decode(ctx context.Context, leaf *node, in slots) (*column.Array, error) {
	d := NewDecoder()
	defer d.Close()
	d.scratch = r.scratch
	defer func() { d.scratch = nil }()
	n := new(*leaf)
	n.access = access{take: each}
	d.reset()
	d.begin(place{}, n)
	d.open(r.file, n, r.chunk.group)
	r.levels = levelRuns{r.levels.reps[:0], r.levels.defs[:0]}
	err := d.pages(ctx, r.chunk.lo, r.chunk.lo+r.chunk.n, func(h pageHeader, data []byte, reps, defs []uint32, skip int) error {
		r.levels.add(reps, defs)
		if len(r.levels.defs) > maxText/8 {
			return column.ErrTooMuchText
		}
		return d.addSlots(h, data, defs, skip, uint32(in.def))
	})
	if err != nil {
		return nil, err
	}
	if d.n == 0 {
		return column.NewNulls(0), nil
	}
	d.dropDefsUnlessNull()
	d.lost = r.lost
	a := d.ownArray()
	r.lost = d.lost
	a.JSON = a.Type == column.String && (n.mayBeWide() || n.logical == jsonType && isJSON(a))
	if n.leafType().Sub == sqltype.Blob && !isText(a) {
		var bytes vector.Vec
		vector.Load(&bytes, a, 0, a.N, nil)
		return nested.BlobChild(&bytes), nil
	}
	return a, nil
}

// ownArray returns the rows of d in memory that d does not use again.
func (d *Decoder) ownArray() *column.Array {
	a := d.array(false)
	if a.Type != column.Int || a.Size() < 6*int64(cap(d.narrow)) { // less than 3/4 of it is used
		return a.Owned()
	}
	a.Valid, a.Reused, d.narrow = slices.Clone(a.Valid), false, nil
	return a
}

// isJSON reports whether all strings of a are valid JSON. Otherwise they are read as strings.
func isJSON(a *column.Array) bool {
	for row := range a.N {
		if v := a.Value(row); v.Valid && !jsontext.Valid(v.Str) {
			return false
		}
	}
	return true
}

// isText reports whether all strings of a are their own sqltype.BlobText.
func isText(a *column.Array) bool {
	text := a.Data
	if a.Dict != nil {
		_, text = a.Dict.Text()
	}
	return !slices.ContainsFunc(text, func(c byte) bool { return c >= utf8.RuneSelf || c == '\\' })
}

// addSlots collects a row for each entry of a page that has at least a definition level.
func (d *Decoder) addSlots(h pageHeader, data []byte, defs []uint32, skip int, least uint32) error {
	n, most := len(d.defs), uint32(d.node.def)
	d.defs = resize(d.defs, n+len(defs)+1)
	out := d.defs
	for _, def := range defs {
		out[n] = one(def == most)
		n += int(one(def >= least))
	}
	values := int(kernel.Sum(out[d.n:n]))
	d.defs, d.n = d.defs[:n], n
	if values == 0 {
		return nil
	}
	if !h.encoding.coded() {
		d.expand()
	}
	err := d.values(h, data, skip, values, nil)
	if err == nil && !h.encoding.coded() {
		d.addValues(false)
	}
	return err
}

func (d *Decoder) dropDefsUnlessNull() {
	if int(kernel.Sum(d.defs)) == len(d.defs) {
		d.defs = d.defs[:0]
	}
}
