package distribute

import (
	"context"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// scatterRows is the number of rows that may be buffered in all partitions of a worker together.
const scatterRows = 128 << 10

// scatter runs the plan of a stage, and adds each row to its partitions of an output. dicts has the
// numbers of the dictionaries that readers have.
func scatter(ctx context.Context, s *fragment.Stage, o exec.Options, dicts map[*column.Dict]int, to *output) error {
	o.AnyOrder, o.GlobalSeq = !s.Ordered, s.GlobalSeq()
	var ranges *key.Ranges
	if s.Placement != nil {
		ranges = key.NewRanges(s.Placement.From)
	}
	fields, routers := s.Plan.Fields()[:s.Width], make([]*router, o.ThreadCount())
	for w := range routers {
		r := &router{stage: s, node: o.Node, ranges: ranges, hasher: key.NewHasher(o.Memory, outputRows)}
		defer r.hasher.Release()
		var keys []plan.SortKey
		for i, desc := range s.Desc {
			keys = append(keys, plan.SortKey{Expr: plan.ColumnsOf(s.Plan)[s.Keys[i]], Desc: desc})
		}
		if keys != nil {
			r.sorts = exec.RangeRouter(keys, s.Splitters)
		}
		for part := range to.parts {
			writer := newBatchWriter(fields, dicts, func(data []byte) error {
				_, err := to.add(part, data)
				return err
			})
			if s.Keys != nil {
				writer.rows = min(blockRows, max(vector.Size, scatterRows/len(to.parts)))
			}
			r.parts = append(r.parts, writer)
		}
		routers[w] = r
	}
	err := exec.Each(ctx, s.Plan, o, func(w int, b *vector.Batch) error { return routers[w].push(b) })
	for _, r := range routers {
		for i := 0; i < len(r.parts) && err == nil; i++ {
			err = r.parts[i].flush()
		}
	}
	return err
}

// router writes the rows of one worker to their partitions.
type router struct {
	stage  *fragment.Stage
	node   int
	ranges *key.Ranges                        // nil if the stage has no placement
	sorts  func([]*vector.Vec, []uint8) error // nil unless it partitions for a sort
	hasher *key.Hasher
	parts  []*batchWriter

	vecs   []*vector.Vec
	hashes vector.Vec
	turn   int // counts the batches
	of     []uint32
	rows   []rowList // of the batch, by partition
	counts []uint32  // of rows
	batch  vector.Batch
}

// rowList is longer than a batch, so that the ends of the lists fall into different cache sets.
type rowList [vector.Size + 80]int32

// push keeps nothing of b.
func (r *router) push(b *vector.Batch) error {
	if !r.stage.Ordered {
		b.Seq = 0
	}
	if r.stage.Cuts != nil {
		return r.parts[min(cutOf(r.stage, b), len(r.parts)-1)].write(b)
	}
	if r.stage.Keys == nil {
		return r.parts[r.node].write(b)
	}
	if r.ranges != nil && r.byValue(b) {
		if i, same := r.ranges.Same(b.Col(r.stage.Keys[0])); same && len(r.stage.Placement.Nodes[i]) == 1 {
			return r.parts[r.stage.Placement.Nodes[i][0]].write(b)
		}
	}
	if err := r.route(b); err != nil {
		return err
	}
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

// route lists the rows of b for each partition.
func (r *router) route(b *vector.Batch) error {
	if r.rows == nil {
		r.rows, r.counts = make([]rowList, len(r.parts)), make([]uint32, len(r.parts))
	}
	rows, counts := r.rows, r.counts
	add := func(part, row int) {
		rows[part][counts[part]%vector.Size] = int32(row)
		counts[part]++
	}
	if r.ranges != nil && r.byValue(b) {
		r.place(b.Col(r.stage.Keys[0]))
		return nil
	}
	r.vecs = r.vecs[:0]
	for _, k := range r.stage.Keys {
		r.vecs = append(r.vecs, b.Col(k))
	}
	if r.sorts != nil {
		var parts [vector.Size]uint8
		err := r.sorts(r.vecs, parts[:b.Len()])
		for row, part := range parts[:b.Len()] {
			add(int(part/2), row)
		}
		return err
	}
	hashes := r.hasher.Of(r.vecs, b.Len())
	if r.ranges != nil {
		r.hashes.Int = r.hashes.Int[:0]
		for _, h := range hashes {
			r.hashes.Int = append(r.hashes.Int, int64(h))
		}
		r.place(&r.hashes)
		return nil
	}
	for row, h := range hashes {
		part, _ := bits.Mul64(h, uint64(len(rows)))
		add(int(part), row)
	}
	return nil
}

// byValue reports whether the placement is one of the key, and not of its hash.
func (r *router) byValue(b *vector.Batch) bool {
	return len(r.stage.Keys) == 1 && b.Col(r.stage.Keys[0]).Type == column.Int
}

// place lists the rows for each node that the placement gives to their values in v.
func (r *router) place(v *vector.Vec) {
	rows, counts, nodes, one := r.rows, r.counts, r.stage.Placement.Nodes, r.stage.AnyOne
	r.of, r.turn = r.ranges.Find(r.of, v), r.turn+1
	for row, i := range r.of {
		to := nodes[i]
		if one && len(to) > 1 { // each node gets the rows of some batches
			to = to[(r.node+r.turn)%len(to):][:1]
		}
		for _, part := range to {
			rows[part][counts[part]%vector.Size] = int32(row)
			counts[part]++
		}
	}
}
