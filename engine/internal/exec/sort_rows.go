package exec

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// sortStride is the difference between the row numbers of two batches.
const sortStride = vector.Size

// maxParts is the largest number of batches for which row numbers suffice.
const maxParts = 1 << 32 / sortStride

// placeOf returns the part of a row, and its index there.
func placeOf(e radix.Entry) (part, i int) {
	return int(uint32(e.Row) / sortStride), int(uint32(e.Row) % sortStride)
}

// sortedRows has the rows to sort, batch by batch. Row i of part p has the number p*sortStride+i.
type sortedRows struct {
	by    []plan.SortKey
	parts []sortPart
	n     int
	// keepsForms lets parts have own arrays in place of texts. pick does not take these.
	keepsForms bool

	mem     *Memory // pays for widened
	widened int64   // what the copies of columns take beyond their parts
}

// sortPart is a batch of rows. A column is a vector, or a window of the array of a chunk, which is
// not copied.
type sortPart struct {
	seq    uint64
	n, lo  int
	arrays []*column.Array // nil if the column is a vector
	vecs   []*vector.Vec
	own    []*column.Array // nested and UUID columns, cut to the part's rows; may be nil
	keys   []*vector.Vec   // nil if the key is a plain column
}

// add stores the rows of b. It returns the number of bytes that they take.
func (r *sortedRows) add(b *vector.Batch, keys []*vector.Vec) (bytes int64) {
	p := sortPart{seq: b.Seq, n: b.Len(), keys: keys, arrays: make([]*column.Array, b.Width())}
	for i := range p.arrays {
		a, lo, sel, stored := b.Array(i)
		if stored && sel == nil && !a.Reused {
			p.arrays[i], p.lo, bytes = a, lo, bytes+vector.KeptBytes(a, p.n)
		}
	}
	narrows := r.keepsForms && p.lo == 0 && p.n >= sortStride/8 // all windows begin at the same row
	for i := range p.arrays {
		if p.arrays[i] == nil && narrows {
			if p.arrays[i] = narrowCopy(b, i); p.arrays[i] != nil {
				bytes += p.arrays[i].Size() + arrayBytes
			}
		}
		if p.arrays[i] != nil {
			continue
		}
		if a := r.ownArray(b, i); a != nil {
			if p.own == nil {
				p.own = make([]*column.Array, b.Width())
			}
			p.own[i], bytes = a, bytes+a.Size()+a.Weight(0, a.N) // the weight is for the column
			continue
		}
		if p.vecs == nil {
			p.vecs = make([]*vector.Vec, b.Width())
		}
		p.vecs[i] = b.Take(i)
		bytes += vector.VecBytes + vecValueBytes*int64(p.n)
		if a, _, _, stored := b.Array(i); !stored || a.Transient { // the strings of a stored column belong to the chunk
			bytes += p.vecs[i].TextLen()
		}
	}
	for _, k := range keys {
		if k != nil {
			bytes += vecValueBytes*int64(p.n) + k.TextLen()
		}
	}
	r.parts = append(r.parts, p)
	r.n += p.n
	return bytes + 16*int64(p.n)
}

// vecValueBytes is the memory that a sort reserves for a value of a vector.
const vecValueBytes = 12

// arrayBytes is the memory of an array without its values.
const arrayBytes = int64(unsafe.Sizeof(column.Array{}))

// narrowCopy returns a copy of column i of b if that is an array of numbers or codes, which a
// vector would widen, and else nil.
func narrowCopy(b *vector.Batch, i int) *column.Array {
	a, lo, sel, ok := b.Array(i)
	if !ok || a.Valid != nil {
		return nil
	}
	if a.Layout == column.Plain || a.Layout == column.Bits {
		return nil
	}
	if sel != nil {
		a = a.Slice(lo, a.N-lo).Gather(sel)
	} else {
		a = a.Slice(lo, b.Len()).Owned()
	}
	a.Transient = true
	return a
}

// ownArray returns column i of b as a nested array or as UUIDs, or nil if the sort keeps its texts.
func (r *sortedRows) ownArray(b *vector.Batch, i int) *column.Array {
	if !r.keepsForms {
		return nil
	}
	if ids := b.DetachUUIDs(i); ids != nil {
		return ids
	}
	isKey := func(k plan.SortKey) bool { c, ok := k.Expr.(*plan.Column); return ok && c.Index == i }
	if !b.IsNested(i) || slices.ContainsFunc(r.by, isKey) {
		return nil
	}
	_, _, sel, _ := b.AnyArray(i)
	if v := b.Nested(i); v.Len() <= v.Nested.N && v.IsLight() {
		a := v.Compact()
		if len(sel) > 0 && int(sel[len(sel)-1]-sel[0]) == len(sel)-1 {
			a = a.Gather(vector.Range(0, a.N)) // a slice would keep the dropped rows alive
		}
		if a.Layout.IsNested() {
			return a
		}
	}
	return nil
}

// bytes returns roughly the memory of the rows, if all columns are vectors.
func (r *sortedRows) bytes() int64 {
	if len(r.parts) == 0 {
		return 0
	}
	n := int64(r.n) * int64(vecValueBytes*(len(r.parts[0].arrays)+len(r.by))+16)
	for _, p := range r.parts {
		for _, vecs := range [][]*vector.Vec{p.vecs, p.keys} {
			for _, v := range vecs {
				if v != nil {
					n += vector.VecBytes + v.TextLen()
				}
			}
		}
	}
	return n
}

// array returns the array that has column c of a part, or nil if that is a vector.
func (p *sortPart) array(c int) *column.Array {
	if p.own != nil && p.own[c] != nil {
		return p.own[c]
	}
	return p.arrays[c]
}

func (p *sortPart) typeOf(c int) column.Type {
	if a := p.array(c); a != nil {
		return a.Type
	}
	return p.vecs[c].Type
}

// column returns column c of a part.
func (p *sortPart) column(c int) *vector.Vec {
	if p.vecs != nil && p.vecs[c] != nil {
		return p.vecs[c]
	}
	v := &vector.Vec{}
	if p.own != nil && p.own[c] != nil {
		vector.Load(v, p.own[c].Texts(), 0, p.n, nil)
		return v
	}
	vector.Load(v, p.arrays[c], p.lo, p.n, nil)
	return v
}

// key returns sort key k of part p.
func (r *sortedRows) key(p, k int) *vector.Vec {
	if v := r.parts[p].keys[k]; v != nil {
		return v
	}
	return r.parts[p].column(r.by[k].Expr.(*plan.Column).Index)
}

// number puts the parts into the order of the input, so that equal rows keep their order.
func (r *sortedRows) number() error {
	if len(r.parts) > maxParts {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "ORDER BY cannot sort %d rows in %d batches at once", r.n, len(r.parts))
	}
	slices.SortStableFunc(r.parts, func(a, b sortPart) int {
		switch {
		case a.seq < b.seq:
			return -1
		case a.seq > b.seq:
			return 1
		}
		return 0
	})
	return nil
}

// pick returns only the rows in order. They stay in their parts, and in their old order.
func (r *sortedRows) pick(order []radix.Entry) sortedRows {
	rows := make([]uint32, len(order))
	for i, e := range order {
		rows[i] = uint32(e.Row)
	}
	slices.Sort(rows)
	out := sortedRows{by: r.by, n: len(rows)}
	for len(rows) > 0 {
		at := rows[0] / sortStride
		var sel []int32
		for len(rows) > 0 && rows[0]/sortStride == at {
			sel = append(sel, int32(rows[0]%sortStride))
			rows = rows[1:]
		}
		out.parts = append(out.parts, r.parts[at].pick(sel))
	}
	return out
}

func (p *sortPart) pick(sel []int32) sortPart {
	out := sortPart{seq: p.seq, n: len(sel), arrays: make([]*column.Array, len(p.arrays)),
		vecs: make([]*vector.Vec, len(p.arrays)), keys: make([]*vector.Vec, len(p.keys))}
	for i, a := range p.arrays {
		out.vecs[i] = &vector.Vec{}
		if a != nil && (!a.Transient || a.Layout != column.Plain) {
			vector.Load(out.vecs[i], a, p.lo, p.n, sel)
		} else if a != nil {
			var b vector.Batch // Take copies the chosen strings, so that a can be freed
			b.SetWindow([]*column.Array{a}, p.lo, p.n)
			b.Select(sel)
			out.vecs[i] = b.Take(0)
		} else {
			out.vecs[i] = p.vecs[i].Pick(sel)
		}
	}
	for i, k := range p.keys {
		if k != nil {
			out.keys[i] = k.Pick(sel)
		}
	}
	return out
}
