package exec

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// ordered restores the order of the rows. It passes the morsels on one after the other, by Seq, to
// worker 0 of the downstream sink. It skips the first offset rows, and ends the pipeline after
// limit more.
type ordered struct {
	ctx           context.Context // cancellation wakes the waiting workers
	job           *schedule.Job
	down          sink
	detach        func(*vector.Batch) *vector.Batch
	borrows       bool   // down may keep a few strings of a batch that detach has copied
	text          int64  // see Memory.BatchBytes
	window        uint64 // number of morsels that a worker may be ahead
	want          int64  // number of rows of a morsel that can be needed
	offset, limit int64  // rows still to skip, and to pass on; for the worker that drains

	mu      sync.Mutex
	turn    sync.Cond
	worker0 sinkWorker
	next    uint64          // first morsel that has not been passed on
	pending map[uint64]held // complete morsels, from next on
	busy    bool            // a worker is draining
	err     error

	bytes  atomic.Int64 // the size of all waiting batches
	most   int64        // workers wait for their turn while bytes exceeds this
	memory *Memory      // workers also wait for their turn if this is exhausted
}

// held has the rows of a morsel that wait for their turn.
type held struct {
	batches []*vector.Batch
	bytes   int64
	taken   int64 // bytes reserved from the memory budget
}

// newOrdered returns an ordered sink. A negative limit means all rows.
func newOrdered(q *query, limit, offset int64, down sink) *ordered {
	if limit < 0 {
		limit = math.MaxInt64
	}
	want := int64(math.MaxInt64)
	if limit < math.MaxInt64-offset {
		want = limit + offset
	}
	o := &ordered{
		ctx: q.ctx, job: q.job, down: down, window: uint64(4 * q.threads), want: want, limit: limit, offset: offset,
		pending: map[uint64]held{}, most: q.opt.Memory.readAhead(heldBytes * int64(q.threads)), memory: q.opt.Memory,
	}
	o.turn.L, o.detach, o.text = &o.mu, (*vector.Batch).Detach, q.text
	return o
}

func (o *ordered) worker(int) (sinkWorker, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.worker0 == nil {
		w, err := o.down.worker(0)
		if err != nil {
			return nil, err
		}
		o.worker0 = w
	}
	return &orderedWorker{o: o, want: o.want}, nil
}

func (o *ordered) finish(ctx context.Context) error { return o.down.finish(ctx) }

// orderedWorker collects the rows of a morsel.
type orderedWorker struct {
	o    *ordered
	want int64 // number of rows of a morsel that can be needed
	rows int64
	held
}

// heldBytes is the memory that each worker may use for morsels that wait for their turn. Most
// morsels need less.
const heldBytes = 32 << 20

func (w *orderedWorker) push(b *vector.Batch) error { return b.InParts(w.o.text, w.add) }

func (w *orderedWorker) add(b *vector.Batch) error {
	if left := w.want - w.rows; int64(b.Len()) > left {
		b.Select(vector.Range(0, int(left)))
	}
	w.rows += int64(b.Len())
	d := w.o.detach(b)
	n := d.Bytes()
	w.batches, w.bytes = append(w.batches, d), w.bytes+n
	refused := w.o.memory.TryGrow(n, "rows that wait")
	if refused == nil {
		w.taken += n
	}
	if w.o.bytes.Add(n) > w.o.most || refused != nil {
		h := w.held
		w.held = held{}
		if err := w.o.passEarly(d.Seq, h); err != nil {
			return err
		}
	}
	if w.rows == w.want {
		return errEnough
	}
	return nil
}

func (w *orderedWorker) morselDone(seq uint64) error {
	h := w.held
	w.held, w.rows = held{}, 0
	return w.o.done(seq, h)
}

// done takes a complete morsel, and passes on the morsels whose turn it is. It waits while the
// worker is too far ahead.
func (o *ordered) done(seq uint64, h held) error {
	stop := context.AfterFunc(o.ctx, func() { o.fail(o.ctx.Err()) })
	defer stop()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.pending[seq] = h
	if !o.busy {
		o.drain()
	}
	for o.err == nil && seq >= o.next+o.window {
		o.job.Pause()
		o.turn.Wait()
	}
	return o.err
}

// drain passes on the morsels whose turn it is. The caller must hold the lock. drain releases it
// while it pushes.
func (o *ordered) drain() {
	o.busy = true
	for o.err == nil {
		h, ok := o.pending[o.next]
		if !ok {
			break
		}
		delete(o.pending, o.next)
		seq := o.next
		err := o.unlocked(func() error { return o.pass(seq, h) })
		if o.err == nil {
			o.err = err
		}
		o.next++
		o.turn.Broadcast()
	}
	o.busy = false
	o.turn.Broadcast()
}

// unlocked calls f without the lock. The caller has it again afterwards, also if f panics.
func (o *ordered) unlocked(f func() error) error {
	o.mu.Unlock()
	defer o.mu.Lock()
	return f()
}

// passEarly waits for the turn of a morsel that is not complete, and passes on its first rows.
func (o *ordered) passEarly(seq uint64, h held) error {
	stop := context.AfterFunc(o.ctx, func() { o.fail(o.ctx.Err()) })
	defer stop()
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.err == nil && (o.busy || o.next != seq) {
		o.job.Pause()
		o.turn.Wait()
	}
	if o.err != nil {
		return o.err
	}
	o.busy = true
	err := o.unlocked(func() error { return o.passRows(seq, h) })
	if o.err == nil {
		o.err = err
	}
	o.busy = false
	o.turn.Broadcast()
	return o.err
}

// pass passes on the rows of a morsel, or the rest of them, and ends the morsel. Only the worker
// that has set o.busy may call it.
func (o *ordered) pass(seq uint64, h held) error {
	if err := o.passRows(seq, h); err != nil {
		return err
	}
	if err := o.worker0.morselDone(seq); err != nil {
		return err
	}
	if o.limit == 0 {
		return errStop
	}
	return nil
}

func (o *ordered) passRows(seq uint64, h held) error {
	defer o.memory.Shrink(h.taken)
	defer o.bytes.Add(-h.bytes)
	for _, b := range h.batches {
		n := int64(b.Len())
		from := min(o.offset, n)
		o.offset -= from
		to := from + min(n-from, o.limit)
		o.limit -= to - from
		if from == to {
			continue
		}
		if to-from < n {
			b.Select(vector.Range(int(from), int(to)))
		}
		if o.borrows {
			b.MarkBorrowed()
		}
		b.Seq, b.Stop = seq, o.ctx.Err
		if err := o.worker0.push(b); errors.Is(err, errEnough) {
			return cmp.Or(o.worker0.morselDone(seq), errStop) // no later morsel has needed rows
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (o *ordered) fail(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.err == nil {
		o.err = err
	}
	o.turn.Broadcast()
}
