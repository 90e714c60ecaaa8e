package distribute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// Runner runs plans on this node and, through it, on other nodes.
type Runner struct {
	Node    *cluster.Node
	Memory  *exec.Memory
	Space   *spool.Space // nil if nothing goes to disk
	Threads int          // 0 means one per core
	// Scheduler shares Threads and Memory. It may be nil.
	Scheduler *schedule.Scheduler
	// Begin starts a statement without a job: see JoinJob. end must be called before the engine
	// closes.
	Begin func(context.Context) (_ context.Context, end func(), err error)
	// File returns the File with an ID as this node has opened it, or nil.
	File func(id string) OpenFile
	// Force is for tests. Unless it is 0, it seeds a random choice among all valid distributed plans.
	Force uint64
	// Trial changes how plans run, for tests.
	Trial exec.Trial

	outputs  outputs
	inboxes  inboxes
	running  sync.Map // the *exec.Claims of the movable parts of stages, by the ids of their outputs
	holders  replicaCache
	samples  resultCache[sampleCount]
	measured resultCache[[][]column.Value]
	speeds   speeds
}

// ErrClosed is the error of Begin after the engine has closed.
var ErrClosed = errors.New("the engine is closed")

// Handler answers requests of other nodes.
type Handler = func(ctx context.Context, request []byte, out func([]byte) error) error

// Handle calls f for requests of a kind. Each request is a statement of its own. If f computes, it
// calls JoinJob, or comes from AsJob.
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

// AsJob returns f for requests without a ticket, each of which is a job of its own.
func (r *Runner) AsJob(f Handler) Handler {
	return func(ctx context.Context, request []byte, out func([]byte) error) error {
		ctx, end := r.JoinJob(ctx, exec.Quota{})
		defer end()
		return f(ctx, request, out)
	}
}

// Serve begins to answer the requests of other runners.
func (r *Runner) Serve() {
	r.Handle(kindFragment, r.AsJob(r.fragmentRequested))
	r.Handle(kindMarkedFragment, r.markedFragmentRequested)
	r.Handle(kindStage, r.stageRequested)
	r.Handle(kindPull, r.pullRequested)
	r.Node.Handle(kindPush, r.pushRequested)
	r.Handle(kindHandOver, r.handOverRequested)
	r.Handle(kindSample, r.AsJob(r.sampleRequested))
}

// Options returns the options with which exec runs one plan, as its coordinator.
func (r *Runner) Options(ctx context.Context) exec.Options {
	o := r.workerOptions(ctx)
	o.Remote = &distributor{runner: r}
	return o
}

// workerOptions returns the options with which exec runs a plan on this node alone.
func (r *Runner) workerOptions(ctx context.Context) exec.Options {
	return exec.Options{Space: r.Space, Threads: r.ThreadsFor(ctx), Memory: exec.MemoryOf(ctx, r.Memory), Trial: r.Trial}
}

// ThreadsFor returns the number of workers that the statement of ctx may have on this node.
func (r *Runner) ThreadsFor(ctx context.Context) int {
	return exec.MemoryOf(ctx, nil).Caps().LimitThreads(r.Threads)
}

// JoinJob makes the work of ctx a part of the job that q.Ticket names. Without a ticket, it is a
// new job. The caller must call end after it has released its memory.
func (r *Runner) JoinJob(ctx context.Context, q exec.Quota) (_ context.Context, end func()) {
	q.Ticket.User = cmp.Or(q.Ticket.User, q.User)
	ctx, job := r.Scheduler.Begin(ctx, q.Ticket, q.Bytes)
	return exec.WithMemory(ctx, exec.MemoryOf(ctx, r.Memory).For(ctx)), job.End
}

// within returns the context for a request of a user with a quota.
func (r *Runner) within(ctx context.Context, q exec.Quota) context.Context {
	if q.Bytes == 0 && q.Caps == (exec.Caps{}) {
		return ctx
	}
	return exec.WithMemory(ctx, r.Memory.Of(q).Capped(q.Caps).For(ctx))
}

// partOptions returns the options with which exec runs a fragment over some chunks of its one scan.
func (r *Runner) partOptions(ctx context.Context, n plan.Node, chunks []int) exec.Options {
	o := r.workerOptions(ctx)
	o.Chunks, o.GlobalSeq = map[*plan.Scan][]int{leaf(n): append([]int{}, chunks...)}, true
	return o
}

// places returns what other nodes can do.
func (r *Runner) places() fragment.Options {
	members := r.Node.Members()
	o := fragment.Options{Remote: sharedOrFile, RefusesBuiltIns: cluster.AnyLacks(members, feature.BuiltIns)}
	for _, m := range members {
		if m.Protocol != 0 && m.Protocol < cmp.Or(o.Protocol, cluster.OwnProtocol().Version) {
			o.Protocol = m.Protocol
		}
	}
	return o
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
