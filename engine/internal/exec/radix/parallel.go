package radix

import (
	"context"
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Source has the rows that a Parallel sorts, in batches.
type Source struct {
	Batches, Rows            int
	PartitionBits, OrderBits int // the widths of the codes, at most 32 and 64
	// Each calls f for the batches from lo up to hi, with the number of the first row and the codes
	// of all. With leading, only the first LeadingBits of both codes together need be right.
	Each func(ctx context.Context, lo, hi int, leading bool, f func(first int32, partitions, orders []uint64)) error
}

// Ties orders rows whose codes are equal, by further codes.
type Ties interface {
	// Break sorts each run of equal codes among sorted rows, and leaves their codes as they were.
	Break(s *Sorter, rows []Entry, stop func() error) error
	// Next gives many rows with equal codes their next ones, and returns the Ties of these, which
	// may be nil.
	Next(ctx context.Context, threads int, rows []Entry) (Ties, error)
}

// Parallel is a stable MSD radix sort on several threads. All of them distribute the rows by a
// digit, until each part is small enough for one.
type Parallel struct {
	Threads int
	Ties    Ties // may be nil
	// Memory may be nil. It is charged for the memory beside the result, at most twice as much.
	Memory column.Budget
	What   string // the label of that memory
}

// LeadingBits is the most bits of the first digit.
const LeadingBits = 11

const (
	digitRows    = 128     // few rows get a narrower first digit, so that each part has about this many
	mostPartRows = 1 << 19 // a larger part would keep its worker from noticing the context
	partsOfEach  = 8       // the parts that each worker should get at least
)

// stripeRows is the fewest rows that are worth a goroutine.
var stripeRows = 1 << 14

// part is rows whose codes lie between those of the parts around it.
type part struct {
	rows []Entry
	ties Ties
}

func (p *Parallel) workers(rows int) int { return max(1, min(p.Threads, rows/stripeRows)) }

// Sort returns the sorted rows of s. It computes their codes twice, and so writes them only once.
func (p *Parallel) Sort(ctx context.Context, s Source) ([]Entry, error) {
	width := min(LeadingBits, bits.Len(uint(s.Rows/digitRows)))
	d := digitOf(s.PartitionBits, s.OrderBits, width)
	next := make(places, max(1, min(p.workers(s.Rows), s.Batches)))
	each := func(leading bool, f func(next []int, first int32, partitions, orders []uint64)) error {
		return task.ForEach(ctx, len(next), len(next), func(ctx context.Context, _, k int) error {
			if leading {
				next[k] = make([]int, 1<<width)
			}
			lo, hi := s.Batches*k/len(next), s.Batches*(k+1)/len(next)
			return s.Each(ctx, lo, hi, leading, func(first int32, partitions, orders []uint64) {
				f(next[k], first, partitions, orders)
			})
		})
	}
	err := each(true, func(counts []int, _ int32, partitions, orders []uint64) {
		orders = orders[:len(partitions)]
		for i, p := range partitions {
			counts[d.of(Entry{Order: orders[i], Partition: uint32(p)})]++
		}
	})
	if err != nil {
		return nil, err
	}
	all, err := uninit.MakeTouched[Entry](ctx, len(next), s.Rows)
	if err != nil {
		return nil, err
	}
	parts := next.cut(part{all, p.Ties})
	err = each(false, func(next []int, first int32, partitions, orders []uint64) {
		scatterDigits(all, next, first, partitions, orders, d)
	})
	if err != nil || s.PartitionBits+s.OrderBits <= width && p.Ties == nil {
		return all, err
	}
	return all, p.sortParts(ctx, parts, len(all))
}

func scatterDigits(all []Entry, next []int, first int32, partitions, orders []uint64, d digit) {
	orders = orders[:len(partitions)]
	for i, p := range partitions {
		e := Entry{Order: orders[i], Partition: uint32(p), Row: first + int32(i)}
		at := &next[d.of(e)]
		all[*at] = e
		*at++
	}
}

// SortEntries is Sort for rows that have their codes.
func (p *Parallel) SortEntries(ctx context.Context, rows []Entry) error {
	return p.sortParts(ctx, []part{{rows, p.Ties}}, len(rows))
}

// places has a number for each stripe of rows and each digit.
type places [][]int

// cut replaces counts by the place of the first such row in whole. It returns the parts of that.
func (next places) cut(whole part) (parts []part) {
	n := 0
	for digit := range next[0] {
		from := n
		for _, stripe := range next {
			stripe[digit], n = n, n+stripe[digit]
		}
		if n > from {
			parts = append(parts, part{whole.rows[from:n], whole.ties})
		}
	}
	return parts
}

// sortParts sorts each part. They have n rows together.
func (p *Parallel) sortParts(ctx context.Context, parts []part, n int) error {
	alone := max(2*stripeRows, min(n/(partsOfEach*p.Threads), mostPartRows))
	var small []part
	var spare []Entry
	for {
		large, starts := parts[:0], []int{0}
		for _, q := range parts {
			if len(q.rows) > alone {
				large, starts = append(large, q), append(starts, starts[len(large)]+len(q.rows))
			} else if len(q.rows) > 1 {
				small = append(small, q)
			}
		}
		rows, results := starts[len(large)], make([][]part, len(large))
		if rows == 0 {
			break
		}
		if spare == nil { // later rounds have no more rows
			spare = uninit.Make[Entry](rows)
			if err := p.grow(rows); err != nil {
				return err
			}
		}
		err := task.ForEach(ctx, p.Threads, len(large), func(ctx context.Context, _, i int) (err error) {
			share := Parallel{Threads: (p.Threads*len(large[i].rows) + rows - 1) / rows}
			results[i], err = share.split(ctx, large[i], spare[starts[i]:starts[i+1]])
			return err
		})
		if err != nil {
			p.shrink(len(spare))
			return err
		}
		parts = slices.Concat(results...)
	}
	p.shrink(len(spare))
	return p.sortEach(ctx, small, p.workers(n))
}

// sortEach sorts each part on one thread.
func (p *Parallel) sortEach(ctx context.Context, parts []part, workers int) error {
	sorters, largest := make([]Sorter, workers), 0
	for _, q := range parts {
		largest = max(largest, len(q.rows))
	}
	var taken atomic.Int64
	defer func() { p.shrink(int(taken.Load())) }()
	return task.ForEach(ctx, workers, len(parts), func(ctx context.Context, worker, i int) error {
		s, q := &sorters[worker], parts[i]
		if len(s.spare) < len(q.rows) {
			size := min(largest, max(len(q.rows), 2*len(s.spare)))
			if err := p.grow(size - len(s.spare)); err != nil {
				return err
			}
			taken.Add(int64(size - len(s.spare)))
			s.spare = uninit.Make[Entry](size)
		}
		if err := s.SortCodes(q.rows, ctx.Err); err != nil || q.ties == nil {
			return err
		}
		return q.ties.Break(s, q.rows, ctx.Err)
	})
}

func (p *Parallel) grow(entries int) error {
	if p.Memory == nil {
		return nil
	}
	return p.Memory.Grow(EntryBytes*int64(entries), p.What)
}

func (p *Parallel) shrink(entries int) {
	if p.Memory != nil && entries > 0 {
		p.Memory.Shrink(EntryBytes * int64(entries))
	}
}

// split distributes a large part by the first bits in which its codes differ, and returns the parts
// that are left to sort. spare is as long as its rows.
func (p *Parallel) split(ctx context.Context, whole part, spare []Entry) ([]part, error) {
	rows, workers := whole.rows, p.workers(len(whole.rows))
	each := func(f func(stripe, lo, hi int)) error {
		return task.ForEach(ctx, workers, workers, func(ctx context.Context, _, k int) error {
			for lo, end := len(rows)*k/workers, len(rows)*(k+1)/workers; lo < end && ctx.Err() == nil; lo += stepRows {
				f(k, lo, min(lo+stepRows, end))
			}
			return ctx.Err()
		})
	}
	ranges := slices.Repeat([]Entry{rows[0]}, 2*workers) // the bounds of each stripe
	err := each(func(k, lo, hi int) { ranges[2*k], ranges[2*k+1] = widen(ranges[2*k], ranges[2*k+1], rows[lo:hi]) })
	if err != nil {
		return nil, err
	}
	least, most := widen(rows[0], rows[0], ranges)
	if !least.Before(most) {
		if whole.ties == nil {
			return nil, nil
		}
		whole.ties, err = whole.ties.Next(ctx, p.Threads, rows)
		return []part{whole}, err
	}
	d, values := digitBetween(least, most, LeadingBits-1)
	next := make(places, workers)
	for k := range next {
		next[k] = make([]int, values)
	}
	err = each(func(k, lo, hi int) {
		copy(spare[lo:], rows[lo:hi])
		for _, e := range rows[lo:hi] {
			next[k][d.of(e)]++
		}
	})
	if err != nil {
		return nil, err
	}
	parts := next.cut(whole)
	return parts, each(func(k, lo, hi int) {
		for _, e := range spare[lo:hi] {
			at := &next[k][d.of(e)]
			rows[*at] = e
			*at++
		}
	})
}
