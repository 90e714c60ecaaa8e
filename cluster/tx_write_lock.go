package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// The leader of a replicated log manages the write locks. They only spare writers conflicts, so it
// does no harm that they are lost with the leader. A grant says how far the holder must catch up.

// lockAtLeader takes a lock, and returns when this node has all commits, and the entries that the
// leader has of the table. The lock ends with ctx or release.
func (n *Node) lockAtLeader(ctx context.Context, l locks.Lock) (release func(), err error) {
	if err := n.awaitDisk(ctx); err != nil {
		return nil, err
	}
	if !n.replicatesLog() {
		return n.lockHere(ctx, l)
	}
	g, err := n.logGroup()
	if err != nil {
		return nil, err
	}
	err = g.AtLeader(ctx, func(attempt context.Context, leader string) (err error) {
		var grant codec.Reader
		if leader == n.id {
			release, err = n.lockHereAs(attempt, l, "")
		} else {
			claim := func(waiting context.Context) (release func(), err error) {
				release, grant.B, err = n.startClaim(ctx, leader, kindWriteLock, l).awaitGrant(waiting)
				return release, err
			}
			release, err = n.acquire(attempt, l, "", withTimeout(l, leastRemoteWait, claim))
		}
		if err != nil {
			return err
		}
		if leader == n.id {
			grant.B, err = n.grant(attempt, l)
		}
		if err == nil {
			err = g.Await(attempt, grant.Uvarint())
		}
		if err == nil && leader != n.id && grant.Uint64() != n.Snapshot().digest(l.Subject) {
			err = n.pullEntries(attempt, leader, l.Subject)
		}
		if err != nil {
			release()
		}
		return err
	})
	if err != nil {
		return nil, cmp.Or(locks.Interrupted(ctx), err)
	}
	return release, nil
}

// lockForWriting adds the write lock of a table to held. The log then agrees with the entries.
func (n *Node) lockForWriting(ctx context.Context, held *locks.Holder, table string) error {
	ctx = held.Context(ctx)
	l := locks.Replacing.Of(table)
	release, err := n.lockAtLeader(ctx, l)
	if err != nil {
		return err
	}
	held.Add(l, release)
	if err := n.awaitSegments(ctx, table); err != nil {
		return err
	}
	return n.settleNames(ctx)
}

// settleNames makes the log and the entries agree, for a change that is about to use them.
func (n *Node) settleNames(ctx context.Context) error {
	err := n.reconcile(ctx)
	if err == nil {
		err = n.confirmProvisional(ctx)
	}
	if errors.Is(err, ErrUnknownOutcome) { // the outcome is not that of the caller's change
		return fmt.Errorf("%w: the leader was lost", ErrNoMajority)
	}
	return err
}

// grant returns the grant of a lock that this node has taken as the leader.
func (n *Node) grant(ctx context.Context, l locks.Lock) ([]byte, error) {
	g := n.group.Load()
	if g == nil {
		return nil, ErrUnavailable
	}
	index, err := (*g).ReadIndex(ctx)
	if err != nil {
		return nil, err
	}
	return binary.LittleEndian.AppendUint64(binary.AppendUvarint(nil, index), n.Snapshot().digest(l.Subject)), nil
}

// awaitGrant returns the answer of serveWriteLock.
func (c *claim) awaitGrant(ctx context.Context) (release func(), grant []byte, err error) {
	select {
	case grant := <-c.answers:
		return c.release, grant, nil
	case <-c.done:
	case <-ctx.Done():
	}
	c.release()
	return nil, nil, fmt.Errorf("%w: %v", ErrUnavailable, c.err)
}

func (n *Node) serveWriteLock(ctx context.Context, request string, out func([]byte) error) error {
	key, holder, _ := strings.Cut(request, holderSeparator)
	l := locks.Parse(key)
	release, err := n.locks.Lock(ctx, l)
	if err != nil {
		return err
	}
	defer release()
	grant, err := n.grant(ctx, l)
	if err != nil {
		return err
	}
	if err := out(grant); err != nil {
		return err
	}
	return n.awaitRelease(ctx, holder)
}

// digest returns a hash of what entries say about the table with a name.
func (n nameIndex) digest(name string) uint64 {
	hash := xxh3.HashString(n.ids.Get(name))
	for _, id := range n.segments.Get(n.ids.Get(name)) {
		hash = xxh3.HashStringSeed(id, hash)
	}
	return hash
}

// entryRequest asks for the entries of the table with a name, and of the one that the sender has
// under it.
type entryRequest struct {
	Name, ID  string
	More      []string `json:",omitempty"` // further ids
	AllTables bool     `json:",omitempty"` // adds the entries of all tables that have a name
}

// pullEntries gets the entries of a table from another node, sooner than gossip would bring them.
func (n *Node) pullEntries(ctx context.Context, node, table string) error {
	return n.pull(ctx, node, entryRequest{Name: table, ID: n.Snapshot().ids.Get(table)})
}

func (n *Node) pull(ctx context.Context, node string, r entryRequest) error {
	b, err := n.exchange(ctx, node, kindEntries, Encode(r))
	if err != nil {
		return err
	}
	entries, err := decodeEntries(b)
	if err != nil {
		return err
	}
	return n.mergePulled(entries)
}

// mergePulled is merge for entries of which most are known. It waits for no disk if all are.
func (n *Node) mergePulled(entries []Entry) error {
	n.mu.RLock()
	entries = slices.DeleteFunc(entries, func(e Entry) bool {
		return e == n.catalogue.live()[e.ID] || e.Of != "" && n.isRetired(e.ID)
	})
	n.mu.RUnlock()
	if len(entries) == 0 {
		return nil
	}
	return n.merge(entries)
}

func (n *Node) serveEntries(request []byte) ([]byte, error) {
	var r entryRequest
	if err := Decode(request, &r); err != nil {
		return nil, err
	}
	return Encode(n.entriesFor(r)), nil
}

// entriesFor returns the entries that r asks for, and those of all provisional changes.
func (n *Node) entriesFor(r entryRequest) []Entry {
	n.mu.RLock()
	defer n.mu.RUnlock()
	c := &n.catalogue
	ids := slices.Concat([]string{r.ID, c.ids.Get(r.Name)}, c.segments.Get(c.ids.Get(r.Name)), r.More)
	for _, p := range c.provisional { // the names depend on them
		ids = append(append(ids, c.ids.Get(p.Name)), p.ids()...)
	}
	if r.AllTables {
		for _, id := range c.ids.All() {
			ids = append(ids, id)
		}
	}
	var entries []Entry
	for _, id := range ids {
		if e, _ := c.entries.Get(id); e.Dropped && !c.state.Tables.Has(id) || c.gossips(id) {
			entries = append(entries, e)
		}
	}
	return entries
}

// holdAppends takes a lock that keeps appends from a table, on the members that answer. After
// locks.Appending, this node has all their segments. Those of the others will be late.
func (n *Node) holdAppends(ctx context.Context, held *locks.Holder, l locks.Lock) error {
	ctx, table := held.Context(ctx), l.Subject
	var pulling task.Group
	defer pulling.Wait()
	for _, m := range n.Members() {
		release, granted, err := n.lockAt(ctx, m, l)
		if err != nil {
			return err
		}
		held.Add(l, release)
		switch {
		case l.Kind != locks.Appending || m.ID == n.id:
		case granted:
			pulling.Go(func() error { return n.pullEntries(ctx, m.ID, table) })
		default:
			n.warn(ctx, "node "+m.String()+" does not answer, so its inserts into "+table+" do not wait: "+
				"this statement may miss these rows")
		}
	}
	return nil
}
