package jsontext

import (
	"math"
	"math/bits"
	"slices"
)

// PathSet searches a text for several paths at once. The zero value has none.
type PathSet struct {
	root  branch
	count int
}

// branch is the last step of a beginning that some paths share.
type branch struct {
	Step
	path     int // the number of the path that ends here, or -1
	branches []*branch
}

// Found is the result of Path.Search. Part is "" if there is none.
type Found struct {
	Part   string
	Broken bool
}

// maxPaths is the size of a PathSet, so that a word has a bit for each branch of a value.
const maxPaths = 64

// Len returns the number of paths.
func (ps *PathSet) Len() int { return ps.count }

// Add adds p unless the set has it, and returns its number. It returns -1 if the set is full, or if
// p is empty or counts from the end of an array.
func (ps *PathSet) Add(p Path) int {
	if len(p) == 0 || slices.ContainsFunc(p, func(s Step) bool { return s.Index < 0 }) {
		return -1
	}
	b := &ps.root
	for _, step := range p {
		i := slices.IndexFunc(b.branches, func(next *branch) bool { return next.Step == step })
		if i < 0 {
			if ps.count == maxPaths {
				return -1
			}
			i = len(b.branches)
			b.branches = append(b.branches, &branch{Step: step, path: -1})
		}
		b = b.branches[i]
	}
	if b.path < 0 && ps.count < maxPaths {
		b.path = ps.count
		ps.count++
	}
	return b.path
}

// Search sets found to the result for each path, by its number.
func (ps *PathSet) Search(found []Found, s string) {
	s = Trim(s)
	c := NewCursor(s)
	if missing := ps.root.search(found, &c); missing != 0 {
		ps.root.miss(found, missing, c.broken(s))
	}
}

// search reads members until it has seen all branches. It returns a bit for each that it has not.
func (b *branch) search(found []Found, c *Cursor) (missing uint64) {
	missing = 1<<len(b.branches) - 1
	for index := int64(0); missing != 0; index++ {
		key, rest := c.nextKey()
		if rest == "" {
			break
		}
		var n int
		bit := b.choose(missing, c.object, c.name(key), index)
		if bit == 0 {
			n = end(rest)
		} else {
			n = b.branches[bits.TrailingZeros64(bit)].enter(found, rest)
		}
		if n < 0 {
			break
		}
		missing &^= bit
		c.pass(rest, n)
	}
	return missing
}

// choose returns the bit of the branch that leads to a member, if it is among some, and otherwise
// 0.
func (b *branch) choose(among uint64, object bool, name string, index int64) uint64 {
	for ; among != 0; among &= among - 1 {
		next := b.branches[bits.TrailingZeros64(among)]
		if next.Array && !object && next.Index == index || !next.Array && object && next.Key == name {
			return among & -among
		}
	}
	return 0
}

// enter sets the results of the paths through b from the value at the start of s, and returns
// end(s). It reads each byte once.
func (b *branch) enter(found []Found, s string) (n int) {
	var c Cursor
	missing := uint64(1)<<len(b.branches) - 1
	if missing != 0 && kinds[s[0]] == opening {
		c = NewCursor(s)
		missing = b.search(found, &c)
		at := len(s) - len(c.rest)
		n = bracketEnd(s, max(at, 1))
		c.rest = s[at:max(at, n)]
	} else {
		n = end(s)
	}
	if n >= 0 && b.path >= 0 {
		found[b.path] = Found{Part: s[:n]}
	}
	if n >= 0 && missing != 0 {
		b.miss(found, missing, c.broken(s[:n]))
	}
	return n
}

// miss sets the results of the paths through the branches that have a bit in missing.
func (b *branch) miss(found []Found, missing uint64, broken bool) {
	for i, next := range b.branches {
		if missing>>i&1 == 0 {
			continue
		}
		if next.path >= 0 {
			found[next.path] = Found{Broken: broken}
		}
		next.miss(found, math.MaxUint64, broken)
	}
}
