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
	heads  []uint64 // the distinct values of their next 8 bytes
	starts []int32  // the first string with each head, and then the number of all
}

// newSortedStrings takes distinct strings in their order.
func newSortedStrings(all []string) sortedStrings {
	x := sortedStrings{all: all, heads: make([]uint64, 0, len(all)), starts: make([]int32, 0, len(all)+1)}
	if len(all) > 0 {
		x.prefix = radix.SharedPrefix(all[0], all[len(all)-1])
	}
	for i, s := range all {
		if head := key.PrefixWord(s[len(x.prefix):]); i == 0 || head != x.heads[len(x.heads)-1] {
			x.heads, x.starts = append(x.heads, head), append(x.starts, int32(i))
		}
	}
	x.starts = append(x.starts, int32(len(all)))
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
	at := countBelow(x.heads, head)
	first := int(x.starts[at])
	if at == len(x.heads) || x.heads[at] != head {
		return first, false
	}
	rank, found = slices.BinarySearch(x.all[first:x.starts[at+1]], s)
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
