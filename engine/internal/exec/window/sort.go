package window

import (
	"cmp"
	"context"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// entry is a row with the codes of its keys.
type entry struct {
	order     uint64
	partition uint32
	row       int32
}

const entryBytes = 16

func (e entry) before(o entry) bool {
	return e.partition < o.partition || e.partition == o.partition && e.order < o.order
}

const (
	digitBits = 11      // the bits by which all entries are distributed first
	fewRows   = 24      // are sorted by insertion
	stepRows  = 1 << 17 // the most that a worker sorts at once
)

// sorted returns the rows that need results, by their partitions and their order.
func (w *Window) sorted(ctx context.Context) ([]entry, error) {
	var keys []plan.SortKey
	for _, e := range w.node.Partition {
		keys = append(keys, plan.SortKey{Expr: e})
	}
	partition, err := w.codeOf(ctx, keys, 32)
	if err != nil {
		return nil, err
	}
	order, err := w.codeOf(ctx, w.node.Order, 64)
	if err != nil {
		return nil, err
	}
	limits, err := w.limits(ctx, partition, order)
	if err != nil {
		return nil, err
	}
	return w.sort(ctx, partition, order, limits)
}

// sort returns the rows sorted by two codes. Equal rows keep their order. Unless limits is nil, it
// has the greatest order that is wanted in each partition.
func (w *Window) sort(ctx context.Context, partition, order code, limits []uint64) ([]entry, error) {
	// The first digit has the first bits of the partition, and then of the order if there is room.
	down, up := uint(max(partition.bits()-digitBits, 0)), uint(min(max(digitBits-partition.bits(), 0), order.bits()))
	rest, counted := uint(order.bits())-up, order
	if up == 0 && limits == nil {
		counted = nil
	}
	next := make([][1 << digitBits]int, w.threads)
	err := w.eachCoded(ctx, partition, counted, func(worker, _ int, partitions, orders []uint64) {
		counts := &next[worker]
		for i, p := range partitions {
			if limits == nil || orders[i] <= limits[p] {
				counts[p>>(down&63)<<(up&63)|orders[i]>>rest]++
			}
		}
	})
	n := 0
	for digit := range 1 << digitBits {
		for worker := range next {
			next[worker][digit], n = n, n+next[worker][digit]
		}
	}
	if err = cmp.Or(err, w.grow(entryBytes*n)); err != nil {
		return nil, err
	}
	all := column.MakeHuge[entry](n)
	err = w.eachCoded(ctx, partition, order, func(worker, first int, partitions, orders []uint64) {
		places := &next[worker]
		for i, p := range partitions {
			if limits == nil || orders[i] <= limits[p] {
				at := &places[p>>(down&63)<<(up&63)|orders[i]>>rest]
				all[*at] = entry{orders[i], uint32(p), int32(first + i)}
				*at++
			}
		}
	})
	var parts [][]entry
	for lo, digit := 0, 0; lo < n && down+rest > 0; digit++ {
		if hi := next[w.threads-1][digit]; hi > lo {
			parts, lo = append(parts, all[lo:hi]), hi
		}
	}
	if err != nil {
		return nil, err
	}
	return all, w.sortParts(ctx, parts)
}

// sortParts sorts each part. Large ones are only distributed by a digit, and all workers share the
// rest.
func (w *Window) sortParts(ctx context.Context, parts [][]entry) (err error) {
	sorters := make([]sorter, w.threads)
	for len(parts) > 0 && err == nil {
		err = w.each(ctx, len(parts), func(_ context.Context, worker, i int) error {
			s := &sorters[worker]
			if more := len(parts[i]) - len(s.spare); more > 0 {
				if err := w.grow(entryBytes * more); err != nil {
					return err
				}
				s.spare = column.MakeHuge[entry](len(parts[i]))
			}
			s.sort(parts[i])
			return nil
		})
		parts = nil
		for i := range sorters {
			parts, sorters[i].later = append(parts, sorters[i].later...), nil
		}
	}
	for _, s := range sorters {
		w.shrink(entryBytes * len(s.spare))
	}
	return err
}

// sorter is a worker that does an MSD radix sort.
type sorter struct {
	spare  []entry
	counts []int32   // a stack
	later  [][]entry // parts that are not sorted yet
}

func (s *sorter) sort(rows []entry) {
	if len(rows) <= fewRows {
		insert(rows)
		return
	}
	lo, hi := rows[0], rows[0]
	for _, e := range rows {
		lo.partition, hi.partition = min(lo.partition, e.partition), max(hi.partition, e.partition)
		lo.order, hi.order = min(lo.order, e.order), max(hi.order, e.order)
	}
	// The digit is one of the order if all partitions are the same.
	span, ofOrder := uint64(hi.partition-lo.partition), uint64(0)
	if span == 0 {
		span, ofOrder = hi.order-lo.order, math.MaxUint64
	}
	if span == 0 || slices.IsSortedFunc(rows, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.order, b.order))
	}) {
		return
	}
	shift := uint(max(bits.Len64(span)-min(bits.Len(uint(len(rows)))+1, digitBits+2), 0)) & 63
	digit := func(e entry) uint64 { return (uint64(e.partition-lo.partition) | (e.order-lo.order)&ofOrder) >> shift }
	below := len(s.counts)
	s.counts = append(s.counts, make([]int32, span>>shift+1)...)
	next, spare := s.counts[below:], s.spare[:len(rows)]
	for i, e := range rows {
		spare[i] = e
		next[digit(e)]++
	}
	sum, most := int32(0), int32(0)
	for i, n := range next {
		next[i], sum, most = sum, sum+n, max(most, n)
	}
	for _, e := range spare {
		at := &next[digit(e)]
		rows[*at] = e
		*at++
	}
	done := int32(0) // small parts are sorted together
	for i, from := 0, int32(0); most > fewRows && i < len(next); i, from = i+1, next[i] {
		if part := rows[from:next[i]]; len(part) > fewRows {
			insert(rows[done:from])
			done = next[i]
			if len(rows) > stepRows {
				s.later = append(s.later, part)
			} else {
				s.sort(part)
			}
		}
	}
	insert(rows[done:])
	s.counts = s.counts[:below]
}

// insert is an insertion sort, for rows that are nearly in order.
func insert(rows []entry) {
	for i := 1; i < len(rows); i++ {
		e, at := rows[i], i
		for ; at > 0 && e.before(rows[at-1]); at-- {
			rows[at] = rows[at-1]
		}
		rows[at] = e
	}
}
