package eval

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// uuidMask compares a STRING column with constants, without making strings if a chunk has the bytes
// of UUIDs.
type uuidMask struct {
	mask // for other chunks
	col  int
	ids  []kernel.UUIDWords // sorted
	keep [3]bool            // the rows below the first id, those that equal one, and the others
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
	var ids []kernel.UUIDWords
	for _, text := range texts {
		var id [kernel.UUIDBytes]byte
		if !kernel.ParseUUID(&id, text) {
			return k
		}
		ids = append(ids, kernel.WordsOfUUID(&id))
	}
	slices.SortFunc(ids, kernel.UUIDWords.Compare)
	for i := range keep {
		keep[i] = keep[i] != negate
	}
	return &uuidMask{k, c.Index, ids, keep}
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
	for i := range b.Len() {
		row := lo + i
		if sel != nil {
			row = lo + int(sel[i])
		}
		id, at := kernel.WordsOfUUID(vector.UUIDAt(a, row)), 0
		for n := len(k.ids); n > 1; n -= n / 2 { // without branches, which would be mispredicted
			at += n / 2 * (1 - id.Below(k.ids[at+n/2]))
		}
		dropped := !k.keep[1+k.ids[at].Below(id)-id.Below(k.ids[at])]
		m[i/64] &^= (bit64(dropped) | bit64(a.IsNull(row))) << (i % 64)
	}
}
