package eval

import (
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// uuidMask compares a STRING column with constants, without making strings if a chunk has the bytes
// of UUIDs.
type uuidMask struct {
	mask  // the fallback for other chunks
	col   int
	texts []string // the constants, until a chunk needs their ids
	ids   [][kernel.UUIDBytes]byte
	set   kernel.UUIDSet // ids as a set, if there are several; made on first use
	sieve vector.Sieve   // of set
	keep  [3]bool        // the rows below the id, those that equal one, and those above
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
	if !isColumn || !known || len(texts[0]) != kernel.UUIDText {
		return k
	}
	for i := range keep {
		keep[i] = keep[i] != negate
	}
	return &uuidMask{mask: k, col: c.Index, texts: texts, keep: keep}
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

// hasIDs reports whether all constants are the usual texts of UUIDs. The first call parses them.
func (k *uuidMask) hasIDs() bool {
	if k.texts != nil {
		k.ids = make([][kernel.UUIDBytes]byte, len(k.texts))
		for i, text := range k.texts {
			if !kernel.ParseUUID(&k.ids[i], text) {
				k.ids = nil
				break
			}
		}
		k.texts = nil
	}
	return k.ids != nil
}

func (k *uuidMask) ready(b *vector.Batch) bool {
	_, _, _, ok := b.UUIDs(k.col)
	return ok && k.hasIDs() || k.mask.ready(b)
}

func (k *uuidMask) narrow(b *vector.Batch, m bitmap) {
	a, lo, sel, ok := b.UUIDs(k.col)
	if !ok || !k.hasIDs() {
		k.mask.narrow(b, m)
		return
	}
	if len(k.ids) > 1 {
		k.narrowToSet(m, a, lo, b.Len(), sel)
		return
	}
	only := kernel.WordsOfUUID(&k.ids[0])
	for i := range b.Len() {
		row := rowAt(lo, sel, i)
		words := kernel.WordsOfUUID(vector.UUIDAt(a, row))
		place := 1 + only.Below(words) - words.Below(only)
		m[i/64] &^= (bit64(!k.keep[place]) | bit64(a.IsNull(row))) << (i % 64)
	}
}

// narrowToSet is narrow for several ids and n rows. It looks up only rows that pass the sieve.
func (k *uuidMask) narrowToSet(m bitmap, a *column.Array, lo, n int, sel []int32) {
	if k.set.All == nil {
		k.set.Add(make([]uint32, len(k.ids)), k.ids, nil)
		k.sieve = vector.NewSieve(len(k.ids))
		for i := range k.ids {
			k.sieve.Add(vector.UUIDFingerprint(&k.ids[i]))
		}
	}
	var picked [64][kernel.UUIDBytes]byte
	all := vector.UUIDsOf(a)[lo:]
	for first := 0; first < n; first += 64 {
		ids := picked[:min(64, n-first)]
		if sel == nil {
			ids = all[first:][:len(ids)]
		} else {
			kernel.Gather(ids, all, sel[first:][:len(ids)])
		}
		found := k.sieve.PassingUUIDs(ids) & m[first/64]
		for rest := found; rest != 0; rest &= rest - 1 {
			i := bits.TrailingZeros64(rest)
			found &^= bit64(!k.set.Has(&ids[i])) << i
		}
		if !k.keep[1] {
			found = ^found
		}
		m[first/64] &= found
	}
	for i := 0; a.Valid != nil && i < n; i++ {
		m[i/64] &^= bit64(a.IsNull(rowAt(lo, sel, i))) << (i % 64)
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
