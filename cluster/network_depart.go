package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// leaveDelay is how long the members must stay the same before others take over what a node has
// that is leaving permanently.
const leaveDelay = time.Second

// ErrLastNode is the error of Depart at a node without others.
var ErrLastNode = errors.New("there is no other node that could take over the tables")

// Depart hands all tables and values of this node over to the others, so that it can be closed
// permanently. It returns when as many of them have each chunk as should have it. Meanwhile the
// node works as before, but gets no new chunks. Depart refuses if the commit log would lose its
// majority.
func (n *Node) Depart(ctx context.Context) error {
	if n.net == nil || len(staying(n.net.Members())) == 1 && !n.net.Self().Departing {
		return storage.Wrap(Error{Op: "leave the cluster", Chunk: -1}, ErrLastNode)
	}
	if g := n.group.Load(); g != nil && !n.net.Self().Departing {
		if err := (*g).CheckResign(ctx); err != nil {
			return storage.Wrap(Error{Op: "leave the cluster", Chunk: -1}, err)
		}
	}
	if err := n.net.Depart(ctx); err != nil {
		return storage.Wrap(Error{Op: "leave the cluster", Chunk: -1}, err)
	}
	r := n.repairer()
	select {
	case <-r.drained:
		return n.resign(ctx)
	case <-r.ctx.Done():
		return ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	}
}

// resign gives up the vote of a node that departs. Without a majority it counts as a dead voter.
func (n *Node) resign(ctx context.Context) error {
	if g := n.group.Load(); g != nil {
		if err := (*g).CheckResign(ctx); err != nil { // a voter has failed while the chunks were copied
			n.warn(ctx, err.Error())
		}
		if err := (*g).Resign(ctx); !errors.Is(err, ErrNoMajority) {
			return err
		}
		n.warn(ctx, "there is no majority, so this node counts as a missing voter until there is one again")
	}
	return nil
}
