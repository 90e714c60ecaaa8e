package parquet

import (
	"context"
	"encoding/binary"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/times"
)

// addValueLeaves adds the leaves that read a flat column of times of day or intervals as numbers.
func (f *File) addValueLeaves(col int) {
	var leaves []shapes.Leaf
	switch n := f.columns[col]; {
	case !n.flat():
	case n.logical == interval:
		leaves = shapes.IntervalLeaves(col)
	case n.logical == timeOfDay && f.isWithinDay(col):
		leaves = []shapes.Leaf{shapes.DurationLeaf(col)}
	}
	for i, l := range leaves {
		n := new(*f.columns[col])
		n.numbers, n.intervalPart = times.Micro, i
		f.columns, f.parts = append(f.columns, n), append(f.parts, l)
	}
}

// isWithinDay reports whether the footer shows that the times of a column are from 00:00 to before
// 24:00. Only these have the texts of durations.
func (f *File) isWithinDay(col int) bool {
	n := f.columns[col]
	isBeyond := func(g rowGroup) bool {
		s := &g.columns[n.leaf].stats
		lo, hi := n.bound(s.min), n.bound(s.max)
		isWithin := lo.Valid && hi.Valid && hi.Str < "24"
		return !isWithin && f.nulls(n, s, g.rows) != g.rows
	}
	return f.ordered(n) && !f.quirks.badBounds && !slices.ContainsFunc(f.groups, isBeyond)
}

// clockMicros makes microseconds of times of day with some digits after the second.
func (v *values) clockMicros(digits int) {
	factor := int64(math.Pow10(max(digits-6, 6-digits)))
	if factor == 1 {
		return
	}
	stored := v.ints // may lie in a page that other readers share
	micros := v.makeInts(len(stored))
	for i, x := range stored {
		if digits < 6 {
			micros[i] = x * factor
		} else {
			micros[i] = x / factor
		}
	}
}

// extractIntervalPart makes numbers of intervals: their months, days or microseconds, for the part
// 0, 1 or 2.
func (v *values) extractIntervalPart(part int) {
	numbers, factor := v.makeInts(len(v.start)), intervalFactors[part]
	for i, at := range v.start {
		numbers[i] = factor * int64(binary.LittleEndian.Uint32(v.text[int(at)+4*part:]))
	}
	v.start, v.end = v.start[:0], v.end[:0]
}

// intervalFactors turn the three stored numbers of an interval into those of its leaves.
var intervalFactors = [...]int64{1, 1, 1000}

func (n *node) isIntervalPart() bool { return n.logical == interval && n.numbers != 0 }

// storedBytes, in the place of a unit, reads the values of a column without converting them.
const storedBytes times.Unit = -1

// Intervals keeps a chunk of intervals, so that it is uncompressed once for its three leaves.
type Intervals struct {
	file        *File
	chunk, leaf int
	stored      []byte // the bytes of the rows that are not NULL
	defs        []uint32
}

// decodeIntervalPart is Decode for all rows of such a leaf.
func (f *File) decodeIntervalPart(ctx context.Context, d *Decoder, chunk, col int) (*column.Array, error) {
	n, last := f.columns[col], d.Intervals
	if last.file != f || last.chunk != chunk || last.leaf != n.leaf {
		err := f.read(ctx, d, chunk, col, nil, storedBytes, func() {
			d.expand()
			*last, d.text = Intervals{f, chunk, n.leaf, d.text, append(last.defs[:0], d.defs...)}, last.stored
		})
		if err != nil {
			return nil, err
		}
	}
	const size = 4 * len(intervalFactors)
	rows := f.chunks[chunk].n
	numbers, factor, at := typed[int64](&d.narrow, rows), intervalFactors[n.intervalPart], 4*n.intervalPart
	for i := range len(last.stored) / size {
		numbers[i] = factor * int64(binary.LittleEndian.Uint32(last.stored[i*size+at:]))
	}
	var valid []byte
	if len(last.defs) > 0 {
		valid = ones(&d.valid, last.defs)
	}
	a := column.NarrowInts(spread(numbers, last.defs, 0), valid)
	a.Transient, a.Reused = true, true
	return a, nil
}
