package eval

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// uuidMask compares a STRING column with constants, without making strings if a chunk has the bytes
// of UUIDs.
type uuidMask struct {
	mask // the fallback for other chunks
	col  int
	ids  [][kernel.UUIDBytes]byte
	set  kernel.UUIDSet // ids as a set, if there are several; made on first use
	keep [3]bool        // the rows below the id, those that equal one, and those above
}

var keptByComparison = map[string][3]bool{
	"<": {true, false, false}, "<=": {true, true, false}, "=": {false, true, false},
	">": {false, false, true}, ">=": {false, true, true}, "<>": {true, false, true},
}

// withUUIDs returns the uuidMask of e if e compares a column with UUIDs, and else its mask k.
func withUUIDs(e plan.Expr, negate bool, k mask) mask {
	x, op, texts := comparedTexts(e)
	c, isColumn := x.(*plan.Column)
	keep, known := keptByComparison[op]
	if !isColumn || !known {
		return k
	}
	var ids [][kernel.UUIDBytes]byte
	for _, text := range texts {
		var id [kernel.UUIDBytes]byte
		if !kernel.ParseUUID(&id, text) {
			return k
		}
		ids = append(ids, id)
	}
	for i := range keep {
		keep[i] = keep[i] != negate
	}
	return &uuidMask{mask: k, col: c.Index, ids: ids, keep: keep}
}

// comparedTexts returns the parts of x op constant, or of x IN (constants) with the op "=".
func comparedTexts(e plan.Expr) (x plan.Expr, op string, texts []string) {
	if in, ok := e.(*plan.In); ok && !in.HasNull && len(in.List) > 0 {
		for _, v := range in.List {
			texts = append(texts, v.Str)
		}
		return in.X, "=", texts
	}
	if c, ok := e.(*plan.Call); ok && isPlainComparison(c) && !plan.MayLose(c) {
		if k, ok := c.Args[1].(*plan.Const); ok && k.Value.Valid {
			return c.Args[0], c.Func.Name, []string{k.Value.Str}
		}
	}
	return nil, "", nil
}

func (k *uuidMask) ready(b *vector.Batch) bool {
	_, _, _, ok := b.UUIDs(k.col)
	return ok || k.mask.ready(b)
}

func (k *uuidMask) narrow(b *vector.Batch, m bitmap) {
	a, lo, sel, ok := b.UUIDs(k.col)
	if !ok {
		k.mask.narrow(b, m)
		return
	}
	if len(k.ids) > 1 && k.set.All == nil {
		k.set.Grow(min(16*len(k.ids), 1<<15)) // most rows then find an empty slot
		k.set.Add(make([]uint32, len(k.ids)), k.ids, nil)
	}
	only := kernel.WordsOfUUID(&k.ids[0])
	for i := range b.Len() {
		row, place := rowAt(lo, sel, i), 0
		id := vector.UUIDAt(a, row)
		if len(k.ids) > 1 {
			place = int(bit64(k.set.Has(id)))
		} else {
			words := kernel.WordsOfUUID(id)
			place = 1 + only.Below(words) - words.Below(only)
		}
		m[i/64] &^= (bit64(!k.keep[place]) | bit64(a.IsNull(row))) << (i % 64)
	}
}

// rowAt returns the row of an array for row i of a batch.
func rowAt(lo int, sel []int32, i int) int {
	if sel != nil {
		i = int(sel[i])
	}
	return lo + i
}

// hasUUIDs reports whether both columns have the bytes of UUIDs.
func (t *stringPair) hasUUIDs(b *vector.Batch) bool {
	_, _, _, x := b.UUIDs(t.x)
	_, _, _, y := b.UUIDs(t.y)
	return x && y
}

// narrowUUIDs is narrow for these.
func (t *stringPair) narrowUUIDs(b *vector.Batch, m bitmap) {
	x, xLo, xSel, _ := b.UUIDs(t.x)
	y, yLo, ySel, _ := b.UUIDs(t.y)
	xs, ys, drop := vector.UUIDsOf(x), vector.UUIDsOf(y), [3]uint64{^t.less & 1, ^t.equal & 1, ^t.more & 1}
	for i := range b.Len() {
		xRow, yRow := rowAt(xLo, xSel, i), rowAt(yLo, ySel, i)
		p, q := kernel.WordsOfUUID(&xs[xRow]), kernel.WordsOfUUID(&ys[yRow])
		m[i/64] &^= (drop[1+q.Below(p)-p.Below(q)] | bit64(x.IsNull(xRow) || y.IsNull(yRow))) << (i % 64)
	}
}
