package statement

import (
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// grantRoles runs GRANT and REVOKE of memberships.
func (s *statement) grantRoles(st *syntax.GrantRole) (*Result, error) {
	if st.Ignored != nil && !s.core.Roles(s.ctx).Any() {
		return s.dispatch(st.Ignored)
	}
	result := done("granted")
	if st.Revokes {
		result = done("revoked")
	}
	return orError(result, s.editRoles(func(e *roleEdit) error { return e.grant(*st) }))
}

func (e *roleEdit) grant(all ...syntax.GrantRole) error {
	for _, st := range all {
		for _, spec := range st.Roles {
			if err := e.grantOne(spec, st); err != nil {
				return err
			}
		}
	}
	return nil
}

// grantOne applies st for one of its roles.
func (e *roleEdit) grantOne(spec syntax.RoleSpec, st syntax.GrantRole) error {
	group, err := e.find(spec)
	if err != nil {
		return err
	}
	if group.Super || !e.IsAdmin(e.by.ID, group.ID) {
		if err := e.checkManages(group, "grant or revoke"); err != nil {
			return err
		}
	}
	grantor, err := e.grantor(st)
	if err != nil {
		return err
	}
	for _, spec := range st.Members {
		switch member, err := e.find(spec); {
		case err != nil:
			return err
		case member.ID == catalog.Superuser: // the superuser counts as a member of all roles
		case member.ID.IsBuiltIn():
			return e.errorf(sqlstate.ReservedName, spec, "role %q is built in, and cannot be altered", member.Name)
		case st.Revokes:
			e.removeMember(group, member, st.Admin)
		case e.BelongsTo(group.ID, member.ID):
			return e.errorf(sqlstate.InvalidGrantOperation, spec,
				"role %q is a member of role %q", group.Name, member.Name)
		default:
			e.addMember(member, catalog.Membership{Of: group.ID, Grantor: grantor, Admin: st.Admin})
		}
	}
	return nil
}

func (e *roleEdit) grantor(st syntax.GrantRole) (catalog.RoleID, error) {
	if st.Grantor == nil {
		return e.by.ID, nil
	}
	role, err := e.s.roleOf(*st.Grantor)
	if err == nil && role.ID != e.by.ID && !e.by.Super {
		err = access.Deniedf("only a superuser may name another grantor")
	}
	return role.ID, err
}

func (e *roleEdit) addMember(member catalog.Role, m catalog.Membership) {
	old, isMember := member.MembershipIn(m.Of)
	if !isMember || m.Admin && !old.Admin {
		e.Roles = e.With(member.Joining(m))
	}
}

func (e *roleEdit) removeMember(group, member catalog.Role, onlyAdmin bool) {
	switch m, isMember := member.MembershipIn(group.ID); {
	case !isMember:
		e.warnf("role %q is not a member of role %q", member.Name, group.Name)
	case onlyAdmin:
		m.Admin = false
		e.Roles = e.With(member.Joining(m))
	default:
		e.Roles = e.With(member.Leaving(group.ID))
	}
}
