package group

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/kernel"
)

const (
	// The records of a worker's hash table move to the partitions when there are smallTable of them,
	// which fit in the cache next to the processor. If a large table pays, they move when they have
	// tableWords words.
	smallTable = 1 << 13
	tableWords = 1 << 20

	partitionBits = 8
	partitions    = 1 << partitionBits
	partitionTop  = 64 - partitionBits
)

// grouping has the records of one worker, or of a replica of a shard, in one layout.
type grouping struct {
	*layout
	store      *store
	memory     *key.Account
	slots      int        // dense: larger than the index of any row so far
	hasSlots   bool       // dense: not all rows are in parts
	ranges     [][]uint64 // dense: the records from arrays, by denseRange
	dense      []uint64
	hot        []uint64 // compact dense records, by lane
	tally      tally
	hotNulls   []uint32 // see nullCounts; nil until there is a NULL
	hotRows    int      // number of rows in hot
	table      *table
	parts      *partitioned
	outbox     *outbox // nil until rows go to the shards
	rows       int     // packed: number of rows that did not go to the shards
	large      bool    // the table may have tableWords
	reviewed   int     // number of records in parts at the last review
	seen       int     // number of keys since the table was empty; dense: of all rows
	direct     int     // number of keys for which pre-aggregation is still skipped
	directRecs []uint64
	sparse     bool // most rows were groups of their own, and a large table would not help
	turn       int  // partition that took the last records of a Partial
	off        []uint32
	run        []uint32 // the run of equal keys that each row belongs to
	noRuns     int      // number of batches in which runs are not looked for
}

// add adds the rows of the batch of w to records. w must have loaded the keys.
func (g *grouping) add(w *Worker, accumulators []accumulator) error {
	if g.layout.Dense {
		return g.addDense(w, accumulators)
	}
	if g.sharing.takes(w, 0) {
		return g.send(w)
	}
	g.rows += w.rows
	w.enc.Pack(g.Layout, w.rows)
	keys := w.enc.Keys[:g.Words]
	n := g.collapseRuns(keys, w.rows)
	g.off = key.Resize(g.off, w.rows)
	var recs []uint64
	if g.direct > 0 {
		recs = g.makeRecords(keys, g.off[:n], g.stride)
	} else if err := g.hashTable().find(keys, g.off[:n]); err != nil {
		return err
	} else {
		recs = g.table.recs
	}
	if w.a.words > 0 {
		for i := w.rows - 1; n < w.rows && i > 0; i-- {
			g.off[i] = g.off[g.run[i]]
		}
		if err := w.update(accumulators, recs[g.Words:], g.off); err != nil {
			return err
		}
	}
	if g.direct > 0 {
		g.direct -= n
		return g.move(w.a, recs)
	}
	g.seen += n
	if len(recs) < w.a.tableWords && (g.large || g.table.count < smallTable) {
		return nil
	}
	if 3*g.table.count > 2*g.seen && w.a.small {
		g.direct = 16 * g.table.count
	}
	g.table.empty()
	g.seen = 0
	return g.move(w.a, recs)
}

func (g *grouping) hashTable() *table {
	if g.table == nil {
		g.table = &table{words: g.Words, stride: g.stride, memory: g.memory}
	}
	return g.table
}

// release gives the arrays of g to later queries.
func (g *grouping) release() {
	wordArrays.put(g.dense)
	for _, recs := range g.ranges {
		wordArrays.put(recs)
	}
	wordArrays.put(g.hot)
	wordArrays.put(g.tally.words)
	wordArrays.put(g.tally.marks)
	g.table.release()
	if g.parts != nil {
		g.parts.slabs.release()
	}
	if g.outbox != nil {
		wordArrays.put(g.outbox.words)
	}
}

// collapseRuns leaves only one key of each run of equal keys, and returns their number. If that is
// less than rows, it sets g.run. Tables are often sorted by their keys, or by something close.
func (g *grouping) collapseRuns(keys [][]uint64, rows int) int {
	if g.noRuns--; g.noRuns >= 0 {
		return rows
	}
	g.run = key.Resize(g.run, rows)
	run := g.run
	clear(run)
	for _, k := range keys[1:] {
		k := k[:len(run)]
		for i := 1; i < len(run); i++ {
			run[i] |= uint32(min(k[i]^k[i-1], 1))
		}
	}
	first := keys[0][:len(run)]
	last, before := uint32(0), first[0]
	for i, k := range first {
		last += run[i] | uint32(min(k^before, 1))
		run[i], first[last], before = last, k, k
	}
	for _, k := range keys[1:] {
		for i, to := range run {
			k[to] = k[i]
		}
	}
	if 8*int(last) >= 7*rows {
		g.noRuns = 16
	}
	return int(last) + 1
}

func (g *grouping) addDense(w *Worker, accumulators []accumulator) error {
	slots := w.enc.Reach(g.Layout)
	g.slots = slots
	if g.seen += w.rows; g.seen <= g.fewRows && slots <= partitions*denseRange {
		return g.addFew(w, accumulators)
	}
	g.hasSlots = true
	if g.sharing.takes(w, slots) {
		return g.send(w)
	}
	if g.stride == 1 && w.phase == 0 && slots > minTallySlots {
		return g.addTally(w)
	}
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

// addFew makes a record for each row, with its index as its key, and moves it to the partition for
// its range of slots. A filter may leave so few rows that clearing all slots would take longer.
func (g *grouping) addFew(w *Worker, accumulators []accumulator) error {
	w.enc.Index(g.Layout, w.rows, 1)
	w.wordBuf, g.off = key.Resize(w.wordBuf, w.rows), key.Resize(g.off, w.rows)
	kernel.Shift64(w.wordBuf, w.enc.Off, 0, 0)
	stride := 1 + g.stride
	recs := g.makeRecords([][]uint64{w.wordBuf}, g.off, stride)
	if err := w.update(accumulators, recs[1:], g.off); err != nil {
		return err
	}
	p := g.partitioned(stride)
	p.hashes = key.Resize(p.hashes, w.rows)
	for i := range p.hashes {
		p.hashes[i] = recs[i*stride] / denseRange << partitionTop
	}
	return p.scatter(recs)
}

// makeDense makes the full dense records, so that there are at least slots.
func (g *grouping) makeDense(slots int) error { return g.extend(&g.dense, slots*g.stride) }

// extend appends zeros to an array of dense records, so that it has at least n words.
func (g *grouping) extend(array *[]uint64, n int) error {
	if old := *array; n > cap(old) {
		size := n
		if g.slots > g.Slots || old != nil { // more will follow
			size = max(n+n/2, min(4*n, maxDenseWords))
		}
		if optional := g.store.optional; optional == nil || optional.Use(8*int64(size-cap(old))) != nil {
			if optional != nil { // the strings will soon be diverted
				size = min(size, n+n/16)
			}
			if err := g.memory.Use(8 * int64(size-cap(old))); err != nil {
				return err
			}
		}
		*array = append(wordArrays.zeros(size)[:0], old...)
		wordArrays.putOutgrown(old)
	}
	*array = (*array)[:max(n, len(*array))]
	return nil
}

// makeRecords skips pre-aggregation: it returns a new record for each key, and sets off to their
// starts. The records of a group meet when the partitions are merged.
func (g *grouping) makeRecords(keys [][]uint64, off []uint32, stride int) []uint64 {
	g.directRecs = key.Resize(g.directRecs, len(off)*stride)
	clear(g.directRecs)
	for i := range off {
		off[i] = uint32(i * stride)
	}
	for w, k := range keys {
		recs := g.directRecs[w:]
		for i, o := range off {
			recs[o] = k[i]
		}
	}
	return g.directRecs
}

// move copies records to the partitions.
func (g *grouping) move(a *Aggregation, recs []uint64) error {
	p := g.partitioned(g.stride)
	settled := g.large || p.count*g.stride > 2*a.tableWords
	g.sparse = g.sparse || settled && g.direct > 0
	if a.partial && g.sparse { // the receiver of the state merges by key, so any partition will do
		g.turn = (g.turn + 1) % partitions
		return p.addTo(g.turn, recs)
	}
	if err := p.add(recs, g.Words); err != nil || settled {
		return err
	}
	if p.count >= max(4*smallTable, g.reviewed+g.reviewed/2) {
		g.review(a)
	}
	records := int(g.largeRecords.Load())
	if records == 0 {
		return nil
	}
	g.large, g.direct = true, 0
	return g.table.reserve(records)
}

// review decides for all workers whether shards or large tables take the further rows.
func (g *grouping) review(a *Aggregation) {
	p := g.parts
	// One partition is a sample of the groups. A large table pays if they have several records.
	var hashes []uint64
	for _, b := range p.appendBlocks(nil, 0) {
		p.hashes = hashRecords(p.hashes, b, g.Words, g.stride)
		hashes = append(hashes, p.hashes...)
	}
	slices.Sort(hashes)
	groups := len(slices.Compact(hashes))
	reduces := 2*p.count < g.rows // records are then cheaper to pass on than rows
	shared := g.sharing != nil && !reduces && g.sharing.review(hashes[:groups], p.count-g.reviewed)
	g.reviewed = p.count
	if shared || 3*groups >= 2*len(hashes) || groups*partitions*g.stride > a.tableWords {
		return
	}
	g.largeRecords.Store(int64(min(groups*partitions*3/2, a.tableWords/g.stride)))
}

func (g *grouping) partitioned(stride int) *partitioned {
	if g.parts == nil {
		g.parts = &partitioned{stride: stride, slabs: slabs{memory: g.memory}}
		if !g.Dense {
			g.parts.store, g.parts.layout = g.store, g.layout
		}
	}
	return g.parts
}
