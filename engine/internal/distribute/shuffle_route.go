package distribute

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// ranges cuts the values of the only key of a shuffle, an INT, into partitions. Without ranges, the
// hashes of the keys are cut into equal partitions.
type ranges struct {
	From  []int64 // where each range but the first begins, in ascending order
	Parts []int   // the partition of each range; NULL is in the first
}

// rangesOf returns ranges with which most rows of a shuffle stay on the node that reads them, or
// nil if there are none. parts are the chunks that each node reads.
func (r *Runner) rangesOf(sh *plan.Shuffle, parts []part) *ranges {
	if len(sh.Keys) != 1 || slices.ContainsFunc(r.Node.Members(), cluster.Member.OnlyHashes) {
		return nil
	}
	chunks := plan.Ranges(sh.Input, plan.ColumnsOf(sh.Input)[sh.Keys[0]])
	reader := map[int]int{}
	for i, p := range parts {
		for _, c := range p.chunks {
			reader[c] = i
		}
	}
	var all ranges
	for _, c := range chunks {
		if i, read := reader[c.Chunk]; read && (all.Parts == nil || i != all.Parts[len(all.Parts)-1]) {
			all.From, all.Parts = append(all.From, c.From), append(all.Parts, i)
		}
	}
	if all.Parts == nil {
		return nil
	}
	all.From = all.From[1:]
	return &all
}

// index returns the range that x is in.
func (r *ranges) index(x int64) int {
	i, _ := slices.BinarySearchFunc(r.From, x, func(from, x int64) int {
		if from <= x {
			return -1
		}
		return 1
	})
	return i
}

// router finds the partitions of rows. Only one goroutine may use it.
type router struct {
	keys   []int
	ranges *ranges // may be nil
	vecs   []*vector.Vec
	hashes *key.Hasher
	parts  uint64
	of     []uint32 // the partition of each row
	rows   [vector.Size + kernel.RowsSlack]int32
}

// newRouter returns a router for rows with these fields. Call its release method when it is done.
func newRouter(q shareRequest, fields []column.Field, memory *exec.Memory) (*router, error) {
	if slices.ContainsFunc(q.Keys, func(k int) bool { return k < 0 || k >= len(fields) }) {
		return nil, cluster.ErrGarbled
	}
	if r := q.Ranges; r != nil && (len(q.Keys) != 1 || fields[q.Keys[0]].Type != column.Int ||
		len(r.Parts) != len(r.From)+1 || slices.Min(r.Parts) < 0 || slices.Max(r.Parts) >= q.Parts) {
		return nil, cluster.ErrGarbled
	}
	return &router{
		keys: q.Keys, ranges: q.Ranges, vecs: make([]*vector.Vec, len(q.Keys)),
		hashes: key.NewHasher(memory, "GROUP BY"), parts: uint64(q.Parts),
	}, nil
}

func (r *router) release() { r.hashes.Release() }

// whole returns the partition of all rows of b, or false if they may have several.
func (r *router) whole(b *vector.Batch) (part int, ok bool) {
	if r.ranges == nil || b.Len() == 0 {
		return 0, false
	}
	v := b.Col(r.keys[0])
	lo, hi := kernel.MinMax(v.Int)
	i := r.ranges.index(lo)
	return r.ranges.Parts[i], v.Null == nil && i == r.ranges.index(hi)
}

// route finds the partition of each row of b, for rowsOf.
func (r *router) route(b *vector.Batch) error {
	r.of = key.Resize(r.of, b.Len())
	for i, k := range r.keys {
		r.vecs[i] = b.Col(k)
	}
	if r.ranges != nil {
		for i, x := range r.vecs[0].Int {
			r.of[i] = uint32(r.ranges.Parts[r.ranges.index(x)])
		}
		if null := r.vecs[0].Null; null != nil {
			kernel.Fill(r.of, r.of, null, uint32(r.ranges.Parts[0]))
		}
		return nil
	}
	hashes, err := r.hashes.Of(r.vecs, b.Len())
	of := r.of[:len(hashes)]
	for i, h := range hashes {
		p, _ := bits.Mul64(h, r.parts)
		of[i] = uint32(p)
	}
	return err
}

// rowsOf returns the rows of the last batch that belong to a partition. They are valid until the
// next call.
func (r *router) rowsOf(part int) []int32 {
	var words [vector.Size / 64]uint64
	mask := words[:(len(r.of)+63)/64]
	for i := range mask {
		mask[i] = math.MaxUint64 >> max(0, 64*(i+1)-len(r.of))
	}
	kernel.Within(mask, r.of, uint32(part), 0, true)
	return r.rows[:kernel.Rows(r.rows[:], mask)]
}
