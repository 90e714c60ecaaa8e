package exec

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec/window"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// pipelinedWindow runs a window for which window.Pipelines is true.
func (q *query) pipelinedWindow(n *plan.Window, down sink) error {
	p, columns := window.NewPipeline(n)
	ctx, cancel := context.WithCancelCause(q.ctx)
	defer cancel(nil)
	s := &windowSink{ctx: ctx, fail: cancel, down: down, pipeline: p, memory: q.opt.Memory.child()}
	defer s.memory.close()
	s.most = q.opt.Memory.readAhead(heldBytes*int64(q.threads)) / int64(q.threads)
	s.turn.L, s.text = &s.mu, q.text
	stop := context.AfterFunc(ctx, s.wake)
	defer stop()
	if q.losses != nil {
		s.tallies = make([]pipelineWorker, q.threads)
	}
	err := q.feed(n.Input, q.observe(n.Input, n, newProject(columns, q.opt.Memory, s)))
	q.countLosses(ctx, nil, s.tallies, err)
	return err
}

// windowSink gives the morsels to a window.Pipeline in their order. A worker keeps its morsel until
// those before are complete, and then passes it on itself. So unlike after an ordered sink, the
// operators downstream still run in parallel.
type windowSink struct {
	ctx     context.Context
	fail    context.CancelCauseFunc // ends ctx
	tallies []pipelineWorker        // count the losses downstream, since rows may outlast their pipeline
	down    sink
	memory  *Memory
	text    int64 // see Memory.BatchBytes
	most    int64 // a worker with more bytes waits for its turn before its morsel ends

	mu       sync.Mutex
	turn     sync.Cond
	pipeline *window.Pipeline
	taken    int64         // bytes reserved for pipeline
	next     uint64        // the first morsel that is not complete
	last     *windowWorker // had the morsel before
}

func (s *windowSink) worker(w int) (sinkWorker, error) {
	down, err := s.down.worker(w)
	k := &windowWorker{s: s, down: down, reader: s.pipeline.NewReader()}
	if s.tallies != nil {
		k.losses = &s.tallies[w].losses
	}
	return k, err
}

// finish passes on the rows that still wait, as one more morsel.
func (s *windowSink) finish(ctx context.Context) error {
	if w := s.last; w != nil && s.pipeline.Waits() {
		w.final = true
		if err := w.morselDone(s.next); err != nil && !errors.Is(err, errStop) {
			return err
		}
	}
	return s.down.finish(ctx)
}

// wake lets the waiting workers see that ctx has ended.
func (s *windowSink) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.turn.Broadcast()
}

// advance waits for the turn of morsel seq, and gives the pieces of w to the pipeline.
func (s *windowSink) advance(w *windowWorker, seq uint64, complete bool) (window.Stretch, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.ctx.Err() == nil && s.next != seq {
		schedule.JobOf(s.ctx).Pause()
		s.turn.Wait()
	}
	if err := context.Cause(s.ctx); err != nil {
		return window.Stretch{}, err
	}
	stretch := s.pipeline.Advance(w.pieces, w.final)
	if complete {
		s.next, s.last = seq+1, w
		s.turn.Broadcast()
	}
	if more := s.pipeline.Bytes() - s.taken; more > 0 {
		s.taken += more
		return stretch, s.memory.Grow(more, "a window function")
	}
	return stretch, nil
}

// windowWorker collects the rows of a morsel.
type windowWorker struct {
	s      *windowSink
	down   sinkWorker
	losses *loss.Tally
	reader *window.Reader
	pieces []window.Piece
	taken  int64 // bytes reserved for pieces
	final  bool  // no rows follow
}

func (w *windowWorker) push(b *vector.Batch) error { return b.InParts(w.s.text, w.add) }

func (w *windowWorker) add(b *vector.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	piece := w.s.pipeline.Retain(b)
	w.pieces = append(w.pieces, piece)
	if w.taken+piece.Bytes > w.s.most || w.s.memory.TryGrow(piece.Bytes, "rows that wait") != nil {
		return w.pass(b.Seq, false)
	}
	w.taken += piece.Bytes
	return nil
}

func (w *windowWorker) morselDone(seq uint64) error {
	if err := w.pass(seq, true); err != nil && !errors.Is(err, errEnough) {
		return err
	}
	err := w.down.morselDone(seq)
	if err != nil {
		w.s.fail(err)
	}
	return err
}

// pass passes on the rows that w has of a morsel.
func (w *windowWorker) pass(seq uint64, complete bool) error {
	stretch, err := w.s.advance(w, seq, complete)
	if err == nil {
		stop := func() error { return context.Cause(w.s.ctx) }
		err = w.reader.Read(stretch, func(b *vector.Batch) error {
			b.Seq, b.Stop, b.Losses = seq, stop, w.losses
			err := cmp.Or(w.down.push(b), stop())
			if errors.Is(err, errEnough) {
				b.Losses.SetPartial()
			}
			return err
		})
	}
	w.s.memory.Shrink(w.taken)
	clear(w.pieces)
	w.pieces, w.taken = w.pieces[:0], 0
	if err != nil && !errors.Is(err, errEnough) {
		w.s.fail(err)
	}
	return err
}
