package exec

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// router sets the partition of each row from its keys.
type router func(keys []*vector.Vec, parts []uint8) error

// routing says how the rows of an input are partitioned.
type routing struct {
	keys      []plan.Expr
	parts     int
	newRouter func(*Memory) router // called for each worker
}

// same returns the routing with a router that all workers can share.
func same(keys []plan.Expr, parts int, route router) routing {
	return routing{keys, parts, func(*Memory) router { return route }}
}

// hashRouting returns the routing by the hashes of keys.
func (p *spiller) hashRouting(keys []plan.Expr) routing {
	salt, mask := uint64(p.depth(p.node)), uint64(p.parts-1)
	return routing{keys, p.parts, func(memory *Memory) router {
		hasher := key.NewHasher(memory, onDisk)
		return func(keys []*vector.Vec, parts []uint8) error {
			for i, h := range hasher.Of(keys, len(parts)) {
				parts[i] = uint8(key.Mix(h+salt) >> 32 & mask)
			}
			return nil
		}
	}}
}

// routeSink partitions rows. Those of the partitions from lo up to hi go on to down. Those of later
// partitions are written, if there are writers. All others are dropped.
type routeSink struct {
	routing
	spiller *spiller
	memory  *Memory
	lo, hi  int
	down    sink            // nil if lo == hi
	writers []*spool.Writer // one for each worker, or none
}

// addWriters gives k a number of writers, and reserves their memory.
func (k *routeSink) addWriters(rows *spool.Spool, n int) error {
	for range n {
		buffer := k.spiller.buffer
		for err := k.memory.Grow(buffer, onDisk); err != nil; err = k.memory.Grow(buffer, onDisk) {
			if !errors.Is(err, ErrOutOfMemory) {
				return err
			}
			if buffer /= 4; buffer < blockSize/16 { // tables or other operators have most of the memory
				return k.spiller.refusal
			}
		}
		k.writers = append(k.writers, rows.Writer(buffer))
	}
	return nil
}

func (k *routeSink) worker(w int) (_ sinkWorker, err error) {
	rw := &routeWorker{k: k, route: k.newRouter(k.memory), values: make([]*vector.Vec, len(k.keys))}
	rw.room = vector.NewRoom(k.memory, rw.run)
	for _, e := range k.keys {
		var computed *eval.Evaluator
		if _, plain := e.(*plan.Column); !plain {
			computed = eval.New(e)
		}
		rw.keys = append(rw.keys, computed)
	}
	if k.writers != nil {
		rw.writer = k.writers[w]
	}
	if k.down != nil {
		rw.down, err = k.down.worker(w)
	}
	return rw, err
}

func (k *routeSink) finish(ctx context.Context) error {
	for _, w := range k.writers {
		if err := w.Flush(); err != nil {
			return k.spiller.noDisk(err)
		}
	}
	if k.down == nil {
		return nil
	}
	return k.down.finish(ctx)
}

type routeWorker struct {
	k      *routeSink
	down   sinkWorker    // may be nil
	writer *spool.Writer // may be nil
	route  router
	room   *vector.Room
	keys   []*eval.Evaluator // nil for a plain column
	values []*vector.Vec
	parts  [vector.Size]uint8
	rows   [vector.Size]int32
	later  vector.Batch
}

func (w *routeWorker) push(b *vector.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	if w.writer == nil {
		return w.room.Run(b)
	}
	return b.InParts(w.k.spiller.text, w.room.Run)
}

func (w *routeWorker) morselDone(seq uint64) error {
	if w.down == nil {
		return nil
	}
	return w.down.morselDone(seq)
}

func (w *routeWorker) run(b *vector.Batch) (err error) {
	for i, e := range w.keys {
		if e == nil {
			w.values[i] = b.Col(w.k.keys[i].(*plan.Column).Index)
		} else if w.values[i], err = e.Eval(b); err != nil {
			return err
		}
	}
	parts := w.parts[:b.Len()]
	if err := w.route(w.values, parts); err != nil {
		return err
	}
	if w.down == nil {
		return w.k.spiller.noDisk(w.writer.Add(b, parts))
	}
	if w.writer != nil {
		if err := w.writeLater(b, parts); err != nil {
			return err
		}
	}
	rows := w.within(parts, w.k.lo, w.k.hi)
	if len(rows) == 0 {
		return nil
	}
	b.Select(rows)
	return w.down.push(b)
}

// writeLater writes the rows of the later partitions.
func (w *routeWorker) writeLater(b *vector.Batch, parts []uint8) error {
	rows := w.within(parts, w.k.hi, w.k.parts)
	if len(rows) == 0 {
		return nil
	}
	var own [vector.Size]uint8
	for i, row := range rows {
		own[i] = parts[row]
	}
	w.later.Sub(b, rows)
	return w.k.spiller.noDisk(w.writer.Add(&w.later, own[:len(rows)]))
}

// within returns the rows whose partitions are from lo up to hi.
func (w *routeWorker) within(parts []uint8, lo, hi int) []int32 {
	n := 0
	for row, part := range parts {
		w.rows[n] = int32(row)
		if uint(int(part)-lo) < uint(hi-lo) {
			n++
		}
	}
	return w.rows[:n]
}

// spillSink copies rows to the buffers of a spool as they come.
type spillSink struct{ anyOrder }
