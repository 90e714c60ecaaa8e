package cluster

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A plain append holds no lock while it writes, so its table may be rewritten meanwhile: by Vacuum,
// or by a replacement. If the new table has the same definition, the rows
// go there, as if they had come afterwards. Other definitions need other rows. So a statement can
// make changes of the definition wait for it: see Node.ShareSchema.

// appendTarget is the table of a running append, through renames and replacements. Node.mu guards
// it.
type appendTarget struct {
	id    string // "" once the table is dropped
	name  string
	given string // the name with which the append began
}

// addTarget starts to follow the table with a name, until removeTarget.
func (n *Node) addTarget(name string) *appendTarget {
	n.mu.Lock()
	defer n.mu.Unlock()
	c := &n.catalogue
	if c.targets == nil {
		c.targets = map[*appendTarget]bool{}
	}
	t := &appendTarget{id: c.ids.Get(name), name: name, given: name}
	c.targets[t] = true
	return t
}

func (n *Node) removeTarget(t *appendTarget) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.catalogue.targets, t)
}

// resolveTargets updates the targets after a change of the names. A table was replaced if another
// one has got its name in the same step, or after a rename: whoever rotates a table does not expect
// further rows in the old one.
func (c *catalogue) resolveTargets() {
	for t := range c.targets {
		if next := c.ids.Get(t.given); next != "" && t.id != "" && c.renamed[t.id] == "" {
			t.id, t.name = next, t.given
		} else if c.isNamed(t.id) && !names.Dropped.Has(c.name(t.id)) {
			t.name = c.name(t.id)
		} else if t.id != "" {
			t.id = c.ids.Get(t.name)
		}
	}
}

// stopFollowing ties w to the table that it has now.
func (w *Writer) stopFollowing() {
	if w.target != nil {
		w.node.removeTarget(w.target)
		w.target = nil
	}
}

// targetName returns the present name of the table to which w appends.
func (w *Writer) targetName() string {
	w.node.mu.RLock()
	defer w.node.mu.RUnlock()
	if w.target != nil {
		return w.target.name
	}
	return cmp.Or(w.node.catalogue.name(w.entry.Of), w.name)
}

// lockTarget takes locks.Appending of the table to which w appends, so that it is not replaced, and
// then calls follow.
func (w *Writer) lockTarget(ctx context.Context) (release func(), err error) {
	var limit task.RestartLimit
	for {
		name := w.targetName()
		release, err := w.node.lockHere(ctx, locks.Appending.Of(name))
		if err != nil {
			return nil, err
		}
		if w.targetName() != name {
			release()
			if err := limit.Check(ErrReplaced); err != nil {
				return nil, err
			}
			continue
		}
		if err := w.follow(ctx); err != nil {
			release()
			return nil, err
		}
		return release, nil
	}
}

// AppendLock returns the lock under which a plain append commits, as users see it. AppendLock is for
// package engine.
func (w *Writer) AppendLock() activity.Lock {
	return w.node.describe(locks.Appending.Of(w.targetName()), w.node.id)
}

// lockForWriter takes the locks with which tx, which has none, commits the rows of w.
func (tx *Tx) lockForWriter(ctx context.Context, w *Writer) error {
	if !TakesAppends(w.schema) {
		if err := tx.lockOrBypass(ctx, w.targetName()); err != nil {
			return err
		}
		return w.follow(ctx)
	}
	if err := tx.node.settleNames(ctx); err != nil {
		return err
	}
	release, err := w.lockTarget(ctx)
	if err != nil {
		return err
	}
	tx.deferred = w.name
	return tx.lockCommitAfter(ctx, w.name, release)
}

// sortUnlocked is sortPending without the locks of lockForWriter, for which other appends would
// wait.
func (tx *Tx) sortUnlocked(ctx context.Context, name string) error {
	tx.locks.Unlock(locks.Committing.Of(name))
	tx.locks.Unlock(locks.Appending.Of(name))
	if err := tx.sortPending(ctx, name); err != nil {
		return err
	}
	release, err := tx.node.lockHere(ctx, locks.Appending.Of(name))
	if err != nil {
		return err
	}
	return tx.lockCommitAfter(ctx, name, release)
}

// lockCommitAfter takes over this node's locks.Appending of a table, and adds its commit lock.
func (tx *Tx) lockCommitAfter(ctx context.Context, name string, releaseAppending func()) error {
	if err := tx.keepLock(locks.Appending.Of(name), releaseAppending); err != nil {
		return err
	}
	return tx.acquire(ctx, locks.Committing.Of(name))
}

// follow makes w append to the present successor of its table. The error is ErrReplaced if there is
// none that can take the rows.
func (w *Writer) follow(ctx context.Context) error {
	if w.target == nil {
		return nil
	}
	n := w.node
	n.mu.RLock()
	id, name := w.target.id, w.target.name
	version := schemaVersion(n.catalogue.logged.Get(id))
	n.mu.RUnlock()
	if id == "" {
		return ErrReplaced
	}
	w.name = name
	if id == w.entry.Of && version == w.schemaVersion {
		return nil
	}
	t, err := n.Table(context.WithValue(ctx, txKey{}, nil), name)
	if errors.Is(err, ErrNoTable) {
		return ErrReplaced
	} else if err != nil {
		return err
	}
	defer t.Release()
	// The writer's privileges were checked on the old table. One with a history stays, hidden.
	isOther := id != w.entry.Of && n.Snapshot().nameOf(w.entry.Of) != ""
	if !w.fits(t) || isOther && !sameRights(w.schema, t.definition()) {
		return ErrReplaced
	}
	w.entry.Of, w.schemaVersion, w.columnIDs = t.stored.id, schemaVersion(t.state()), columnIDs(t.state())
	return nil
}

// sameRights compares two schemas, which may be nil.
func sameRights(a, b *Schema) bool {
	return reflect.DeepEqual(cmp.Or(a, &Schema{}).Rights, cmp.Or(b, &Schema{}).Rights)
}

// fits reports whether the rows of w are the same as if it had begun to append to t.
func (w *Writer) fits(t *Table) bool {
	if t.View() != "" || !slices.Equal(t.Fields(), w.fields) || !reflect.DeepEqual(constraintsOf(w.schema), constraintsOf(t.definition())) {
		return false
	}
	if w.schema != nil {
		next := t.Schema()
		for col, c := range w.schema.Columns { // a replacement numbers its columns anew
			next.Columns[col].ID = c.ID
		}
		if addsRowChecks(w.schema, &next) {
			return false
		}
	}
	kinds := t.Kinds()
	for col := range w.fields {
		was, is := w.kinds.At(col), kinds.At(col)
		inferred := !w.Declared(col).Given
		undecided := inferred && w.first && was.IsPlain()
		widened := inferred && was.IsNested() && is.IsNested() && !t.Declaration(col).Given
		if was != is && !undecided && !widened {
			return false
		}
	}
	return true
}

// constraints is the part of a Schema that decides which rows an append writes.
type constraints struct {
	enforced bool
	strict   bool
	locks    bool // see storage.ChecksOtherRows
	history  bool
	keys     []UniqueKey
	columns  []Column // the columns with a constraint or a default
}

// constraintsOf returns the constraints of s, which may be nil.
func constraintsOf(s *Schema) (all constraints) {
	if s == nil {
		return all
	}
	all.enforced, all.strict, all.keys = s.Enforced, storage.ChecksRows(s), append(all.keys, s.Keys...)
	all.locks = storage.ChecksOtherRows(s)
	all.history = s.History != ""
	for col, c := range s.Columns {
		if c.NotNull || c.Default != "" || c.Identity != NoIdentity {
			all.columns = append(all.columns, Column{ID: col, NotNull: c.NotNull, Default: c.Default, Identity: c.Identity})
		}
	}
	return all
}

// ShareSchema keeps transactions from altering the table with a name until release is called, and
// waits for one that does. Any number of callers may share it. Call it before an Append outside a
// transaction that cannot be repeated. In a cluster, the transactions of all nodes wait.
func (n *Node) ShareSchema(ctx context.Context, name string) (release func(), err error) {
	release, err = n.lockHere(ctx, locks.Schema.Shared(name))
	return release, failTable("append to", name, err)
}
