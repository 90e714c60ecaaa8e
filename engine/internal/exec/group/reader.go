package group

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// morsel is a piece of the result.
type morsel struct {
	*layout
	// groups are the groupings of all workers. Their dense records from lo to hi are merged into the
	// first that has them. In a packed layout, these partitions become blocks.
	groups []*grouping
	lo, hi int
	blocks [][]uint64 // packed records, or those of grouping.addFew
	merge  bool       // a group may have several records in blocks

	onlyTallies bool // of a dense set: all its groups are in tallies
}

const (
	denseRange   = 1 << 13 // records in a morsel of a dense layout
	packedRange  = 1 << 14 // records in a morsel that needs no merging
	listRange    = 1 << 16 // words of lists in a morsel
	fewRecords   = 1 << 13 // number of records that are merged in one morsel
	checkRecords = 1 << 14 // number of records between two checks of the context
)

// divide cuts the result into morsels.
func (a *Aggregation) divide(ctx context.Context) error {
	if len(a.keys) == 0 {
		a.once.Do(func() { a.arrange(nil) })
	}
	if a.layouts[0] == nil {
		return nil
	}
	for i, l := range a.layouts {
		groups := a.groupings(i)
		if err := a.settle(ctx, l, groups); err != nil {
			return err
		}
		if l.Dense {
			a.divideDense(l, groups)
			continue
		}
		groups = slices.DeleteFunc(groups, func(g *grouping) bool { return g.table == nil })
		if err := a.dividePacked(ctx, l, append(groups, l.sharing.groupings()...)); err != nil {
			return err
		}
	}
	return nil
}

// recordsPerMorsel returns how many of some records make a morsel. That is fewer than most if they
// have long lists, so that all threads share the work on these.
func (a *Aggregation) recordsPerMorsel(records, most int) int {
	words := 0
	for _, s := range a.usedStores() {
		for _, chunk := range s.pool.chunks {
			words += len(chunk)
		}
	}
	if a.partial || words <= listRange {
		return most
	}
	return max(1, min(most, records/(words/listRange+1)))
}

func (a *Aggregation) divideDense(l *layout, groups []*grouping) {
	if len(groups) == 0 {
		if len(a.keys) > 0 {
			return
		}
		groups = []*grouping{{layout: l}} // an aggregate without keys returns one row for an empty input
	}
	slots := l.Slots
	for _, g := range groups {
		slots = max(slots, g.slots)
	}
	size := denseRange
	needsWholeRanges := func(g *grouping) bool { return g.parts != nil || g.hot != nil || g.ranges != nil }
	if !slices.ContainsFunc(groups, needsWholeRanges) {
		size = a.recordsPerMorsel(slots, denseRange)
	}
	onlyTallies := !slices.ContainsFunc(append(l.sharing.groupings(), groups...), func(g *grouping) bool {
		return g.dense != nil || g.parts != nil
	})
	for lo := 0; lo < slots; lo += size {
		p := morsel{layout: l, groups: groups, lo: lo, hi: min(slots, lo+size), onlyTallies: onlyTallies}
		empty := len(a.keys) > 0
		for _, g := range groups {
			isMerged := g.fromArrays(lo) != nil || g.tally.hasMarks(lo)
			empty = empty && !g.hasSlots && !isMerged
			if lo < partitions*denseRange {
				p.blocks = g.parts.appendBlocks(p.blocks, lo/denseRange)
			}
		}
		if !empty || p.blocks != nil {
			a.morsels = append(a.morsels, p)
		}
	}
}

func (a *Aggregation) dividePacked(ctx context.Context, l *layout, groups []*grouping) error {
	if len(groups) == 0 {
		return nil
	}
	records, moved := 0, false
	for _, g := range groups {
		moved = moved || g.parts != nil
		records += g.table.count
	}
	if !moved && len(groups) == 1 {
		recs := groups[0].table.recs
		for size := a.recordsPerMorsel(records, packedRange) * l.stride; len(recs) > 0; recs = recs[min(size, len(recs)):] {
			a.morsels = append(a.morsels, morsel{layout: l, blocks: [][]uint64{recs[:min(size, len(recs))]}})
		}
		return nil
	}
	if !moved && records <= a.recordsPerMorsel(records, fewRecords) {
		p := morsel{layout: l, merge: true}
		for _, g := range groups {
			p.blocks = append(p.blocks, g.table.recs)
		}
		a.morsels = append(a.morsels, p)
		return nil
	}
	err := task.ForEach(ctx, len(a.workers), len(groups), func(ctx context.Context, _, i int) error {
		g := groups[i]
		for recs := range slices.Chunk(g.table.recs, checkRecords*g.stride) {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := g.partitioned(g.stride).add(recs, g.Words); err != nil {
				return err
			}
		}
		g.memory.Free(g.table.bytes())
		g.table.release()
		return nil
	})
	if err != nil {
		return err
	}
	// If almost no records have the same key, the receiver of the state can merge them as well.
	merge := !a.partial || slices.ContainsFunc(groups, func(g *grouping) bool { return !g.sparse })
	a.dividePartitions(l, groups, merge)
	return nil
}

// dividePartitions makes a morsel of each partition. Small ones share a morsel, so that they fill a
// batch.
func (a *Aggregation) dividePartitions(l *layout, groups []*grouping, merge bool) {
	records := 0
	for _, g := range groups {
		if g.parts != nil {
			records += g.parts.count
		}
	}
	together := max(1, a.recordsPerMorsel(records, vector.Size/2)*partitions/max(records, 1))
	for lo := 0; lo < partitions; lo += together {
		hi := min(lo+together, partitions)
		a.morsels = append(a.morsels, morsel{layout: l, merge: merge, groups: groups, lo: lo, hi: hi})
	}
}

func wordsIn(blocks [][]uint64) (words int) {
	for _, b := range blocks {
		words += len(b)
	}
	return words
}

// Morsels returns the number of morsels of the result.
func (a *Aggregation) Morsels() int { return len(a.morsels) }

// Read pushes the rows of morsel m. w is the number of the reader. Each morsel can be read only
// once.
func (a *Aggregation) Read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	return a.ReadTop(ctx, w, m, Cutoff{}, push)
}

// ReadTop is Read for a top-k. It may leave out the groups that fail the cutoff.
func (a *Aggregation) ReadTop(ctx context.Context, w, m int, c Cutoff, push func(*vector.Batch) error) error {
	r := a.readers[w]
	if r == nil {
		r = a.newReader()
		r.unique = len(a.morsels) >= partitions
		a.readers[w] = r
	}
	r.ctx, r.push, r.cutoff = ctx, push, c
	p := &a.morsels[m]
	if p.layout.Dense {
		return r.readDense(p)
	}
	r.collectBlocks(p)
	defer func() { p.blocks = nil }()
	if extents, words := p.extents(); extents != nil {
		if all := words + wordsIn(p.blocks); all > a.mergeWords() {
			return r.readInPasses(p, extents, all)
		}
		loaded, err := r.load(extents, words)
		if err != nil {
			return err
		}
		p.blocks = append(p.blocks, loaded)
	}
	blocks := p.blocks
	if p.merge {
		if err := r.merge(p); err != nil {
			return err
		}
		blocks = [][]uint64{r.table.recs}
	}
	for _, b := range blocks {
		if err := r.emitAll(p, b); err != nil {
			return err
		}
	}
	return nil
}

// emitAll emits packed records, each of which is a whole group.
func (r *reader) emitAll(p *morsel, recs []uint64) error {
	for o := 0; o < len(recs); {
		r.off = r.off[:0]
		for ; o < len(recs) && len(r.off) < vector.Size; o += p.stride {
			r.off = append(r.off, uint32(o))
		}
		if err := r.emit(p.layout, recs); err != nil {
			return err
		}
	}
	return nil
}

// collectBlocks adds the partitions of p to its blocks. It copies the short ones into one, since
// each would be a short batch. The more workers there are, the shorter are their blocks.
func (r *reader) collectBlocks(p *morsel) {
	r.blocks = append(r.blocks[:0], p.blocks...)
	for q := p.lo; q < p.hi; q++ {
		for _, g := range p.groups {
			r.blocks = g.parts.appendBlocks(r.blocks, q)
		}
	}
	p.blocks = r.blocks
	if len(p.blocks) < 2 {
		return
	}
	const shortRecords, mostWords = vector.Size / 8, 1 << 16
	all := wordsIn(p.blocks)
	joined, others := r.scratchOf(min(all, mostWords))[:0], p.blocks[:0]
	for _, b := range p.blocks {
		short := len(b) <= shortRecords*p.stride || all <= vector.Size*p.stride
		if short && len(joined)+len(b) <= mostWords {
			joined = append(joined, b...)
		} else {
			others = append(others, b)
		}
	}
	p.blocks = slices.Insert(others, 0, joined)
}

// scratchOf returns n undefined words, which are valid until the next call.
func (r *reader) scratchOf(n int) []uint64 {
	if n > len(r.scratch) {
		wordArrays.putOutgrown(r.scratch)
		r.scratch, _ = wordArrays.take(n + n/8)
	}
	return r.scratch[:n]
}

// reader has the state of a goroutine that reads the result.
type reader struct {
	a      *Aggregation
	memory key.Account
	ctx    context.Context
	push   func(*vector.Batch) error
	cutoff Cutoff

	off      []uint32
	first    int           // index of the first dense record
	scratch  []uint64      // memory for the records of a morsel
	blocks   [][]uint64    // memory for its blocks
	arrays   []byte        // memory for its state as arrays
	existing rangeBitmap   // its groups
	packed   []uint64      // memory for one word of the groups in a page
	table    table         // merges packed records
	keys     [][]uint64    // the keys of those records, indexed by word
	hashes   []uint64      // the hashes of keys
	seen     []uint64      // a filter for the hashes
	unique   bool          // nearly all records of the last morsel were groups of their own
	some     []uint32      // the records of off that have rows in the result
	many     []uint32      // off, with each record repeated for each of its rows
	manyNth  []int         // the number within its record of each row in many
	nth      []int         // manyth for the rows that are being pushed
	manyOf   []int32       // the index in some of the record of each row in many
	groups   []int32       // manyOf for the rows that are being pushed
	single   []*vector.Vec // the results with one row per group, if others have several
	turn     int           // counts the sets of records whose results are computed together
	dec      key.Decoder
	vecs     []*vector.Vec
	batch    vector.Batch
	checks   int

	arrayOf       []*column.Array // by key, its UUIDs or nil
	computed      []*vector.Vec   // vecs, with nil for these keys
	window, mixed vector.Batch    // the batch of arrayOf, and that of both

	loaded      []uint64 // memory for records from disk
	mergedWords int      // of the groups of a partition, in the last call of readInPasses

	order     entryOrder
	listBytes int64 // see takeForLists

	nested    nestedValues // only formats
	places    []*string
	texts     []string
	handles   []uint64
	floats    []float64
	runs      [][]float64
	selector  selector
	registers *[registers / 8]uint64

	listed map[*listResults]*listValues
	tops   map[*topListResult]*topValues // the values of each result's last record

	lists map[*listState]*listWalk // the positions in the lists that are partly written
}

func (a *Aggregation) newReader() *reader {
	r := &reader{a: a, memory: key.NewAccount(a.budget, operator, &a.used)}
	if !a.partial {
		r.dec.AsIDs = a.asIDs
	}
	return r
}

// cancelled returns the error of the context. It checks the context only now and then.
func (r *reader) cancelled() error {
	if r.checks++; r.checks&0xff != 0 {
		return nil
	}
	return r.ctx.Err()
}

func (r *reader) readDense(p *morsel) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	r.first = p.lo
	if r.a.countsRuns(p.layout) {
		return r.emitCounts(p, r.mergeSet(p))
	}
	sent := 0 // as arrays; further slots have strings that only this node has numbered
	if r.a.partial && r.a.fixed != nil {
		sent = max(0, min(p.hi, p.Slots)-p.lo)
	}
	if sent == p.hi-p.lo && r.a.isSet() {
		return r.emitArrays(p.layout, r.mergeSet(p), nil)
	}
	recs := r.mergeDense(p)
	if sent > 0 {
		r.existing.find(recs[:sent*p.stride], p.stride)
		if err := r.emitArrays(p.layout, &r.existing, recs); err != nil {
			return err
		}
	}
	r.off = r.off[:0]
	if len(p.Comps) == 0 && sent < p.hi-p.lo { // the only group exists without rows, too
		r.off = append(r.off, 0)
		return r.emit(p.layout, recs)
	}
	for at, end := sent*p.stride, (p.hi-p.lo)*p.stride; at < end; {
		r.off, at = usedRecords(key.Resize(r.off, min(vector.Size, p.hi-p.lo)), recs[:end], at, p.stride)
		if err := r.emit(p.layout, recs); err != nil {
			return err
		}
	}
	return nil
}

// usedRecords fills off with the offsets of the dense records that have rows, from the offset at
// on. It returns these, and where to go on. No branch depends on a record.
func usedRecords(off []uint32, recs []uint64, at, stride int) (used []uint32, next int) {
	n := 0
	for ; at < len(recs) && n < len(off); at += stride {
		off[n] = uint32(at)
		n += int((recs[at] | -recs[at]) >> 63)
	}
	return off[:n], at
}

// mergeDense returns the records lo to hi, merged from all workers.
func (r *reader) mergeDense(p *morsel) []uint64 {
	from, to := p.lo*p.stride, p.hi*p.stride
	r.blocks = r.blocks[:0]
	for _, g := range p.groups {
		if len(g.dense) > from {
			r.blocks = append(r.blocks, g.dense[from:min(to, len(g.dense))])
		}
		if merged := g.fromArrays(p.lo); merged != nil {
			r.blocks = append(r.blocks, merged)
		}
	}
	var recs []uint64
	into := slices.IndexFunc(r.blocks, func(b []uint64) bool { return len(b) == to-from })
	if into >= 0 {
		recs = r.blocks[into]
	} else {
		recs = r.scratchOf(to - from)
		clear(recs)
	}
	for i, b := range r.blocks {
		if i != into {
			r.mergeRecords(p.stride, recs, b)
		}
	}
	for _, g := range p.groups {
		g.tally.drain(p.lo, recs)
	}
	if p.lo < p.Slots {
		drainAll(p.groups, p.lo, min(p.hi, p.Slots), recs)
	}
	if p.sharing != nil {
		r.mergeShards(p, recs)
	}
	for _, b := range p.blocks {
		r.off, r.some = r.off[:0], r.some[:0]
		for o := 0; o < len(b); o += 1 + p.stride {
			r.off, r.some = append(r.off, uint32((int(b[o])-p.lo)*p.stride)), append(r.some, uint32(o+1))
		}
		for _, f := range r.a.active {
			r.a.mergeAll(f, recs, r.off, b, r.some)
		}
	}
	return recs
}

// mergeRecords merges the dense records src into dst.
func (r *reader) mergeRecords(stride int, dst, src []uint64) {
	// A record without rows is empty.
	counted := len(r.a.phases) == 1 && r.a.layouts[0].hotPlan == nil && !r.a.merging.Load()
	off, n, always := key.Resize(r.off, len(src)/stride), 0, allBitsIf(!counted)
	for o := 0; o < len(src); o += stride {
		rows := src[o] | always
		off[n] = uint32(o)
		n += int((rows | -rows) >> 63) // a branch would often be mispredicted
	}
	r.off = off[:n]
	for _, f := range r.a.active {
		r.a.mergeAll(f, dst, r.off, src, r.off)
	}
}

// makeVecs makes the n columns of the batches of r, unless it has them.
func (r *reader) makeVecs(n int) {
	for len(r.vecs) < n {
		r.vecs = append(r.vecs, &vector.Vec{})
	}
}

// emit pushes the results of the groups whose records start at r.off.
func (r *reader) emit(l *layout, recs []uint64) error {
	if len(r.off) == 0 {
		return nil
	}
	if r.a.partial {
		return r.emitState(l, recs)
	}
	r.makeVecs(len(r.a.keys) + len(r.a.results))
	if !r.a.unnest {
		if err := r.cut(l, recs); err != nil || len(r.off) == 0 {
			return err
		}
		return r.emitRows(l, recs, r.off)
	}
	r.some, r.many, r.manyNth, r.manyOf = r.some[:0], r.many[:0], r.manyNth[:0], r.manyOf[:0]
	for _, o := range r.off {
		n := 0
		for _, res := range r.a.results {
			if m, ok := res.(manyResult); ok {
				n = max(n, m.rows(recs[int(o)+l.Words:]))
			}
		}
		for k := range n {
			r.many, r.manyNth, r.manyOf = append(r.many, o), append(r.manyNth, k), append(r.manyOf, int32(len(r.some)))
		}
		if n > 0 {
			r.some = append(r.some, o)
		}
	}
	if err := r.emitSingle(recs[l.Words:]); err != nil {
		return err
	}
	for lo := 0; lo < len(r.many); lo += vector.Size {
		hi := min(lo+vector.Size, len(r.many))
		r.nth, r.groups = r.manyNth[lo:hi], r.manyOf[lo:hi]
		if err := r.emitRows(l, recs, r.many[lo:hi]); err != nil {
			return err
		}
	}
	return nil
}

// emitSingle computes the results with one value for each group, for the groups at r.some.
func (r *reader) emitSingle(state []uint64) error {
	clear(r.tops)
	r.turn++
	if r.single == nil {
		r.single = make([]*vector.Vec, len(r.a.results))
	}
	for i, res := range r.a.results {
		if _, many := res.(manyResult); many {
			continue
		}
		if r.single[i] == nil {
			r.single[i] = &vector.Vec{}
		}
		if err := res.emit(r, state, r.some, r.single[i]); err != nil {
			return r.a.labels[i].Wrap(err)
		}
	}
	return nil
}

func (r *reader) emitRows(l *layout, recs []uint64, off []uint32) error {
	r.turn++
	r.arrayOf, r.computed = key.Resize(r.arrayOf, len(r.a.keys)), append(r.computed[:0], r.vecs...)
	for i := range r.a.keys {
		if r.arrayOf[i] = r.dec.UUIDs(l.Layout, i, recs, off); r.arrayOf[i] != nil {
			r.computed[i] = nil
		} else {
			r.dec.Decode(l.Layout, i, recs, off, l.stride, r.first, r.vecs[i])
		}
	}
	for i, res := range r.a.results {
		out := r.vecs[len(r.a.keys)+i]
		if r.single != nil && r.single[i] != nil {
			out.Gather(r.single[i], r.groups)
		} else if err := res.emit(r, recs[l.Words:], off, out); err != nil {
			return r.a.labels[i].Wrap(err)
		}
	}
	if slices.Contains(r.computed, nil) { // UUIDs are formatted only if somebody needs their text
		r.window.SetWindow(r.arrayOf, 0, len(off))
		r.mixed.Project(&r.window, r.computed, plan.Identity(len(r.computed)))
		return r.push(&r.mixed)
	}
	r.batch.SetCols(len(off), r.vecs)
	return r.push(&r.batch)
}
