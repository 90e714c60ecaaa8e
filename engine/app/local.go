package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/system/task"
)

// RunLocal runs an application on n nodes in this process, named node0, node1 and so on. If o.Dir
// is set, each has a directory of its name there. The nodes divide o.Memory. Each chunk and each
// value is stored on one node.
func RunLocal(ctx context.Context, n int, app Application, o engine.Options) error {
	return RunLocalWithReplicas(ctx, n, 1, app, o)
}

// RunLocalWithReplicas is RunLocal with a number of copies of each chunk and value. With 2, which
// is the default for processes, Node.Kill loses none of them.
func RunLocalWithReplicas(ctx context.Context, n, replicas int, app Application, o engine.Options) error {
	errs, err := runMesh(ctx, n, replicas, app, o, cluster.NewMesh())
	if err != nil {
		return err
	}
	for i, err := range errs { // prefer the error of the node where it happened
		if ne := (*NodeError)(nil); errors.As(err, &ne) && ne.Index == i {
			return err
		}
	}
	survivors := slices.DeleteFunc(errs, func(err error) bool { return err == errKilled })
	if len(survivors) == 0 {
		return fmt.Errorf("every node %w", ErrNodeGone)
	}
	return cmp.Or(survivors...)
}

// errKilled is the result of a node after Node.Kill.
var errKilled = errors.New("this node was killed")

// Kill lets a node die as in a crash, so that a test can try a Recoverer. It may be this node. The
// others lose it, its context is cancelled, and the result of its Run is ignored. Kill returns an
// error unless all nodes are in this process, as with RunLocal.
func (n *Node) Kill(index int) error {
	l := n.run.local
	if l == nil {
		return errors.New("a node can be killed only if all are in this process, as with RunLocal")
	}
	if index < 0 || index >= n.Size() {
		return fmt.Errorf("kill node %d: the indexes are 0 to %d", index, n.Size()-1)
	}
	victim := l.byID(n.ID(index))
	victim.isKilled.Store(true)
	l.mesh.Kill(victim.self)
	victim.stop(errKilled)
	if r := n.run; index != r.index { // the run must not end before it has noticed
		r.mu.Lock()
		defer r.mu.Unlock()
		r.lose(index, errors.New("it was killed"))
	}
	return nil
}

// localNodes are the nodes of a run in one process.
type localNodes struct {
	mesh  *cluster.Mesh
	nodes []localNode // in the order of their directories
}

type localNode struct {
	*run
	stop context.CancelCauseFunc
}

func (l *localNodes) byID(id string) localNode {
	return l.nodes[slices.IndexFunc(l.nodes, func(n localNode) bool { return n.self == id })]
}

// runMesh runs an application on the nodes of a mesh. It returns the result of each node, by index.
func runMesh(ctx context.Context, n, replicas int, app Application, o engine.Options, mesh *cluster.Mesh) ([]error, error) {
	if n < 1 {
		return nil, fmt.Errorf("a run of %d nodes: there must be at least 1", n)
	}
	l := &localNodes{mesh: mesh, nodes: make([]localNode, n)}
	lives := make([]context.Context, n)
	for i := range l.nodes {
		lives[i], l.nodes[i].stop = context.WithCancelCause(ctx)
		defer l.nodes[i].stop(nil)
	}
	err := l.open(ctx, app, o)
	if err == nil {
		err = l.join(ctx, replicas)
	}
	errs := make([]error, n)
	var ends sync.WaitGroup
	for i, node := range l.nodes {
		ends.Go(func() {
			if err == nil {
				errs[*node.claim.Wish] = node.runAndClose(lives[i])
			} else if node.run != nil {
				errs[i] = node.engine.Close()
			}
		})
	}
	ends.Wait()
	return errs, err
}

func (n localNode) runAndClose(ctx context.Context) error {
	err := n.run.run(ctx)
	if closing := n.engine.Close(); closing != nil {
		err = errors.Join(err, closing)
	}
	if n.isKilled.Load() {
		return errKilled
	}
	return err
}

// open opens the engines of all nodes.
func (l *localNodes) open(ctx context.Context, app Application, o engine.Options) error {
	if o.Memory <= 0 {
		o.Memory = statement.DefaultMemory()
	}
	o.Memory /= int64(len(l.nodes))
	opening, ctx := task.WithContext(ctx)
	for i := range l.nodes {
		opening.Go(func() (err error) {
			own := o
			if o.Dir != "" {
				own.Dir = filepath.Join(o.Dir, fmt.Sprint("node", i))
			}
			l.nodes[i].run, err = open(ctx, own, len(l.nodes), app)
			return err
		})
	}
	return opening.Wait()
}

// join gives each node its index, and lets it join the mesh under a name with that index.
func (l *localNodes) join(ctx context.Context, replicas int) error {
	var nodes []proposedNode
	for i, node := range l.nodes {
		node.claim.IsUsed = node.claim.IsOld // a mesh has left no file that shows it
		nodes = append(nodes, proposedNode{ID: node.self, Name: fmt.Sprintf("%09d", i), Claim: node.claim})
	}
	nodes, err := orderByIndex(nodes)
	if err != nil {
		return err
	}
	joining, ctx := task.WithContext(ctx)
	for index, m := range nodes {
		r := l.byID(m.ID).run
		r.local, r.claim.Wish = l, &index
		r.node.SetReplicas(replicas)
		joining.Go(func() error { return r.node.Join(ctx, l.mesh.Join(fmt.Sprint("node", index))) })
	}
	return joining.Wait()
}
