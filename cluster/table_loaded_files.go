package cluster

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// LoadedFiles returns the files that LOAD … WITH (once) has added to t. It is for package engine.
func (t *Table) LoadedFiles() loaded.Files { return storage.LoadedOf(t.state()) }

// ChangeLoadedFiles lets change edit the LoadedFiles of a table. If others load one of the added
// files before tx commits, it conflicts. To remove files, call Lock first. It is for package
// engine.
func (tx *Tx) ChangeLoadedFiles(ctx context.Context, name string, change func(*loaded.Files) error) error {
	if tx.begin() == noLog {
		return sqlstate.New(sqlstate.FeatureNotSupported, "a cluster without a commit log cannot record loaded files")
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

// loadedWith returns the loaded files of a later state, which may be nil, with the edits of c.
func (c *change) loadedWith(now *storage.TableState) (files loaded.Files, err error) {
	files, before := storage.LoadedOf(now), storage.LoadedOf(c.base)
	for id := range c.Loaded.Diff(before) {
		switch {
		case !c.Loaded.Has(id):
			files.Delete(id)
		case files.Has(id) && !before.Has(id):
			err = fmt.Errorf("%w: another statement has loaded %s meanwhile", ErrConflict, id)
		default:
			files.Set(id, c.Loaded.Get(id))
		}
	}
	return files, err
}
