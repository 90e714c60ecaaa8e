package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A table or view gets its rights with its manifest, so a load needs no majority for them. Later
// changes go by the log. This package only stores them.

// Rights returns the owner and the grants of a table or view, for package engine. A transaction
// gets those of the latest commit, unless it has changed the table itself. The error may be
// ErrNoTable or ErrStaleSnapshot.
func (m Snapshot) Rights(ctx context.Context, name string) (access.Rights, error) {
	id, c := m.ids.Get(name), m.changed.Get(name)
	if c != nil && (c.ID != id || c.rewrites) {
		return c.Schema.Rights, nil
	}
	// The marker of public is made when its grants first change, which may be after the snapshot.
	lacksMarker := id == "" && !m.changed.Has(name) && names.Schema.Has(name)
	if lacksMarker && m.tx != nil {
		return m.node.Snapshot().Rights(ctx, name)
	} else if c == nil && (id == "" || m.changed.Has(name)) {
		return access.Rights{}, ErrNoTable
	}
	state := m.logged.Get(id)
	if m.tx != nil {
		if latest := m.node.logged(id); latest != nil && !latest.HasEnded() {
			state = latest
		}
	}
	if state != nil {
		return state.Schema.Rights, nil
	}
	return m.rightsInManifest(ctx, name, id)
}

// rightsInManifest returns those of a table that is not in the log. It opens no segments.
func (m Snapshot) rightsInManifest(ctx context.Context, name, id string) (access.Rights, error) {
	found, err := m.find(name, nil, []string{id})
	if err != nil {
		return access.Rights{}, err
	}
	t, err := found[0].table(ctx, name)
	if err != nil && m.node.Snapshot().ids.Get(name) != id {
		return access.Rights{}, ErrStaleSnapshot
	} else if err != nil {
		return access.Rights{}, failTable("open", name, err)
	}
	defer t.Release()
	return t.rights(), nil
}

func (t *Table) rights() access.Rights {
	if s := t.definition(); s != nil {
		return s.Rights
	}
	return access.Rights{}
}

// SetRights changes the owner and the grants of a table or view, for package engine. Unlike Alter,
// it does not wait for plain appends. It warns of each node that is missing.
func (tx *Tx) SetRights(ctx context.Context, name string, r access.Rights) error {
	if err := tx.Lock(ctx, name); err != nil {
		return failTable("alter", name, err)
	}
	tx.node.warnOfOldRights(ctx)
	tx.guard.add(tx.node.conditionOf(ctx, name, r))
	return failTable("alter", name, tx.edit(ctx, name, true, func(_ *Table, next *storage.TableState) error {
		s := *next.Schema
		s.Rights, next.Schema = r, &s
		return nil
	}))
}

// warnOfOldRights names the nodes that a change of privileges or roles reaches late.
func (n *Node) warnOfOldRights(ctx context.Context) {
	for _, m := range n.missing() {
		n.warn(ctx, "node "+m.String()+" is absent: if it still serves clients, "+
			"it applies the former privileges until it is back")
	}
}

// askCreator sets and returns the rights of the new table of w, if ctx has an access.Creator.
func (w *Writer) askCreator(ctx context.Context) (access.Rights, error) {
	creator := access.CreatorOf(ctx)
	if creator == nil {
		return access.Rights{}, nil
	}
	r, err := creator(ctx, w.name, w.entry.Replaces != "")
	w.rights = &r
	w.Define(Schema{})
	return r, err
}

// withRightsOf returns a context in which a new table gets the rights of the one with a name.
func (n *Node) withRightsOf(ctx context.Context, name string) context.Context {
	r, _ := n.Snapshot().Rights(ctx, name) // an error leaves the table to superusers
	return access.WithRights(ctx, r)
}
