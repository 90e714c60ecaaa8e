package function

import (
	"errors"
	"math"
	"slices"
)

// The measures in this file compare bytes, as those of DuckDB do.

var errTooLongToCompare = errors.New("the strings are too long")

// jaro has the memory for the similarity of Jaro ("Advances in record-linkage methodology", 1989).
type jaro struct {
	winkler bool   // a common prefix counts more
	matched []bool // one flag for each byte of both strings
}

// jaroOverloads returns the overloads without and with a cutoff.
func jaroOverloads(winkler bool) []Overload {
	return overloads(
		prepared(func() Overload {
			j := &jaro{winkler: winkler}
			return try2(func(a, b string) (float64, error) { return j.similarity(a, b, 0) })
		}),
		prepared(func() Overload { return try3((&jaro{winkler: winkler}).similarity) }))
}

// similarity returns a number from 0 to 1, and 0 in place of one below cutoff.
func (j *jaro) similarity(a, b string, cutoff float64) (float64, error) {
	if a == "" || b == "" {
		return 0, nil
	}
	if len(a)*len(b) > maxDistances {
		return 0, errTooLongToCompare
	}
	matches, misplaced := j.match(a, b)
	if matches == 0 {
		return 0, nil
	}
	m := float64(matches)
	x := (m/float64(len(a)) + m/float64(len(b)) + float64(matches-misplaced/2)/m) / 3
	if j.winkler && x > 0.7 {
		prefix := 0
		for prefix < min(4, len(a), len(b)) && a[prefix] == b[prefix] {
			prefix++
		}
		x += float64(float64(prefix) * 0.1 * (1 - x))
	}
	if x < cutoff {
		return 0, nil
	}
	return x, nil
}

// match pairs equal bytes that are near each other. It returns the number of pairs, and at how many
// places the paired bytes of a differ from those of b.
func (j *jaro) match(a, b string) (matches, misplaced int) {
	all := slices.Grow(j.matched[:0], len(a)+len(b))[:len(a)+len(b)]
	clear(all)
	if len(all) <= 1<<16 { // more memory is not kept
		j.matched = all
	}
	inA, inB := all[:len(a)], all[len(a):]
	reach := max(max(len(a), len(b))/2-1, 0)
	for i := range len(a) {
		for k := max(i-reach, 0); k < min(i+reach+1, len(b)); k++ {
			if a[i] == b[k] && !inB[k] {
				inA[i], inB[k] = true, true
				matches++
				break
			}
		}
	}
	k := 0
	for i := range len(a) {
		if !inA[i] {
			continue
		}
		for !inB[k] {
			k++
		}
		if a[i] != b[k] {
			misplaced++
		}
		k++
	}
	return matches, misplaced
}

// damerau has the memory for DAMERAU_LEVENSHTEIN.
type damerau struct{ cells []int32 }

// between returns the number of insertions, removals, replacements and swaps of neighbours that
// make b from a. Swapped bytes may be edited again. That is the cheapest way only if they are
// neighbours in a or in b, so four rows of distances suffice.
func (d *damerau) between(a, b string) (int64, error) {
	if len(a) < len(b) {
		a, b = b, a
	}
	if b == "" {
		return int64(len(a)), nil
	}
	if len(a)*len(b) > maxDistances {
		return 0, errTooLongToCompare
	}
	const far = math.MaxInt32 / 2
	n := len(b) + 2 // the distance from the first k bytes of b is at k+1
	d.cells = slices.Grow(d.cells[:0], 4*n)[:4*n]
	for i := range d.cells {
		d.cells[i] = far
	}
	twoAbove, above, row := d.cells[:n], d.cells[n:2*n], d.cells[2*n:3*n]
	// For each byte of b: the distance before the last equal byte of a, less the position of that.
	beforeInA := d.cells[3*n:]
	for k := 1; k < n; k++ {
		above[k] = int32(k - 1)
	}
	for i := range len(a) {
		row[1] = int32(i + 1)
		beforeInB := int32(far) // the same for a[i] and the last equal byte of b
		for k := range len(b) {
			at := k + 2
			if a[i] == b[k] {
				row[at] = above[at-1]
				beforeInA[at], beforeInB = above[at-2]-int32(i), twoAbove[at-1]-int32(k)
				continue
			}
			best := min(above[at-1], above[at], row[at-1]) + 1
			if k > 0 && a[i] == b[k-1] {
				best = min(best, beforeInA[at]+int32(i))
			}
			if i > 0 && a[i-1] == b[k] {
				best = min(best, beforeInB+int32(k))
			}
			row[at] = best
		}
		twoAbove, above, row = above, row, twoAbove
	}
	return int64(above[n-1]), nil
}
