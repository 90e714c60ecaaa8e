package exec

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// pipeline moves all rows of src into s, with up to as many workers as the query has threads, and
// finishes s. An error of a worker cancels the whole query, so that nobody waits for this worker.
func (q *query) pipeline(src source, s sink) (err error) {
	morsels, threads := int64(src.morsels()), q.threads
	if limited, ok := plainSource(src).(limitedSource); ok {
		threads = limited.mostWorkers()
	}
	workers := make([]pipelineWorker, min(int64(threads), max(morsels, 1)))
	ctx, cancel := context.WithCancelCause(q.ctx)
	defer cancel(nil)
	defer func() { q.countLosses(ctx, src, workers, err) }()
	ended := func(err error) {
		// After the end of ctx, errors only follow from that of another worker, from errStop, or
		// from the end of the query.
		if err == nil || ctx.Err() != nil {
			return
		}
		cancel(err)
		if !errors.Is(err, errStop) {
			q.cancel(err)
		}
	}
	counted, large := q.losses != nil, q.newLargeRows(len(workers))
	take := morselsOf(src)
	var all sync.WaitGroup
	start := slowStartOf(src, len(workers))
	for w := range workers {
		work := func() error {
			if !start.Wait(ctx, w) {
				return nil
			}
			own, lost, admit := &workers[w].ctx, &workers[w].losses, large.worker(w)
			defer admit.end()
			own.Begin(ctx, q.job)
			defer own.End()
			sw, err := s.worker(w)
			if err != nil {
				return err
			}
			if !counted {
				lost = nil
			}
			for m, ok := take(w); ok; m, ok = take(w) {
				admit.begin(int64(m))
				if err := q.checks.runEarly(); err != nil {
					return err
				}
				if err := readMorsel(own, src, sw, w, m, q.rows, lost, admit); err == errNoMorsel {
					break
				} else if err != nil {
					return err
				}
				start.Advance()
			}
			start.Advance()
			return nil
		}
		if len(workers) == 1 && q.loop != nil { // a goroutine would take longer than a small round
			ended(task.Run(work))
		} else {
			task.Go(&all, work, ended)
		}
	}
	all.Wait()
	if err := context.Cause(ctx); err != nil && !errors.Is(err, errStop) {
		return cmp.Or(context.Cause(q.ctx), err)
	}
	if err := q.finish(s); err != nil {
		return cmp.Or(context.Cause(q.ctx), err)
	}
	return nil
}

// finish finishes s, which may take as long as its pipeline.
func (q *query) finish(s sink) error { return q.job.Work(q.ctx, s.finish) }

// pipelineWorker is the state of a worker. All of a pipeline take one allocation, because a
// recursion runs two pipelines in each round.
type pipelineWorker struct {
	ctx    schedule.Worker
	losses loss.Tally
}

// morselsOf returns a function that gives a worker its next morsel, or false.
func morselsOf(src source) func(w int) (m int, ok bool) {
	if s, ok := plainSource(src).(*scan); ok && s.groups != nil {
		return s.groups.take
	}
	var next atomic.Int64
	morsels := int64(src.morsels())
	return func(int) (int, bool) {
		m := next.Add(1) - 1
		return int(m), m < morsels
	}
}

func readMorsel(ctx context.Context, src source, sw sinkWorker, w, m, rows int, lost *loss.Tally, a *admitter) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	AwaitCollector()
	stop := ctx.Err
	own, _ := src.(numbered)
	keep := own != nil && own.numbered()
	_, isBurst := plainSource(src).(*burst) // has a batch for each round of a recursion
	var part *vector.Batch
	var admit vector.Admitter
	if a != nil {
		admit = a
	}
	if s, ok := plainSource(src).(*scan); ok { // the scan's filter sees the rows first
		s.workers[w].batch.Losses, s.workers[w].batch.Admit = lost, admit
	}
	err := src.read(ctx, w, m, func(b *vector.Batch) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if b.Len() < vector.Size && !isBurst { // its rows may be wide
			AwaitCollector()
		}
		b.Stop, b.Losses, b.Admit = stop, lost, admit
		if !keep {
			b.Seq = uint64(m)
		}
		if b.Len() <= rows {
			return sw.push(b)
		}
		if part == nil {
			part = new(vector.Batch)
		}
		for lo := 0; lo < b.Len(); lo += rows {
			part.Sub(b, vector.Range(lo, min(lo+rows, b.Len())))
			if err := sw.push(part); err != nil {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		lost.SetPartial()
	} else if err != nil {
		return err
	}
	return sw.morselDone(uint64(m))
}

// sink takes the rows of a pipeline.
type sink interface {
	// worker returns the part of the sink to which worker w pushes. w is less than the number of
	// threads. It is called once for each worker that takes part, before its first batch. Other
	// workers may push at that time.
	worker(w int) (sinkWorker, error)
	// finish is called once, after all rows have been pushed.
	finish(ctx context.Context) error
}

// sinkWorker takes batches from one worker. An error ends the query, but errStop only ends the
// pipeline early, and errEnough the morsel.
type sinkWorker interface {
	push(b *vector.Batch) error
	// morselDone is called when all rows with this Seq have been pushed. It is called exactly once
	// for every Seq from 0 on, by the worker that had the morsel, even if the morsel had no rows.
	// The Seqs of a worker ascend.
	morselDone(seq uint64) error
}

// source has rows in numbered morsels, which workers read in parallel. Those of a worker ascend.
type source interface {
	morsels() int
	// read pushes the rows of morsel m in batches of up to vector.Size rows. w is the number of the
	// worker. The source owns the batches, and they are valid until push returns. push sets their
	// Seq.
	read(ctx context.Context, w, m int, push func(*vector.Batch) error) error
}

// numbered is a source that may set the Seq of its batches itself. Its sink must not assume that
// Seq is the number of the morsel.
type numbered interface{ numbered() bool }

// breaker is a pipeline breaker: a sink that materializes its rows. When it is finished, it is the
// source of the next pipeline.
type breaker interface {
	sink
	source
	// release releases the memory of the breaker when the query no longer needs it.
	release()
}
