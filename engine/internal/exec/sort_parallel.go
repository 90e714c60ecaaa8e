package exec

import (
	"context"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/system/task"
)

// sorting sorts the rows of a comparer with several goroutines. It distributes the rows over
// buckets by their words, until each bucket is small enough for one goroutine. If all rows of a
// bucket have the same word, it continues with the next word of the keys.
type sorting struct {
	*comparer
	threads int
	alone   int // number of rows that are sorted serially
	ctx     context.Context
	sorts   *task.Group // the goroutines that sort buckets
	equal   []sameWord
}

// sameWord has rows with the same first word. They get this word back at the end.
type sameWord struct {
	rows []key.Entry
	word uint64
}

const (
	minSerialRows = 1 << 14
	maxSerialRows = 1 << 19 // takes about 50 ms, in which the goroutine does not check the context
	stepRows      = 1 << 17 // number of rows that a goroutine distributes between checks of the context
)

// sortParallel returns all rows of c, sorted.
func sortParallel(ctx context.Context, threads int, c *comparer) ([]key.Entry, error) {
	all, err := c.entries(onThreads(ctx, threads))
	if err != nil || len(c.keys) == 0 {
		return all, err
	}
	out := make([]key.Entry, len(all))
	s := &sorting{comparer: c, threads: threads, alone: max(minSerialRows, min(len(all)/(8*threads), maxSerialRows))}
	s.sorts, s.ctx = task.WithContext(ctx)
	s.sorts.SetLimit(threads)
	err = s.split(all, out, wordPlace{}, false)
	if waited := s.sorts.Wait(); waited != nil {
		return nil, waited
	}
	for _, e := range s.equal {
		for i := range e.rows {
			e.rows[i].Word = e.word
		}
	}
	return out, err
}

// split sorts rows, which have the words of place at. The result is in rows if home is true, else
// in tmp.
func (s *sorting) split(rows, tmp []key.Entry, at wordPlace, home bool) error {
	result := tmp
	if home {
		result = rows
	}
	for len(rows) > s.alone {
		lo, hi, err := s.bounds(rows)
		if err != nil {
			return err
		}
		if lo < hi {
			return s.spread(rows, tmp, lo, hi, at, home)
		}
		next, more := s.after(at, lo)
		if !more {
			return s.each(len(rows), func(_, from, to int) { copy(result[from:to], rows[from:to]) })
		}
		if next.from, err = s.commonOf(next, rows); err != nil {
			return err
		}
		if at == (wordPlace{}) {
			s.equal = append(s.equal, sameWord{result, lo})
		}
		if err := s.each(len(rows), func(_, from, to int) { s.fill(rows[from:to], next) }); err != nil {
			return err
		}
		at = next
	}
	s.sorts.Work(s.ctx, func(ctx context.Context) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		err := s.sort(rows, tmp, at, ctx.Err)
		if !home {
			copy(tmp, rows)
		}
		return err
	})
	return nil
}

// spread is an MSD radix pass. It puts rows into buckets by the first bits in which their words
// differ, and sorts the buckets. The rows of a bucket keep their order. The buckets are one after
// the other in tmp.
func (s *sorting) spread(rows, tmp []key.Entry, lo, hi uint64, at wordPlace, home bool) error {
	shift := max(bits.Len64(hi-lo)-10, 0)
	counts := make([][1025]int, s.threads)
	err := s.each(len(rows), func(t, from, to int) {
		for _, e := range rows[from:to] {
			counts[t][(e.Word-lo)>>shift]++
		}
	})
	if err != nil {
		return err
	}
	var ends []int
	sum := 0
	for b := range counts[0] {
		start := sum
		for t := range counts {
			n := counts[t][b]
			counts[t][b] = sum
			sum += n
		}
		if sum > start {
			ends = append(ends, sum)
		}
	}
	err = s.each(len(rows), func(t, from, to int) {
		at := &counts[t]
		for _, e := range rows[from:to] {
			b := (e.Word - lo) >> shift
			tmp[at[b]] = e
			at[b]++
		}
	})
	from := 0
	for _, to := range ends {
		if err != nil {
			return err
		}
		err = s.split(tmp[from:to], rows[from:to], at, !home)
		from = to
	}
	return err
}

// bounds returns the smallest and the largest word of rows.
func (s *sorting) bounds(rows []key.Entry) (lo, hi uint64, err error) {
	los, his := make([]uint64, s.threads), make([]uint64, s.threads)
	for t := range los {
		los[t] = math.MaxUint64
	}
	err = s.each(len(rows), func(t, from, to int) {
		lo, hi := los[t], his[t]
		for _, e := range rows[from:to] {
			lo, hi = min(lo, e.Word), max(hi, e.Word)
		}
		los[t], his[t] = lo, hi
	})
	lo, hi = los[0], his[0]
	for t := range los {
		lo, hi = min(lo, los[t]), max(hi, his[t])
	}
	return lo, hi, err
}

// commonOf is common with several goroutines.
func (s *sorting) commonOf(at wordPlace, rows []key.Entry) (int, error) {
	common := make([]int, s.threads)
	for t := range common {
		common[t] = math.MaxInt
	}
	err := s.each(len(rows), func(t, from, to int) {
		common[t] = min(common[t], s.common(at, rows[0], rows[from:to]))
	})
	return slices.Min(common), err
}

// each calls f for n rows, in steps. Every goroutine has a part of the rows. It stops when the
// context ends.
func (s *sorting) each(n int, f func(t, from, to int)) error {
	part := (n + s.threads - 1) / s.threads
	g, ctx := task.WithContext(s.ctx)
	for t := range s.threads {
		g.Work(ctx, func(ctx context.Context) error {
			for from, end := min(t*part, n), min((t+1)*part, n); from < end; from += stepRows {
				if err := ctx.Err(); err != nil {
					return err
				}
				f(t, from, min(from+stepRows, end))
			}
			return nil
		})
	}
	return g.Wait()
}
