package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// Mesh connects nodes of one process. Requests are function calls. Handlers get copies of what is
// sent.
type Mesh struct {
	mu      sync.Mutex
	nodes   map[string]*meshNode
	killed  []Lost
	stopped []Member
	changed chan struct{}
}

// NewMesh returns a mesh without nodes.
func NewMesh() *Mesh { return &Mesh{nodes: map[string]*meshNode{}, changed: make(chan struct{})} }

// Join returns the function with which Node.Join adds a node to the mesh.
func (m *Mesh) Join(name string) func(context.Context, Local) (Network, error) {
	return func(_ context.Context, l Local) (Network, error) { return m.join(l.ID, name) }
}

func (m *Mesh) join(id, name string) (Network, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.nodes[id] != nil {
		return nil, fmt.Errorf("join: there is a node %s already", id)
	}
	n := &meshNode{mesh: m, self: Member{ID: id, Name: name}}
	n.ctx, n.cancel = context.WithCancelCause(context.Background())
	return n, nil
}

// Kill cuts a node off from all others, as if it had died.
func (m *Mesh) Kill(id string) {
	m.mu.Lock()
	n := m.nodes[id]
	delete(m.nodes, id)
	if n != nil {
		m.killed = append(m.killed, Lost{n.self, time.Now()})
	}
	m.notify()
	m.mu.Unlock()
	if n != nil {
		n.cancel(ErrUnavailable)
	}
}

// notify wakes those who wait for a change of the members. m.mu must be held.
func (m *Mesh) notify() {
	close(m.changed)
	m.changed = make(chan struct{})
}

type meshNode struct {
	mesh    *Mesh
	self    Member
	handler Handler
	ctx     context.Context // ends when the node is killed or closed
	cancel  context.CancelCauseFunc
	serving sync.WaitGroup

	standalone atomic.Bool // see ErrStandalone
}

// RequireProtocol notes whether the node has a log. Either all nodes of a process can replicate it,
// or none.
func (n *meshNode) RequireProtocol(oldest byte) {
	n.standalone.Store(oldest >= firstProtocol[feature.Log] && consensus.New == nil)
}

// Stop takes the node out of the mesh.
func (n *meshNode) Stop(error) { n.mesh.Kill(n.self.ID) }

func (n *meshNode) Self() Member {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return n.self
}

func (n *meshNode) Depart(context.Context) error {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	n.self.Departing = true
	n.mesh.notify()
	return nil
}

func (n *meshNode) Members() []Member {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	var all []Member
	for _, o := range n.mesh.nodes {
		if !n.bans(o) {
			all = append(all, o.self)
		}
	}
	if n.ctx.Err() != nil { // the node is cut off and sees only itself
		all = []Member{n.self}
	}
	sorting.Sort(all, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

func (n *meshNode) Lost() []Lost {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return slices.Clone(n.mesh.killed)
}

// Stopped returns the nodes that were closed, but not permanently.
func (n *meshNode) Stopped() []Member {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return slices.Clone(n.mesh.stopped)
}

func (n *meshNode) Changed() <-chan struct{} {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return n.mesh.changed
}

// Serve makes the node a member, and merges its catalogue with those of the others.
func (n *meshNode) Serve(_ context.Context, h Handler) error {
	n.mesh.mu.Lock()
	n.handler = h
	var others []*meshNode
	for _, o := range n.mesh.nodes {
		if n.standalone.Load() || o.standalone.Load() {
			n.mesh.mu.Unlock()
			return fmt.Errorf("join: one of the nodes %s and %s %w", n.self, o.self, ErrStandalone)
		}
		others = append(others, o)
	}
	n.mesh.nodes[n.self.ID] = n
	n.mesh.killed = slices.DeleteFunc(n.mesh.killed, func(l Lost) bool { return l.ID == n.self.ID })
	n.mesh.stopped = slices.DeleteFunc(n.mesh.stopped, func(m Member) bool { return m.ID == n.self.ID })
	n.mesh.notify()
	n.mesh.mu.Unlock()
	for _, o := range others {
		if n.bans(o) || o.bans(n) {
			continue
		}
		// Errors come from the disks of the nodes, and each node reports its own.
		_ = h.Merge(o.handler.Entries())
		_ = o.handler.Merge(h.Entries())
	}
	return nil
}

// bans reports whether n has forgotten o.
func (n *meshNode) bans(o *meshNode) bool {
	h, ok := n.handler.(*handler)
	return ok && h.Bans(o.self.ID)
}

// reach begins a request to a node. The context of the request ends with ctx, and when either node
// is lost.
func (n *meshNode) reach(ctx context.Context, id string) (o *meshNode, rctx context.Context, end func(), err error) {
	if err := ctx.Err(); err != nil {
		return nil, nil, nil, err
	}
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	o = n.mesh.nodes[id]
	if o == nil || n.ctx.Err() != nil {
		return nil, nil, nil, fmt.Errorf("%w: %s", ErrUnavailable, id)
	}
	rctx, cancel := context.WithCancelCause(ctx)
	lost := fmt.Errorf("%w: %s", ErrUnavailable, id)
	stops := []func() bool{
		context.AfterFunc(n.ctx, func() { cancel(lost) }),
		context.AfterFunc(o.ctx, func() { cancel(lost) }),
	}
	o.serving.Add(1)
	return o, rctx, func() {
		for _, stop := range stops {
			stop()
		}
		cancel(nil)
		o.serving.Done()
	}, nil
}

// lost returns the loss of a node if that made the request fail, and otherwise err.
func lost(rctx context.Context, err error) error {
	if cause := context.Cause(rctx); errors.Is(cause, ErrUnavailable) {
		return cause
	}
	return err
}

func (n *meshNode) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	o, rctx, end, err := n.reach(ctx, node)
	if err != nil {
		return nil, err
	}
	defer end()
	reply, err := o.handler.Call(rctx, kind, slices.Clone(request))
	if n.unanswered(o, err) {
		return nil, fmt.Errorf("%w: %s", ErrUnavailable, node)
	}
	return reply, err
}

// unanswered reports whether n gets no answer of o to a request, which ended with err. A node that
// closes in good order still refuses what it was asked.
func (n *meshNode) unanswered(o *meshNode, err error) bool {
	refused := err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, ErrClosed) && !errors.Is(err, ErrUnavailable)
	return n.ctx.Err() != nil || o.ctx.Err() != nil && !(refused && context.Cause(o.ctx) == ErrClosed)
}

func (n *meshNode) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	o, rctx, end, err := n.reach(ctx, node)
	if err != nil {
		return err
	}
	defer end()
	err = o.handler.Fetch(rctx, kind, slices.Clone(request), func(block []byte) error {
		if err := rctx.Err(); err != nil {
			return err
		}
		if n.ctx.Err() != nil || o.ctx.Err() != nil { // rctx may not have ended yet
			return fmt.Errorf("%w: %s", ErrUnavailable, node)
		}
		return f(slices.Clone(block))
	})
	if n.unanswered(o, err) {
		return fmt.Errorf("%w: %s", ErrUnavailable, node)
	}
	return err
}

func (n *meshNode) Send(ctx context.Context, node, kind string, request []byte) (Outgoing, error) {
	o, rctx, end, err := n.reach(ctx, node)
	if err != nil {
		return nil, err
	}
	rctx, cancel := context.WithCancelCause(rctx)
	s := &meshStream{ctx: rctx, cancel: cancel, blocks: make(chan []byte), done: make(chan struct{})}
	task.Go(new(sync.WaitGroup), func() (err error) {
		s.reply, err = o.handler.Receive(rctx, kind, slices.Clone(request), s.next)
		return err
	}, func(err error) {
		defer end()
		defer close(s.done)
		s.err = lost(rctx, err)
		cancel(errors.Join(errStreamEnded, s.err))
	})
	return s, nil
}

var errStreamEnded = errors.New("the stream has ended")

// meshStream is an Outgoing together with the handler's end of the stream.
type meshStream struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	blocks chan []byte
	closed bool
	done   chan struct{}
	reply  []byte
	err    error
}

func (s *meshStream) next() ([]byte, error) {
	select {
	case b, ok := <-s.blocks:
		if !ok {
			return nil, io.EOF
		}
		return b, nil
	case <-s.ctx.Done():
		return nil, context.Cause(s.ctx)
	}
}

func (s *meshStream) Send(block []byte) error {
	select {
	case s.blocks <- slices.Clone(block):
		return nil
	case <-s.done:
		if s.err == nil {
			return errStreamEnded
		}
		return s.err
	case <-s.ctx.Done():
		<-s.done
		if s.err != nil {
			return s.err
		}
		return context.Cause(s.ctx)
	}
}

func (s *meshStream) Finish() ([]byte, error) {
	if !s.closed {
		s.closed = true
		close(s.blocks)
	}
	<-s.done
	return s.reply, s.err
}

func (s *meshStream) Abort() {
	s.cancel(context.Canceled)
	<-s.done
}

func (n *meshNode) Announce(ctx context.Context, entries []Entry) error {
	n.mesh.mu.Lock()
	all := slices.Collect(maps.Values(n.mesh.nodes))
	if n.ctx.Err() != nil {
		all = []*meshNode{n}
	}
	n.mesh.mu.Unlock()
	var errs []error
	for _, o := range all {
		if !n.bans(o) && !o.bans(n) {
			errs = append(errs, o.handler.Merge(entries))
		}
	}
	return errors.Join(errs...)
}

func (n *meshNode) Close() error {
	if h, ok := n.handler.(*handler); ok {
		h.Leaving()
	}
	n.mesh.mu.Lock()
	if n.mesh.nodes[n.self.ID] == n {
		delete(n.mesh.nodes, n.self.ID)
		if !n.self.Departing {
			n.mesh.stopped = append(n.mesh.stopped, n.self)
		}
		n.mesh.notify()
	}
	n.mesh.mu.Unlock()
	n.cancel(ErrClosed)
	n.serving.Wait()
	return nil
}
