package statement

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// allowVersion returns an error unless the reader may read a version under a stored name. It needs
// SELECT on the table that has the name now, and on that of the version. Nobody can revoke a grant
// on a dropped table, so that counts only beside one on a successor with the same owner.
func (pl *planner) allowVersion(ctx context.Context, reader access.Reader, name string, v timetravel.Version) error {
	if pl.allowExternal(ctx, reader, "") == nil { // a superuser
		return nil
	}
	now, needed := pl.tables.snapshot(), access.Select
	if v.IsDropped() {
		successor, err := now.Rights(ctx, name)
		if dropped, _ := now.Rights(ctx, v.Table); err != nil || successor.Owner != dropped.Owner {
			needed = access.Own
		}
	}
	return cmp.Or(checkCommitted(now, v), pl.allow(ctx, reader, access.Select, name),
		pl.allow(ctx, reader, needed, v.Table))
}

// warnOfDroppedColumns tells the owner who grants SELECT on a table what else AT will show.
func (s *statement) warnOfDroppedColumns(name string) {
	schema := s.now().LoggedSchema(name)
	if schema == nil || schema.History == "" || s.allow(access.Own, name) != nil {
		return
	}
	var dropped []string
	t, err := s.peek(name)
	if err == nil {
		defer t.Release()
		dropped, err = t.Traits().History.DroppedColumns()
	}
	if err != nil {
		Warn(s.ctx, fmt.Sprintf("the history of %s may have dropped columns: %v", name, err))
	} else if dropped != nil {
		Warn(s.ctx, fmt.Sprintf("SELECT on %s also opens its history, which has dropped columns (%s): "+
			"VACUUM (HISTORY) %s erases the earlier versions", name, strings.Join(dropped, ", "), s.nameInAdvice(name)))
	}
}

// readableVersions returns those that s may read under a stored name, or for "" under their own.
func (s *statement) readableVersions(
	name string, all timetravel.Timeline,
) (readable timetravel.Timeline, denied error) {
	for _, v := range all {
		if err := s.planner.allowVersion(s.ctx, caller, cmp.Or(name, v.Name), v); err != nil {
			denied = err
		} else {
			readable = append(readable, v)
		}
	}
	if readable == nil && name != "" {
		return nil, denied
	}
	return readable, nil
}

// restoredRights returns those of a dropped object without the roles that were dropped since. If
// its owner is one of them, it goes to the current role.
func (s *statement) restoredRights(name string, r access.Rights) access.Rights {
	roles, acl := s.core.Roles(s.ctx), catalog.ACL{Name: name, Stored: r}
	isGone := func(id access.RoleID) bool {
		_, exists := roles.ByID(catalog.RoleID(id))
		return id != 0 && !exists
	}
	if isGone(r.Owner) {
		acl = acl.WithOwner(s.session.CurrentRole(s.ctx))
	}
	mentioned := append(access.Grants{}, r.Grants...)
	for _, d := range r.Defaults {
		mentioned = append(append(mentioned, d.Grants...), access.Grant{To: d.Creator})
	}
	for _, g := range mentioned {
		if isGone(g.To) {
			acl = acl.Without(catalog.RoleID(g.To))
		}
	}
	return acl.Stored
}
