package exec

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/engine/internal/vector"
)

// pack replaces leading keys with few values by one, whose words have theirs side by side. Rows
// that tie in a word cost a cache miss each for the next one.
func (c *comparer) pack(each forEach) error {
	if len(c.keys) < 2 || c.rows.n < vector.Size {
		return nil
	}
	var fields []packedKey
	for k, used := 0, 0; k < len(c.keys) && !c.text[k] && used < bits.Len(uint(c.rows.n))+4; k++ {
		f := c.packedKey(k)
		used += f.bits
		if used >= 64 {
			break
		}
		fields = append(fields, f)
	}
	n := len(fields)
	if n < 2 {
		return nil
	}
	err := each(len(c.rows.parts), func(p int) {
		all := c.words[0][p]
		for k, f := range fields {
			null := c.nullsOf(k, p)
			for i, w := range c.words[k][p] {
				if null != nil && null[i] {
					w = f.null
				}
				all[i] = all[i]*uint64(min(k, 1))<<(f.bits&63) | (w - f.least)
			}
		}
	})
	c.words[n-1], c.exact[n-1], c.packed = c.words[0], true, true
	c.keys, c.exact, c.words, c.vecs, c.text = c.keys[n-1:], c.exact[n-1:], c.words[n-1:], c.vecs[n-1:], c.text[n-1:]
	return err
}

// packedKey says how the words of a key become small numbers.
type packedKey struct {
	least, null uint64 // the words that stand for 0 and for NULL
	bits        int
}

func (c *comparer) packedKey(k int) packedKey {
	lo, hi := uint64(math.MaxUint64), uint64(0)
	for p, words := range c.words[k] {
		null := c.nullsOf(k, p)
		for i, w := range words {
			if null == nil || !null[i] {
				lo, hi = min(lo, w), max(hi, w)
			}
		}
	}
	switch {
	case lo > hi:
		return packedKey{}
	case c.exact[k] || hi-lo == math.MaxUint64:
		return packedKey{least: lo, bits: bits.Len64(hi - lo)}
	case c.keys[k].Desc:
		return packedKey{least: lo, null: hi + 1, bits: bits.Len64(hi - lo + 1)}
	}
	return packedKey{least: lo - 1, null: lo - 1, bits: bits.Len64(hi - lo + 1)}
}

// nullsOf returns the NULLs of a key in a part, or nil.
func (c *comparer) nullsOf(k, part int) []bool {
	if c.exact[k] {
		return nil
	}
	return c.vecs[k][part].Null
}
