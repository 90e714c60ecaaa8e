package exec

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// errNoMorsel says that a source, which could not know their number, has no further morsel.
var errNoMorsel = errors.New("exec: no more morsels")

// reading is the source of a plan.Read. Each chunk is a morsel. The goroutine that has made it
// waits until a worker is done with it. So the two take turns on one core, whose cache has the
// chunk, and few chunks are in memory.
type reading struct {
	done []chan struct{} // the done channel of each worker's last chunk

	mu     sync.Mutex
	chunks map[int]chan readChunk
	ended  chan struct{}
	err    error // set before ended is closed
}

type readChunk struct {
	rows   int
	arrays []*column.Array
	done   chan struct{}
}

// read runs n into s. Unless cond is nil, s begins with a filter that discards the rows for which
// that is not true.
func (q *query) read(n *plan.Read, cond plan.Expr, filter *filterSink, s sink) error {
	workers, taken := q.reserveReaders(n, q.threads)
	defer q.opt.Memory.Shrink(taken)
	ctx, cancel := context.WithCancel(context.WithValue(q.ctx, readersKey{}, readers{workers, mayStop(s)}))
	r := &reading{done: make([]chan struct{}, workers), chunks: map[int]chan readChunk{}, ended: make(chan struct{})}
	lends := lendingTo(s) == lendAll || lendToTopK(s)
	if filter != nil {
		filter.copies = !lends
	}
	stream := n.File.Stream
	if file, ok := n.File.(plan.PrefilteredStreamer); ok {
		f := q.prefilter(ctx, n, cond)
		stream = func(ctx context.Context, s *plan.Scan, emit func(int, int, []*column.Array) error) error {
			return file.StreamWith(ctx, s, f, emit)
		}
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	task.Go(&running, func() error {
		return stream(ctx, n.Sample, func(number, rows int, arrays []*column.Array) error {
			owns := !lends && (filter == nil || filter.passesMany.Load())
			for i := 0; i < len(arrays) && owns; i++ {
				arrays[i] = arrays[i].Owned()
			}
			c := readChunk{rows, arrays, make(chan struct{})}
			q.job.Pause() // the turn of this goroutine passes to a worker
			for to := r.chunk(number); ; to = nil {
				select {
				case to <- c:
				case <-c.done:
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		})
	}, func(err error) {
		r.err = err
		close(r.ended)
	})
	return q.run(n, r, s)
}

// lendToTopK reports whether the rows of s go to a top-k, and makes that copy the few that it
// retains.
func lendToTopK(s sink) bool {
	switch s := s.(type) {
	case *sorter:
		s.copies = s.keep >= 0
		return s.copies
	case nil, *flatSink:
		return false
	}
	return lendToTopK(downstream(s))
}

// chunk returns the channel through which a chunk comes.
func (r *reading) chunk(number int) chan readChunk {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.chunks[number] == nil {
		r.chunks[number] = make(chan readChunk)
	}
	return r.chunks[number]
}

func (r *reading) morsels() int { return math.MaxInt32 }

func (r *reading) mostWorkers() int { return len(r.done) }

func (r *reading) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	if r.done[w] != nil {
		close(r.done[w])
	}
	var c readChunk
	select {
	case c = <-r.chunk(m):
	case <-r.ended:
		return cmp.Or(r.err, errNoMorsel)
	case <-ctx.Done():
		return ctx.Err()
	}
	r.done[w] = c.done
	r.mu.Lock()
	delete(r.chunks, m)
	r.mu.Unlock()
	var b vector.Batch
	for lo := 0; lo < c.rows; lo += vector.Size {
		b.SetWindow(c.arrays, lo, min(vector.Size, c.rows-lo))
		if err := push(&b); err != nil {
			return err
		}
	}
	return nil
}
