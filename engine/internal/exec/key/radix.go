package key

import (
	"cmp"
	"math/bits"
	"slices"
)

// Entry is a row with a normalized key: see OrderedWords.
type Entry struct {
	Word uint64
	Row  uint32
}

// radixBits is the number of bits by which RadixSort sorts at a time. With this many, only few of
// ten thousand rows have all of them equal.
const radixBits = 24

// RadixSort sorts by word, and equal rows keep their order. It begins with the first bits in which
// the words differ, from the lowest byte up. Then it sorts the runs of rows that are equal in these
// bits. tmp must be as long as a.
func RadixSort(a, tmp []Entry) {
	if len(a) <= 32 {
		insertionSort(a)
		return
	}
	var diff uint64
	if slices.IsSortedFunc(a, func(x, y Entry) int { return cmp.Compare(x.Word, y.Word) }) {
		return
	}
	for _, e := range a {
		diff |= e.Word ^ a[0].Word
	}
	low := max(bits.Len64(diff)-radixBits, 0)
	from, to := a, tmp
	for shift := low; shift < bits.Len64(diff); shift += 8 {
		if diff>>shift&0xff == 0 {
			continue
		}
		var at [256]uint32
		for _, e := range from {
			at[e.Word>>shift&0xff]++
		}
		sum := uint32(0)
		for i, n := range at {
			at[i] = sum
			sum += n
		}
		for _, e := range from {
			d := e.Word >> shift & 0xff
			to[at[d]] = e
			at[d]++
		}
		from, to = to, from
	}
	if &from[0] != &a[0] {
		copy(a, from)
	}
	if low > 0 && diff&(1<<low-1) != 0 {
		sortRuns(a, tmp, low)
	}
}

// sortRuns sorts each run of rows whose words are equal above bit low. Equal rows keep their order.
func sortRuns(a, tmp []Entry, low int) {
	for i := 0; i < len(a); {
		j := i + 1
		for j < len(a) && a[j].Word>>low == a[i].Word>>low {
			j++
		}
		if j-i > 1 {
			RadixSort(a[i:j], tmp[:j-i])
		}
		i = j
	}
}

func insertionSort(a []Entry) {
	for k := 1; k < len(a); k++ {
		for m := k; m > 0 && a[m].Word < a[m-1].Word; m-- {
			a[m], a[m-1] = a[m-1], a[m]
		}
	}
}
