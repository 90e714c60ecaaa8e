package eval

import (
	"math/bits"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// searchedPerRow is the number of a dictionary's strings that a textIs looks at for each row.
const searchedPerRow = 256

// textIs is column = constant for a STRING column, or <> if negate is set. At most one code has the
// constant, so it needs no value for each string of a dictionary.
type textIs struct {
	dictMask
	text string
	dict *column.Dict // the dictionary for which runs is set

	lengths []uint32
	equal   bitmap
}

// dictSearch is the search for one string in a dictionary, which all workers share.
type dictSearch struct {
	mu   sync.Mutex
	code int // the string's code, or how far the search has come
}

// advance looks at up to n further strings. Once it is done, code is that of text, or else d.Len().
func (s *dictSearch) advance(d *column.Dict, text string, n int) (code int, done bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	end := min(s.code+n, d.Len())
	s.code = d.Index(text, s.code, end)
	return s.code, s.code < end || s.code == d.Len()
}

// textMask returns the textIs for e, which depends only on the column of k, or else k.
func textMask(e plan.Expr, k *dictMask) mask {
	c, ok := e.(*plan.Call)
	if !ok || c.Func.Name != "=" && c.Func.Name != "<>" || plan.MayLose(c) {
		return k
	}
	_, plain := c.Args[0].(*plan.Column)
	text, ok := c.Args[1].(*plan.Const)
	if !plain || !ok || !text.Value.Valid {
		return k
	}
	k.negate = k.negate != (c.Func.Name == "<>")
	return &textIs{dictMask: *k, text: text.Value.Str}
}

func (k *textIs) ready(b *vector.Batch) bool {
	d := dictOf(b, k.node.col)
	if d == nil {
		_, _, _, stored := b.Array(k.node.col)
		return stored
	}
	if d == k.dict {
		return true
	}
	code, done := k.node.valuesOf(d, b).search.advance(d, k.text, searchedPerRow*b.Len())
	if !done {
		return false
	}
	equal := codeRun{uint32(code), uint32(code), min(d.Len()-code, 1)}
	k.runs[bit64(!k.negate)], k.runs[bit64(k.negate)] = equal, codeRun{count: 2} // the other codes are not consecutive
	k.dict = d
	return true
}

func (k *textIs) narrow(b *vector.Batch, m bitmap) {
	a, lo, sel, ok := b.Array(k.node.col)
	if !ok || a.Layout != column.Plain {
		k.dictMask.narrow(b, m)
		return
	}
	if sel == nil {
		k.narrowRange(a, lo, b.Len(), m)
		return
	}
	for i, row := range sel {
		row := lo + int(row)
		if a.IsNull(row) || k.isAt(a, row) == k.negate {
			m[i/64] &^= 1 << (i % 64)
		}
	}
}

func (k *textIs) isAt(a *column.Array, row int) bool {
	return string(a.Data[a.Off[row]:a.Off[row+1]]) == k.text
}

// narrowRange is narrow for n plain strings from lo on. It reads only those of the right length.
func (k *textIs) narrowRange(a *column.Array, lo, n int, m bitmap) {
	const minusOne = 1<<32 - 1
	k.lengths, k.equal = grow(k.lengths, n), append(k.equal[:0], m...)
	kernel.Affine32(k.lengths, a.Off[lo+1:][:n], 1, 0)
	kernel.AffineAdd32(k.lengths, a.Off[lo:][:n], minusOne, 0)
	kernel.Within(k.equal, k.lengths, uint32(len(k.text)), 0, true)
	for i, equal := range k.equal {
		for w := equal; w != 0 && k.text != ""; w &= w - 1 {
			if !k.isAt(a, lo+64*i+bits.TrailingZeros64(w)) {
				equal &^= w & -w
			}
		}
		m[i] &= equal ^ -bit64(k.negate)
	}
	if a.Valid != nil {
		m.andBits(a.Valid, lo, true)
	}
}
