package statement

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqltype"
)

// PGCatalog returns PostgreSQL's catalogue of the statement's snapshot.
func (s *Tables) PGCatalog(ctx context.Context) *pgcatalog.Catalog {
	s.uncacheable = true
	if s.catalog != nil {
		return s.catalog
	}
	login, roles := s.session.set.login, s.core.Roles(ctx)
	path := s.session.lookupPath()
	isSkipped := func(schema string) bool { return s.session.skips(s.snapshot(), path, schema) }
	s.catalog = pgcatalog.New(ctx, pgcatalog.Source{
		Node: s.core.Node, Snapshot: s.snapshot(), Sees: s.session.sees, Cache: &s.core.definitions,
		Path: slices.DeleteFunc(slices.Clone(path), isSkipped), Explicit: s.session.searchPath(), Strict: s.strict,
		Database: cmp.Or(login["database"], "eau2"), User: s.session.superuserName(roles),
		Roles: roles, CurrentRole: s.session.CurrentRole(ctx), SessionRole: s.session.sessionRole(ctx),
		SeesVerifiers: s.session.IsSuperuser(ctx) && !s.session.Principal.ReadOnly && !IsReadOnly(ctx),
		MayWrite:      !s.session.Principal.ReadOnly,
		Settings: func() (all [][2]string) {
			for _, setting := range syntax.Settings {
				value, _ := s.session.Setting(setting.Name)
				all = append(all, [2]string{setting.Name, value})
			}
			return all
		},
		View:  func(stored string) sqltype.Schema { return s.describeView(ctx, stored) },
		Query: func(stored string) string { return s.viewQuery(ctx, stored) },
		Uses:  func(stored string) []string { return s.core.catalog(s.snapshot()).Needs(catalog.Object{Text: stored}) },
		Sequence: func(name string) catalog.Sequence {
			q, ok := s.core.catalog(s.core.Node.Snapshot()).Sequence(name)
			if !ok { // it is not committed yet
				q, _ = s.core.catalog(s.snapshot()).Sequence(name)
			}
			return s.core.sequences.state(name, q)
		},
		Attached: func() []string {
			if login["application_name"] == "pg_dump" { // a dump is of this database alone
				return nil
			}
			return s.AttachedNames(ctx, "")
		},
		AttachedColumns: func(name string) sqltype.Schema { return s.describeAttached(ctx, name) },
		LastValue:       s.lastValue,
		Locks:           sessionLocks{ctx, s.session, s.dry},
		Activity:        func() []pgcatalog.Activity { return s.core.activity(ctx, s.session) },
		Signal: func(pid int64, terminate bool) (bool, error) {
			if s.dry {
				return false, nil
			} else if IsReadOnly(ctx) || s.session.Principal.ReadOnly {
				return false, fmt.Errorf("%w: ending the work of a connection needs the right to write", access.ErrDenied)
			}
			return s.session.signal(ctx, pid, terminate)
		},
	})
	if client := s.session.Client; client != nil && client.NodeAddr != "" {
		s.catalog.ClientAddr, s.catalog.ServerAddr = client.Addr, client.NodeAddr
	}
	return s.catalog
}

// viewQuery returns the query of a stored view, with the schemas of those objects that the search
// path would not find.
func (s *Tables) viewQuery(ctx context.Context, stored string) string {
	shown := redact(s.snapshot(), stored)
	if shown != stored {
		Warn(ctx, redactedWarning)
	}
	q, err := sql.ParseView(shown)
	if err != nil {
		return ""
	}
	now, hasPublic := s.snapshot(), slices.ContainsFunc(s.session.searchPath(), names.IsPublic)
	return sql.TextWith(q, func(written string) string {
		if names.Macro.Has(written) {
			return ""
		}
		name, _ := s.core.nameIn(now, catalog.StoredName(written))
		if found, _ := s.session.resolve(now, written); now.Has(name) && (found != name || !hasPublic) {
			return names.Absolute(name)
		}
		return ""
	})
}

// describeView returns the columns of a stored view, unless that needs a file or another view's
// columns.
func (s *Tables) describeView(ctx context.Context, stored string) (columns sqltype.Schema) {
	q, err := sql.ParseView(stored)
	if err != nil {
		return columns
	}
	own, now := s.core.newTables(), s.snapshot()
	defer own.release()
	own.taken, own.noFiles, own.noNodeFiles, own.dry, own.strict = &now, errOnlyTables, errOnlyTables, true, s.strict
	own.onlyDefinitions(s.core.Roles(ctx).Any()) // all sessions share the result
	own.PGCatalog(ctx).View = func(string) sqltype.Schema { return sqltype.Schema{} }
	if b, err := sql.Bind(ctx, q, own, nil); err == nil {
		return plan.SchemaOf(b.Plan)
	}
	return columns
}
