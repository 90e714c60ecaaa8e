package cluster

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A table gets its Schema.History from its definition, from the table whose name it takes in the
// same transaction, or from its TableOptions.

func isPermanentTable(name, view string) bool {
	return view == "" && names.Table.Has(name) && !names.IsTemp(names.SchemaOf(name))
}

// touchesHistory reports whether a new table gets a history, or replaces a table with one. Only a
// transaction can commit it then.
func (n *Node) touchesHistory(e Entry, o TableOptions) bool {
	gets := o.History != "" && isPermanentTable(e.Name, e.View)
	return gets || e.Replaces != "" && n.Snapshot().hasHistory(e.Name)
}

// periodFor returns the Schema.History of a table that is about to take a name.
func (m Snapshot) periodFor(name string, t *storage.TableState, o TableOptions) string {
	switch {
	case t.Schema.History != "", t.Schema.Materialized.Query != "", !isPermanentTable(name, t.View):
		return t.Schema.History
	case o.HistoryGiven:
		return o.History
	case m.changed.Get(name) != nil:
		return cmp.Or(m.changed.Get(name).Schema.History, o.History)
	case m.hasHistory(name):
		return m.logged.Get(m.ids.Get(name)).Schema.History
	}
	return o.History
}

// inheritHistory is called before tx renames a table.
func (tx *Tx) inheritHistory(ctx context.Context, from, to string) error {
	now := tx.snapshot()
	if !now.hasHistory(to) {
		return nil
	}
	t, err := now.forWriting(from).Table(ctx, from)
	if err != nil {
		return err
	}
	defer t.Release()
	s, period := t.Schema(), now.periodFor(to, t.newState(), TableOptions{})
	if s.History == period {
		return nil
	}
	s.History = period
	return tx.Alter(ctx, from, s)
}

// createAndCommit is Tx.create for a transaction that does nothing else.
func (tx *Tx) createAndCommit(ctx context.Context, w *Writer, p *Table) error {
	defer tx.Rollback()
	if err := tx.create(ctx, w, p); err != nil {
		return failTable("load", w.name, err)
	}
	return failTable("load", w.name, tx.Commit(ctx))
}

// beginTx makes r use a transaction of its own instead of the locks that it has.
func (r *Replacement) beginTx(ctx context.Context) error {
	r.locks.Release()
	r.ownTx, r.holds, r.inTx = r.node.Begin(), true, true
	return r.ownTx.LockSchema(ctx, r.name)
}
