package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/spool"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/task"
)

// Runner runs plans on this node and, through it, on other nodes.
type Runner struct {
	Node    *cluster.Node
	Memory  *exec.Memory
	Space   *spool.Space // nil if nothing goes to disk
	Threads int          // 0 means one per core
	// Begin starts a statement. end must be called before the engine closes.
	Begin func(context.Context) (_ context.Context, end func(), err error)
	// ShuffleAlways shuffles rows for every GROUP BY that allows it, for tests.
	ShuffleAlways bool
	// Trial changes how plans run, for tests.
	Trial exec.Trial

	shares  shares
	holders replicaCache
}

// ErrClosed is the error of Begin after the engine has closed.
var ErrClosed = errors.New("the engine is closed")

// Handler answers requests of other nodes.
type Handler = func(ctx context.Context, request []byte, out func([]byte) error) error

// Handle calls f for requests of a kind. Each request is a statement of its own.
func (r *Runner) Handle(kind string, f Handler) {
	r.Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
		ctx, end, err := r.Begin(ctx)
		if err != nil {
			return err
		}
		defer end()
		var answer task.Group // a user-defined function may end its goroutine, but not that of the connection
		answer.Go(func() error { return f(ctx, request, out) })
		return r.Named(answer.Wait())
	})
}

// Serve begins to answer the requests of other runners.
func (r *Runner) Serve() {
	r.Handle(kindFragment, r.fragmentRequested)
	r.Handle(kindMarkedFragment, r.markedFragmentRequested)
	r.Handle(kindReduce, r.reduceRequested)
	r.Handle(kindShare, r.shareRequested)
}

// Options returns the options with which exec runs a plan.
func (r *Runner) Options(ctx context.Context) exec.Options {
	o := exec.Options{Space: r.Space, Threads: r.Threads, Memory: exec.MemoryOf(ctx, r.Memory), Remote: distributor{runner: r}, Trial: r.Trial}
	if r.Space != nil {
		o.Gather = func(n plan.Node) plan.Node { return fragment.Gather(n, r.places()) }
	}
	return o
}

// Split cuts out of a plan what should run on the nodes that have the data. With one node it
// returns the plan unchanged.
func (r *Runner) Split(ctx context.Context, n plan.Node) (plan.Node, error) {
	o := r.places()
	if o.Nodes, o.Always = len(r.Node.Members()), r.ShuffleAlways; o.Nodes < 2 {
		return n, nil
	}
	if m := exec.MemoryOf(ctx, r.Memory); m != nil {
		o.Memory = m.Limit()
	}
	o.Read = func(n plan.Node) ([][]column.Value, bool) {
		rows, err := r.read(loss.With(ctx, nil), n)
		return rows, err == nil // the query itself will report the error
	}
	return fragment.Split(n, o)
}

// maxProbeRows is the number of rows that are enough to choose a plan.
const maxProbeRows = 1 << 12

// read returns the first rows of a plan that helps to split another one.
func (r *Runner) read(ctx context.Context, n plan.Node) (rows [][]column.Value, err error) {
	if n, err = fragment.Split(n, r.places()); err != nil {
		return nil, err
	}
	err = exec.InOrder(ctx, &plan.Limit{Input: n, Limit: maxProbeRows}, r.Options(ctx), func(b *vector.Batch) error {
		for i := range b.Len() {
			row := make([]column.Value, b.Width())
			for c := range row {
				row[c] = b.Col(c).Value(i)
			}
			rows = append(rows, row)
		}
		return nil
	})
	return rows, err
}

// places returns what other nodes can do. While one lacks types, this node itself scans the tables
// that have some.
func (r *Runner) places() fragment.Options {
	if !slices.ContainsFunc(r.Node.Members(), cluster.Member.LacksTypes) {
		return fragment.Options{Remote: shared}
	}
	return fragment.Options{Basic: true, Remote: func(s *plan.Scan) bool { return shared(s) && !s.Table.(*cluster.Table).Typed() }}
}

// shared reports whether a scan may read chunks of other nodes.
func shared(s *plan.Scan) bool {
	t, ok := s.Table.(*cluster.Table)
	return ok && t.Shared()
}

// nodeError is an error of the user's program on a node.
type nodeError struct {
	node string
	err  error
}

func (e *nodeError) Error() string { return fmt.Sprintf("node %s: %v", e.node, e.err) }
func (e *nodeError) Unwrap() error { return e.err }

// Named adds this node's name to an error of the user's program, unless it has the name of a node.
func (r *Runner) Named(err error) error {
	var p *function.Panic
	var n *nodeError
	switch {
	case err == nil || errors.As(err, &n):
		return err
	case errors.As(err, &p), errors.Is(err, function.ErrProgram), errors.Is(err, function.ErrUnknown):
		if self := r.Node.Self(); self.Name != "" {
			return &nodeError{self.Name, err}
		}
	}
	return err
}
