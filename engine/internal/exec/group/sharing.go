package group

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// sharing has the shards of a layout, and decides whether they take the rows. That costs a copy of
// each row, and saves a copy of each group for each worker.
type sharing struct {
	shards [shardCount]shard
	spare  atomic.Int64 // bytes that are reserved for parcels, and not in use

	rows      float64     // estimated, of the input
	minGroups int         // the group count from which shards pay off
	maxGroups int         // packed: with more, the tables of shards are slower than partitions
	on        atomic.Bool // regardless of the number of slots

	mu      sync.Mutex          // guards the fields below
	sample  map[uint64]struct{} // packed: the hashes in the first partitions of all workers
	records int                 // the total of all partitions, as the workers last reported it
}

// With fewer workers, rows or groups than these, the records of the workers cost little.
const minSharers, minSharedRows, minSharedGroups = 3, 1 << 18, 2 * shardCount * stripeSlots

// Rough times, by which the two ways are compared.
const (
	routeCost  = 24   // sending the key of a row to its shard
	valueCost  = 8    // sending another word, or updating one of a full record instead of a hot one
	textCost   = 64   // sending a string
	byteCost   = 2    // clearing, loading and merging a byte of a record
	hashedCost = 192  // making and merging a record of a hash table
	handleCost = 1024 // keeping and merging a string
	storedCost = 4096 // making and merging a list or a sketch
)

// mayShare reports whether the layouts get shards. w has loaded the first batch.
func (a *Aggregation) mayShare(w *Worker) bool {
	large := len(a.workers) >= minSharers && a.rows >= minSharedRows || a.alwaysShares
	return large && len(a.keys) > 0 && a.mostStores() <= maxStores && w.canSend()
}

// mostStores returns the number of stores if all workers have been in each shard at once.
func (a *Aggregation) mostStores() int { return len(a.workers) * (1 + len(a.layouts)*shardCount) }

// newSharing returns the sharing of l. w has loaded the first batch.
func (a *Aggregation) newSharing(w *Worker, l *layout) *sharing {
	perRow, perGroup := routeCost, byteCost*8*l.stride
	switch h := l.hotPlan; {
	case !l.Dense:
		perGroup += hashedCost
	case l.stride == 1: // a tally
		perGroup = byteCost
	case h != nil && len(h.rest) == 0:
		perRow, perGroup = perRow+valueCost*(l.stride-h.stride), byteCost*8*h.stride
	}
	recordBytes := perGroup / byteCost // if it is dense
	if !a.small {
		perGroup += storedCost
	}
	for _, i := range w.current.valued() {
		perRow += valueCost
		if isSentAsText(&w.operands[i].All) {
			perRow, perGroup = perRow+textCost, perGroup+handleCost
		}
	}
	s := &sharing{rows: optimize.Rows(a.input), maxGroups: a.tableWords / l.stride, sample: map[uint64]struct{}{}}
	even := s.rows * float64(perRow) / float64(perGroup*(len(a.workers)-1)+1)
	if l.Dense {
		even = min(even, float64(a.ownBytes())/float64(recordBytes))
	}
	s.minGroups = int(min(max(even, minSharedGroups), math.MaxInt32))
	s.on.Store(a.alwaysShares)
	return s
}

// ownBytes returns the memory for the dense records of each worker, beyond which shards take the
// rows even if that is slower. Otherwise many workers would spill groups that fit once.
func (a *Aggregation) ownBytes() int64 {
	if limited, ok := a.budget.(vector.BatchBudget); ok {
		return limited.BatchBytes(len(a.workers))
	}
	return math.MaxInt64
}

// takes reports whether the batch of w goes to the shards. slots is 0 unless the layout is dense.
// s may be nil.
func (s *sharing) takes(w *Worker, slots int) bool {
	return s != nil && (slots >= s.minGroups || s.on.Load()) && w.canSend()
}

// review takes the hashes of a worker's first partition, and the number of records that it has made
// since its last call. Together the workers see much sooner than each alone that groups repeat.
// Then, if many rows are still to come, the shards take them. review reports whether they do.
func (s *sharing) review(hashes []uint64, records int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range hashes {
		s.sample[h] = struct{}{}
	}
	s.records += records
	groups := len(s.sample) * partitions
	pays := s.minGroups <= groups && groups <= s.maxGroups
	if pays && 3*groups < 2*s.records && 3*float64(s.records) < s.rows {
		s.on.Store(true)
	}
	return s.on.Load()
}

// reserve reserves the memory of a parcel. It takes that of earlier ones first.
func (s *sharing) reserve(bytes int64, memory *key.Account) error {
	if s.spare.Add(-bytes) >= 0 {
		return nil
	}
	s.spare.Add(bytes)
	return memory.Use(bytes)
}

// groupings returns the records of all shards. s may be nil.
func (s *sharing) groupings() (all []*grouping) {
	for i := 0; s != nil && i < shardCount; i++ {
		for _, r := range s.shards[i].replicas {
			all = append(all, &r.grouping)
		}
	}
	return all
}
