package group

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

const (
	// tableWords is the number of words at which the records of a worker's hash table move to the
	// partitions.
	tableWords = 1 << 20
	// smallTableWords are enough if the rows of a group are adjacent.
	smallTableWords = tableWords / 16

	partitionBits = 8
	partitions    = 1 << partitionBits
	partitionTop  = 64 - partitionBits
)

// grouping has the records of one worker in one layout.
type grouping struct {
	*layout
	memory     *key.Account
	dense      []uint64
	hot        []uint64 // compact dense records, by lane
	hotRows    int      // number of rows in hot
	table      *table
	parts      *partitioned
	seen       int // number of rows since the table was empty
	direct     int // number of rows for which pre-aggregation is still skipped
	directRecs []uint64
	sparse     bool // at least once, most rows were groups of their own
	turn       int  // partition that took the last records of a Partial
	off        []uint32
}

// add adds the rows of the batch of w to records. w must have loaded the keys.
func (g *grouping) add(w *Worker, accumulators []accumulator) error {
	if g.layout.Dense {
		return g.addDense(w, accumulators)
	}
	w.enc.Pack(g.Layout, w.rows)
	if g.direct > 0 {
		return g.addDirect(w, accumulators)
	}
	if g.table == nil {
		g.table = &table{words: g.Words, stride: g.stride, memory: g.memory}
	}
	g.off = key.Resize(g.off, w.rows)
	if err := g.table.find(w.enc.Keys, g.off); err != nil {
		return err
	}
	if w.a.words > 0 {
		if err := w.update(accumulators, g.table.recs[g.Words:], g.off); err != nil {
			return err
		}
	}
	g.seen += w.rows
	if len(g.table.recs) < w.a.tableWords {
		return nil
	}
	if 3*g.table.count > 2*g.seen && w.a.small {
		g.direct, g.sparse = 16*g.table.count, true
	}
	return g.flush()
}

func (g *grouping) addDense(w *Worker, accumulators []accumulator) error {
	slots := w.enc.Reach(g.Layout)
	if g.hotPlan != nil && w.phase == 0 && slots == g.Slots {
		return g.addHot(w)
	}
	if err := g.makeDense(slots); err != nil {
		return err
	}
	if slots == 1 {
		return w.updateOne(accumulators, g.dense)
	}
	w.enc.Index(g.Layout, w.rows, g.stride)
	return w.update(accumulators, g.dense, w.enc.Off)
}

// makeDense makes the full dense records, so that there are at least slots.
func (g *grouping) makeDense(slots int) error {
	n := slots * g.stride
	if n > cap(g.dense) {
		size := n
		if slots > g.Slots { // more will follow
			size = max(n+n/2, min(4*n, maxDenseWords))
		}
		if err := g.memory.Use(8 * int64(size-cap(g.dense))); err != nil {
			return err
		}
		g.dense = append(column.MakeHuge[uint64](size)[:0], g.dense...)
	}
	g.dense = g.dense[:max(n, len(g.dense))]
	return nil
}

// addDirect skips pre-aggregation: it makes a record for each row, and moves it to its partition.
// The rows of a group meet when the partitions are merged.
func (g *grouping) addDirect(w *Worker, accumulators []accumulator) error {
	g.direct -= w.rows
	n := w.rows * g.stride
	g.directRecs = key.Resize(g.directRecs, n)
	clear(g.directRecs)
	g.off = key.Resize(g.off, w.rows)
	for i := range g.off {
		g.off[i] = uint32(i * g.stride)
	}
	for k := range g.Words {
		rec := g.directRecs[k:]
		for i, x := range w.enc.Keys[k] {
			rec[i*g.stride] = x
		}
	}
	if w.a.words > 0 {
		if err := w.update(accumulators, g.directRecs[g.Words:], g.off); err != nil {
			return err
		}
	}
	if w.a.partial { // the receiver of the state merges by key, so any partition will do
		g.turn = (g.turn + 1) % partitions
		return g.partitioned().addTo(g.turn, g.directRecs)
	}
	return g.partitioned().add(g.directRecs, g.Words)
}

func (g *grouping) partitioned() *partitioned {
	if g.parts == nil {
		g.parts = &partitioned{stride: g.stride, slabs: slabs{memory: g.memory}}
	}
	return g.parts
}

// flush moves the records of the table to the partitions.
func (g *grouping) flush() error {
	if err := g.partitioned().add(g.table.recs, g.Words); err != nil {
		return err
	}
	g.table.empty()
	g.seen = 0
	return nil
}

// partitioned has records in blocks, by the first bits of their hashes.
type partitioned struct {
	stride int
	slabs  slabs
	last   [partitions][]uint64   // the blocks that are being filled
	full   [partitions][][]uint64 // the blocks before them
}

const (
	firstBlock = 16      // records
	lastBlock  = 1 << 13 // words
)

// add copies records to their partitions. words is the number of words of a key.
func (p *partitioned) add(recs []uint64, words int) error {
	stride := p.stride
	for o := 0; o < len(recs); o += stride {
		rec := recs[o : o+stride : o+stride]
		h := key.HashKey(rec[:words])
		q := h >> partitionTop
		b := p.last[q]
		if len(b)+stride > cap(b) {
			if err := p.grow(int(q)); err != nil {
				return err
			}
			b = p.last[q]
		}
		n := len(b)
		b = b[:n+stride]
		copy(b[n:], rec)
		p.last[q] = b
	}
	return nil
}

// addTo copies records to partition q.
func (p *partitioned) addTo(q int, recs []uint64) error {
	for len(recs) > 0 {
		b := p.last[q]
		n := min(len(recs), (cap(b)-len(b))/p.stride*p.stride)
		p.last[q] = append(b, recs[:n]...)
		recs = recs[n:]
		if len(recs) == 0 {
			break
		}
		if err := p.grow(q); err != nil {
			return err
		}
	}
	return nil
}

func (p *partitioned) grow(q int) error {
	size := firstBlock * p.stride
	if b := p.last[q]; b != nil {
		p.full[q] = append(p.full[q], b)
		size = max(size, min(2*cap(b), lastBlock/p.stride*p.stride))
	}
	b, err := p.slabs.take(size)
	p.last[q] = b[:0]
	return err
}

// blocks returns the records of a partition.
func (p *partitioned) blocks(q int) [][]uint64 {
	if len(p.last[q]) == 0 {
		return p.full[q]
	}
	return append(p.full[q][:len(p.full[q]):len(p.full[q])], p.last[q])
}
