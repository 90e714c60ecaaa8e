package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// connect makes net the Network of a node that is about to join.
func (n *Node) connect(net Network) error {
	n.change.Lock()
	defer n.change.Unlock()
	n.net, n.remote = net, newRemote(n)
	if _, gated := net.(protocolGate); n.hasLog() && !gated && consensus.New == nil {
		return fmt.Errorf("this node %w", ErrStandalone)
	}
	n.retainOrphans()
	var edits []storage.Edit
	for _, t := range n.findLogged(func(t *storage.TableState, _ Entry) bool { return t.Entry.ID == "" }) {
		edits = append(edits, n.changing(t.TableState, *t.TableState))
	}
	if err := n.commitLocally(edits, nil); err != nil {
		return err
	}
	return n.stampLocalTables()
}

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
			e.Named, e.Made = Stamp{}, Stamp{} // the entries of other nodes must win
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
	e.Home, e.Maker, e.Replicas = n.id, n.net.Self().Name, n.replicasFor(e.Of)
	return e
}

// announce makes a new table or segment known to all live nodes. After an error no node has it.
func (n *Node) announce(ctx context.Context, e Entry, w *Writer, s *stored, copies int) (*Table, error) {
	if e.Of == "" {
		release, err := n.lockAtOneMember(ctx, locks.Name.Of(e.Name))
		if err != nil {
			return nil, err
		}
		defer release()
		ctx = locks.Holding(ctx, locks.Name.Of(e.Name))
	}
	if err := n.checkGuardOf(ctx, w); err != nil {
		return nil, err
	} else if err := n.commits.lock(ctx); err != nil {
		return nil, err
	}
	defer n.commits.unlock()
	if err := n.checkCommit(&e, w); err != nil {
		return nil, err
	}
	e = n.stampEntry(e)
	final := e.From > 0 || e.Replaces != ""
	s.acquire() // the catalogue's reference; the caller's ends when the table is announced
	if err := n.prepare(s, prepareTimeout); err != nil {
		return nil, storage.WithCleanup(err, s.release())
	}
	way, err := n.replaceLogged(ctx, &e, w, s)
	if way == byLog {
		if err == nil {
			return n.announced(ctx, w, s, copies, nil)
		} else if !mayHaveCommitted(err) {
			n.unprepare(s.id)
		}
		return nil, err
	}
	old, _ := n.entry(e.Replaces)
	if way == byEntries && n.supersedes(old) {
		w.superseded = old.ID
	}
	send := n.net.Announce
	if e.Replaces != "" {
		send = n.announceReplacement
	}
	err = send(ctx, n.commitEntries(ctx, way, e, w.replacement))
	confirmed := replicaCount{copies: copies}
	if _, spread := w.sink.(*replicatingSink); err == nil && (spread || n.hasPeers()) {
		confirmed, err = n.confirm(ctx, s, copies)
	}
	_, here := n.entry(e.ID)
	if n.isInLog(e) { // a commit was faster, and has taken the rows with their replicas
		return n.announced(ctx, w, s, copies, nil)
	}
	if here && !final && e.Of != "" && err != nil { // queries may have read the rows, so they stay if they can
		confirmed = n.liveReplicas(ctx, s)
		final = confirmed.copies > 0 || n.replicatesLog() // a commit may be adopting them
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
	if _, known := n.entry(e.ID); !known && !n.isInLog(e) { // the table that it was appended to was dropped meanwhile
		return nil, ErrReplaced
	}
	n.checkQuorum(ctx, w.name, e, confirmed.holders)
	return n.announced(ctx, w, s, confirmed.copies, few)
}

// announced returns the table s, which takes over the caller's reference.
func (n *Node) announced(ctx context.Context, w *Writer, s *stored, copies int, few error) (*Table, error) {
	t, err := s.hold(ctx, w.name)
	if err != nil {
		return nil, err
	}
	n.checkReplication(ctx, t.name, s.id, copies, few)
	return t, s.release()
}

// isInLog reports whether a commit has taken all rows of a table or segment.
func (n *Node) isInLog(e Entry) bool {
	t := n.logged(cmp.Or(e.Of, e.ID))
	return t != nil && (e.Of == "" || t.HasAdopted(e.ID, storage.ParseMark(e.View).Origin()))
}

// replaceLogged lets the prepared table s replace one of a replicated log. See changeName.
func (n *Node) replaceLogged(ctx context.Context, e *Entry, w *Writer, s *stored) (route, error) {
	if e.Replaces == "" || !n.replicatesLog() {
		return byEntries, nil
	}
	t, err := s.hold(ctx, e.Name)
	if err != nil {
		return byLog, err
	}
	defer t.Release()
	next := t.newState()
	next.View, next.Vacuumed = e.View, 1
	way, err := n.changeName(ctx, opReplace, e.Name, func(mode logMode, now nameIndex) ([]storage.Edit, error) {
		if err := n.checkCommit(e, w); err != nil {
			return nil, err
		}
		return []storage.Edit{n.ending(mode, now, e.Name, true), n.changing(nil, *next)}, nil
	})
	if way != byLog {
		err = n.checkCommit(e, w) // the node may have caught up
	}
	if err != nil {
		return byLog, err
	}
	return way, nil
}

// supersedes reports whether a table that is replaced must wait for late segments.
func (n *Node) supersedes(old Entry) bool {
	return storage.IsSupersedable(old) && (n.logged(old.ID) == nil || !n.commitsAlone())
}

// commitEntries returns the entry of a new table or segment, and then those that end the table that
// it replaces, if there is one.
func (n *Node) commitEntries(ctx context.Context, way route, e Entry, replacement *Replacement) []Entry {
	old, known := n.entry(e.Replaces)
	if !known {
		return []Entry{e}
	} else if way == byProvisional {
		e.Replaces = ""
		return append([]Entry{e}, n.provisionalEnd(ctx, old.ID, e.ID, replacement)...)
	}
	end := Entry{ID: old.ID, Dropped: true}
	if n.supersedes(old) {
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

func (n *Node) renameInCluster(ctx context.Context, way route, from, to string) error {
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
	e.Named = n.nextStamp()
	if way == byProvisional {
		return n.announceEntries(ctx, n.provisionally(ctx, e, ""))
	}
	old, _ := n.entry(e.ID)
	return n.net.Announce(ctx, append(n.pinRenamed(old), e))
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
		late := n.installEntries(live)
		n.applyOverrides()
		n.sweep()
		for _, e := range live {
			n.store.wakeTable(e.ID)
			n.scheduleSort(e.Of)
		}
		n.repairer().notify()
		if slices.ContainsFunc(live, storage.IsProvisional) {
			n.repairer().notifyProvisional()
		}
		if late || slices.ContainsFunc(live, storage.IsSuperseded) {
			n.repairer().notifySuperseded()
		}
	}
	dropped = slices.DeleteFunc(dropped, func(e Entry) bool {
		_, changed, _ := n.mergeEntry(e)
		return !changed // a new table has replaced it
	})
	if len(dropped) > 0 {
		errs = append(errs, n.applyTombstones(dropped))
		n.applyOverrides()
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
	// An adopted segment that is still prepared passes through the catalogue, which retires it.
	t := n.catalogue.logged.Get(e.Of)
	adopted := t != nil && t.StatusOf(e, storage.ParseMark(e.View).Origin()) == storage.SegmentAdopted
	prepared := n.prepared[e.ID] != nil && !n.isRetired(e.ID)
	isPiece := e.Of != "" && n.pieces[e.ID] != nil
	if isPiece || adopted && !prepared {
		return e, false, nil
	}
	merged, changed = n.catalogue.with(e)
	return merged, changed, nil
}

// installEntries adds tables to the catalogue in memory. It does so in one step, because other
// nodes may already ask for their chunks. It reports whether a segment may be late.
func (n *Node) installEntries(entries []Entry) (late bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, e := range entries {
		if storage.IsProvisional(e) {
			continue
		}
		s := n.tables[e.ID]
		if s == nil {
			if n.prepared[e.ID] == nil {
				n.noteMissed(e.ID)
			}
			s = n.takePrepared(e.ID)
			n.arrivals.Count++
			s.arrival = n.arrivals.Count
		}
		n.setTable(e, s)
	}
	n.catalogue.put(entries...)
	n.notifyWaiters()
	return len(n.catalogue.hidden) > 0
}

// applyTombstones removes tables that were dropped on some node.
func (n *Node) applyTombstones(entries []Entry) error {
	n.mu.Lock()
	n.catalogue.put(entries...)
	n.notifyWaiters() // the freed names may belong to other tables now
	loads := make([]*prepared, len(entries))
	for i, e := range entries {
		if p := n.prepared[e.ID]; p != nil && p.awaited { // else it is superseded, and queries may read it
			loads[i] = p
			delete(n.prepared, e.ID)
		}
		if s := n.tables[e.ID]; s != nil && !s.head {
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
