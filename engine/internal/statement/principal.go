package statement

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Principal is who has logged in. The zero value has only the rights of PUBLIC.
type Principal struct {
	Role     catalog.RoleID
	ReadOnly bool // it changes nothing, whatever its role may do
}

// The principals without a password of their own.
var (
	// WriteToken is also that of the local process, and of anybody at a node without tokens.
	WriteToken = Principal{Role: catalog.Superuser}
	ReadToken  = Principal{Role: catalog.ReadAllData, ReadOnly: true}
)

// IsToken reports whether p has the role of WriteToken or ReadToken.
func (p Principal) IsToken() bool { return p.Role == WriteToken.Role || p.Role == ReadToken.Role }

// CurrentRole returns the role whose rights the statements of s have. If the role of SET ROLE has
// been dropped or revoked since, that is catalog.Public.
func (s *Session) CurrentRole(ctx context.Context) catalog.RoleID {
	name, ok := s.changed("role")
	if !ok || name == "none" {
		return s.Principal.Role
	}
	role, err := s.roleNamed(ctx, name)
	if err != nil || !s.core.Roles(ctx).IsMember(s.Principal.Role, role.ID) {
		return catalog.Public
	}
	return role.ID
}

// IsSuperuser reports whether the current role is a superuser. The principal may still be ReadOnly.
func (s *Session) IsSuperuser(ctx context.Context) bool {
	id := s.CurrentRole(ctx)
	return id == catalog.Superuser || s.core.Roles(ctx).IsSuper(id)
}

// roleNamed returns the role with a name. A client with a token may log in under any name, which
// then stands for the superuser unless a role has it.
func (s *Session) roleNamed(ctx context.Context, name string) (catalog.Role, error) {
	roles := s.core.Roles(ctx)
	role, ok := roles.ByName(name)
	if !ok && s.Principal.IsToken() && name == s.set.login["session_authorization"] {
		role, ok = roles.ByID(catalog.Superuser)
	}
	if !ok {
		return role, sqlstate.Errorf(sqlstate.UndefinedObject, "role %q does not exist", name)
	}
	return role, nil
}

// Roles returns the roles as the last commit has left them, so that a REVOKE also reaches open
// transactions. If the transaction of ctx has changed them, it returns those.
func (c *Core) Roles(ctx context.Context) *catalog.Roles {
	latest := c.latestRoles.of(c.Node.Snapshot())
	if cluster.TxOf(ctx) != nil {
		if own := c.txRoles.of(c.Node.SnapshotOf(ctx)); own.Version() > latest.Version() {
			return own
		}
	}
	return latest
}

// rolesCache has the roles that were decoded last.
type rolesCache struct{ last atomic.Pointer[decodedRoles] }

type decodedRoles struct {
	text  string
	roles *catalog.Roles
}

func (c *rolesCache) of(now cluster.Snapshot) *catalog.Roles {
	text := now.Lookup(catalog.RolesName).View
	if text == "" {
		return catalog.NoRoles
	}
	last := c.last.Load()
	if last == nil || last.text != text {
		last = &decodedRoles{text, catalog.DecodeRoles(text)}
		c.last.Store(last)
	}
	return last.roles
}
