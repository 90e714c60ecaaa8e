package spool

import (
	"strings"
	"unsafe"
)

// slabBytes is the unit in which an arena grows.
const slabBytes = 16 << 10

// arena has copies of strings, in memory that is used again.
type arena struct {
	slabs []*[slabBytes]byte
	used  int    // number of slabs
	free  []byte // the rest of the last used slab
}

// own replaces strings by copies, which are valid until reset.
func (a *arena) own(strs []string) {
	for i, s := range strs {
		strs[i] = a.clone(s)
	}
}

func (a *arena) clone(s string) string {
	if s == "" || len(s) > slabBytes/8 {
		return strings.Clone(s)
	}
	if len(s) > len(a.free) {
		if a.used == len(a.slabs) {
			a.slabs = append(a.slabs, new([slabBytes]byte))
		}
		a.free, a.used = a.slabs[a.used][:], a.used+1
	}
	s = unsafe.String(&a.free[0], copy(a.free, s))
	a.free = a.free[len(s):]
	return s
}

func (a *arena) reset() { a.used, a.free = 0, nil }
