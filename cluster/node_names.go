package cluster

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Drop removes a table, as soon as no transaction has locked it. Queries that hold it can finish.
// If there is no such table the error is ErrNoTable.
func (n *Node) Drop(ctx context.Context, name string) error {
	return failTable("drop", name, n.drop(ctx, name))
}

func (n *Node) drop(ctx context.Context, name string) error {
	if tx := n.txOf(ctx); tx != nil {
		return tx.drop(ctx, name)
	}
	var held locks.Holder
	defer held.Release()
	ctx = held.Context(ctx)
	if err := n.awaitTransactions(ctx, &held, name); err != nil {
		return err
	}
	return n.dropLocked(ctx, name)
}

// awaitTransactions waits for the transactions that have locked a table, on all members that
// answer. Further ones wait for held.
func (n *Node) awaitTransactions(ctx context.Context, held *locks.Holder, name string) error {
	members := n.Members()
	for _, l := range []locks.Lock{locks.Deferring.Of(name), locks.Changing.Of(name)} {
		var answering []Member
		for _, m := range members {
			release, granted, err := n.lockAt(ctx, m, l)
			if err != nil {
				return err
			}
			held.Add(l, release)
			if granted {
				answering = append(answering, m)
			}
		}
		members = answering
	}
	return nil
}

// holdName waits for a replacement that is committing in a cluster, which would bring back the name
// of a table that is dropped or renamed. Further ones wait for held.
func (n *Node) holdName(ctx context.Context, held *locks.Holder, name string) error {
	if n.net == nil {
		return nil
	}
	return n.lockMembers(ctx, held, []Member{{ID: n.id}}, locks.Appending.Of(name))
}

// dropLocked is drop outside a transaction, for the holder of locks.Changing.
func (n *Node) dropLocked(ctx context.Context, name string) error {
	var held locks.Holder
	defer held.Release()
	ctx = held.Context(ctx)
	if err := n.holdName(ctx, &held, name); err != nil {
		return err
	}
	var id string
	way, err := n.changeName(ctx, opDrop, name, func(mode logMode, now nameIndex) ([]storage.Edit, error) {
		id = now.ids.Get(name)
		return []storage.Edit{n.ending(mode, now, name, false)}, nil
	})
	undecided := errors.Is(err, ErrUnknownOutcome) && n.Snapshot().ids.Get(name) == id
	lacksMajority := way == byProvisional || errors.Is(err, ErrNoMajority)
	if lacksMajority || undecided && n.needsMajority(name) { // no harm if it is committed after all
		way = n.routeOf(opDrop, name, n.lackingQuorum(ctx))
	}
	if way == byEntries && names.Table.Has(name) && n.Snapshot().hasHistory(name) {
		n.warn(ctx, "the disks are too full for a commit, so "+name+" is dropped with its history")
	}
	switch {
	case way == byLog || way == refused:
		return err
	case way == byProvisional:
		return n.dropProvisionally(ctx, name)
	case n.net != nil:
		return n.dropInCluster(ctx, name)
	}
	return n.dropLocally(ctx, name)
}

// dropLocally drops a table byEntries on a node without a network.
func (n *Node) dropLocally(ctx context.Context, name string) error {
	n.change.Lock()
	defer n.change.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	s, err := n.find(name)
	if err != nil {
		return err
	}
	if err := storage.WithCleanup(n.dropEntry(s), s.release()); err != nil {
		return err
	}
	n.removeValues(s)
	n.applyOverrides()
	n.sweep()
	return s.release()
}

// dropEntry removes a table from the catalogue. If other nodes know of the table, it leaves a
// tombstone.
func (n *Node) dropEntry(s *stored) error {
	id := s.id
	e, _ := n.entry(id)
	if e.Named.Count > 0 {
		e = Entry{ID: id, Dropped: true}
		if err := n.backend.PutEntry(e); err != nil {
			return err
		}
	} else if err := n.backend.DeleteEntry(id); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if e.Dropped {
		n.catalogue.set(e)
	} else {
		n.catalogue.remove(id)
	}
	delete(n.tables, id)
	n.handOver(s)
	return nil
}

// Rename gives a table another name, as soon as no transaction has locked it. Tables that are held
// keep the name with which they were opened. The error may be ErrNoTable or ErrTableExists.
func (n *Node) Rename(ctx context.Context, from, to string) error {
	return failTable("rename", from, n.rename(ctx, from, to))
}

func (n *Node) rename(ctx context.Context, from, to string) error {
	if tx := n.txOf(ctx); tx != nil {
		return tx.rename(ctx, from, to)
	}
	var held locks.Holder
	defer held.Release()
	ctx = held.Context(ctx)
	if err := n.awaitTransactions(ctx, &held, from); err != nil {
		return err
	}
	if err := n.holdAppends(ctx, &held, locks.Schema.Of(from)); err != nil {
		return err
	}
	ctx, unguard := withGuard(ctx, n.conditionOf(ctx, to, access.Rights{}))
	defer unguard()
	return n.renameLocked(ctx, from, to)
}

// renameLocked is rename outside a transaction, for the holder of locks.Changing.
func (n *Node) renameLocked(ctx context.Context, from, to string) error {
	var held locks.Holder
	defer held.Release()
	ctx = held.Context(ctx)
	if err := n.holdName(ctx, &held, from); err != nil {
		return err
	}
	release, err := n.lockAtOneMember(ctx, locks.Name.Of(to))
	if err != nil {
		return err
	}
	held.Add(locks.Name.Of(to), release)
	way, err := n.changeName(ctx, opRename, from, func(_ logMode, now nameIndex) ([]storage.Edit, error) {
		e, s, err := n.renamedEntry(ctx, from, to)
		if err != nil {
			return nil, err
		} else if from == to {
			return nil, s.release()
		}
		next := *now.logged.Get(e.ID)
		next.Name = to
		return []storage.Edit{n.changing(now.logged.Get(e.ID), next)}, s.release()
	})
	if way == byLog {
		return err
	} else if way == byProvisional || n.net != nil {
		return n.renameInCluster(ctx, way, from, to)
	}
	return n.renameLocally(ctx, from, to)
}

// renameLocally renames a table byEntries on a node without a network.
func (n *Node) renameLocally(ctx context.Context, from, to string) error {
	n.change.Lock()
	defer n.change.Unlock()
	e, s, err := n.renamedEntry(ctx, from, to)
	if err != nil {
		return err
	}
	defer s.release()
	if from == to {
		return nil
	}
	if e.Named.Count > 0 { // other nodes know of it
		e.Named = n.nextStamp()
	}
	if err := n.backend.PutEntry(e); err != nil {
		return err
	}
	n.install(e, s)
	return nil
}

// renamedEntry returns the entry of a table with its new name, and the table with a new reference.
func (n *Node) renamedEntry(ctx context.Context, from, to string) (e Entry, s *stored, err error) {
	if err := ctx.Err(); err != nil {
		return e, nil, err
	}
	if s, err = n.find(from); err != nil {
		return e, nil, err
	}
	e, _ = n.entry(s.id)
	e.Name = to
	if from != to {
		if err = storage.CheckName(to); err == nil {
			err = failTable("to", to, n.checkNameFree(to))
		}
	}
	if err != nil {
		return e, nil, storage.WithCleanup(err, s.release())
	}
	return e, s, nil
}

// Displaced returns the present name of the table that has last lost a name to another one, which
// was made on a node that did not see it. It returns "" if there is none.
func (n *Node) Displaced(name string) string {
	others := slices.DeleteFunc(slices.Clone(n.Members()), func(m Member) bool { return m.ID == n.id })
	n.mu.RLock()
	defer n.mu.RUnlock()
	c := &n.catalogue
	var next Entry
	for _, id := range c.claims[name] {
		if e := c.effective(id); c.renamed[id] != "" && (next.ID == "" || c.keepsName(e, next)) {
			next = e
		}
	}
	// When two nodes found a log, the import of one's tables renames these without a claim.
	if next.ID == "" && len(others) == 1 {
		next.ID = c.ids.Get(storage.WithSuffix(name, "@"+others[0].Name))
	}
	return c.nameOf(next.ID)
}
