package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/collate"
)

// A cluster has no log. There a transaction changes one table, and commits with one announcement:
// of a segment, a new table, a tombstone, a name, or a table that replaces the old one.
//
// For a replacement it holds the locks of the table on all nodes. But a lock on another node ends
// with its connection, so safety rests on this: a node takes lockCommitting, and then asks all
// others for their versions of the table, and whether they hold that lock. Of two nodes, the one
// that asks later finds the lock or the new table of the other. Afterwards the node asks again, and
// reports success only if all have the new table.
//
// New rows that were written under that lock, such as those of an upsert, depend on what the table
// had. They commit by the same protocol, as a segment with a commit mark. Unlike a plain append,
// such a segment is a new version of the table for those who have read it.

// begin decides at the first lock whether tx commits to the log or to a cluster.
func (tx *Tx) begin(ctx context.Context) error {
	if tx.node.reader != nil {
		return ErrReadOnly
	}
	tx.mu.Lock()
	decided := tx.logs || tx.shared
	tx.mu.Unlock()
	if decided {
		return nil
	}
	logs, err := tx.node.beginWriting(ctx)
	tx.mu.Lock()
	if err == nil && !tx.ended {
		tx.logs, tx.shared, logs = logs, !logs, false
	}
	tx.mu.Unlock()
	if logs {
		tx.node.endWriting()
	}
	return err
}

func (tx *Tx) isShared() bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.shared
}

func (tx *Tx) isExclusive(name string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.exclusive[name]
}

func (tx *Tx) holds(lock string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.locks[lock] != nil
}

// unlock releases a lock, if tx holds it.
func (tx *Tx) unlock(lock string) {
	tx.mu.Lock()
	release := tx.locks[lock]
	delete(tx.locks, lock)
	tx.mu.Unlock()
	if release != nil {
		release()
	}
}

// takeLock takes a lock of a name for tx. Only lockChanging and lockReplacing are local in a
// cluster.
func (tx *Tx) takeLock(ctx context.Context, kind, name string) (release func(), err error) {
	n := tx.node
	if kind == lockChanging || kind == lockReplacing || !tx.isShared() {
		return n.locks.lock(ctx, kind+name)
	}
	if err := n.needAllNodes(); err != nil {
		return nil, err
	}
	held, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the locks outlive the statement
	stop := context.AfterFunc(ctx, cancel)
	var locks heldLocks
	release = func() { locks.release(); cancel() }
	if kind != lockEverywhere {
		err = n.lockMembers(held, &locks, n.Members(), kind+name)
	} else {
		members := n.Members()
		if tx.holds(lockReplacing + name) {
			members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.ID == n.id })
		}
		err = n.lockMembers(held, &locks, members, lockReplacing+name)
		if err == nil {
			err = n.lockMembers(held, &locks, n.Members(), lockCompacting+name)
		}
	}
	if err == nil && kind != lockSchema { // lockAppending follows that one
		err = n.catchUp(ctx, n.Members(), []string{name})
	}
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// checkShared returns an error if a cluster cannot write a table with a schema, which may be nil.
func checkShared(name string, s *Schema) error {
	var what string
	switch {
	case s == nil:
		return nil
	case slices.ContainsFunc(s.Columns, func(c Column) bool { return c.Identity != NoIdentity }):
		what = "an identity column"
	case needsTx(s):
		what = "an enforced key"
	case s.Retain != "":
		what = "retention"
	default:
		return nil
	}
	return fmt.Errorf("a cluster cannot write a table with %s, which only a single node supports: make the table without it; "+
		"CREATE OR REPLACE TABLE %[2]s AS FROM %[2]s keeps the rows of an existing one", what, name)
}

// checkBesideOlder returns an error if a schema, which may be nil, does more than declare
// constraints, and one of the members cannot store it. Else it reports whether all can.
func checkBesideOlder(s *Schema, members []Member) (stored bool, err error) {
	older := slices.IndexFunc(members, Member.LacksTypes)
	if older >= 0 && s != nil && slices.ContainsFunc(s.Columns, func(c Column) bool { return c.Default != "" || s.Enforced && c.NotNull }) {
		err = fmt.Errorf("node %s runs an older release, which would ignore DEFAULT and NOT NULL: upgrade it first", members[older])
	}
	return older < 0, err
}

// storesSchema reports whether the manifest of w gets a schema.
func (w *Writer) storesSchema() (bool, error) {
	if w.fields != nil || w.schema == nil {
		return false, nil
	}
	if err := checkShared(w.name, w.schema); err != nil && w.node.hasPeers() {
		return false, err
	}
	return checkBesideOlder(w.schema, w.Members())
}

// sharedChange is what a transaction in a cluster does to its one table.
type sharedChange struct {
	from, to string  // the name before and after; "" if there is no table then
	state    *change // nil if to is ""
	kept     int     // chunks that stay as they were
	replaces bool    // other chunks or the schema do not
}

// sharedChange returns the effect of changes on a snapshot, or an error if a cluster cannot commit
// them.
func (tx *Tx) sharedChange(now Snapshot, all changes) (c sharedChange, err error) {
	several := false
	for name, state := range all {
		if now.logged[now.ids[name]] != nil { // the other nodes have left since tx began
			return c, errChanged(name)
		} else if now.ids[name] != "" {
			several, c.from = several || c.from != "", name
		}
		if state != nil {
			several, c.to, c.state = several || c.to != "", name, state
		}
	}
	if c.from != "" && c.to != "" {
		var chunks int
		c.kept, chunks = tx.keptChunks(now, c.from, c.state)
		c.replaces = c.state.ID != now.ids[c.from] || c.state.SchemaVersion > 0 || c.kept < chunks
		several = several || c.from != c.to && (c.replaces || c.kept < len(c.state.Chunks))
	}
	if several {
		return c, errors.New("in a cluster a transaction can change only one table, or rename one: COMMIT, and change the other in a new transaction")
	}
	if c.to == "" || c.from != "" && c.from != c.to {
		return c, nil
	}
	if c.state.ID != now.ids[c.to] || c.state.SchemaVersion > 0 {
		_, err = checkBesideOlder(c.state.Schema, tx.node.Members())
	}
	return c, cmp.Or(checkShared(c.to, c.state.Schema), err)
}

// keptChunks returns how many chunks of a table are whole in its next state, and how many it has.
func (tx *Tx) keptChunks(now Snapshot, name string, next *change) (kept, chunks int) {
	ids := append([]string{now.ids[name]}, next.segments...)
	old := map[string]*stored{}
	tx.node.mu.RLock()
	for _, id := range ids {
		old[id] = tx.node.piece(tx, id)
	}
	tx.node.mu.RUnlock()
	for _, s := range old {
		if s != nil && s.manifest() != nil { // else tx has not opened the table, and keeps nothing
			chunks += len(s.manifest().Chunks)
		}
	}
	for _, c := range next.Chunks {
		if old[c.Piece.ID] != nil && c.Deleted == nil {
			kept++
		}
	}
	return kept, chunks
}

// checkInCluster returns an error if a cluster cannot commit all these changes to a snapshot.
func (tx *Tx) checkInCluster(now Snapshot, all changes) (err error) {
	if tx.isShared() {
		_, err = tx.sharedChange(now, all)
	}
	return err
}

func (tx *Tx) commitInCluster(ctx context.Context) error {
	ctx = context.WithValue(ctx, txKey{}, nil)
	n, now := tx.node, tx.snapshot()
	c, err := tx.sharedChange(now, now.changed)
	if err == nil && c.replaces {
		err = tx.Lock(ctx, c.to)
	}
	if err = cmp.Or(err, tx.advance("")); err != nil {
		return err
	}
	if !c.replaces {
		tx.unlock(lockAppending + c.from)
		tx.unlock(lockSchema + c.from)
	}
	switch {
	case c.from == "" && c.to == "", c.from == c.to && !c.replaces && c.kept == len(c.state.Chunks):
	case c.to == "":
		err = failTable("drop", c.from, n.dropLocked(ctx, c.from))
	case c.from != "" && c.from != c.to:
		err = failTable("rename", c.from, n.renameLocked(ctx, c.from, c.to))
	default:
		err = tx.writeOut(ctx, now, c)
	}
	if errors.Is(err, ErrNoTable) || errors.Is(err, ErrTableExists) {
		return errChanged(cmp.Or(c.from, c.to))
	}
	return err
}

// writeOut sends the changed table, or its new rows, to the cluster.
func (tx *Tx) writeOut(ctx context.Context, now Snapshot, c sharedChange) error {
	n := tx.node
	t, err := now.unobserved().Table(ctx, c.to)
	if err != nil {
		return err
	}
	defer t.Release()
	if c.from != "" && !c.replaces {
		return tx.writeSegment(ctx, t)
	}
	if c.replaces && tx.isShared() {
		return tx.replace(ctx, now, t)
	}
	replaces := ""
	if c.replaces { // see CommitLatest; plain appends wait for tx
		replaces = anyTable
		if id := now.ids[c.from]; n.Snapshot().watermarks[id] > now.watermarks[id] {
			return errChanged(c.from)
		}
	}
	w, err := n.createLike(ctx, t, replaces, hasNewTypes(t))
	if err != nil {
		return err
	}
	return copyChunks(ctx, w, t, []chunkRange{{0, t.Chunks()}})
}

// writeSegment appends the rows that tx has added to t.
func (tx *Tx) writeSegment(ctx context.Context, t *Table) error {
	var added []chunkRange
	for i, c := range t.state().Chunks {
		if tx.isPending(c.Piece.ID) {
			added = addChunk(added, i)
		}
	}
	exclusive := tx.isExclusive(t.name)
	if exclusive && tx.isShared() {
		release, _, err := tx.validate(ctx, t.name)
		if err != nil {
			return err
		}
		defer release()
	}
	w, err := tx.node.Append(ctx, t.name)
	if err != nil {
		return err
	}
	w.stopFollowing()
	if w.Of() != t.state().ID {
		return storage.WithCleanup(ErrReplaced, w.Abort())
	}
	if exclusive {
		w.entry.View = storage.CommitMark(tx.node.nextStamp().Count)
	}
	return copyChunks(ctx, w, t, added)
}

// copyChunks writes some chunks of t, and commits w.
func copyChunks(ctx context.Context, w *Writer, t *Table, runs []chunkRange) error {
	to := newCopier(w, t)
	defer to.close()
	for _, run := range runs {
		if err := to.add(ctx, t, run); err != nil {
			return err
		}
	}
	copied, err := to.commit(ctx)
	if err != nil {
		return err
	}
	return copied.Release()
}

// validate takes lockCommitting of the table that tx changes, and checks with all members that no
// table which tx has read has changed, or is being changed. It returns these members.
func (tx *Tx) validate(ctx context.Context, name string) (release func(), members []Member, err error) {
	n := tx.node
	release, err = n.locks.lock(ctx, lockCommitting+name)
	if err != nil {
		return nil, nil, err
	}
	members = n.Members()
	if err := cmp.Or(n.needAllNodes(), n.catchUp(ctx, members, tx.readNames(name)), tx.advance("")); err != nil {
		release()
		return nil, nil, err
	}
	return release, members, nil
}

// hasNewTypes reports whether t was given types that a node which LacksTypes would take away.
func hasNewTypes(t *Table) bool {
	return slices.ContainsFunc(t.Schema().Columns, func(c Column) bool {
		return (c.Declared.Given || !c.Declared.IsNested()) && !collate.NewType(c.Type, c.Declared.Kind).FitsByte()
	})
}

// replace replaces a table by t, which is what tx has made of it.
func (tx *Tx) replace(ctx context.Context, now Snapshot, t *Table) error {
	n, name := tx.node, t.name
	now.changed = nil
	old, err := now.unobserved().Table(ctx, name)
	if err != nil {
		return err
	}
	defer old.Release()
	r := &Replacement{node: n, name: name, seen: old.ID(), holds: tx.holds(lockAppending + name)}
	r.sealed = t.state().ID != old.stored.id || t.state().SchemaVersion > 0
	r.typed = t.state().ID == old.stored.id && old.Typed() || hasNewTypes(t)
	defer r.End()
	var members []Member
	r.check = func() error {
		release, asked, err := tx.validate(ctx, name)
		if err == nil {
			r.locks.add(release)
			members = asked
		}
		return err
	}
	err = r.commitCopy(ctx, t)
	if r.made == "" {
		return err
	}
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*lockTimeout)
	defer cancel()
	err = n.askVersions(asking, members, []string{name}, func(reports []tableReport) error {
		if reports[0].Pieces[0] != r.made {
			return errors.New("it has another version")
		}
		return nil
	})
	if err != nil { // without %w, so that nobody retries
		return fmt.Errorf("%w: table %s has changed on this node, but not all others have confirmed that: %v", ErrUnknownOutcome, name, err)
	}
	return nil
}

// readNames returns a name, and then the others that tx has read.
func (tx *Tx) readNames(first string) []string {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	names := []string{first}
	for name := range tx.read {
		if name != first && storage.CheckName(name) == nil {
			names = append(names, name)
		}
	}
	return names
}
