package app

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/engine"
)

// Node is the node on which an Application runs. Any number of goroutines may use it, until the run
// has ended.
type Node struct {
	run   *run
	store *Store
}

// Index returns the number of this node, from 0 to Size()-1. It stays the same for the whole run,
// and for later runs on the node's directory. See RunOptions.Index.
func (n *Node) Index() int { return n.run.index }

// Size returns the number of nodes at the beginning of the run.
func (n *Node) Size() int { return n.run.n }

// Name returns the name of a node. Name(n.Index()) is the name of this one.
func (n *Node) Name(index int) string { return n.run.members[index].Name }

// ID returns the id of a node, for use as the Home of a key.
func (n *Node) ID(index int) string { return n.run.members[index].ID }

// Engine returns the engine of this node. All nodes see the same tables. The engine is closed when
// the run has ended.
func (n *Node) Engine() *engine.Engine { return n.run.engine }

// Store returns the values that all nodes share.
func (n *Node) Store() *Store { return n.store }

// Key returns a key whose home is this node.
func (n *Node) Key(name string) Key { return n.KeyAt(n.run.index, name) }

// KeyAt returns a key whose home is the node with an index.
func (n *Node) KeyAt(index int, name string) Key {
	return Key{Name: name, Home: n.ID(index)}
}

// Alive returns the indexes of the nodes that have not died, including this one.
func (n *Node) Alive() []int {
	n.run.mu.Lock()
	defer n.run.mu.Unlock()
	var alive []int
	for i := range n.run.peers {
		if !n.run.peers[i].lost {
			alive = append(alive, i)
		}
	}
	return alive
}

// Barrier waits until all living nodes have called Barrier with the same name. If a name is used
// several times, the n-th call on one node meets the n-th call on the others. Barrier returns an
// error when ctx or the run ends, or when Run has returned on a node that did not call it. For the
// other nodes, a call counts even if it returned an error.
func (n *Node) Barrier(ctx context.Context, name string) error {
	r := n.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cause == nil {
		r.emit(event{Kind: eventArrive, Name: []byte(name)})
	}
	use := r.peers[r.index].arrived[name]
	for {
		if r.cause != nil {
			return fmt.Errorf("barrier %s: %w", name, r.cause)
		}
		missing := r.missing(name, use)
		if missing < 0 {
			return nil
		}
		who := fmt.Sprintf("node %s (index %d)", r.members[missing].Name, missing)
		if r.peers[missing].ended && r.peers[missing].arrived[name] < use {
			return fmt.Errorf("barrier %s: %s has ended without it", name, who)
		}
		if err := r.wait(ctx); err != nil && r.cause == nil {
			return fmt.Errorf("barrier %s, waiting for %s: %w", name, who, err)
		}
	}
}

// missing returns the index of a living node that has not reached a use of a barrier, or has not
// recovered from a death. If there is none, it returns -1. The caller must hold r.mu.
func (r *run) missing(name string, use int) int {
	for i := range r.peers {
		p := &r.peers[i]
		if !p.lost && (p.arrived[name] < use || !r.recovered(p)) {
			return i
		}
	}
	return -1
}

// wait waits until something in r changes. The caller must hold r.mu, which is unlocked during the
// wait.
func (r *run) wait(ctx context.Context) error {
	changed := r.changed
	r.mu.Unlock()
	defer r.mu.Lock()
	select {
	case <-changed:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
