package join

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// rangeIndex finds build rows by inequalities. The rows of each slot of a hash table, or all rows,
// are sorted by the first bound, so a binary search finds the last candidate. Running minima of the
// other bounds give the first one, and their segment trees skip rows in between. With two
// inequalities, a probe takes logarithmic time for each match. Bands in two dimensions need strips.
type rangeIndex struct {
	keys    *hashIndex // nil if the join has none
	table   table      // the hash table of keys, or a single slot
	bounds  []*bound
	strips  *strips // nil without a second dimension
	nearest bool    // see plan.Join.KeepsNearest
}

const (
	minSortedRows = 8  // the rows of smaller slots are tested one by one
	minPrefixRows = 32 // likewise for patterns, which may have no prefix to search by
	maxBounds     = 8
)

// sortIndex replaces the index of the n rows of all by a rangeIndex, if that pays.
func (j *Join) sortIndex(ctx context.Context, all []*vector.Batch, n int) error {
	x := &rangeIndex{table: table{start: []uint32{0, uint32(n)}}, nearest: j.node.KeepsNearest()}
	if keys, ok := j.index.(*hashIndex); ok {
		x.keys, x.table = keys, keys.table
	}
	if j.on == nil || j.OnlyFilters() || n == 0 || !x.nearest && x.table.crowding() < minSortedRows {
		return nil
	}
	conds, rest := optimize.Inequalities(j.node)
	skipsMatched := j.node.BuildLeft && j.node.Kind != plan.Inner
	if !skipsMatched && x.table.crowding() >= minPrefixRows { // skipping mostly leaves few rows to test
		conds = append(conds, optimize.PrefixBounds(j.node)...)
	}
	if len(conds) == 0 && !skipsMatched {
		return nil
	}
	excluded := newBitmap(n)
	for _, q := range conds[:min(len(conds), maxBounds)] {
		if !j.node.BuildLeft {
			q = q.Flipped()
		}
		if err := j.builders[0].memory.Use(26 * int64(n)); err != nil {
			return err
		}
		c := &bound{Inequality: q, probe: eval.Prepare(q.Right)}
		if ok, err := c.load(ctx, j, all, excluded, n); err != nil {
			return err
		} else if ok {
			x.bounds = append(x.bounds, c)
		}
	}
	if len(x.bounds) < len(conds) {
		j.beyondRange = j.on
	} else if rest != nil {
		j.beyondRange = eval.Prepare(rest)
	}
	x.nearest = x.nearest && len(x.bounds) == 1 && j.beyondRange == nil
	// Probers take their share later, when the join can no longer spill.
	if err := j.builders[0].memory.Use(int64(n) * int64(8+max(32, 9*j.threads))); err != nil {
		return err
	}
	if first, _, _ := bestPair(x.bounds, n); first > 0 {
		x.bounds[0], x.bounds[first] = x.bounds[first], x.bounds[0]
	}
	j.index = x
	if err := x.sort(ctx, excluded, j.threads); err != nil {
		return err
	}
	if x.strips = newStrips(x); x.strips == nil {
		return nil
	}
	return j.builders[0].memory.Use(stripBytes * int64(n))
}

// crowding returns the number of rows in the slot of an average row.
func (t *table) crowding() float64 {
	var rows, squares uint64
	for slot := 1; slot < len(t.start); slot++ {
		n := uint64(t.start[slot] - t.start[slot-1])
		rows, squares = rows+n, squares+n*n
	}
	return float64(squares) / float64(max(rows, 1))
}

// bestPair returns the bound that has the best opposite, and that one: its words descend where the
// first's ascend, as the ends of an interval do. isBand says that they mostly do. It looks at a
// sample of the n rows.
func bestPair(bounds []*bound, n int) (first, opposite int, isBand bool) {
	const pairs = 256
	most := 0
	for i, c := range bounds {
		for o, other := range bounds {
			score := 0
			for k := range uint64(pairs) {
				a, b := key.Mix(2*k)%uint64(n), key.Mix(2*k+1)%uint64(n)
				switch order := cmp.Compare(c.words[a], c.words[b]); {
				case order == 0:
				case order == cmp.Compare(other.words[b], other.words[a]):
					score += pairs
				default:
					score++
				}
			}
			if score > most {
				first, opposite, most = i, o, score
			}
		}
	}
	return first, opposite, most > pairs*pairs*3/4
}

// sort removes the excluded rows from the table, sorts its slots, and arranges all that goes by
// position.
func (x *rangeIndex) sort(ctx context.Context, excluded bitmap, threads int) (err error) {
	start := x.table.start
	if x.table.rows == nil {
		x.table.rows = vector.Range(0, int(start[len(start)-1]))
	}
	if len(x.bounds) == 0 {
		return nil
	}
	entries, at := column.MakeHuge[key.Entry](len(x.table.rows))[:0], uint32(0)
	for slot := 1; slot < len(start); slot++ {
		for ; at < start[slot]; at++ {
			if row := x.table.rows[at]; !excluded.has(int(row)) {
				entries = append(entries, key.Entry{Word: x.bounds[0].words[row], Row: at})
			}
		}
		start[slot] = uint32(len(entries))
	}
	if err := sortSlots(ctx, entries, start, threads); err != nil {
		return err
	}
	moved := table{rows: column.MakeHuge[int32](len(entries))} // has the old positions, and then the rows
	for i, e := range entries {
		moved.rows[i], x.bounds[0].words[i] = int32(e.Row), e.Word
	}
	if x.keys != nil {
		if x.keys.keys, err = moved.sort(ctx, x.keys.keys, threads); err != nil {
			return err
		}
	}
	kernel.Gather(moved.rows, x.table.rows, moved.rows)
	x.table.rows = moved.rows
	for _, c := range x.bounds[1:] {
		sorted := column.MakeHuge[uint64](len(entries))
		kernel.Gather(sorted, c.words, x.table.rows)
		c.words = sorted
		c.summarize(start)
	}
	return ctx.Err()
}
