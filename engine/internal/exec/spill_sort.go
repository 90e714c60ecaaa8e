package exec

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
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
	skip, step := 0, 1 // on average, one row in step is in the sample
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

// RangeRouter returns a function that sets the partition of each row from the values of its keys:
// twice the number of splitters before it, plus 1 if it equals the next. The word of the first key
// decides for most rows. Only one goroutine may use it.
func RangeRouter(keys []plan.SortKey, splitters [][]column.Value) func(values []*vector.Vec, parts []uint8) error {
	flip, first := uint64(0), vector.Make(keys[0].Expr.Type(), len(splitters))
	if keys[0].Desc {
		flip = math.MaxUint64
	}
	for i, b := range splitters {
		first.Set(i, b[0])
	}
	var limits [maxPartitions]uint64
	key.OrderedWords(limits[:len(splitters)], first, nil)
	for i := range limits {
		limits[i] ^= flip
		if i >= len(splitters) {
			limits[i] = math.MaxUint64
		}
	}
	words, firstStep := make([]uint64, vector.Size), uint64(1)<<bits.Len(uint(len(splitters)))/2
	return func(values []*vector.Vec, parts []uint8) error {
		for i, word := range key.OrderedWords(words[:len(parts)], values[0], nil) {
			at := uint64(0)
			for step := firstStep; step > 0; step /= 2 {
				_, below := bits.Sub64(limits[(at+step-1)%maxPartitions], word^flip, 0)
				at += step & -below
			}
			parts[i] = uint8(2 * at)
			if limits[at] != word^flip {
				continue
			}
			more, equal := sort.Find(len(splitters)-int(at), func(k int) int {
				if limits[int(at)+k] != word^flip {
					return -1
				}
				return compareKeys(keys, func(k int) column.Value { return values[k].Value(i) }, splitters[int(at)+k])
			})
			parts[i] += uint8(2 * more)
			if equal {
				parts[i]++
			}
		}
		return nil
	}
}
