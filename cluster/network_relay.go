package cluster

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// If a node dies while it announces a replacement, some members may have it and others not. One of
// these could replace the old table again, and there would be two tables with its name. So the node
// first lets another member announce the replacement. That is then on all nodes or on none, unless
// both die.

// announceReplacement announces the entries of a table that replaces another. They are in the
// catalogue of this node afterwards if any other may have them.
func (n *Node) announceReplacement(ctx context.Context, entries []Entry) error {
	relayed := n.relay(ctx, entries)
	err := n.net.Announce(ctx, entries)
	if err != nil && relayed {
		err = storage.WithCleanup(err, n.merge(entries))
	}
	return err
}

// relay lets one other member announce entries, and reports whether it has asked any.
func (n *Node) relay(ctx context.Context, entries []Entry) (asked bool) {
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	for _, m := range n.Members() {
		if m.ID == n.id || ctx.Err() != nil {
			continue
		}
		asked = true
		if _, err := n.call(ctx, m, kindRelay, Encode(entries)); err == nil {
			break
		}
	}
	return asked
}

// serveRelay announces the entries of another node, even if that dies meanwhile.
func (n *Node) serveRelay(ctx context.Context, request []byte) error {
	entries, err := decodeEntries(request)
	if err != nil {
		return err
	}
	if len(entries) > 0 && (*handler)(n).Bans(entries[0].Made.Node) { // the sender has made the first
		return fmt.Errorf("%w: the sender was forgotten", ErrUnavailable)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
	defer cancel()
	return n.net.Announce(ctx, entries)
}

// decodeEntries reads and checks entries from another node.
func decodeEntries(b []byte) (entries []Entry, err error) {
	if err := Decode(b, &entries); err != nil {
		return nil, err
	}
	return entries, checkEntries(entries)
}

func checkEntries(entries []Entry) error {
	for _, e := range entries {
		if err := e.Check(); err != nil {
			return fmt.Errorf("%w: %w", ErrGarbled, err)
		}
	}
	return nil
}
