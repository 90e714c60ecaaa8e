package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// confirmRetry is the time between two attempts to decide on provisional changes.
const confirmRetry = time.Second

// confirm decides on provisional changes as soon as there is a majority.
func (r *repairer) confirm() {
	for n := r.node; r.ctx.Err() == nil; {
		changed, delay := n.net.Changed(), time.Duration(-1)
		confirm := func() error { return n.runRepair(r.ctx, "changes without a majority", n.confirmProvisional) }
		if n.canConfirm() && task.Run(confirm) != nil {
			delay = confirmRetry
		}
		r.wait(changed, r.provisional, delay)
	}
}

// confirmIfPossible is confirmProvisional, unless gossip shows that there is no majority.
func (n *Node) confirmIfPossible(ctx context.Context) error {
	if !n.canConfirm() {
		return nil
	}
	return n.confirmProvisional(ctx)
}

// canConfirm reports whether there are provisional changes, and gossip shows a majority.
func (n *Node) canConfirm() bool {
	changes, _ := n.provisionalChanges()
	return changes != nil && n.LogStatus().HasMajority()
}

// provisionalChanges returns the provisional changes, and the tables as these leave them.
func (n *Node) provisionalChanges() (changes []provisionalChange, tables []loggedEntry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	c := &n.catalogue
	for _, id := range slices.Sorted(maps.Keys(c.overlay)) {
		tables = append(tables, loggedEntry{c.logged.Get(id), c.overlay[id], c.name(id)})
	}
	return c.provisional, tables
}

// confirmProvisional makes each provisional change final, or rejects it. It does so under a lock of
// the leader, with all commits of the log and the entries of a majority. It may be repeated after a
// crash, because a change no longer applies once it is final.
func (n *Node) confirmProvisional(ctx context.Context) error {
	if changes, _ := n.provisionalChanges(); changes == nil || n.reader != nil {
		return nil
	}
	l := locks.Naming.Of("")
	release, err := n.lockAtLeader(ctx, l)
	if err != nil {
		return err
	}
	defer release()
	ctx = locks.Holding(ctx, l)
	var limit task.RestartLimit
	for {
		pulled, _ := n.provisionalChanges()
		if pulled == nil {
			return nil
		} else if err := n.pullFromMajority(ctx, pulled); err != nil {
			return err
		}
		before := n.backend.State()
		changes, tables := n.provisionalChanges()
		if rejected := n.rejected(ctx, changes); rejected != nil {
			err = n.removeProvisional(ctx, rejected) // others may depend on them
		} else {
			err = n.makeFinal(ctx, changes, tables)
		}
		if again := errors.Is(err, ErrConflict) && n.backend.State() != before; err != nil && !again {
			return err
		}
		if err := limit.Check(ErrConflict); err != nil {
			return err
		}
	}
}

// pullFromMajority gets what the other nodes have done by entries, sooner than gossip would. It
// first tells them of the changes, so that their later statements wait for the decision.
func (n *Node) pullFromMajority(ctx context.Context, changes []provisionalChange) error {
	if !n.replicatesLog() {
		return nil
	}
	request := entryRequest{AllTables: true}
	for _, p := range changes {
		request.More = append(request.More, p.ids()...)
	}
	if err := n.announceEntries(ctx, n.entriesFor(entryRequest{})); err != nil {
		return err
	}
	status := n.LogStatus()
	var voters atomic.Int64
	var pulling task.Group
	for _, m := range n.Members() {
		pulling.Go(func() error {
			if (m.ID == n.id || n.pull(ctx, m.ID, request) == nil) && status.votes(m.ID) {
				voters.Add(1)
			}
			return ctx.Err()
		})
	}
	if err := pulling.Wait(); err != nil || 2*int(voters.Load()) > status.Voters {
		return err
	}
	return fmt.Errorf("%w: only %d of the %d voters answer", ErrNoMajority, voters.Load(), status.Voters)
}

// rejected returns the changes that would overrule what other nodes have done.
func (n *Node) rejected(ctx context.Context, changes []provisionalChange) (all []provisionalChange) {
	for _, p := range changes {
		unseen := func(id string) bool {
			return !slices.Contains(p.Views, id) && n.effective(id).Made.Node != p.entry.Made.Node
		}
		if p.applies && !n.isBanned(p.entry.Made.Node) && !slices.ContainsFunc(n.dependentsOf(ctx, p.Name), unseen) {
			continue
		}
		all = append(all, p)
		if e, _ := n.entry(p.Next.ID); storage.HasValues(e) && e.Named != p.Next.Named {
			n.logger().Warn("a change without a majority is undone: its table has another name or a new dependent",
				"table", names.Show(p.Name), "now", names.Show(e.Name))
		}
	}
	return all
}

// makeFinal does what the statements would have done with a majority, and removes their changes.
func (n *Node) makeFinal(ctx context.Context, changes []provisionalChange, tables []loggedEntry) error {
	var logged []loggedEntry
	var entries []Entry
	for _, t := range tables {
		if t.TableState != nil {
			logged = append(logged, t)
			continue
		} else if storage.HasValues(t.entry) {
			t.entry.Name = t.name
		}
		entries = append(entries, t.entry)
	}
	if logged != nil {
		if err := n.commitOverrides(ctx, func() []loggedEntry { return logged }); err != nil {
			return err
		}
	}
	entries = append(n.entriesFor(entryRequest{}), entries...) // a member that is just back lacks the successors
	if err := n.announceEntries(ctx, entries); err != nil {
		return err
	}
	for _, p := range changes {
		n.logger().Info("a change without a majority is confirmed", "table", names.Show(p.Name))
	}
	return n.removeProvisional(ctx, changes)
}

// removeProvisional removes changes from the catalogue. A successor that has given way to another
// table keeps its name with @NODE, although it may be the older one.
func (n *Node) removeProvisional(ctx context.Context, changes []provisionalChange) error {
	var entries []Entry
	for _, p := range changes {
		e, _ := n.entry(p.Successor)
		if name := n.Snapshot().renamed[e.ID]; name != "" && e == n.effective(e.ID) {
			e.Name, e.Named = name, n.nextStamp()
			entries = append(entries, e)
		}
		entries = append(entries, Entry{ID: p.entry.ID, Dropped: true})
	}
	return n.announceEntries(ctx, entries)
}
