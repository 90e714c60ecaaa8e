package statement

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// allow returns an error unless a role has one of some privileges on the object with a stored name.
// All checks of privileges come here. It is for the caller to report that the object is missing.
func (c *Core) allow(
	ctx context.Context, now cluster.Snapshot, role catalog.RoleID, anyOf access.Privilege, name string,
) error {
	if role == catalog.Superuser {
		return nil
	}
	acl, err := catalog.ACLOf(ctx, now, name)
	switch {
	case err != nil && !now.Has(name):
		return nil
	case err != nil:
		return err
	case c.Roles(ctx).Allows(role, anyOf, acl):
		return nil
	case anyOf == access.Own:
		return access.Deniedf("must be owner of %s", acl)
	}
	return access.Deniedf("permission denied for %s: this needs %s", acl, strings.Join(anyOf.Names(), " or "))
}

// AllowConnect returns an error unless a role has the privilege to log in.
func (c *Core) AllowConnect(ctx context.Context, role catalog.RoleID) error {
	return c.inPresent(ctx, func(now cluster.Snapshot) error {
		return c.allow(ctx, now, role, access.Connect, catalog.DatabaseName)
	})
}

// checkedRole returns the role whose privileges s needs. For all superusers and for tokens that is
// catalog.Superuser: only Principal.ReadOnly restricts them.
func (s *Session) checkedRole(ctx context.Context) catalog.RoleID {
	if s.isProgram && s.owner == 0 {
		return catalog.Superuser
	}
	role := s.CurrentRole(ctx)
	if role == s.Principal.Role && s.Principal.IsToken() || s.core.Roles(ctx).IsSuper(role) {
		return catalog.Superuser
	}
	return role
}

// isLimited reports whether s needs privileges.
func (s *Session) isLimited(ctx context.Context) bool { return s.checkedRole(ctx) != catalog.Superuser }

// NeedSuperuser returns an error about an action unless s is that of a superuser or of a token.
func (s *Session) NeedSuperuser(ctx context.Context, action string) error {
	if s.isLimited(ctx) {
		return errNoSuperuser(action)
	}
	return nil
}

func errNoSuperuser(action string) error {
	return access.Deniedf("permission denied: %s needs a superuser", action)
}

// asOwner returns s for stored SQL that runs with the rights of an object's owner.
func (s *Session) asOwner(stored access.RoleID) *Session {
	own := *s
	own.owner = catalog.OwnerOf(stored)
	return &own
}

// allowIn is Core.allow for the current role, which must also be able to use the object's schema.
func (s *Session) allowIn(ctx context.Context, now cluster.Snapshot, anyOf access.Privilege, name string) error {
	role := s.checkedRole(ctx)
	if role == catalog.Superuser {
		return nil
	}
	kind, _ := names.KindOf(name)
	isOwnTemp := names.IsTemp(names.SchemaOf(name)) && s.sees(name)
	if kind.HasSchema() && !isOwnTemp && now.Has(name) {
		if err := s.core.allow(ctx, now, role, access.Usage, markerOf(name)); err != nil {
			return err
		}
	}
	return s.core.allow(ctx, now, role, anyOf, name)
}

// markerOf returns the stored name of the schema of an object.
func markerOf(name string) string {
	if schema := names.SchemaOf(name); schema != names.Public {
		return names.Schema.Of(schema)
	}
	return catalog.PublicSchema
}

// Allow returns an error unless the current role has one of some privileges on the object with a
// stored name, as it is now.
func (s *Session) Allow(ctx context.Context, anyOf access.Privilege, name string) error {
	if !s.isLimited(ctx) { // a transaction must not take its snapshot for nothing
		return nil
	}
	return s.core.inPresent(ctx, func(now cluster.Snapshot) error { return s.allowIn(ctx, now, anyOf, name) })
}

// inPresent calls f with the snapshot of ctx, and again if that was stale.
func (c *Core) inPresent(ctx context.Context, f func(cluster.Snapshot) error) error {
	var limit task.RestartLimit
	for {
		if err := f(c.Node.SnapshotOf(ctx)); !errors.Is(err, cluster.ErrStaleSnapshot) {
			return err
		} else if cluster.TxOf(ctx) != nil { // a transaction keeps its snapshot
			return fmt.Errorf("%w: %v", cluster.ErrConflict, err)
		} else if err := limit.Check(err); err != nil {
			return err
		}
	}
}

// aclOf returns the present rights of the object with a stored name.
func (c *Core) aclOf(ctx context.Context, name string) (acl catalog.ACL, err error) {
	err = c.inPresent(ctx, func(now cluster.Snapshot) error {
		acl, err = catalog.ACLOf(ctx, now, name)
		return err
	})
	return acl, err
}

// allow is Session.Allow.
func (s *statement) allow(anyOf access.Privilege, name string) error {
	return s.session.Allow(s.ctx, anyOf, name)
}

// caller is the reader outside views: the current role of the session.
var caller access.Reader

// allow is Session.Allow for a reader, in the snapshot of the statement. As in PostgreSQL, the
// owner of a view needs no privilege on schemas.
func (pl *planner) allow(ctx context.Context, reader access.Reader, anyOf access.Privilege, name string) (err error) {
	switch {
	case pl.unchecked:
	case reader.InView:
		err = pl.core.allow(ctx, pl.tables.snapshot(), catalog.OwnerOf(reader.Owner), anyOf, name)
	case pl.limited:
		err = pl.session.allowIn(ctx, pl.tables.snapshot(), anyOf, name)
	}
	if errors.Is(err, cluster.ErrStaleSnapshot) {
		if pl.tables.tx != nil {
			return fmt.Errorf("%w: %v", cluster.ErrConflict, err)
		}
		pl.tables.stale = true
	}
	return err
}

// allowRead is allow for an object that a query names. All roles may use macros and types.
func (pl *planner) allowRead(ctx context.Context, reader access.Reader, name string) error {
	if names.Macro.Has(name) || names.Type.Has(name) {
		return nil
	} else if err := pl.allow(ctx, reader, access.Select, name); err != nil || !pl.forUpdate {
		return err
	}
	return pl.allow(ctx, reader, access.Update, name)
}

// allowChange is allow for the table of a change, once that is locked and the statement is bound.
func (pl *planner) allowChange(ctx context.Context, q *syntax.Query, bound *sql.Changes) error {
	needed := q.Change.Privileges()
	if bound.Reads {
		needed = append(needed, access.Select)
	}
	for _, p := range needed {
		if err := pl.allow(ctx, caller, p, q.Target.Name); err != nil {
			return err
		}
	}
	return nil
}

// allowExternal returns an error unless the reader may read something that has no privileges,
// such as a file.
func (pl *planner) allowExternal(ctx context.Context, reader access.Reader, what string) error {
	limited := pl.limited
	if reader.InView {
		limited = !pl.core.Roles(ctx).IsSuper(catalog.OwnerOf(reader.Owner))
	}
	if limited {
		return errNoSuperuser(what)
	}
	return nil
}

// onlyDefinitions lets pl bind any query for its columns, which are public. In return it refuses
// the rows that a PIVOT needs for that, if hidesRows is set.
func (pl *planner) onlyDefinitions(hidesRows bool) { pl.unchecked, pl.hidesRows = true, hidesRows }

// withoutStatistics removes the sizes from the tables of a list that s cannot read.
func (s *Session) withoutStatistics(ctx context.Context, all []TableInfo) []TableInfo {
	for i, t := range all {
		if s.Allow(ctx, access.Select, t.Name) != nil {
			all[i].Rows, all[i].Chunks, all[i].Bytes = -1, 0, 0
		}
	}
	return all
}
