package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Replacement replaces a table by a new one, which may be made from its rows. Rows that others
// append meanwhile are not lost: the caller adds those that Later returns, or retries after
// ErrReplaced. Rows that nodes out of reach have accepted go to another table when these are back:
// see [Snapshot.Recovered].
//
//	r, err := n.Replacing(ctx, "t")
//	defer r.End()
//	t, err := n.Table(ctx, "t")
//	r.Read(t)
//	w, err := r.Create(ctx) // and write what becomes of the rows of t
//	err = r.Hold(ctx)
//	more, err := r.Later(ctx) // and write these rows, too
//	_, err = w.Commit(ctx, fields, dicts)
type Replacement struct {
	node    *Node
	name    string
	options TableOptions
	seen    string // the version whose rows the new table has; "" if it is not made from the old one
	version uint64 // the number of that version in the log
	holds   bool   // others wait before they append
	inTx    bool   // a transaction holds the locks, and checks for appends at its commit
	ownTx   *Tx    // nil unless r has begun it; see Node.touchesHistory
	locks   locks.Holder

	// For commitCopy:
	check  func() error // is called when the others wait; may be nil
	sealed bool         // the new table cannot take later rows
	made   string       // the id of the new table, once it has been announced
}

// Replacing starts a Replacement. Only one at a time runs for a name, and the table's segments are
// not merged meanwhile. The caller must call End.
func (n *Node) Replacing(ctx context.Context, name string) (*Replacement, error) {
	return n.ReplacingWith(ctx, name, TableOptions{})
}

// ReplacingWith is Replacing with options for the new table.
func (n *Node) ReplacingWith(ctx context.Context, name string, o TableOptions) (*Replacement, error) {
	r := &Replacement{node: n, name: name, options: o}
	if tx := n.txOf(ctx); tx != nil {
		r.holds, r.inTx = true, true
		if err := tx.LockSchema(ctx, name); err != nil {
			return nil, failTable("replace", name, err)
		}
		return r, nil
	}
	if err := r.begin(ctx); err != nil {
		r.End()
		return nil, failTable("replace", name, err)
	}
	return r, nil
}

// begin takes the locks of a Replacement outside a transaction. It excludes the transactions that
// append by another lock than locks.Deferring, so that a Drop need not wait.
func (r *Replacement) begin(ctx context.Context) error {
	if err := r.node.holdAppends(ctx, &r.locks, locks.Superseding.Of(r.name)); err != nil {
		return err
	}
	if err := r.lock(ctx); err != nil {
		return err
	}
	if r.node.touchesHistory(Entry{Name: r.name, Replaces: anyTable}, r.options) {
		return r.beginTx(ctx)
	}
	return r.hold(ctx, locks.Compacting)
}

// lock takes the write lock: at the leader, or without one among the members.
func (r *Replacement) lock(ctx context.Context) error {
	l := locks.Replacing.Of(r.name)
	if r.node.replicatesLog() {
		if err := r.node.lockForWriting(ctx, &r.locks, r.name); !errors.Is(err, ErrNoMajority) {
			return err
		}
		r.locks.Unlock(l)
	}
	release, err := r.node.lockAtOneMember(r.locks.Context(ctx), l)
	if err == nil {
		r.locks.Add(l, release)
	}
	return err
}

// Hold makes others wait before they append to the table, until End.
func (r *Replacement) Hold(ctx context.Context) error {
	if r.holds {
		return nil
	}
	r.holds = true
	return failTable("replace", r.name, r.hold(ctx, locks.Appending))
}

// HoldSchema is Hold for a new table that may have another definition. It first waits for the
// statements that have called Node.ShareSchema, so that their rows reach the old table.
func (r *Replacement) HoldSchema(ctx context.Context) error {
	if r.holds {
		return nil
	}
	if err := r.hold(ctx, locks.Schema); err != nil {
		return failTable("replace", r.name, err)
	}
	return r.Hold(ctx)
}

// hold takes a lock of the table on all members, until End.
func (r *Replacement) hold(ctx context.Context, kind locks.Kind) error {
	return r.node.lockMembers(ctx, &r.locks, r.node.Members(), kind.Of(r.name))
}

// Read says that the new table is made from t, a version of the old one.
func (r *Replacement) Read(t *Table) {
	r.seen = t.ID()
	if state := t.state(); state != nil {
		r.version = state.Version
	}
}

// Later returns the rows that were appended after the version that was read, or after the last
// call, or nil if there are none. The new table must have them, too. The error is ErrReplaced if
// they cannot be told from the others, because the table is another one now.
func (r *Replacement) Later(ctx context.Context) (*Table, error) {
	if r.inTx {
		return nil, nil
	}
	now, err := r.node.Table(ctx, r.name)
	if errors.Is(err, ErrNoTable) {
		err = ErrReplaced
	}
	if err != nil {
		return nil, failTable("replace", r.name, err)
	}
	seen, all := strings.Split(r.seen, idSeparator), strings.Split(now.ID(), idSeparator)
	var old, later []*Table
	for _, p := range now.pieces() {
		if slices.Contains(seen, p.ID()) || !slices.Contains(all, p.ID()) {
			old = append(old, p)
		} else {
			later = append(later, p)
		}
	}
	if len(all)-len(later) != len(seen) || all[0] != seen[0] {
		return nil, failTable("replace", r.name, storage.WithCleanup(ErrReplaced, now.Release()))
	}
	r.seen = now.ID()
	if err := releaseAll(old); err != nil || len(later) == 0 {
		return nil, storage.WithCleanup(err, releaseAll(later))
	}
	return newVersion(r.name, later)
}

// Create starts the new table. Writer.Commit returns ErrReplaced if the new table was made from the
// old one, and that has changed since the last call of Later.
func (r *Replacement) Create(ctx context.Context) (*Writer, error) {
	if r.ownTx != nil {
		ctx = r.ownTx.Context(ctx)
	}
	w, err := r.node.create(ctx, Entry{Name: r.name, Replaces: anyTable}, r.options)
	if err != nil {
		return nil, err
	}
	w.replacement = r
	if r.ownTx != nil {
		w.publisher = logPublisher(r.ownTx.createAndCommit)
	}
	return w, nil
}

// createLike starts a table with the name and the home of t, or a view with its query.
func (n *Node) createLike(ctx context.Context, t *Table, replaces string) (*Writer, error) {
	w := &Writer{node: n, name: t.name, entry: Entry{Name: t.name, View: t.View(), Replaces: replaces}}
	if n.isMember(t.Home()) {
		w.home = t.Home()
	}
	if tx := n.txOf(ctx); tx != nil {
		w.publisher = logPublisher(tx.create)
	}
	return w, w.begin(ctx)
}

// commitCopy commits a new table with the schema and the rows of t, and then those of Later.
func (r *Replacement) commitCopy(ctx context.Context, t *Table) error {
	w, err := r.node.createLike(ctx, t, anyTable)
	if err != nil {
		return err
	}
	w.replacement = r
	c := newCopier(ctx, w, t)
	defer c.close()
	addLater := func() error {
		later, err := r.Later(ctx)
		if later == nil {
			return err
		}
		defer later.Release()
		if r.sealed {
			return ErrReplaced
		}
		c.widen(later)
		return c.add(ctx, later, chunkRange{0, later.Chunks()})
	}
	err = c.add(ctx, t, chunkRange{0, t.Chunks()})
	for _, step := range []func() error{addLater, func() error { return r.Hold(ctx) }, r.check, addLater} { // so others wait for little
		if err == nil && step != nil {
			err = step()
		}
	}
	if err != nil {
		return err
	}
	copied, err := c.commit(ctx)
	if err != nil {
		return err
	}
	return copied.Release()
}

// End lets others go on.
func (r *Replacement) End() {
	if r.ownTx != nil {
		r.ownTx.Rollback()
	}
	r.locks.Release()
}
