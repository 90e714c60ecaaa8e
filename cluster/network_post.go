package cluster

import (
	"context"
	"slices"
	"sync"
)

// poster is a Network that can send a request without waiting for an answer.
type poster interface {
	// Post reports whether the request is on its way to Handler.Fetch of a node.
	Post(ctx context.Context, node, kind string, pieces [][]byte) bool
}

// Post is Fetch for a request that has no answer, which saves a message if the Network allows it.
// Otherwise a goroutine of pending fetches it. The request consists of pieces, which must not
// change any more. Its handler may keep it, and must not wait. A request can be lost. It is for
// package engine.
func (n *Node) Post(ctx context.Context, pending *sync.WaitGroup, to Member, kind string, pieces ...[]byte) {
	if p, ok := n.net.(poster); ok && p.Post(ctx, to.ID, kind, pieces) {
		return
	}
	pending.Go(func() {
		_ = n.Fetch(ctx, to, kind, slices.Concat(pieces...), func([]byte) error { return ErrGarbled })
	})
}
