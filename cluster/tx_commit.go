package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Commit makes the changes of tx durable and visible, and ends it. After an error nothing has
// changed, unless it is ErrUnknownOutcome. After ErrConflict another attempt may succeed.
func (tx *Tx) Commit(ctx context.Context) error {
	defer tx.Rollback()
	tx.mu.Lock()
	changed, ended := tx.changed, tx.ended
	tx.mu.Unlock()
	if ended {
		return errTxEnded
	} else if len(changed) == 0 {
		return nil
	}
	n := tx.node
	if tx.isShared() {
		return tx.commitInCluster(ctx)
	}
	for name, state := range changed {
		if state == nil {
			continue
		}
		if err := tx.flush(ctx, name); err != nil {
			return err
		}
	}
	n.change.Lock()
	defer n.change.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	edits, pending, err := tx.edits()
	if err != nil {
		return err
	}
	if err := n.commitEdits(edits, pending); err != nil {
		return err
	}
	for _, e := range edits {
		if e.New != nil {
			n.compactor.schedule(n, e.ID)
		}
	}
	return nil
}

// edits returns the changes of tx for the log, unless they conflict with others. The caller takes
// over the pending pieces. n.change must be held.
func (tx *Tx) edits() (edits []storage.Edit, pending map[string]*stored, err error) {
	n := tx.node
	n.mu.Lock()
	defer n.mu.Unlock()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	now := n.catalogue.nameIndex
	if n.tables == nil {
		return nil, nil, ErrClosed
	} else if tx.ended {
		return nil, nil, errTxEnded
	} else if err := tx.checkReads(now); err != nil {
		return nil, nil, err
	}
	next := map[string]*storage.TableState{} // by id
	for name, state := range tx.changed {
		if id := now.ids[name]; id != "" && next[id] == nil {
			next[id] = nil
		}
		if state != nil {
			next[state.ID] = state.TableState
		}
	}
	for _, id := range slices.Sorted(maps.Keys(next)) {
		e := storage.Edit{ID: id, Old: now.logged[id], New: next[id]}
		// Segments that tx has not seen would be dropped, or have other columns.
		unseen := now.watermarks[id] > tx.base.watermarks[id] && (e.New == nil || e.New.SchemaVersion != schemaVersion(e.Old))
		gone := func(p *storage.Piece) bool { return tx.pending[p.ID] == nil && n.piece(nil, p.ID) == nil }
		if unseen || e.Old != tx.base.logged[id] || slices.ContainsFunc(piecesOf(e.New), gone) {
			return nil, nil, errChanged(n.catalogue.name(id))
		}
		if e.New != nil {
			e.New = successor(e.Old, *e.New)
			e.New.Version++
		}
		edits = append(edits, e)
	}
	delete(n.transactions, tx)
	pending, tx.pending = tx.pending, map[string]*stored{}
	return edits, pending, nil
}

// successor returns next as the revision that follows old, which may be nil.
func successor(old *storage.TableState, next storage.TableState) *storage.TableState {
	next.Version, next.Revision = 0, 1
	if old != nil {
		next.Version, next.Revision = old.Version, old.Revision+1
	}
	return &next
}

// commitEdits writes edits to the log, and makes them visible. It takes over the pending pieces,
// also after an error. n.change must be held.
func (n *Node) commitEdits(edits []storage.Edit, pending map[string]*stored) error {
	state, err := n.backend.Commit(edits)
	var retired []*stored
	var cleanUp []func()
	if err == nil {
		retired, cleanUp = n.installEdits(state, edits, pending)
	}
	for _, s := range pending {
		if errors.Is(err, ErrUnknownOutcome) { // the next Open knows whether it needs the files
			_ = s.release()
		} else {
			retired = append(retired, s)
		}
	}
	for _, s := range retired {
		n.discard(s)
	}
	for _, f := range cleanUp {
		f()
	}
	if cleanUp != nil {
		n.sweep()
	}
	return err
}

// installEdits brings the catalogue in memory up to date with the log, in one step. It moves pieces
// from pending to the node. It returns those that have left the catalogue, and functions that
// remove the entries that no longer count, which the next Open does if they fail.
func (n *Node) installEdits(state *storage.State, edits []storage.Edit, pending map[string]*stored) (retired []*stored, cleanUp []func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	c, resolve := &n.catalogue, false
	for _, e := range edits {
		had := map[string]bool{}
		for _, p := range piecesOf(e.Old) {
			had[p.ID] = true
		}
		adopt := func(id string) {
			if s := n.tables[id]; s != nil && !s.head {
				n.pieces[id], had[id] = s, true
				delete(n.tables, id)
			}
		}
		adopt(e.ID)
		entry, known := c.entries.Get(e.ID)
		if e.New == nil {
			delete(n.tables, e.ID)
			c.entries.Delete(e.ID)
			resolve = true
			if entry.Named.Count > 0 { // other nodes may know of it
				tombstone := Entry{ID: e.ID, Dropped: true}
				c.entries.Put(tombstone)
				cleanUp = append(cleanUp, func() { _ = n.backend.PutEntry(tombstone) })
			} else {
				cleanUp = append(cleanUp, func() { _ = n.backend.DeleteEntry(e.ID) })
			}
		} else {
			for _, id := range c.segments[e.ID] {
				if c.live()[id].Made.Count <= e.New.Adopted {
					adopt(id)
					c.entries.Delete(id)
					resolve, cleanUp = true, append(cleanUp, func() { n.backend.DiscardEntry(id) })
				}
			}
			if !known || entry.Name != e.New.Name {
				entry.ID, entry.Name, entry.View, resolve = e.ID, e.New.Name, e.New.View, true
				c.entries.Put(entry)
			}
			if n.tables[e.ID] == nil {
				n.tables[e.ID] = newHead(e.ID, n)
			}
		}
		for _, p := range piecesOf(e.New) {
			delete(had, p.ID)
			if pending[p.ID] != nil {
				n.pieces[p.ID] = pending[p.ID]
				delete(pending, p.ID)
			}
		}
		for id := range had {
			if s := n.pieces[id]; s != nil {
				n.handOver(s)
				retired = append(retired, s)
				delete(n.pieces, id)
			}
		}
	}
	c.logged = state.Tables
	if resolve {
		c.resolve()
		n.notifyWaiters()
	}
	return retired, cleanUp
}

// newHead returns what stands for a table of the log in Node.tables. It has no content.
func newHead(id string, n *Node) *stored {
	s := newStored(id, n, nil)
	s.head = true
	return s
}

// logged returns what the log says of a table, or nil.
func (n *Node) logged(id string) *storage.TableState {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.logged[id]
}

// dropReplaced drops the tables from the log that an entry has replaced. n.change must be held.
func (n *Node) dropReplaced() error {
	var edits []storage.Edit
	n.mu.RLock()
	for id, state := range n.catalogue.logged {
		if n.catalogue.obsolete[id] {
			edits = append(edits, storage.Edit{ID: id, Old: state})
		}
	}
	n.mu.RUnlock()
	if edits == nil {
		return nil
	}
	return n.commitEdits(edits, nil)
}
