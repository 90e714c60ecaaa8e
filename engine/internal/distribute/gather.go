package distribute

import (
	"context"
	"io"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/task"
)

// gatherer receives the rows of a partition from all nodes.
type gatherer struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	runs   chan []exec.Run
	begin  func() // asks the nodes; only the first call counts
	tasks  sync.WaitGroup
	losses loss.Tally // of all nodes, below the shuffle; only partition 0 gets them
}

// gather returns a gatherer that asks the nodes when its first rows are requested. So rows that
// wait for the build side of a join do not fill the connection. It asks all nodes at the same time,
// because none of them begins before all are asked.
func (r *Runner) gather(ctx context.Context, sources []source, share shareRequest, sh *plan.Shuffle) *gatherer {
	g := &gatherer{runs: make(chan []exec.Run, 2*len(sources))}
	g.ctx, g.cancel = context.WithCancelCause(ctx)
	g.begin = sync.OnceFunc(func() {
		for _, from := range sources {
			task.Go(&g.tasks, func() error {
				share := share
				share.Chunks = from.Chunks
				return r.takeShare(g, from.Node, share, sh)
			}, func(err error) {
				if err != nil {
					g.cancel(err)
				}
			})
		}
		go func() {
			g.tasks.Wait()
			close(g.runs)
		}()
	})
	return g
}

// takeShare receives the rows from one node.
func (r *Runner) takeShare(g *gatherer, node string, share shareRequest, sh *plan.Shuffle) error {
	in := readerOf(g.ctx, sh.Input)
	take := func(block []byte) error {
		runs, err := in.read(block)
		if err != nil || len(runs) == 0 {
			return err
		}
		select {
		case g.runs <- runs:
			return nil
		case <-g.ctx.Done():
			return context.Cause(g.ctx)
		}
	}
	var err error
	if node == r.Node.ID() {
		err = r.shares.share(g.ctx, r, share, take)
	} else {
		err = r.Node.Fetch(g.ctx, cluster.Member{ID: node}, kindShare, cluster.Encode(share), take)
	}
	if err == nil {
		err = in.close()
	}
	if err == nil && share.wantsLosses() {
		in.sumLosses(&g.losses)
	}
	if err != nil && g.ctx.Err() == nil && retriable(err) {
		err = &sourceError{node, err.Error()}
	}
	return err
}

// Next implements exec.Shuffled.
func (g *gatherer) Next(ctx context.Context) ([]exec.Run, error) {
	g.begin()
	select {
	case runs, ok := <-g.runs:
		if ok {
			return runs, nil
		}
		if err := context.Cause(g.ctx); err != nil {
			return nil, err
		}
		return nil, io.EOF
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (g *gatherer) close() {
	g.cancel(context.Canceled)
	g.tasks.Wait()
}
