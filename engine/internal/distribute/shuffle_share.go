package distribute

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/task"
)

// shareRequest asks for those rows of a fragment, over some chunks, whose keys fall into one
// partition. The fragment runs once, when all wanted partitions have been requested.
type shareRequest struct {
	Session string
	Parts   int
	Wanted  []int
	Part    int
	Keys    []int   // columns of the fragment's rows
	Ranges  *ranges `json:",omitempty"`
	Chunks  []int
	Plan    []byte
	Slow    bool            // some partitions may be requested much later than others
	Marks   *fragment.Marks `json:",omitempty"`
}

// wantsLosses reports whether the response should end with the losses of the fragment. Only one
// partition gets them, so they count once, however often partitions are retried.
func (q shareRequest) wantsLosses() bool { return q.Marks != nil && q.Part == 0 }

// All wanted partitions must be requested within shareTimeout, or slowShareTimeout if they are
// slow. Before that, the sharing ends if a node that has asked goes away.
const (
	shareTimeout     = 10 * time.Second
	slowShareTimeout = time.Hour
)

// shares holds the running fragments whose rows this node shares.
type shares struct {
	mu   sync.Mutex
	open map[string]*sharing // by session
}

// sharing is a running fragment whose rows this node shares.
type sharing struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	parts  map[int]chan []byte // blocks for each wanted partition; closed at the end
	late   *time.Timer         // ends the sharing if a partition is not requested in time

	asked    map[int]bool  // partitions that have been requested
	allAsked chan struct{} // closed when all partitions have been requested
	left     int           // number of partitions whose requests have ended
	ended    chan struct{}
	err      error       // set before ended is closed
	losses   *loss.Tally // nil if the first request had no marks
}

// queuedBlocks is the number of blocks that can be queued for the node of a part.
const queuedBlocks = 2

// shareRequested answers a shareRequest of another node.
func (r *Runner) shareRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q shareRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	return r.shares.share(ctx, r, q, out)
}

// share sends the rows of a partition to out.
func (s *shares) share(ctx context.Context, r *Runner, q shareRequest, out func([]byte) error) (err error) {
	if q.Parts < 1 || !slices.Contains(q.Wanted, q.Part) || slices.Min(q.Wanted) < 0 || slices.Max(q.Wanted) >= q.Parts {
		return cluster.ErrGarbled
	}
	sh, err := s.join(ctx, r, q)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			// the receiving node should not blame this node
			sh.cancel(fmt.Errorf("%w: %v", errUnshared, err))
		}
		s.leave(sh, q)
	}()
	for {
		select {
		case b, ok := <-sh.parts[q.Part]:
			if !ok {
				if <-sh.ended; sh.err == nil && sh.losses != nil && q.wantsLosses() {
					return out(lossBlock(sh.losses.Take()))
				}
				return sh.err
			}
			if err := out(b); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// join adds a request for a partition. The first request starts the sharing, and the last one
// starts the fragment.
func (s *shares) join(ctx context.Context, r *Runner, q shareRequest) (*sharing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sh := s.open[q.Session]
	if sh == nil {
		// The statement must not end with the first request.
		runs, end, err := r.Begin(context.WithoutCancel(ctx))
		if err != nil {
			return nil, err
		}
		sh = &sharing{parts: map[int]chan []byte{}, asked: map[int]bool{}, allAsked: make(chan struct{}), ended: make(chan struct{})}
		if q.Marks != nil {
			sh.losses = new(loss.Tally)
		}
		sh.ctx, sh.cancel = context.WithCancelCause(loss.With(runs, sh.losses))
		for _, p := range q.Wanted {
			sh.parts[p] = make(chan []byte, queuedBlocks)
		}
		within := shareTimeout
		if q.Slow {
			within = slowShareTimeout
		}
		sh.late = time.AfterFunc(within, func() { sh.cancel(fmt.Errorf("%w: not all parts were asked for in time", errUnshared)) })
		go func() {
			defer end()
			sh.run(r, q)
		}()
		if s.open == nil {
			s.open = map[string]*sharing{}
		}
		s.open[q.Session] = sh
	}
	if sh.asked[q.Part] || sh.parts[q.Part] == nil {
		return nil, cluster.ErrGarbled
	}
	sh.asked[q.Part] = true
	if len(sh.asked) == len(sh.parts) {
		sh.late.Stop()
		close(sh.allAsked)
	}
	return sh, nil
}

// leave is called when a request ends. It removes the sharing if all requests have ended, or if it
// has failed.
func (s *shares) leave(sh *sharing, q shareRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sh.left++
	if sh.left == len(sh.parts) || sh.ctx.Err() != nil {
		sh.cancel(nil)
		sh.late.Stop()
		if s.open[q.Session] == sh {
			delete(s.open, q.Session)
		}
	}
}

// run runs the fragment when all partitions have been requested.
func (sh *sharing) run(r *Runner, q shareRequest) {
	defer close(sh.ended)
	defer func() {
		for _, c := range sh.parts {
			close(c)
		}
	}()
	select {
	case <-sh.allAsked:
		sh.err = task.Run(func() error { return sh.scatter(r, q) })
	case <-sh.ctx.Done():
	}
	if sh.ctx.Err() != nil {
		sh.err = context.Cause(sh.ctx)
	}
}

// scatter runs the fragment and sends each row to its partition.
func (sh *sharing) scatter(r *Runner, q shareRequest) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, err := tables.decode(sh.ctx, q.Plan, q.Marks)
	if err != nil {
		return err
	}
	o := r.Options(sh.ctx)
	o.Chunks = q.Chunks
	scatterers := make([]*scatterer, o.ThreadCount())
	for w := range scatterers {
		if scatterers[w], err = sh.scatterer(n, q, o.Memory); err != nil {
			return err
		}
		defer scatterers[w].router.release()
	}
	if err := exec.Each(sh.ctx, n, o, func(w int, b *vector.Batch) error { return scatterers[w].push(b) }); err != nil {
		return err
	}
	for p, to := range sh.parts {
		var writers []*batchWriter
		for _, s := range scatterers {
			writers = append(writers, s.parts[p])
		}
		if err := endAll(writers, func(b []byte) error { return sh.give(to, b) }); err != nil {
			return err
		}
	}
	return nil
}

// give sends a block to a partition. It waits until there is room for the block.
func (sh *sharing) give(to chan<- []byte, block []byte) error {
	select {
	case to <- block:
		return nil
	case <-sh.ctx.Done():
		return context.Cause(sh.ctx)
	}
}

// scatterer sends the rows of one worker to their partitions.
type scatterer struct {
	router *router
	parts  []*batchWriter // nil for partitions that are not wanted
	batch  vector.Batch
}

// scatterRows is the number of rows that may be buffered in all parts of a worker together.
const scatterRows = 64 << 10

func (sh *sharing) scatterer(n plan.Node, q shareRequest, memory *exec.Memory) (*scatterer, error) {
	route, err := newRouter(q, n.Fields(), memory)
	if err != nil {
		return nil, err
	}
	s := &scatterer{router: route, parts: make([]*batchWriter, q.Parts)}
	for p, to := range sh.parts {
		w, err := writerOf(sh.ctx, n, func(b []byte) error { return sh.give(to, b) })
		if err != nil {
			return nil, err
		}
		w.rows = min(blockRows, max(vector.Size, scatterRows/q.Parts))
		s.parts[p] = w
	}
	return s, nil
}

// push sends the rows of b to their partitions. It keeps nothing of b.
func (s *scatterer) push(b *vector.Batch) error {
	b.Seq = 0 // the rows lose their order
	if p, ok := s.router.whole(b); ok && s.parts[p] != nil {
		return s.parts[p].write(b)
	}
	if err := s.router.route(b); err != nil {
		return err
	}
	for p, to := range s.parts {
		if to == nil {
			continue
		}
		s.batch.Sub(b, s.router.rowsOf(p))
		if err := to.write(&s.batch); err != nil {
			return err
		}
	}
	return nil
}
