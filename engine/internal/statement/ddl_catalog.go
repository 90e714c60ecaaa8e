package statement

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
)

// snapshotStore is a snapshot as a catalog.Store.
type snapshotStore struct{ cluster.Snapshot }

func (s *snapshotStore) Text(name string) string            { return s.Lookup(name).View }
func (s *snapshotStore) Schema(name string) *cluster.Schema { return s.LoggedSchema(name) }

func (s *snapshotStore) OpenSchema(ctx context.Context, name string) *cluster.Schema {
	t, err := s.Peek(ctx, name)
	if err != nil {
		return nil
	}
	defer t.Release()
	return new(t.Schema())
}

func (s *snapshotStore) Changed(other catalog.Store) []string {
	if other == nil {
		return s.Tables()
	}
	return s.Snapshot.Changed(other.(*snapshotStore).Snapshot)
}

// catalog returns the objects of a snapshot.
func (c *Core) catalog(now cluster.Snapshot) catalog.Catalog {
	return catalog.New(&snapshotStore{now}, c.index)
}

// catalog returns the objects of the present moment of s.
func (s *statement) catalog() catalog.Catalog { return s.core.catalog(s.now()) }

// define stores an object that is no table.
func (c *Core) define(ctx context.Context, name string, d catalog.Definition, replace bool) error {
	text, columns := d.Encode()
	return c.Node.CreateView(ctx, name, text, columns, replace)
}

// definitionPlanner returns a planner for binding stored SQL as of now. The transaction does not
// come to depend on the rows of its tables. The caller must release these.
func (s *statement) definitionPlanner() *planner {
	pl := s.session.newPlanner(s.ctx)
	pl.tables.peeks, pl.mode = true, describing
	pl.onlyDefinitions(pl.limited)
	return pl
}
