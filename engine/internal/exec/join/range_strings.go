package join

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
)

// sortedStrings finds the ranks of strings among some distinct ones. It mostly compares words.
type sortedStrings struct {
	all    []string
	prefix string   // with which they all begin
	heads  []uint64 // the next 8 bytes of each
}

// newSortedStrings takes distinct strings in their order.
func newSortedStrings(all []string) sortedStrings {
	x := sortedStrings{all: all, heads: make([]uint64, len(all))}
	if len(all) > 0 {
		x.prefix = radix.SharedPrefix(all[0], all[len(all)-1])
	}
	for i, s := range all {
		x.heads[i] = key.PrefixWord(s[len(x.prefix):])
	}
	return x
}

// search returns the number of strings below s, and whether s is among the others.
func (x *sortedStrings) search(s string) (rank int, found bool) {
	rest, hasPrefix := strings.CutPrefix(s, x.prefix)
	if !hasPrefix {
		if s < x.prefix {
			return 0, false
		}
		return len(x.all), false
	}
	head := key.PrefixWord(rest)
	first := countBelow(x.heads, head)
	if first == len(x.heads) || x.heads[first] != head {
		return first, false
	}
	end := len(x.heads)
	if head+1 != 0 {
		end = first + countBelow(x.heads[first:], head+1)
	}
	rank, found = slices.BinarySearch(x.all[first:end], s)
	return first + rank, found
}

// countBelow returns how many sorted words are below limit. No branch depends on their values.
func countBelow(words []uint64, limit uint64) int {
	at := 0
	for n := len(words); n > 0; n /= 2 {
		at += (n + 1) / 2 & -int(above(limit, words[at+(n-1)/2]))
	}
	return at
}
