package distribute

import (
	"context"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// scatterRows is the number of rows that may be buffered in all partitions of a worker together.
const scatterRows = 128 << 10

// scatter runs the plan of a stage, and adds each row to its partitions of an output. dicts has the
// numbers of the dictionaries that readers have.
func scatter(ctx context.Context, s *fragment.Stage, o exec.Options, dicts map[*column.Dict]int, to *output) error {
	o.AnyOrder, o.GlobalSeq = !s.Ordered, s.GlobalSeq()
	fields, routers := s.Plan.Fields()[:s.Width], make([]*router, o.ThreadCount())
	for w := range routers {
		r := newRouter(s, o)
		defer r.hasher.Release()
		for part := range to.parts {
			writer := newBatchWriter(fields, dicts, func(data []byte) error {
				_, err := to.add(part, data)
				return err
			})
			if s.HasKeys() {
				writer.rows = min(blockRows, max(vector.Size, scatterRows/len(to.parts)))
			}
			writer.fit(o, len(to.parts))
			writer.compactor = &r.compactor
			r.parts = append(r.parts, writer)
		}
		routers[w] = r
	}
	err := exec.Each(ctx, s.Plan, o, func(w int, b *vector.Batch) error { return routers[w].push(b) })
	for _, r := range routers {
		for i := 0; i < len(r.parts) && err == nil; i++ {
			err = r.parts[i].flush()
			r.parts[i].release()
		}
	}
	return err
}

// router writes the rows of one worker to their partitions.
type router struct {
	stage  *fragment.Stage
	node   int
	ranges *key.Ranges                        // nil unless the stage routes by ranges
	owners []int32                            // each range's only node, or -1
	sorts  func([]*vector.Vec, []uint8) error // nil unless it partitions for a sort
	hasher *key.Hasher
	slots  []int32 // the partition of each range of hashes, if they have weights
	parts  []*batchWriter

	table     partTable
	compactor dictCompactor
	vecs      []*vector.Vec
	hashes    vector.Vec
	turn      int // counts the batches
	routed    int // rows of batches with several ranges
	missed    int // the rows for which the table had no partition
	of        []uint32
	rows      []rowList // the batch's rows for each partition
	counts    []uint32  // the lengths of rows
	batch     vector.Batch
}

// rowList is longer than a batch, so that the ends of the lists fall into different cache sets.
type rowList [vector.Size + 80]int32

// newRouter returns a router without partitions.
func newRouter(s *fragment.Stage, o exec.Options) *router {
	r := &router{stage: s, node: o.Node, hasher: key.NewHasher(o.Memory, outputRows)}
	switch to := s.Routing.(type) {
	case fragment.ByHash:
		for part, weight := range s.Weights {
			r.slots = append(r.slots, slices.Repeat([]int32{int32(part)}, weight)...)
		}
	case fragment.ByRanges:
		r.ranges = key.NewRanges(to.Placement.From)
		for _, nodes := range to.Placement.Nodes {
			owner := int32(-1)
			if len(nodes) == 1 {
				owner = int32(nodes[0])
			}
			r.owners = append(r.owners, owner)
		}
	case fragment.BySplitters:
		var keys []plan.SortKey
		for i, desc := range to.Desc {
			keys = append(keys, plan.SortKey{Expr: plan.ColumnsOf(s.Plan)[to.Keys[i]], Desc: desc})
		}
		r.sorts = exec.RangeRouter(keys, to.Splitters)
	}
	return r
}

// push keeps nothing of b.
func (r *router) push(b *vector.Batch) error {
	if !r.stage.Ordered {
		b.Seq = 0
	}
	switch to := r.stage.Routing.(type) {
	case fragment.ByPosition:
		return r.parts[min(to.Of(b.Seq), len(r.parts)-1)].write(b)
	case fragment.ByHash:
		return r.byHash(b, to)
	case fragment.ByRanges:
		return r.byRanges(b, to)
	case fragment.BySplitters:
		return r.bySplitters(b, to)
	}
	return r.parts[r.node].write(b)
}

func (r *router) keysOf(b *vector.Batch, keys []int) []*vector.Vec {
	r.vecs = r.vecs[:0]
	for _, k := range keys {
		r.vecs = append(r.vecs, b.Col(k))
	}
	return r.vecs
}

// lists returns the empty lists of the rows for each partition, and their lengths.
func (r *router) lists() ([]rowList, []uint32) {
	if r.rows == nil {
		r.rows, r.counts = make([]rowList, len(r.parts)), make([]uint32, len(r.parts))
	}
	return r.rows, r.counts
}

func (r *router) partOfHash(hash uint64) uint64 {
	if r.slots != nil {
		slot, _ := bits.Mul64(hash, uint64(len(r.slots)))
		return uint64(r.slots[slot])
	}
	part, _ := bits.Mul64(hash, uint64(len(r.parts)))
	return part
}

func (r *router) byHash(b *vector.Batch, to fragment.ByHash) error {
	rows, counts := r.lists()
	keys := r.keysOf(b, to.Keys)
	if len(keys) == 1 && r.coverCodes(keys[0]) {
		listRows(&r.table, keys[0].Code, 0, rows, counts)
		return r.writeLists(b)
	}
	for row, h := range r.hasher.Of(keys, b.Len()) {
		part := r.partOfHash(h)
		rows[part][counts[part]%vector.Size] = int32(row)
		counts[part]++
	}
	return r.writeLists(b)
}

func (r *router) bySplitters(b *vector.Batch, to fragment.BySplitters) error {
	var parts [vector.Size]uint8
	if err := r.sorts(r.keysOf(b, to.Keys), parts[:b.Len()]); err != nil {
		return err
	}
	rows, counts := r.lists()
	for row, twice := range parts[:b.Len()] {
		rows[twice/2][counts[twice/2]%vector.Size] = int32(row)
		counts[twice/2]++
	}
	return r.writeLists(b)
}

func (r *router) byRanges(b *vector.Batch, to fragment.ByRanges) error {
	keys := r.keysOf(b, to.Keys)
	v := keys[0]
	if r.stage.HasArrays() {
		v = &r.hashes
		v.Int = v.Int[:0]
		for _, arrays := range keys[0].Strings() {
			v.Int = append(v.Int, group.FirstSlot(arrays))
		}
	} else if len(keys) > 1 || v.Type != column.Int {
		v = &r.hashes
		v.Int = v.Int[:0]
		for _, h := range r.hasher.Of(keys, b.Len()) {
			v.Int = append(v.Int, int64(h))
		}
	}
	rows, counts := r.lists()
	r.turn++
	if v.Null != nil || len(v.Int) == 0 {
		return r.searchRanges(b, v, to)
	}
	lo, hi := kernel.MinMax(v.Int)
	if i := r.ranges.Of(lo); r.owners[i] >= 0 && i == r.ranges.Of(hi) {
		return r.parts[r.owners[i]].write(b)
	}
	if v.Int[0] == lo && slices.IsSorted(v.Int) {
		return r.cutSorted(b, v.Int, to)
	}
	r.routed += len(v.Int)
	if r.routed < 8<<rangeBits || 8*r.missed > r.routed { // the table would not pay
		return r.searchRanges(b, v, to)
	}
	r.coverKeys(lo, hi)
	for row := listRows(&r.table, v.Int, 0, rows, counts); row < len(v.Int); row = listRows(&r.table, v.Int, row+1, rows, counts) {
		r.listInRange(row, r.ranges.Of(v.Int[row]), &to)
		r.missed++
	}
	return r.writeLists(b)
}

// allRows has the numbers of the rows of a full batch.
var allRows = vector.Range(0, vector.Size)

// cutSorted is byRanges for keys that ascend.
func (r *router) cutSorted(b *vector.Batch, keys []int64, to fragment.ByRanges) error {
	for lo, n := 0, 0; lo < len(keys); lo += n {
		i := r.ranges.Of(keys[lo])
		n = len(keys) - lo
		if from := to.Placement.From; int(i) < len(from) {
			n, _ = slices.BinarySearch(keys[lo:], from[i])
		}
		for _, part := range r.partsOf(i, &to) {
			r.counts[part] += uint32(copy(r.rows[part][r.counts[part]:], allRows[lo:lo+n]))
		}
	}
	return r.writeLists(b)
}

// searchRanges is byRanges without the table, for the keys v.
func (r *router) searchRanges(b *vector.Batch, v *vector.Vec, to fragment.ByRanges) error {
	r.of = r.ranges.Find(r.of, v)
	rows, counts, owners := r.rows, r.counts, r.owners
	for row, i := range r.of {
		if part := owners[i]; part >= 0 {
			rows[part][counts[part]%vector.Size] = int32(row)
			counts[part]++
		} else {
			r.listInRange(row, i, &to)
		}
	}
	return r.writeLists(b)
}

// partsOf returns the partitions for the rows of this batch that are in range i.
func (r *router) partsOf(i uint32, to *fragment.ByRanges) []int {
	parts := to.Placement.Nodes[i]
	if to.AnyOne && len(parts) > 1 { // each node gets the rows of some batches
		return parts[(r.node+r.turn)%len(parts):][:1]
	}
	return parts
}

// listInRange adds a row to the lists for range i.
func (r *router) listInRange(row int, i uint32, to *fragment.ByRanges) {
	for _, part := range r.partsOf(i, to) {
		r.rows[part][r.counts[part]%vector.Size] = int32(row)
		r.counts[part]++
	}
}

// writeLists writes the listed rows of b, and empties the lists.
func (r *router) writeLists(b *vector.Batch) error {
	for part, n := range r.counts {
		r.counts[part] = 0
		if n == 0 {
			continue
		}
		r.batch.Sub(b, r.rows[part][:n])
		if err := r.parts[part].write(&r.batch); err != nil {
			return err
		}
	}
	return nil
}
