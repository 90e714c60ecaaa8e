package group

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	shardBits  = 5
	shardCount = 1 << shardBits
	// The slots of a dense layout go to the shards in turn, a stripe at a time.
	stripeBits  = 6
	stripeSlots = 1 << stripeBits

	// A shard waits for turnParcels, so that its records serve many rows while they are in the cache
	// of a core. With a backlog of busyParcels, it gets another replica.
	turnParcels, busyParcels = 32, 256
)

// shard has the records of some of the groups, for all workers. They queue parcels of rows for it,
// and the one that fills the queue adds them all. No worker waits for another that does so.
type shard struct {
	mu       sync.Mutex // guards the fields below
	queue    []parcel
	replicas []*replica // one, unless the keys are skewed or there are more workers than shards
	idle     []*replica
}

// replica has records of a shard. One worker at a time updates them.
type replica struct{ grouping }

// slotInShard returns the place of a dense slot among those of its shard.
func slotInShard(slot int) int {
	return slot>>(stripeBits+shardBits)<<stripeBits | slot&(stripeSlots-1)
}

// send queues p, and lets w add the queued rows if it is their turn.
func (s *shard) send(w *Worker, l *layout, p parcel) error {
	s.mu.Lock()
	s.queue = append(s.queue, p)
	busy := len(s.idle) == 0 && len(s.replicas) > 0
	due := len(s.queue) == busyParcels || len(s.queue) >= turnParcels && !busy
	if !due {
		s.mu.Unlock()
		return nil
	}
	r, parcels := s.take(w.a, l)
	s.mu.Unlock()
	err := r.addAll(w, parcels, w.batch.Stop)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, r)
	return err
}

// take empties the queue, and returns it with a replica that nobody uses.
func (s *shard) take(a *Aggregation, l *layout) (r *replica, parcels []parcel) {
	parcels, s.queue = s.queue, make([]parcel, 0, turnParcels)
	if last := len(s.idle) - 1; last >= 0 {
		r, s.idle = s.idle[last], s.idle[:last]
		return r, parcels
	}
	own := a.newStore()
	r = &replica{grouping{layout: l, store: own, memory: &own.memory}}
	s.replicas = append(s.replicas, r)
	return r, parcels
}

// addAll adds the rows of parcels, on the goroutine of w. stop may be nil.
func (r *replica) addAll(w *Worker, parcels []parcel, stop func() error) error {
	if w.receiver == nil {
		w.receiver = newReceiver(w.a)
	}
	w.receiver.store, w.receiver.batch.Stop = r.store, stop
	for _, p := range parcels {
		if err := r.addParcel(w.receiver, p); err != nil {
			return err
		}
		r.sharing.spare.Add(8 * int64(len(p.words)))
		wordArrays.put(p.words)
	}
	return nil
}

func (r *replica) addParcel(w *receiver, p parcel) error {
	for i := 0; i < len(p.words); i += 8 { // prefetch, so that the cache misses overlap
		atomic.LoadUint64(&p.words[i])
	}
	keys := w.open(p)
	w.off = key.Resize(w.off, p.rows)
	off, accumulators := w.off, w.current.accumulators
	if r.Dense {
		if err := r.makeDense(slotInShard(p.slots|(stripeSlots-1)) + 1); err != nil {
			return err
		}
		stride := r.stride
		for i, slot := range keys[0][:len(off)] {
			off[i] = uint32(slotInShard(int(slot)) * stride)
		}
		return w.update(accumulators, r.dense, off)
	}
	t := r.hashTable()
	t.cold = true
	if err := t.find(keys, off); err != nil {
		return err
	}
	if err := w.update(accumulators, t.recs[r.Words:], off); err != nil || len(t.recs) < w.a.tableWords {
		return err
	}
	defer t.empty()
	return r.partitioned(r.stride).add(t.recs, r.Words)
}

// settle adds the rows that are still on their way from groups to the shards of l.
func (a *Aggregation) settle(ctx context.Context, l *layout, groups []*grouping) error {
	var outboxes []*outbox
	for _, g := range groups {
		if g.outbox != nil {
			outboxes = append(outboxes, g.outbox)
		}
	}
	if outboxes == nil {
		return nil
	}
	return task.ForEach(ctx, len(a.workers), shardCount, func(ctx context.Context, worker, i int) error {
		w, s := a.workers[worker], &l.sharing.shards[i]
		for _, o := range outboxes {
			if o.rows[i] == 0 {
				continue
			}
			p, err := o.pack(i, &w.memory)
			if err != nil {
				return err
			}
			s.queue = append(s.queue, p)
		}
		if len(s.queue) == 0 {
			return nil
		}
		r, parcels := s.take(a, l)
		return r.addAll(w, parcels, ctx.Err)
	})
}

// mergeShards merges the records that the shards have for the slots of p into recs.
func (r *reader) mergeShards(p *morsel, recs []uint64) {
	for lo := p.lo; lo < p.hi; {
		hi := min(p.hi, lo|(stripeSlots-1)+1)
		from := slotInShard(lo) * p.stride
		for _, g := range p.sharing.shards[lo>>stripeBits%shardCount].replicas {
			if from < len(g.dense) {
				r.mergeRecords(p.stride, recs[(lo-p.lo)*p.stride:], g.dense[from:][:(hi-lo)*p.stride])
			}
		}
		lo = hi
	}
}
