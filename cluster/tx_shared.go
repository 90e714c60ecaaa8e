package cluster

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Other nodes can read a version that only a transaction sees. Its id names the node of the
// transaction, from which they fetch its state and its small pending pieces.

const (
	uncommittedMark = revisionSeparator + "tx"
	ownerSeparator  = "."
)

var (
	uncommitted atomic.Uint64               // counts the versions that only a Tx sees
	processMark = sync.OnceValue(rand.Text) // other nodes may remember the ids of an earlier process
)

// uncommittedID returns a new id that stands for the revisionID of a state that only a Tx sees.
func uncommittedID(state *storage.TableState, owner string) string {
	number := strconv.FormatUint(uncommitted.Add(1), 10)
	return state.ID + uncommittedMark + number + processMark() + ownerSeparator + owner
}

// ownerOf returns the node that has made an uncommittedID, or "" for another id.
func ownerOf(id string) string {
	_, rest, _ := strings.Cut(id, uncommittedMark)
	_, owner, _ := strings.Cut(rest, ownerSeparator)
	return owner
}

// Uncommitted reports whether t has changes of a transaction.
func (t *Table) Uncommitted() bool { return t.state() != nil && t.state().Revision == 0 }

// Share makes an Uncommitted version Shared, if the other nodes can read it. That costs each of
// them some requests, so it pays only for large queries. A version with large new pieces is always
// shared, because those are on other nodes. Share is for package engine.
func (t *Table) Share() {
	n, state := t.stored.node, t.state()
	if !t.Uncommitted() || t.Shared() || !t.version.shared {
		return
	}
	id, _, _ := strings.Cut(t.version.id, idSeparator)
	n.revisions.put(id, state)
	t.version.published.Store(true)
}

// hasSpreadPending reports whether some of the pieces are pending, and at their homes.
func (n *Node) hasSpreadPending(pieces []*Table) bool {
	return slices.ContainsFunc(pieces, func(p *Table) bool { return n.pending.get(p.stored.id).isSpread() })
}

// uncommittedVersion is loggedVersion for the version of a transaction that has an id already.
func (n *Node) uncommittedVersion(
	ctx context.Context, id string, state *storage.TableState, refs []string, pieces []*Table,
) (*Table, error) {
	t, err := newHead(state.ID, n).version(ctx, state.Name, state, refs, pieces) // nobody else has its layout
	if err == nil {
		t.version.id = id
		t.version.published.Store(true)
	}
	return t, err
}
