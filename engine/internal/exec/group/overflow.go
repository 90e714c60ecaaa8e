package group

import (
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Overflow takes what an Aggregation has no memory for. Any number of goroutines call its methods.
type Overflow interface {
	// Budget is for memory that the Aggregation can do without. Its bytes count in the budget of the
	// Aggregation, but it refuses them while that still has Margin bytes.
	column.Budget
	Margin() int64

	// WriteRecords appends to a temporary file, and ReadRecords reads from it.
	WriteRecords(b []byte) (spool.Raw, error)
	ReadRecords(at spool.Raw, b []byte) error

	// Divert takes rows of a worker. The Aggregation will never have a group with their keys. The
	// columns of the input are followed by those of the ComputedStrings.
	Divert(worker int, b *vector.Batch) error
}

// SetOverflow must be called before the first row. If mayDivert is false, o gets no rows.
func (a *Aggregation) SetOverflow(o Overflow, mayDivert bool) {
	a.overflow = o
	for _, w := range a.workers {
		w.optional = a.optionalAccount()
		if mayDivert && len(a.phases) == 1 { // a child would have to drop the same rows
			w.enc.Optional = w.optional
		}
	}
	for _, ph := range a.phases[1:] {
		ph.child.SetOverflow(o, false)
	}
}

// Node returns the node of the plan.
func (a *Aggregation) Node() *plan.Aggregate { return a.node }

// ComputedStrings returns the keys that are strings, but no columns of the input.
func (a *Aggregation) ComputedStrings() (keys []plan.Expr) {
	for _, i := range a.keys {
		if a.isComputedString(i) {
			keys = append(keys, a.exprs[i])
		}
	}
	return keys
}

func (p *program) isComputedString(operand int) bool {
	_, isColumn := p.exprs[operand].(*plan.Column)
	return !isColumn && p.exprs[operand].Type() == column.String
}

// divert passes some rows of b to the Overflow. The operands must have loaded b.
func (w *Worker) divert(b *vector.Batch, rows []int32) error {
	width := len(w.a.node.Input.Fields())
	for i := len(w.inputCols); i < width; i++ {
		w.inputCols, w.computed = append(w.inputCols, i), append(w.computed, nil)
	}
	w.computed = w.computed[:width]
	for _, i := range w.a.keys {
		if w.a.isComputedString(i) {
			w.computed = append(w.computed, w.operands[i].Computed())
		}
	}
	w.withKeys.Project(b, w.computed, w.inputCols)
	return w.a.overflow.Divert(w.thread, w.subset(&w.withKeys, rows))
}

// optionalAccount returns an account with the budget of the Overflow, or nil if there is none.
func (a *Aggregation) optionalAccount() *key.Account {
	if a.overflow == nil {
		return nil
	}
	return new(key.NewAccount(a.overflow, operator, &a.used))
}

// extent is a block of records in the file of the Overflow.
type extent struct {
	at    spool.Raw
	words int
}

// spilledBlocks has the blocks of a partitioned that are on disk.
type spilledBlocks struct {
	extents [partitions][]extent
	free    [][]uint64 // their memory
	refusal error      // that of the budget

	resident int // the partitions below this have no blocks on disk

	merger *reader         // nil until the first compaction
	merged [partitions]int // the words of each partition after its last compaction
	turn   int             // the partition that was last looked at
	pause  int             // the number of times that blocks are written before the next compaction
}

const (
	// Blocks of fewer words are not worth a write.
	minSpilledBlock = lastBlock / 4

	// Merging a record takes about a third of the time of writing and reading it. So a partition is
	// compacted when it has doubled. If that saves less than a quarter, none is for compactionPause
	// writes.
	compactionPause = 64
	compactionTries = 8 // the partitions that may be compacted for one free block

	// maxMergePasses limits how often the records of a partition are read. If there would be more
	// passes, the aggregation fails, and its caller partitions the rows instead.
	maxMergePasses = 16

	// tableCopies is the memory of a table that grows, as a multiple of its records.
	tableCopies = 3
)

// newBlock returns an empty block of about some words. If memory is short, that is one whose
// records have gone to disk.
func (p *partitioned) newBlock(words int) ([]uint64, error) {
	switch {
	case p.store == nil || p.store.optional == nil:
		return p.slabs.take(words)
	case words < minSpilledBlock && p.spilled == nil:
		if b, err := p.slabs.takeFrom(p.store.optional, words); err == nil {
			return b, nil
		}
		fallthrough
	case words < minSpilledBlock:
		return p.slabs.takeAlone(words)
	}
	if p.spilled == nil {
		b, err := p.slabs.takeFrom(p.store.optional, words)
		if err == nil {
			return b, nil
		}
		p.spilled = &spilledBlocks{refusal: err, resident: partitions}
	}
	s := p.spilled
	if len(s.free) == 0 {
		s.pause--
	}
	for try := 0; try < compactionTries && len(s.free) == 0; try++ {
		p.compactNext()
	}
	for q := partitions - 1; q >= 0 && len(s.free) == 0; q-- { // the first partitions stay in memory
		if err := p.spill(q); err != nil {
			return nil, err
		}
	}
	if len(s.free) == 0 {
		return p.slabs.takeAlone(words)
	}
	b := s.free[len(s.free)-1]
	s.free = s.free[:len(s.free)-1]
	return b, nil
}

// spill writes the full blocks of partition q, apart from the short ones.
func (p *partitioned) spill(q int) error {
	a, s, short := p.store.aggregation, p.spilled, p.full[q][:0]
	for _, b := range p.full[q] {
		if len(b) < minSpilledBlock {
			short = append(short, b)
			continue
		}
		all := a.spilledWords.Add(int64(len(b)))
		if all/partitions/maxMergePasses > int64(max(a.mergeWords(), lastBlock)) {
			return s.refusal
		}
		at, err := a.overflow.WriteRecords(bytesOf(b))
		if err != nil {
			return err
		}
		s.extents[q], s.free = append(s.extents[q], extent{at, len(b)}), append(s.free, b)
	}
	p.full[q], s.resident = short, min(s.resident, q)
	return nil
}

// compactNext compacts the partition whose turn it is, if that is likely to free blocks. So
// frequent groups need no disk.
func (p *partitioned) compactNext() {
	s := p.spilled
	if s.pause > 0 || s.resident == 0 || !p.store.aggregation.small {
		return
	}
	s.turn = (s.turn + 1) % s.resident
	words := wordsIn(p.full[s.turn])
	isDue := words >= max(2*s.merged[s.turn], minSpilledBlock)
	if isDue && words <= p.store.aggregation.mergeWords() {
		p.compact(s.turn)
	}
}

// compact merges the records with equal keys in the full blocks of partition q.
func (p *partitioned) compact(q int) {
	s, blocks, all := p.spilled, p.full[q], &morsel{layout: p.layout}
	if s.merger == nil {
		s.merger = p.store.aggregation.newReader()
		s.merger.ctx = context.Background() // a partition is small
	}
	s.merger.emptyTable(all)
	for _, b := range blocks {
		if s.merger.mergePass(all, b, 0, 1) != nil { // there is no memory for that
			s.pause = compactionPause
			return
		}
	}
	recs := s.merger.table.recs
	if 4*len(recs) > 3*wordsIn(blocks) {
		s.pause = compactionPause
	}
	p.full[q], s.merged[q] = blocks[:0], len(recs)
	for _, b := range blocks {
		n := copy(b[:cap(b)], recs)
		recs = recs[n:]
		if n > 0 {
			p.full[q] = append(p.full[q], b[:n])
		} else if cap(b) >= minSpilledBlock {
			s.free = append(s.free, b)
		}
	}
}

// mergeWords returns how many words of records each reader can merge at a time.
func (a *Aggregation) mergeWords() int {
	return int(min(a.overflow.Margin()/8/tableCopies/int64(len(a.workers)), math.MaxInt32/tableCopies))
}

// extents returns the blocks of p that are on disk, and their words.
func (p *morsel) extents() (all []extent, words int) {
	for _, g := range p.groups {
		for q := p.lo; q < p.hi && g.parts != nil && g.parts.spilled != nil; q++ {
			for _, e := range g.parts.spilled.extents[q] {
				all, words = append(all, e), words+e.words
			}
		}
	}
	return all, words
}

// load reads blocks from disk. They are valid until the next call.
func (r *reader) load(extents []extent, words int) ([]uint64, error) {
	if words > cap(r.loaded) {
		size := words + words/8
		if err := r.memory.Use(8 * int64(size-cap(r.loaded))); err != nil {
			return nil, err
		}
		r.loaded = make([]uint64, size)
	}
	rest := r.loaded[:words]
	for _, e := range extents {
		if err := r.a.overflow.ReadRecords(e.at, bytesOf(rest[:e.words])); err != nil {
			return nil, err
		}
		rest = rest[e.words:]
	}
	return r.loaded[:words], nil
}

// readInPasses merges and emits the records of p, which do not fit in memory together. Each pass
// takes those with some hashes. words is the size of all.
func (r *reader) readInPasses(p *morsel, extents []extent, words int) error {
	if r.mergedWords > 0 { // partitions have about the same number of groups
		words = min(words, (p.hi-p.lo)*r.mergedWords/4*5)
	}
	passes, merged := uint64(1+words/max(r.a.mergeWords(), lastBlock)), 0
	for pass := range passes {
		r.emptyTable(p)
		for _, b := range p.blocks {
			if err := r.mergePass(p, b, pass, passes); err != nil {
				return err
			}
		}
		for i, e := range extents {
			b, err := r.load(extents[i:i+1], e.words)
			if err == nil {
				err = r.mergePass(p, b, pass, passes)
			}
			if err != nil {
				return err
			}
		}
		merged += len(r.table.recs)
		if err := r.emitAll(p, r.table.recs); err != nil {
			return err
		}
	}
	r.mergedWords = merged / (p.hi - p.lo)
	return nil
}

// mergePass merges those records of a block into r.table that belong to a pass.
func (r *reader) mergePass(p *morsel, block []uint64, pass, passes uint64) error {
	for recs := range slices.Chunk(block, vector.Size*p.stride) {
		if err := r.ctx.Err(); err != nil {
			return err
		}
		r.hashes, r.some = hashRecords(r.hashes, recs, p.Words, p.stride), r.some[:0]
		for i, h := range r.hashes {
			if key.Mix(h)>>32*passes>>32 == pass { // the partition and the table use the bits of h
				r.some = append(r.some, uint32(i*p.stride))
			}
		}
		if err := r.mergeSome(p, recs); err != nil {
			return err
		}
	}
	return nil
}
