package statement

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// PGCatalog returns PostgreSQL's catalogue of the statement's snapshot.
func (pl *planner) PGCatalog(ctx context.Context) *pgcatalog.Catalog {
	pl.uncacheable = true
	if pl.catalog != nil {
		return pl.catalog
	}
	login, roles := pl.session.set.login, pl.core.Roles(ctx)
	path := pl.session.lookupPath()
	isSkipped := func(schema string) bool { return pl.session.skips(pl.tables.snapshot(), path, schema) }
	pl.catalog = pgcatalog.New(ctx, pgcatalog.Source{
		Node: pl.core.Node, Snapshot: pl.tables.snapshot(), Sees: pl.session.sees, Cache: &pl.core.definitions,
		Path: slices.DeleteFunc(slices.Clone(path), isSkipped), Explicit: pl.session.searchPath(), Strict: pl.strict,
		Database: cmp.Or(login["database"], "eau2"), User: pl.session.superuserName(roles),
		Roles: roles, CurrentRole: pl.session.CurrentRole(ctx), SessionRole: pl.session.sessionRole(ctx),
		SeesVerifiers: pl.session.IsSuperuser(ctx) && !pl.session.Principal.ReadOnly && !IsReadOnly(ctx),
		MayWrite:      !pl.session.Principal.ReadOnly,
		Settings: func() (all [][2]string) {
			for _, setting := range syntax.Settings {
				value, _ := pl.session.Setting(setting.Name)
				all = append(all, [2]string{setting.Name, value})
			}
			return all
		},
		View:  func(stored string) sqltype.Schema { return pl.describeView(ctx, stored) },
		Query: func(stored string) string { return pl.viewQuery(ctx, stored) },
		Uses: func(stored string) []string {
			return pl.core.catalog(pl.tables.snapshot()).Needs(catalog.Object{Text: stored})
		},
		Sequence: func(name string) catalog.Sequence {
			q, ok := pl.core.catalog(pl.core.Node.Snapshot()).Sequence(name)
			if !ok { // the sequence is not committed yet
				q, _ = pl.core.catalog(pl.tables.snapshot()).Sequence(name)
			}
			return pl.core.sequences.state(name, q)
		},
		Attached: func() []string {
			if login["application_name"] == "pg_dump" { // a dump is of this database alone
				return nil
			}
			return pl.AttachedNames(ctx, "")
		},
		AttachedColumns: func(name string) sqltype.Schema { return pl.describeAttached(ctx, name) },
		LastValue:       pl.lastValue,
		Locks:           sessionLocks{ctx, pl.session, pl.lockScope(), pl.mode},
		Activity:        func() []pgcatalog.Activity { return pl.core.activity(ctx, pl.session) },
		AllLocks:        sync.OnceValue(func() []pgcatalog.Lock { return pl.core.locks(ctx) }),
		Signal: func(pid int64, terminate bool) (bool, error) {
			if !pl.mode.hasEffects() {
				return false, nil
			} else if IsReadOnly(ctx) || pl.session.Principal.ReadOnly {
				return false, fmt.Errorf("%w: ending the work of a connection needs the right to write", access.ErrDenied)
			}
			return pl.session.signal(ctx, pid, terminate)
		},
	})
	if client := pl.session.Client; client != nil && client.NodeAddr != "" {
		pl.catalog.ClientAddr, pl.catalog.ServerAddr = client.Addr, client.NodeAddr
	}
	return pl.catalog
}

// viewQuery returns the query of a stored view, with the schemas of those objects that the search
// path would not find.
func (pl *planner) viewQuery(ctx context.Context, stored string) string {
	shown := redact(pl.tables.snapshot(), stored)
	if shown != stored {
		Warn(ctx, redactedWarning)
	}
	q, err := sql.ParseView(shown)
	if err != nil {
		return ""
	}
	now, hasPublic := pl.tables.snapshot(), slices.ContainsFunc(pl.session.searchPath(), names.IsPublic)
	return sql.TextWith(q, func(written string) string {
		if names.Macro.Has(written) {
			return ""
		}
		name, _ := pl.core.nameIn(now, catalog.StoredName(written))
		if found, _ := pl.session.resolve(now, written); now.Has(name) && (found != name || !hasPublic) {
			return names.Absolute(name)
		}
		return ""
	})
}

// describeView returns the columns of a stored view, unless that needs a file or another view's
// columns.
func (pl *planner) describeView(ctx context.Context, stored string) (columns sqltype.Schema) {
	q, err := sql.ParseView(stored)
	if err != nil {
		return columns
	}
	own, now := pl.core.newPlanner(), pl.tables.snapshot()
	defer own.tables.release()
	own.tables.taken, own.mode, own.strict = &now, describing, pl.strict
	own.noFiles, own.noNodeFiles = errOnlyTables, errOnlyTables
	own.onlyDefinitions(pl.core.Roles(ctx).Any()) // all sessions share the result
	own.PGCatalog(ctx).View = func(string) sqltype.Schema { return sqltype.Schema{} }
	if b, err := sql.Bind(ctx, q, own, nil); err == nil {
		return plan.SchemaOf(b.Plan)
	}
	return columns
}
