package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/loaded"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// LoadedFiles returns the files that LOAD … WITH (once) has added to t. It is for package engine.
func (t *Table) LoadedFiles() loaded.Files { return storage.LoadedOf(t.state()) }

// ChangeLoadedFiles locks a table, and lets change edit its present LoadedFiles. So a transaction
// that has appended without the lock sees there what others have loaded meanwhile. It is for
// package engine.
func (tx *Tx) ChangeLoadedFiles(ctx context.Context, name string, change func(*loaded.Files) error) error {
	if tx.begin() == noLog {
		return sqlstate.New(sqlstate.FeatureNotSupported, "a cluster without a commit log cannot record loaded files")
	}
	if err := tx.sortPending(ctx, name); err != nil { // as in commitRecord
		return err
	}
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	return tx.edit(ctx, name, false, func(t *Table, next *storage.TableState) error {
		if t.View() != "" {
			return errIsView
		}
		return change(&next.Loaded)
	})
}

func (n nameIndex) hasLoadedFiles(name string) bool {
	return storage.LoadedOf(n.logged.Get(n.ids.Get(name))).Len() > 0
}
