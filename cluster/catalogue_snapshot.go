package cluster

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Snapshot is the catalogue as it was at one time. The tables and views that it returns are
// consistent with each other.
type Snapshot struct {
	node *Node
	nameIndex
	tx       *Tx     // may be nil
	changed  changes // the changes of tx
	preview  bool    // see Tx.Preview
	isLatest bool    // nameIndex is later than the snapshot of tx
}

// ErrStaleSnapshot means that a table was dropped, replaced or compacted after the Snapshot was
// taken. Retry with a new Snapshot, and open all tables from that.
var ErrStaleSnapshot = errors.New("the tables have changed meanwhile")

// Snapshot returns the catalogue as it is now.
func (n *Node) Snapshot() Snapshot {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return Snapshot{node: n, nameIndex: n.catalogue.nameIndex}
}

// SnapshotOf is Snapshot, but within a transaction it returns the snapshot of that, with its
// changes so far.
func (n *Node) SnapshotOf(ctx context.Context) Snapshot {
	if tx := n.txOf(ctx); tx != nil {
		return tx.snapshot()
	}
	return n.Snapshot()
}

// Tables returns the names of all tables, sorted.
func (n *Node) Tables() []string { return n.Snapshot().Tables() }

// Table returns a table and holds it: its columns stay valid until Release. If there is no such
// table the error is ErrNoTable.
func (n *Node) Table(ctx context.Context, name string) (*Table, error) {
	if tx := n.txOf(ctx); tx != nil {
		tx.pullBeforeRead(ctx)
	}
	var limit task.RestartLimit
	for {
		t, err := n.SnapshotOf(ctx).Table(ctx, name)
		if !errors.Is(err, ErrStaleSnapshot) {
			return t, err
		}
		if err := limit.Check(err); err != nil {
			return nil, err
		}
	}
}

// Tables returns the names of all tables, sorted.
func (m Snapshot) Tables() []string {
	var all []string
	for name := range m.changed.All() {
		all = append(all, name)
	}
	for name := range m.ids.All() {
		all = append(all, name)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(name string) bool { return !m.lists(name) })
}

// lists is Has, but false for a dropped table that stays for its history.
func (m Snapshot) lists(name string) bool { return m.Has(name) && !names.Dropped.Has(name) }

// Serial is the same in two snapshots of a node only if nothing has changed in between. It is 0,
// which tells nothing, in a transaction.
func (m Snapshot) Serial() uint64 {
	if m.tx != nil {
		return 0
	}
	return m.serial
}

// Has reports whether there is a table with exactly this name.
func (m Snapshot) Has(name string) bool {
	if m.changed.Has(name) {
		return m.changed.Get(name) != nil
	}
	return m.ids.Get(name) != ""
}

// KeepsOrder reports whether the rows of t, a table of m, keep their order until a statement
// changes it. Compaction moves those of a table with a sort key, or with appends of several nodes.
func (m Snapshot) KeepsOrder(t *Table) bool {
	return len(t.Schema().ClusterBy) == 0 && !m.interleaved.Has(t.BaseID())
}

// Table is like Node.Table. If the table is gone by now, or some of its rows are elsewhere, the
// error is ErrStaleSnapshot, or ErrConflict within a transaction.
func (m Snapshot) Table(ctx context.Context, name string) (*Table, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	m.node.warnIfStale(ctx)
	t, err := m.open(ctx, name)
	return t, failTable("open", name, m.asConflict(name, err))
}

// asConflict replaces ErrStaleSnapshot in a transaction, which cannot take another snapshot.
func (m Snapshot) asConflict(name string, err error) error {
	if m.tx != nil && errors.Is(err, ErrStaleSnapshot) {
		return errChanged(name)
	}
	return err
}

func (m Snapshot) open(ctx context.Context, name string) (*Table, error) {
	if m.tx != nil && !m.preview {
		m.tx.noteRead(m.nameIndex, name, true)
	}
	if m.tx != nil && !m.isLatest {
		var err error
		if m, err = m.forReading(name).withTailOf(ctx, name); err != nil {
			return nil, err
		}
	}
	state, ids := m.changedVersion(name)
	if state != nil {
		ids = append(m.node.listedIDs(state), ids...)
	}
	return m.openPieces(ctx, name, state, ids)
}

// openPieces opens the table with a name, given its state, which may be nil, and all its pieces.
func (m Snapshot) openPieces(
	ctx context.Context, name string, state *storage.TableState, ids []string,
) (*Table, error) {
	all, err := m.find(name, state, ids)
	if errors.Is(err, ErrNoTable) {
		err = m.node.damageByName(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	pieces, err := openAll(ctx, name, all)
	switch {
	case err != nil && m.node.Refresh() == nil && m.node.Snapshot().versionID(name) != m.versionID(name):
		return nil, ErrStaleSnapshot
	case err != nil:
		return nil, err
	case state == nil:
		return newVersion(name, pieces)
	}
	return m.node.loggedVersion(ctx, name, state, ids, pieces)
}

// changedVersion is version with the changes of the transaction. Segments that it has not accounted
// for follow its state.
func (m Snapshot) changedVersion(name string) (*storage.TableState, []string) {
	c := m.changed.Get(name)
	if c == nil {
		return m.version(name)
	}
	if m.isRedefined(c) { // later segments have other columns
		return c.TableState, nil
	}
	if m.tx.isLegacy() {
		return c.withoutMerged(m.segments.Get(c.ID)), difference(m.segments.Get(c.ID), c.segments)
	}
	return c.TableState, m.segmentRefs(c.TableState, m.segmentsAfter(c))
}

// version returns what the log says of a table, or nil, and references to its other pieces.
func (n nameIndex) version(name string) (*storage.TableState, []string) {
	id := n.ids.Get(name)
	if state := n.logged.Get(id); state != nil {
		return state, n.segmentRefs(state, n.segments.Get(id))
	}
	return nil, append([]string{id}, n.segments.Get(id)...)
}

// versionID returns the Table.ID of a table.
func (n nameIndex) versionID(name string) string {
	state, ids := n.version(name)
	return versionID(state, ids, "")
}

func pieceIDs(state *storage.TableState) []string { return idsOfPieces(piecesOf(state)) }

// listedIDs is pieceIDs, without a walk over the chunks if the table was last opened in this state.
func (n *Node) listedIDs(state *storage.TableState) []string {
	n.mu.RLock()
	head := n.tables[state.ID]
	n.mu.RUnlock()
	if head != nil {
		if l := head.layout.Load(); l != nil && l.state == state {
			return idsOfPieces(l.listed)
		}
	}
	return pieceIDs(state)
}

func idsOfPieces(pieces []*storage.Piece) (ids []string) {
	for _, p := range pieces {
		ids = append(ids, p.ID)
	}
	return ids
}

// find returns the pieces of a table, each with a new reference.
func (m Snapshot) find(name string, state *storage.TableState, refs []string) (all []*stored, err error) {
	n := m.node
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return nil, ErrClosed
	}
	if !m.Has(name) {
		return nil, ErrNoTable
	}
	for _, ref := range refs {
		id := pieceID(ref)
		s := n.piece(m.tx, id)
		// Other nodes have removed their chunks of it, too.
		gone := m.tx != nil && n.net != nil && n.piece(nil, id) == nil && n.prepared[id] == nil && !m.tx.isPending(id) && n.hasPeers()
		if s == nil || gone || !s.acquire() {
			for _, s := range all {
				_ = s.release() // the catalogue still holds it
			}
			if state == nil && n.catalogue.versionID(name) == m.versionID(name) {
				return nil, ErrNoTable
			}
			return nil, ErrStaleSnapshot
		}
		all = append(all, s)
	}
	return all, nil
}
