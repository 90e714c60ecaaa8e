package statement

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/objstore"
)

// PGCatalog returns PostgreSQL's catalogue of the statement's snapshot.
func (s *Tables) PGCatalog(ctx context.Context) *pgcatalog.Catalog {
	s.uncacheable = true
	if s.catalog != nil {
		return s.catalog
	}
	login := s.session.set.login
	s.catalog = pgcatalog.New(ctx, pgcatalog.Source{
		Node: s.core.Node, Snapshot: s.snapshot(), Hidden: isMacro, Cache: &s.core.definitions,
		Database: cmp.Or(login["database"], "eau2"), User: cmp.Or(login["session_authorization"], "eau2"), MayWrite: s.session.MayWrite,
		Settings: func() (all [][2]string) {
			for _, setting := range sql.Settings {
				value, _ := s.session.Setting(setting.Name)
				all = append(all, [2]string{setting.Name, value})
			}
			return all
		},
		View: func(stored string) (string, collate.Schema) { return s.describeView(ctx, stored) },
	})
	return s.catalog
}

// describeView returns the query of a stored view. It also returns its columns, unless that needs
// a file or another view's columns.
func (s *Tables) describeView(ctx context.Context, stored string) (query string, columns collate.Schema) {
	q, err := sql.ParseView(stored)
	if err != nil {
		return "", columns
	}
	own, now := s.core.newTables(), s.snapshot()
	defer own.release()
	own.taken, own.noFiles, own.noNodeFiles = &now, errOnlyTables, errOnlyTables
	own.PGCatalog(ctx).View = func(string) (string, collate.Schema) { return "", collate.Schema{} }
	if b, err := sql.Bind(ctx, q, own, nil); err == nil {
		columns = plan.SchemaOf(b.Plan)
	}
	return objstore.Redact(q.Text()), columns
}
