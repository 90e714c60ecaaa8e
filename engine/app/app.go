package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/system/task"
)

// Application is a program that runs on all nodes of a cluster at the same time. The nodes share
// tables, and the values in the Store.
//
// If Run returns an error or panics on one node, the application ends on all nodes: their contexts
// are cancelled, and each run returns a NodeError with that error. Run should return soon when its
// context is cancelled, because all nodes wait for each other.
type Application interface {
	Run(ctx context.Context, node *Node) error
}

// ApplicationFunc makes an Application from a function.
type ApplicationFunc func(ctx context.Context, node *Node) error

// Run calls f.
func (f ApplicationFunc) Run(ctx context.Context, node *Node) error { return f(ctx, node) }

// Recoverer is an Application that continues when nodes die. Any other Application ends with an
// error that names the node.
//
// Recover runs on every other node, during Run or after it, with the indexes of the nodes that died
// since the last call. It runs once at a time. If it returns an error, the run ends. It must not
// call Barrier: no Barrier returns, and no node leaves, until Recover has returned on all nodes.
//
// If two living nodes cannot reach each other, each sees the other die.
type Recoverer interface {
	Application
	Recover(ctx context.Context, node *Node, lost []int) error
}

// ErrNodeGone means that a node of an application has died, or that the others cannot reach it.
var ErrNodeGone = errors.New("is gone")

// NodeError is the error that ended an application: the error of Run on one node, or ErrNodeGone.
// On the other nodes, errors.Is still finds errors of eau2, but only the text remains of errors of
// the application.
type NodeError struct {
	Name  string // the node's name
	Index int
	Err   error
}

// Error names the node and the cause. If there is only one node, it names only the cause.
func (e *NodeError) Error() string {
	if e.Name == "" {
		return e.Err.Error()
	}
	if e.Err == ErrNodeGone {
		return fmt.Sprintf("node %s (index %d) %v", e.Name, e.Index, e.Err)
	}
	return fmt.Sprintf("node %s (index %d): %v", e.Name, e.Index, e.Err)
}

// Unwrap returns the cause.
func (e *NodeError) Unwrap() error { return e.Err }

// RunOptions says how an application runs in this process.
type RunOptions struct {
	engine.Options // the options of the engine in this process

	Nodes   int                    // number of processes that take part, the same in all; 0 means 1
	Cluster *remote.ClusterOptions // how this process joins the others; nil if there are none
}

// Run runs an application on a node in this process. It waits until all nodes have joined, and
// returns when the application has ended on all of them. If there are too many nodes, the last get
// an error. A run of one node opens no port.
func Run(ctx context.Context, o RunOptions, app Application) error {
	n := max(o.Nodes, 1)
	if n > 1 && o.Cluster == nil {
		return fmt.Errorf("a run of %d nodes needs RunOptions.Cluster", n)
	}
	r, err := open(ctx, o.Options, n, app)
	if err != nil {
		if o.Cluster != nil {
			o.Cluster.Listener.Close()
		}
		return err
	}
	if o.Cluster != nil {
		c := *o.Cluster
		if c.JoinTimeout == 0 {
			c.JoinTimeout = -1 // wait for all nodes of the run
		}
		r.member, err = remote.Join(ctx, r.engine, c)
	}
	if err == nil {
		err = r.run(ctx)
	}
	if closing := r.engine.Close(); closing != nil {
		return errors.Join(err, closing)
	}
	return err
}

// RunLocal runs an application on n nodes in this process, named node0, node1 and so on. If o.Dir
// is set, each has a directory of its name there. The nodes divide o.Memory. Each chunk is stored
// on one node.
func RunLocal(ctx context.Context, n int, app Application, o engine.Options) error {
	return runLocal(ctx, n, 1, app, o)
}

// runLocal does what RunLocal does, with a number of replicas of each chunk.
func runLocal(ctx context.Context, n, replicas int, app Application, o engine.Options) error {
	errs, err := runMesh(ctx, n, replicas, app, o, cluster.NewMesh())
	if err != nil {
		return err
	}
	for i, err := range errs { // prefer the error of the node where it happened
		if ne := (*NodeError)(nil); errors.As(err, &ne) && ne.Index == i {
			return err
		}
	}
	return cmp.Or(errs...)
}

// runMesh runs an application on the nodes of a mesh. It returns the result of each node, by index.
func runMesh(ctx context.Context, n, replicas int, app Application, o engine.Options, mesh *cluster.Mesh) ([]error, error) {
	if n < 1 {
		return nil, fmt.Errorf("a run of %d nodes: there must be at least 1", n)
	}
	if o.Memory <= 0 {
		o.Memory = statement.DefaultMemory()
	}
	o.Memory /= int64(n)
	names := &localNames{ids: make([]string, 0, n), mesh: mesh, all: make(chan struct{})}
	runs, errs := make([]*run, n), make([]error, n)
	opening, openCtx := task.WithContext(ctx)
	for i := range n {
		opening.Go(func() (err error) {
			own := o
			if o.Dir != "" {
				own.Dir = filepath.Join(o.Dir, fmt.Sprint("node", i))
			}
			if runs[i], err = open(openCtx, own, n, app); err != nil {
				return err
			}
			runs[i].node.SetReplicas(replicas)
			return runs[i].node.Join(openCtx, names.join)
		})
	}
	err := opening.Wait()
	var nodes sync.WaitGroup
	for i, r := range runs {
		if r == nil {
			continue
		}
		nodes.Go(func() {
			at := i // stands in until the node has an index
			var ran error
			if err == nil {
				ran = r.run(ctx)
				at = names.index(r.self)
			}
			if closing := r.engine.Close(); closing != nil {
				ran = errors.Join(ran, closing)
			}
			errs[at] = ran
		})
	}
	nodes.Wait()
	return errs, err
}

// localNames names the nodes of this process in the order of their ids, so that the names match
// their indexes.
type localNames struct {
	mesh *cluster.Mesh
	mu   sync.Mutex
	ids  []string
	all  chan struct{} // closed when all ids are known
}

func (l *localNames) join(ctx context.Context, local cluster.Local) (cluster.Network, error) {
	l.mu.Lock()
	l.ids = append(l.ids, local.ID)
	if len(l.ids) == cap(l.ids) {
		slices.Sort(l.ids)
		close(l.all)
	}
	l.mu.Unlock()
	select {
	case <-l.all:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return l.mesh.Join(fmt.Sprint("node", l.index(local.ID)))(ctx, local)
}

// index returns the index of a node. All ids must be known.
func (l *localNames) index(id string) int {
	i, _ := slices.BinarySearch(l.ids, id)
	return i
}

// callUser calls a function of the application. It returns a panic as an error.
func callUser(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return f()
}
