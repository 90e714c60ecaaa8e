package app

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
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

	// Index is the index of this node. Set it in all processes or in none. Without it, indexes go by
	// the names of the nodes. A directory keeps the index that it has had: another one is an error.
	Index *int
}

// Run runs an application on a node in this process. It waits until all nodes have joined, and
// returns when the application has ended on all of them. If there are too many nodes, the last get
// an error. A run of one node opens no port.
func Run(ctx context.Context, o RunOptions, app Application) error {
	n := max(o.Nodes, 1)
	if n > 1 && o.Cluster == nil {
		return fmt.Errorf("a run of %d nodes needs RunOptions.Cluster", n)
	}
	if o.Index == nil || 0 <= *o.Index && *o.Index < n {
		return runNode(ctx, o, n, app)
	}
	// The node joins only so that the others end with the error, too, and do not wait for it.
	outOfRange := errOutOfRange("this node", *o.Index, n)
	if n > 1 && o.Logger != nil {
		o.Logger.Warn("this node waits only to tell the others", "error", outOfRange)
	}
	ctx, cancel := context.WithTimeout(ctx, overdueTime)
	defer cancel()
	if err := runNode(ctx, o, n, app); n > 1 && errors.Is(err, errIndexes) {
		return err
	}
	return outOfRange
}

func runNode(ctx context.Context, o RunOptions, n int, app Application) error {
	r, err := open(ctx, o.Options, n, app)
	if err != nil {
		if o.Cluster != nil {
			o.Cluster.Listener.Close()
		}
		return err
	}
	r.claim.Wish = o.Index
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

// callUser calls a function of the application. It returns a panic as an error.
func callUser(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return f()
}
