package shapes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A value leaf has the microseconds of a column whose chunks store strings: of times of day,
// intervals, or timestamps in other spellings than ISO. Its path is no path of JSON, so a release
// without value leaves never reads one, and marks it as Unused in the chunks that it writes.

const valuePrefix = "$#"

// The paths of the leaves of lengths. Their numbers give the same strings again, by these scales.
const (
	clockPath    = valuePrefix + "clock"    // times.Clocks
	durationPath = valuePrefix + "duration" // times.Durations
)

// intervalPaths are those of the three leaves for intervals that are no durations.
var intervalPaths = []string{valuePrefix + "months", valuePrefix + "days", valuePrefix + "micros"}

func valueLeaf(col int, path string) Leaf {
	return Leaf{Col: col, Path: path, Type: sqltype.Type{Storage: column.Int}}
}

// DurationLeaf returns the leaf that has a column as the numbers of times.Durations.
func DurationLeaf(col int) Leaf { return valueLeaf(col, durationPath) }

// IntervalLeaves returns the leaves with the months, the days and the microseconds of a column.
func IntervalLeaves(col int) (leaves []Leaf) {
	for _, path := range intervalPaths {
		leaves = append(leaves, valueLeaf(col, path))
	}
	return leaves
}

// IsOfInterval reports whether l is one of IntervalLeaves.
func (l Leaf) IsOfInterval() bool { return slices.Contains(intervalPaths, l.Path) }

// addIntervals adds the strings in a to IntervalLeaves. It returns false if one is no interval.
func addIntervals(a *column.Array, leaves []*leafBuilder) bool {
	if !slices.EqualFunc(leaves, intervalPaths, func(b *leafBuilder, path string) bool { return b.Path == path }) {
		return false
	}
	for row := range a.N {
		iv, ok := times.ParseInterval(textOf(a, row))
		for i, n := range [...]int64{int64(iv.Months), int64(iv.Days), iv.Micros} {
			switch {
			case a.IsNull(row):
				leaves[i].AppendNull()
			case !ok:
				return false
			default:
				leaves[i].AppendInt(n)
			}
		}
	}
	return true
}

// InstantPath returns the path of the leaf that has the instants of timestamps in an order.
func InstantPath(o times.Order) string { return fmt.Sprintf("%sinstant%d", valuePrefix, o) }

// IsValue reports whether l is a value leaf.
func (l Leaf) IsValue() bool { return strings.HasPrefix(l.Path, valuePrefix) }

// LengthScale returns the scale in which the numbers of l are the strings of its column, or nil.
func (l Leaf) LengthScale() *times.Scale {
	switch l.Path {
	case clockPath:
		return times.Clocks
	case durationPath:
		return times.Durations
	}
	return nil
}

// manyValues is the number of distinct strings in a chunk from which a value leaf pays. Fewer are
// parsed once for each string of their dictionary.
const manyValues = 2048

// ValueLeaves returns the value leaves for a table with some kinds, which may not be decided yet.
// first returns the array of a STRING column in its first chunk, or nil. It is nil for a table
// without rows.
func ValueLeaves(kinds sqltype.Kinds, columns int, first func(col int) *column.Array) (leaves []Leaf) {
	for col := range max(columns, len(kinds)) {
		var paths []string
		if k := kinds.At(col); k.StoresDigits() {
			leaves = append(leaves, NumberLeaf(col, k))
		} else if first == nil {
			paths = lengthPaths(kinds.At(col).Of)
		} else if a := first(col); a != nil && hasManyStrings(a) {
			paths = slices.DeleteFunc(candidatePaths(kinds.At(col), a.Stats.Times), func(path string) bool { return !beginsWithValues(a, path) })
			if len(paths) == 0 && kinds.At(col).Of == column.Interval {
				leaves = append(leaves, IntervalLeaves(col)...)
			}
		}
		if len(paths) > 0 {
			leaves = append(leaves, valueLeaf(col, paths[0]))
		}
	}
	return leaves
}

func hasManyStrings(a *column.Array) bool {
	lacksCodes := a.Layout == column.Plain || a.Layout == column.Decimals
	return !a.HasNumbers() && a.N >= manyValues && (lacksCodes || a.Stats.Distinct >= manyValues)
}

// lengthPaths returns the paths that may fit a kind, the likeliest first.
func lengthPaths(of column.TextKind) []string {
	switch of {
	case column.Time:
		return []string{clockPath, durationPath}
	case column.Interval:
		return []string{durationPath}
	}
	return nil
}

// candidatePaths is lengthPaths for a column of which a chunk has notes, which may be nil.
func candidatePaths(k sqltype.Kind, n *times.Notes) []string {
	switch {
	case n == nil || k.Of != column.NoKind && !k.Of.IsTime():
		return lengthPaths(k.Of)
	case n.OfDay > 0:
		return lengthPaths(column.Time)
	case !n.Clock:
		return nil
	case k.Order.Known():
		return []string{InstantPath(k.Order)}
	}
	return []string{InstantPath(n.Orders)}
}

// beginsWithValues reports whether the first strings of a fit the leaf with a path.
func beginsWithValues(a *column.Array, path string) bool {
	read := valueReader(path)
	for row := range min(a.N, times.SampleSize) {
		if _, ok := read(textOf(a, row)); !ok && !a.IsNull(row) {
			return false
		}
	}
	return true
}

// valueReader returns the function that gives the number of a string in the leaf with a path. ok is
// false if the leaf cannot have it.
func valueReader(path string) func(s string) (micros int64, ok bool) {
	if scale := (Leaf{Path: path}).LengthScale(); scale != nil {
		return func(s string) (int64, bool) {
			micros, _, ok := scale.Find(s)
			return micros, ok
		}
	}
	var order times.Order
	_, err := fmt.Sscanf(path, valuePrefix+"instant%d", &order)
	return func(s string) (int64, bool) {
		t, ok := times.Parse(s, order)
		micros, _ := times.Micro.Number(t)
		return micros, ok && err == nil && t.Clock && t.Nano%1000 == 0
	}
}

// addValues adds the numbers of the strings in a to a value leaf. It returns false if one has none.
func (b *leafBuilder) addValues(a *column.Array) bool {
	read := valueReader(b.Path)
	for row := range a.N {
		if a.IsNull(row) {
			b.AppendNull()
			continue
		}
		micros, ok := read(textOf(a, row))
		if !ok {
			return false
		}
		b.AppendInt(micros)
	}
	return true
}
