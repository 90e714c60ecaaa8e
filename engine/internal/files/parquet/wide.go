package parquet

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// errOverflow is the error for a number that the type of its column does not hold.
var errOverflow = fmt.Errorf("%w: a number is greater than its statistics say", ErrDamaged)

// mostWidening limits the row groups that widen reads at a time, since no budget counts them.
const mostWidening = 8

// mayBeWide reports whether a column may have numbers that the type of its schema does not hold.
func (n *node) mayBeWide() bool {
	return n.logical == decimal && n.precision > 15 || n.unsigned && n.kind == int64s
}

// widen gives a leaf the width that its numbers need. It reads the row groups of which the footer
// does not tell, on several threads.
func (f *File) widen(n *node) {
	var unknown []int
	for group := range f.groups {
		if !f.widenByBounds(n, group) {
			unknown = append(unknown, group)
		}
	}
	remote := f.planGroups(context.Background(), len(unknown), func(step int) []prefetch.Range {
		c := &f.groups[unknown[step]].columns[n.leaf]
		return []prefetch.Range{{File: f.r, At: c.start(), N: c.size}}
	})
	defer remote.Close()
	for groups := range slices.Chunk(unknown, min(runtime.GOMAXPROCS(0), mostWidening)) {
		var reading task.Group
		copies := slices.Repeat([]node{*n}, len(groups))
		for i, group := range groups {
			step, _ := slices.BinarySearch(unknown, group)
			reading.Go(func() error {
				remote.Begin(step)
				defer remote.End(step)
				f.widenByValues(&copies[i], group)
				return nil
			})
		}
		_ = reading.Wait() // a later read fails, too
		for i := range copies {
			n.width = max(n.width, copies[i].width)
		}
	}
}

// widenByBounds reports whether the statistics of a row group tell the width of all its numbers.
func (f *File) widenByBounds(n *node, group int) bool {
	c := &f.groups[group].columns[n.leaf]
	s := &c.stats
	known := f.ordered(n) && !f.quirks.badBounds
	// Some writers compared numbers as signed ones, or their bytes, so both bounds count.
	for _, b := range [][]byte{s.min, s.max} {
		var v values
		for n.width < typetext.WideDigits && n.readBound(&v, b) && n.convert(&v) != nil {
			n.width++
		}
		// Between larger bounds, a number may have more digits after the point than they have.
		known = known && n.width < typetext.WideDigits && n.readBound(&v, b) && n.convert(&v) == nil &&
			(n.scale == 0 || math.Abs(v.floats[0])*math.Pow10(n.scale) < 1e15)
	}
	return known || s.nulls == c.values || n.width == typetext.WideDigits
}

func (f *File) widenByValues(n *node, group int) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel() // releases the pages that were mapped
	for g := &f.groups[group]; n.width < typetext.WideDigits; n.width++ {
		r := reader{checks: true}
		r.borrow()
		r.open(f, n, group)
		err := recovering(func() error {
			_, err := r.stream(ctx, 0, int(g.rows), nil) // checks count nothing
			return err
		})
		r.giveBack()
		if !errors.Is(err, errOverflow) { // a later read reports other errors
			return
		}
	}
}

// uint64s checks that the numbers are INTs, unless the column has their digits.
func (v *values) uint64s(width typetext.Width) error {
	if width == typetext.WideDigits {
		v.format(func(b []byte, x int64) []byte { return strconv.AppendUint(b, uint64(x), 10) })
	} else if slices.ContainsFunc(v.ints, func(x int64) bool { return x < 0 }) {
		return errOverflow
	}
	return nil
}

// convertDecimals converts whole numbers of units, which are stored as such or as big-endian bytes.
func (v *values) convertDecimals(n *node) error {
	if n.word != shapes.NoWord {
		v.convertToUnits(n)
		return nil
	}
	var buf [8]byte
	count := len(v.ints) + len(v.start)
	stored := func(i int) []byte {
		if n.kind >= byteArrays {
			return v.text[v.start[i]:v.end[i]]
		}
		return binary.BigEndian.AppendUint64(buf[:0], uint64(v.ints[i]))
	}
	switch {
	case n.width == typetext.WideDigits && n.kind >= byteArrays:
		v.formatBytes(n.precision, func(b, value []byte) []byte { return typetext.AppendDecimal(b, value, n.scale) })
	case n.width == typetext.WideDigits:
		v.format(func(b []byte, x int64) []byte {
			return typetext.AppendDecimal(b, binary.BigEndian.AppendUint64(buf[:0], uint64(x)), n.scale)
		})
	case n.width == typetext.WideInt && n.scale != 0:
		return errOverflow
	case n.width == typetext.WideInt && n.kind >= byteArrays:
		for i := range v.makeInts(count) {
			var ok bool
			if v.ints[i], ok = typetext.Units(stored(i)); !ok {
				return errOverflow
			}
		}
	case n.width == typetext.Narrow:
		v.floats = resize(v.floats[:0], count)
		var by [512]float64
		for i := range by[:min(len(by), len(v.ints))] {
			by[i] = math.Pow10(n.scale)
		}
		for at := 0; at < count; at += len(by) {
			floats := v.floats[at:min(count, at+len(by))]
			if n.kind < byteArrays && n.scale <= 22 {
				if lo, hi := kernel.MinMax(v.ints[at:][:len(floats)]); lo > -1e15 && hi < 1e15 {
					kernel.Convert(floats, v.ints[at:][:len(floats)])
					kernel.DivFloats(floats, floats, by[:])
					continue
				}
			}
			for i := range floats {
				var width typetext.Width
				if floats[i], width = typetext.Decimal(stored(at+i), n.scale); width != typetext.Narrow && n.mayBeWide() {
					return errOverflow
				}
			}
		}
	}
	return nil
}
