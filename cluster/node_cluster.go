package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// stampLocalTables gives a version to the tables that have none, because the node made them without
// a cluster.
func (n *Node) stampLocalTables() error {
	var all, publish []Entry
	for _, e := range n.catalogue.list() {
		if e.Dropped || e.Named.Count > 0 {
			continue
		}
		nameless := e.Name == e.ID // see the type damage
		e = n.stampEntry(e)
		if nameless {
			e.Named, e.Made = Stamp{}, Stamp{} // so that the entries of other nodes win
		} else {
			publish = append(publish, e)
		}
		all = append(all, e)
	}
	if err := n.backend.PutEntries(publish); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.catalogue.put(all...)
	return nil
}

// nextStamp returns a version greater than all known ones.
func (n *Node) nextStamp() Stamp {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.catalogue.clock++
	return Stamp{Count: n.catalogue.clock, Node: n.id}
}

// stampEntry returns the entry of a table or segment that this node makes now.
func (n *Node) stampEntry(e Entry) Entry {
	e.Named = n.nextStamp()
	if e.Made == (Stamp{}) {
		e.Made = e.Named
	}
	e.Home, e.Maker, e.Replicas = n.id, n.net.Self().Name, n.replicas
	return e
}

// announce makes a new table or segment known to all live nodes. After an error no node has it.
func (n *Node) announce(ctx context.Context, e Entry, w *Writer, s *stored, copies int) (*Table, error) {
	if e.Of == "" {
		release, err := n.lock(ctx, e.Name)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	if err := n.commits.lock(ctx); err != nil {
		return nil, err
	}
	defer n.commits.unlock()
	if err := n.checkCommit(&e, w); err != nil {
		return nil, err
	}
	e = n.stampEntry(e)
	final := e.From > 0 || e.Replaces != ""
	s.acquire() // for the catalogue; the reference of the caller ends when the table is announced
	if err := n.prepare(s, prepareTimeout); err != nil {
		return nil, storage.WithCleanup(err, s.release())
	}
	old, _ := n.entry(e.Replaces)
	send := n.net.Announce
	if e.Replaces != "" {
		send = n.announceReplacement
	}
	err := send(ctx, n.commitEntries(ctx, e, w.replacement))
	if storage.IsSupersedable(old) {
		w.superseded = old.ID
	}
	if err == nil {
		copies, err = n.confirm(ctx, s, copies)
	}
	_, here := n.entry(e.ID)
	if here && !final && e.Of != "" && err != nil { // queries may have read the rows, so they stay if they can
		copies = n.liveReplicas(ctx, s)
		final = copies > 0
	}
	var few error
	if here && final {
		// The entry is not taken back: the old ones may be gone here. Other nodes have the old rows
		// until they hear of it, and keep their parts of the new table.
		few, err, ctx = err, nil, context.WithoutCancel(ctx)
		if w.replacement != nil {
			w.replacement.made = e.ID
		}
	}
	if err != nil {
		e.Dropped = true
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
		defer cancel()
		if n.net.Announce(undo, []Entry{e}) != nil { // the files go, so the entry must not stay here
			err = storage.WithCleanup(err, n.merge([]Entry{e}))
		}
		return nil, err
	}
	if _, known := n.entry(e.ID); !known { // the table that it was appended to was dropped meanwhile
		return nil, ErrReplaced
	}
	t, err := n.TableOf(ctx, s.id)
	if err != nil {
		return nil, err
	}
	n.checkReplication(ctx, t.name, e.ID, copies, few)
	return t, s.release()
}

// commitEntries returns the entry of a new table or segment, and then those that end the table that
// it replaces, if there is one.
func (n *Node) commitEntries(ctx context.Context, e Entry, replacement *Replacement) []Entry {
	old, known := n.entry(e.Replaces)
	if !known {
		return []Entry{e}
	}
	end := Entry{ID: old.ID, Dropped: true}
	if storage.IsSupersedable(old) {
		e.Replaces, end = "", n.supersede(ctx, old, replacement)
	}
	return append(append([]Entry{e}, n.pinRenamed(old)...), end)
}

// rollbackTimeout limits how long a node tries to take back a failed change. Nodes that do not hear
// of it clean up by themselves.
const rollbackTimeout = 5 * time.Second

func (n *Node) dropInCluster(ctx context.Context, name string) error {
	s, err := n.find(name)
	if err != nil {
		return err
	}
	e, _ := n.entry(s.id)
	entries := n.pinRenamed(e)
	e.Dropped = true
	err = storage.WithCleanup(n.net.Announce(ctx, append(entries, e)), s.release())
	if err == nil && len(n.Members()) == 1 { // no other node can ask for it, so its space is free at once
		_, retired := n.retainedTables()
		for _, p := range retired {
			_ = p.discard() // else the next Open does it; those who hold it can go on reading
		}
	}
	return err
}

func (n *Node) renameInCluster(ctx context.Context, from, to string) error {
	release, err := n.lock(ctx, to)
	if err != nil {
		return err
	}
	defer release()
	if err := n.commits.lock(ctx); err != nil {
		return err
	}
	defer n.commits.unlock()
	e, s, err := n.renamedEntry(ctx, from, to)
	if err != nil {
		return err
	}
	defer s.release()
	if from == to {
		return nil
	}
	old, _ := n.entry(e.ID)
	entries := n.pinRenamed(old)
	e.Named = n.nextStamp()
	return n.net.Announce(ctx, append(entries, e))
}

// merge merges entries of other nodes into the catalogue. When it returns nil they are durable.
func (n *Node) merge(entries []Entry) error {
	n.change.Lock()
	defer n.change.Unlock()
	var news []Entry
	at := map[string]int{} // positions in news
	var errs []error
	for _, e := range entries {
		merged, changed, err := n.mergeEntry(e)
		if errors.Is(err, ErrClosed) {
			return err
		}
		if err != nil {
			errs = append(errs, failTable("take over", e.ID, err))
		}
		if i, again := at[e.ID]; again {
			news[i] = Merge(news[i], merged)
		} else if changed {
			at[e.ID] = len(news)
			news = append(news, merged)
		}
	}
	// New tables come first, so that a name is never free while one replaces another.
	live, dropped := storage.SplitTombstones(news)
	news = slices.Concat(live, dropped)
	if err := n.backend.PutEntries(news); err != nil && n.markDirty(news, err) != nil {
		return errors.Join(append(errs, fmt.Errorf("take over changes of the catalogue: %w", err))...)
	}
	if len(live) > 0 {
		n.installEntries(live)
		n.sweep()
		for _, e := range live {
			n.store.wakeTable(e.ID)
		}
		n.repairer().notify()
		if slices.ContainsFunc(live, storage.IsSuperseded) {
			n.repairer().notifySuperseded()
		}
	}
	dropped = slices.DeleteFunc(dropped, func(e Entry) bool {
		_, changed, _ := n.mergeEntry(e)
		return !changed // a new table has replaced it
	})
	if len(dropped) > 0 {
		errs = append(errs, n.applyTombstones(dropped))
		n.sweep()
	}
	if n.flushDirty() != nil { // tables that were dropped may have made room
		n.repairer().notify()
	}
	return errors.Join(errs...)
}

// mergeEntry returns an entry of another node merged with what is known of its table, and whether
// that is more than was known.
func (n *Node) mergeEntry(e Entry) (merged Entry, changed bool, err error) {
	if !storage.IsTableID(e.ID) {
		return e, false, fmt.Errorf("%w: the id %q of a table", ErrGarbled, e.ID)
	}
	if !e.Dropped && e.Of == "" {
		if err := storage.CheckName(e.Name); err != nil {
			return e, false, err
		}
	}
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return e, false, ErrClosed
	}
	merged, changed = n.catalogue.with(e)
	return merged, changed, nil
}

// installEntries adds tables to the catalogue in memory. It does so in one step, because other
// nodes may already ask for their chunks.
func (n *Node) installEntries(entries []Entry) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, e := range entries {
		s := n.tables[e.ID]
		if s == nil {
			if p := n.prepared[e.ID]; p != nil {
				s = p.take()
			}
		}
		if s == nil {
			s = newStored(e.ID, n, nil)
		}
		delete(n.prepared, e.ID)
		n.setTable(e, s)
	}
	n.catalogue.put(entries...)
	n.notifyWaiters()
}

// applyTombstones removes tables that were dropped on some node.
func (n *Node) applyTombstones(entries []Entry) error {
	n.mu.Lock()
	n.catalogue.put(entries...)
	n.notifyWaiters() // their names may belong to other tables now
	loads := make([]*prepared, len(entries))
	for i, e := range entries {
		if p := n.prepared[e.ID]; p != nil && p.awaited { // else it is superseded, and queries may read it
			loads[i] = p
			delete(n.prepared, e.ID)
		}
		if s := n.tables[e.ID]; s != nil {
			delete(n.tables, e.ID)
			n.handOver(s)
			n.retain(s, dropRetentionTime, false)
		}
	}
	n.mu.Unlock()
	var errs []error
	for i, e := range entries {
		if p := loads[i]; p != nil { // the load has failed, or the table was replaced before
			errs = append(errs, failTable("take over", e.ID, p.end(true)))
		}
	}
	return errors.Join(errs...)
}
