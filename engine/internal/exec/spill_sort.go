package exec

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// byRange range-partitions the input of a sort, and returns the plan for all partitions. Each odd
// partition has the rows that equal one of the splitters, and needs no sort.
func (p *spiller) byRange() (plan.Node, error) {
	n := p.node.(*plan.Sort)
	in, keys := n.Input, plan.Exprs(n)
	if !plan.Rescannable(in) {
		whole, err := p.writeWhole(in, true)
		if err != nil {
			return nil, err
		}
		in = whole
	}
	splitters, err := p.splitters(in, n.Keys)
	if err != nil {
		return nil, err
	}
	parts, err := p.write(in, keys, 2*len(splitters)+1, true, func(*Memory) router { return RangeRouter(n.Keys, splitters) })
	for i := 0; i < len(parts); i += 2 {
		parts[i] = &plan.Sort{Input: parts[i], Keys: n.Keys, Limit: -1}
	}
	all := p.counted(&plan.Union{Ins: parts})
	if n.Limit >= 0 || n.Offset > 0 {
		all = &plan.Limit{Input: all, Limit: n.Limit, Offset: n.Offset}
	}
	return all, err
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

// longestText is the length to which the strings of splitters are cut.
const longestText = 1 << 10

// MaxSplitters is the most that a RangeRouter takes.
const MaxSplitters = maxPartitions - 1

// splitters samples in, and returns keys that cut it into partitions of about the same size.
func (p *spiller) splitters(in plan.Node, keys []plan.SortKey) (splitters [][]column.Value, err error) {
	const sampleRows = 1 << 12
	var mu sync.Mutex
	var sample [][]column.Value
	skip, step := 0, 1 // the sample takes one row in step, on average
	take := eachSink(func(_ int, b *vector.Batch) error {
		mu.Lock()
		defer mu.Unlock()
		for ; skip < b.Len(); skip += 1 + rand.IntN(2*step) {
			one, row := b.Part(skip, skip+1), make([]column.Value, len(keys))
			for k := range row {
				row[k] = one.Col(k).Value(0)
				row[k].Str = strings.Clone(row[k].Str[:min(len(row[k].Str), longestText)])
			}
			if sample = append(sample, row); len(sample) == sampleRows {
				sample, step = slices.DeleteFunc(sample, func([]column.Value) bool { return rand.IntN(2) == 0 }), 2*step
			}
		}
		skip -= b.Len()
		return nil
	})
	err = p.isolated(func(q *query) error {
		q.opt.Stats, q.opt.Rows = nil, nil
		return q.feed(in, newProject(plan.Exprs(p.node), q.opt.Memory, take))
	})
	return Splitters(sample, keys, p.parts), err
}

// Splitters returns the rows of a sample of sort keys that cut it into at most n equal ranges.
func Splitters(sample [][]column.Value, keys []plan.SortKey, n int) (splitters [][]column.Value) {
	for _, row := range sample {
		for k, v := range row {
			row[k].Str = v.Str[:min(len(v.Str), longestText)]
		}
	}
	slices.SortFunc(sample, func(a, b []column.Value) int { return compareKeys(keys, func(k int) column.Value { return a[k] }, b) })
	for i, n := 1, min(n, MaxSplitters+1); i < n && sample != nil; i++ {
		splitters = append(splitters, sample[i*len(sample)/n])
	}
	return slices.CompactFunc(splitters, slices.Equal)
}
