package key

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Layout says how the keys of rows become indexes or words.
type Layout struct {
	Comps []Component
	Dense bool
	Slots int // dense: the indexes are less than this, unless the layout is open
	Words int // packed: words of a key, at least 1
}

// Slots returns the number of keys that comps can tell apart, or 0 if there are 2^64 or more. If
// guessed is true, there may be other keys.
func Slots(comps []Component) (n uint64, guessed bool) {
	n = 1
	for i := range comps {
		hi, lo := bits.Mul64(n, comps[i].codes())
		if hi != 0 {
			lo = 0
		}
		n, guessed = lo, guessed || comps[i].guessed
	}
	return n, guessed
}

// DenseLayout returns the layout in which the codes of a key make an index. Slots(comps) must be
// less than 2^32, and not 0.
func DenseLayout(comps []Component) *Layout {
	l := &Layout{Comps: slices.Clone(comps), Dense: true}
	mult := uint32(1)
	for i := len(l.Comps) - 1; i >= 0; i-- {
		c := &l.Comps[i]
		c.mult = mult
		mult *= uint32(c.codes())
	}
	l.Slots = int(mult)
	return l
}

// OpenLayout returns the dense layout of c, a STRING. Beyond its Slots for the codes of the base
// dictionary, it takes other strings as they are interned, up to limit in all.
func OpenLayout(c Component, limit int) *Layout {
	c.span = max(1, uint64(c.ids.codes))
	l := DenseLayout([]Component{c})
	l.Comps[0].span = max(c.span, uint64(limit))
	return l
}

// Open reports whether l is dense, and may have indexes beyond Slots.
func (l *Layout) Open() bool {
	return l.Dense && len(l.Comps) == 1 && l.Comps[0].codes() > uint64(l.Slots)
}

// LastCodes returns how many adjacent slots of l, a dense layout, differ only in their last key,
// and whether the first of them is for NULL.
func (l *Layout) LastCodes() (codes int, nullable bool) {
	c := &l.Comps[len(l.Comps)-1]
	return int(c.codes()), c.nullable
}

// PackedLayout returns the layout in which the codes of a key are side by side, in one or more
// words.
func PackedLayout(comps []Component) *Layout {
	l := &Layout{Comps: slices.Clone(comps)}
	l.pack()
	l.widen()
	return l
}

// AnyLayout returns a packed layout that takes every key.
func AnyLayout(comps []Component) *Layout {
	l := &Layout{Comps: slices.Clone(comps)}
	for i := range l.Comps {
		c := &l.Comps[i]
		c.guessed, c.nullable, c.wide = false, true, false
		switch c.typ {
		case column.Int:
			c.lo, c.span = math.MinInt64, 0
		case column.String:
			c.span = maxStringID
		}
	}
	l.pack()
	return l
}

// widen gives the free bits of each word to its guessed ranges, and to its STRINGs, for strings
// that their base dictionaries lack. l must be packed.
func (l *Layout) widen() {
	open := func(c *Component) bool {
		return c.guessed && c.span != 0 || c.typ == column.String && !c.ids.complete && c.span < maxStringID
	}
	wider := Layout{Comps: slices.Clone(l.Comps)}
	for i := range wider.Comps {
		c := &wider.Comps[i]
		if !open(c) {
			continue
		}
		free, takers := uint(64), uint(0)
		for k := range l.Comps {
			o := &l.Comps[k]
			if o.split && o.nullWord == c.word {
				free--
			}
			if o.word != c.word {
				continue
			}
			free -= o.bits
			if open(o) {
				takers++
			}
		}
		switch w := c.bits + free/takers; {
		case w == c.bits:
		case c.typ == column.String:
			c.span = min(maxStringID, uint64(1)<<w-1)
		case w == 64:
			c.lo, c.span = math.MinInt64, 0
			if c.nullable { // one value has no code, and goes to the second table
				c.lo, c.span = math.MinInt64+1, math.MaxUint64
			}
		default:
			c.grow(1<<w - 1)
		}
	}
	wider.pack()
	if wider.Words == l.Words {
		*l = wider
	}
}

// pack places the codes in words, the widest first.
func (l *Layout) pack() {
	var free []uint // free bits of each word
	place := func(width uint) (word int, shift uint) {
		if width == 0 { // the code of a single value is 0 and changes no word
			return 0, 0
		}
		for w := range free {
			if free[w] >= width {
				free[w] -= width
				return w, 64 - free[w] - width
			}
		}
		free = append(free, 64-width)
		return len(free) - 1, 0
	}
	order := plan.Identity(len(l.Comps))
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(l.Comps[b].width(), l.Comps[a].width()) })
	for _, i := range order {
		c := &l.Comps[i]
		c.bits = c.width()
		c.split = c.typ == column.Int && c.span == 0 && c.nullable
		c.word, c.shift = place(c.bits)
		if c.wide {
			place(64) // the next word
		}
		if c.split {
			c.nullWord, c.nullShift = place(1)
		}
	}
	l.Words = max(1, len(free))
}
