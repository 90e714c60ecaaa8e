package exec

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sorting"
)

// byRange range-partitions the input of a sort, and returns the plan for all partitions.
func (p *spiller) byRange() (all plan.Node, err error) {
	n := p.node.(*plan.Sort)
	whole := &plan.Sort{Input: n.Input, Keys: n.Keys, Limit: -1}
	if !plan.Rescannable(n.Input) {
		if whole.Input, err = p.writeWhole(n.Input, true); err != nil {
			return nil, err
		}
	}
	if all, err = p.sortRanges(whole); err != nil || n.Limit < 0 && n.Offset == 0 {
		return all, err
	}
	return &plan.Limit{Input: all, Limit: n.Limit, Offset: n.Offset}, nil
}

// sortRanges is byRange for a sort without a limit, whose input can be read again. Each odd
// partition has the rows that equal one of the splitters, and needs no sort.
func (p *spiller) sortRanges(n *plan.Sort) (plan.Node, error) {
	keys := plan.Exprs(n)
	count := p.passCount(n.Input, optimize.Rows(n.Input))
	inPasses := p.mayRescan(n.Input, keys, count)
	if inPasses {
		p.parts = 3 * maxPasses // each pass searches the splitters again
	}
	splitters, err := p.splitters(n.Input, n.Keys)
	if err != nil {
		return nil, err
	}
	r := routing{keys, 2*len(splitters) + 1, func(*Memory) router { return RangeRouter(n.Keys, splitters) }}
	if inPasses {
		in := &passInput{node: n.Input, routing: r, rescans: true}
		return &passes{Node: n, spiller: p, inputs: []*passInput{in}, used: r.parts, count: count}, nil
	}
	rows, err := p.write(n.Input, r, true)
	if err != nil {
		return nil, err
	}
	parts := rows.each()
	for i := 0; i < len(parts); i += 2 {
		parts[i] = &plan.Sort{Input: parts[i], Keys: n.Keys, Limit: -1}
	}
	return p.counted(&plan.Union{Ins: parts}), nil
}

// compareKeys compares the keys that value returns with those of a splitter.
func compareKeys(keys []plan.SortKey, value func(k int) column.Value, splitter []column.Value) int {
	for k, key := range keys {
		if c := value(k).Compare(splitter[k]); c != 0 && key.Desc {
			return -c
		} else if c != 0 {
			return c
		}
	}
	return 0
}

// longestText is the length to which the strings of splitters are cut at first.
const longestText = 1 << 10

// MaxSplitters is the most that a RangeRouter takes.
const MaxSplitters = maxPartitions - 1

// splitters samples in, and returns keys that cut it into partitions of about the same size.
func (p *spiller) splitters(in plan.Node, keys []plan.SortKey) (splitters [][]column.Value, err error) {
	sample := keySample{step: 1, longest: longestText, most: math.MaxInt64}
	if p.depth(p.node) > 0 { // short splitters have not divided these rows enough
		sample.most = p.opt.Memory.limit / batchDivisor
		sample.longest = int(max(min(sample.most/4, vector.MaxString), longestText))
	}
	err = p.isolated(func(q *query) error {
		q.opt.Stats, q.opt.Rows = nil, nil
		return q.feed(in, newProject(plan.Exprs(p.node), q.opt.Memory, eachSink(sample.add)))
	})
	return evenSplitters(sample.rows, keys, p.parts), err
}

// keySample is a random sample of the keys of a sort.
type keySample struct {
	longest int   // the length to which strings are cut
	most    int64 // the bytes of all strings

	mu         sync.Mutex
	rows       [][]column.Value
	bytes      int64
	skip, step int // it takes one row in step, on average
}

func (s *keySample) add(_ int, b *vector.Batch) error {
	const fewestRows, mostRows = 4, 1 << 12
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; s.skip < b.Len(); s.skip += 1 + rand.IntN(2*s.step) {
		one, row := b.Part(s.skip, s.skip+1), make([]column.Value, b.Width())
		for k := range row {
			row[k] = one.Col(k).Value(0)
			row[k].Str = strings.Clone(row[k].Str[:min(len(row[k].Str), s.longest)])
		}
		s.rows, s.bytes = append(s.rows, row), s.bytes+textOf(row)
		if len(s.rows) == mostRows || s.bytes > s.most && len(s.rows) > fewestRows {
			s.halve()
		}
	}
	s.skip -= b.Len()
	return nil
}

// halve drops a random half of the rows.
func (s *keySample) halve() {
	rand.Shuffle(len(s.rows), func(i, k int) { s.rows[i], s.rows[k] = s.rows[k], s.rows[i] })
	kept := (len(s.rows) + 1) / 2
	for _, row := range s.rows[kept:] {
		s.bytes -= textOf(row)
	}
	s.rows, s.step = slices.Delete(s.rows, kept, len(s.rows)), 2*s.step
}

func textOf(row []column.Value) (bytes int64) {
	for _, v := range row {
		bytes += int64(len(v.Str))
	}
	return bytes
}

// Splitters returns the rows of a sample of sort keys that cut it into at most n equal ranges.
func Splitters(sample [][]column.Value, keys []plan.SortKey, n int) [][]column.Value {
	for _, row := range sample {
		for k, v := range row {
			row[k].Str = v.Str[:min(len(v.Str), longestText)]
		}
	}
	return evenSplitters(sample, keys, n)
}

// evenSplitters is Splitters without cutting strings.
func evenSplitters(sample [][]column.Value, keys []plan.SortKey, n int) (splitters [][]column.Value) {
	sorting.Sort(sample, func(a, b []column.Value) int { return compareKeys(keys, func(k int) column.Value { return a[k] }, b) })
	for i, n := 1, min(n, MaxSplitters+1); i < n && sample != nil; i++ {
		splitters = append(splitters, sample[i*len(sample)/n])
	}
	return slices.CompactFunc(splitters, slices.Equal)
}
