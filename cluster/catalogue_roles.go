package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// storeRoles is CreateView for the object that has all roles. It changes in place, and only by the
// log. Its first entry, which gossip spreads and never changes, has none of them.
func (n *Node) storeRoles(ctx context.Context, name, text string, columns []column.Field) error {
	tx := n.txOf(ctx)
	if tx == nil {
		tx = n.Begin()
		defer tx.Rollback()
		if err := n.storeRoles(tx.Context(ctx), name, text, columns); err != nil {
			return err
		}
		return tx.Commit(ctx)
	}
	if len(text) > storage.MaxView {
		return sqlstate.New(sqlstate.ProgramLimitExceeded,
			"all roles together may take 128 KiB, which is enough for about 500 users")
	}
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	if tx.isLegacy() {
		return errLogNotStarted
	} else if err := tx.logError(); err != nil {
		return err
	}
	if !tx.snapshot().Has(name) {
		if err := n.writeView(ctx, Entry{Name: name, View: "{}"}, columns); err != nil {
			return err
		}
	}
	n.warnOfOldRights(ctx)
	return tx.setView(ctx, name, text)
}
