package cluster

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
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
	if err := tx.node.needLoadedFiles(ctx); err != nil {
		return err
	}
	return tx.edit(ctx, name, false, func(t *Table, next *storage.TableState) error {
		if t.View() != "" {
			return errIsView
		}
		return change(&next.Loaded)
	})
}

// needLoadedFiles is needFields for feature.LoadedFiles.
func (n *Node) needLoadedFiles(ctx context.Context) error {
	if !n.usesLoadedFiles() && !n.allConfirm(ctx, feature.LoadedFiles, requiredConfirmTimeout) {
		return cmp.Or(ctx.Err(), errNeedsFields)
	}
	n.required.loaded.Store(true)
	n.requireFields() // no older node must join after the next check
	if AnyLacks(n.Members(), feature.LoadedFiles) {
		return errNeedsFields
	}
	return nil
}

func (n *Node) usesLoadedFiles() bool {
	return n.required.loaded.Load() || n.backend.State().HasLoadedFiles()
}

func (n nameIndex) hasLoadedFiles(name string) bool {
	return storage.LoadedOf(n.logged.Get(n.ids.Get(name))).Len() > 0
}
