package statement

import (
	"cmp"
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Principal is who has logged in. The zero value has only the rights of PUBLIC.
type Principal struct {
	Role     catalog.RoleID
	ReadOnly bool // the principal changes nothing, whatever its role may do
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
	if s.owner != 0 {
		return s.owner
	}
	user, name := s.sessionRole(ctx), s.Identity().Role
	if name == "" || name == noRole {
		return user
	}
	role, err := s.roleNamed(ctx, name)
	if err != nil || !s.core.Roles(ctx).IsMember(user, role.ID) {
		return catalog.Public
	}
	return role.ID
}

// sessionRole is CurrentRole without regard to SET ROLE.
func (s *Session) sessionRole(ctx context.Context) catalog.RoleID {
	name := s.Identity().User
	if name == "" {
		return s.Principal.Role
	}
	role, err := s.roleNamed(ctx, name)
	if err != nil || !s.mayBecome(s.core.Roles(ctx), role.ID) {
		return catalog.Public
	}
	return role.ID
}

// mayBecome reports whether SET SESSION AUTHORIZATION may choose a role.
func (s *Session) mayBecome(roles *catalog.Roles, id catalog.RoleID) bool {
	return id == s.Principal.Role || roles.IsSuper(s.Principal.Role)
}

// IsSuperuser reports whether the current role is a superuser. The principal may still be ReadOnly.
func (s *Session) IsSuperuser(ctx context.Context) bool {
	id := s.CurrentRole(ctx)
	return id == catalog.Superuser || s.core.Roles(ctx).IsSuper(id)
}

// roleNamed returns the role with a name.
func (s *Session) roleNamed(ctx context.Context, name string) (catalog.Role, error) {
	role, ok := s.findRole(s.core.Roles(ctx), name)
	if !ok {
		return role, errNoRole(sqlstate.UndefinedObject, name)
	}
	return role, nil
}

func (s *Session) findRole(roles *catalog.Roles, name string) (catalog.Role, bool) {
	if name == s.superuserName(roles) {
		return roles.ByID(catalog.Superuser)
	}
	return roles.ByName(name)
}

// superuserName returns what s calls catalog.Superuser. A client with a token may log in under any
// name, which then stands for that role, unless another has it.
func (s *Session) superuserName(roles *catalog.Roles) string {
	name := s.set.login[syntax.SessionAuthorization]
	_, taken := roles.ByName(name)
	isSuperuser := s.Principal.Role == catalog.Superuser || !roles.Any()
	if name == "" || taken || !isSuperuser {
		return catalog.SuperuserName
	}
	return name
}

// UserName returns the name of the principal.
func (s *Session) UserName() string {
	roles := s.core.Roles(context.Background())
	if s.Principal.Role == catalog.Superuser || !roles.Any() {
		return s.superuserName(roles)
	}
	user, _ := roles.ByID(s.Principal.Role)
	return user.Name
}

// seesWorkOf reports whether s may read the statements of a Client.User.
func (s *Session) seesWorkOf(ctx context.Context, user catalog.RoleID) bool {
	roles, current := s.core.Roles(ctx), s.CurrentRole(ctx)
	isToken := s.Principal.IsToken() && current == s.Principal.Role
	seesAll := isToken || roles.HasRightsOf(current, catalog.ReadAllStats)
	return seesAll || roles.HasRightsOf(current, cmp.Or(user, catalog.Superuser))
}

// IsOperator reports whether s may see or end the work of other users.
func (s *Session) IsOperator(ctx context.Context) bool {
	return s.seesWorkOf(ctx, catalog.Superuser) || s.core.Roles(ctx).HasRightsOf(s.CurrentRole(ctx), catalog.SignalBackend)
}

// checkEndsWorkOf returns an error unless s may end the statements of a Client.User.
func (s *Session) checkEndsWorkOf(ctx context.Context, user catalog.RoleID) error {
	roles, user := s.core.Roles(ctx), cmp.Or(user, catalog.Superuser)
	current := s.CurrentRole(ctx)
	maySignal := roles.HasRightsOf(current, user) || roles.HasRightsOf(current, catalog.SignalBackend)
	if s.IsSuperuser(ctx) || maySignal && !roles.IsSuper(user) {
		return nil
	}
	return access.Deniedf("permission denied to end the work of another user")
}

// Roles returns the roles as the last commit has left them, so that a REVOKE also reaches open
// transactions. If the transaction of ctx has changed them, it returns those.
func (c *Core) Roles(ctx context.Context) *catalog.Roles {
	latest := c.latestRoles.of(c.Node.Snapshot())
	if tx := cluster.TxOf(ctx); tx != nil {
		if own := c.txRoles.of(tx.Preview(true)); own.Version() > latest.Version() {
			return own
		}
	}
	return latest
}

// rolesCache has the roles that were decoded last.
type rolesCache struct{ last atomic.Pointer[decodedRoles] }

type decodedRoles struct {
	text   string
	roles  *catalog.Roles
	serial atomic.Uint64 // the Serial of a snapshot with these roles
}

func (c *rolesCache) of(now cluster.Snapshot) *catalog.Roles {
	last, serial := c.last.Load(), now.Serial()
	if last != nil && serial != 0 && last.serial.Load() == serial {
		return last.roles
	}
	if text := now.Lookup(catalog.RolesName).View; last == nil || last.text != text {
		last = &decodedRoles{text: text, roles: catalog.DecodeRoles(text)}
		c.last.Store(last)
	}
	last.serial.Store(serial)
	return last.roles
}
