package pgcatalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// roleName returns the name of a role, or "" if there is none.
func (c *Catalog) roleName(id catalog.RoleID) string {
	if id == catalog.Superuser {
		return c.User
	}
	role, _ := c.Roles.ByID(id)
	return role.Name
}

// roleNamed undoes roleName.
func (c *Catalog) roleNamed(name string) (_ catalog.RoleID, ok bool) {
	if name == c.User {
		return catalog.Superuser, true
	}
	role, ok := c.Roles.ByName(name)
	return role.ID, ok
}

// userName is roleName for a role of the session. Without roles, all clients are the one user.
func (c *Catalog) userName(id catalog.RoleID) string {
	if !c.Roles.Any() {
		return c.User
	}
	return cmp.Or(c.roleName(id), "public")
}

func (k rowKind) hasVerifiers() bool { return k == authRows || k == shadowRows }

// checkReadable returns an error if the session may not read the columns of t.
func (t *Table) checkReadable() error {
	inViewOfUser := t.Reader.InView && !t.c.Roles.IsSuper(catalog.OwnerOf(t.Reader.Owner))
	mayRead := t.c.SeesVerifiers && !inViewOfUser
	if t.rows.hasVerifiers() && t.c.Roles.Any() && !mayRead {
		return access.Deniedf("permission denied for table %s", t.name)
	}
	return nil
}

// roleRows returns the rows of pg_roles, or of one of its relatives.
func (c *Catalog) roleRows(kind rowKind) (rows []row) {
	secret := kind.hasVerifiers()
	if secret {
		kind = choose(kind == authRows, roleRows, userRows)
	}
	if !c.Roles.Any() {
		return choose(kind == roleRows || kind == userRows, []row{record{}}, nil)
	}
	for _, role := range c.Roles.All() {
		role.Name, role.Verifier = c.roleName(role.ID), choose(secret, role.Verifier, "")
		switch {
		case kind == roleRows, kind == choose(role.Login, userRows, groupRows):
			rows = append(rows, roleRow{role, c})
		case kind == roleSettingRows && len(role.Settings) > 0:
			rows = append(rows, roleRow{role, c})
		case kind == membershipRows:
			for _, m := range role.MemberOf {
				rows = append(rows, record{
					"roleid": int64(m.Of), "member": int64(role.ID), "grantor": int64(m.Grantor),
					"admin_option": m.Admin,
				})
			}
		}
	}
	return rows
}

// roleRow is a role.
type roleRow struct {
	catalog.Role
	c *Catalog
}

func (r roleRow) get(column string) any {
	switch column {
	case "oid", "usesysid", "grosysid", "setrole":
		return int64(r.ID)
	case "rolname", "usename", "groname":
		return r.Name
	case "rolsuper", "usesuper":
		return r.Super
	case "rolinherit":
		return !r.NoInherit
	case "rolcreaterole":
		return r.CreateRole
	case "rolcreatedb", "usecreatedb":
		return r.CreateDB
	case "rolcanlogin":
		return r.Login
	case "rolreplication", "userepl":
		return r.Replication
	case "rolbypassrls", "usebypassrls":
		return r.BypassRLS
	case "rolpassword", "passwd":
		return choose[any](r.Verifier == "", nil, r.Verifier)
	case "rolconnlimit":
		return *cmp.Or(r.ConnectionLimit, new(-1))
	case "rolvaliduntil", "valuntil":
		return choose[any](r.ValidUntil.IsZero(), nil, r.ValidUntil.Format(time.DateTime))
	case "rolconfig", "useconfig", "setconfig":
		return choose[any](len(r.Settings) == 0, nil, r.settings())
	case "grolist":
		return r.members()
	}
	return nil
}

func (r roleRow) settings() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(r.Settings)) {
		all = append(all, name+"="+r.Settings[name])
	}
	return all
}

func (r roleRow) members() []int {
	all := []int{}
	for _, other := range r.c.Roles.All() {
		if _, isMember := other.MembershipIn(r.ID); isMember {
			all = append(all, int(other.ID))
		}
	}
	return all
}

// roleArgument returns the role whose OID or exact name is an argument.
func (c *Catalog) roleArgument(v column.Value) (catalog.RoleID, error) {
	if id, ok := c.roleNamed(v.Str); ok {
		return id, nil
	} else if v.Type != column.String || number(v) != 0 {
		return catalog.RoleID(number(v)), nil
	}
	return 0, sqlstate.Errorf(sqlstate.UndefinedObject, "role %.100q does not exist", v.Str)
}

// hasRole is pg_has_role([user,] role, privileges). One of the privileges is enough.
func (c *Catalog) hasRole(a arguments) any {
	if !c.Roles.Any() {
		return true
	}
	if !a[2].Valid {
		a = arguments{column.IntValue(int64(c.CurrentRole)), a[0], a[1]}
	}
	if !a[1].Valid || !a[2].Valid {
		return nil
	}
	user, unknownUser := c.roleArgument(a[0])
	role, unknownRole := c.roleArgument(a[1])
	if err := cmp.Or(unknownUser, unknownRole); err != nil {
		return err
	}
	has := false
	for privilege := range strings.SplitSeq(strings.ToUpper(a[2].Str), ",") {
		switch strings.Replace(strings.TrimSpace(privilege), "GRANT", "ADMIN", 1) {
		case "USAGE":
			has = has || c.Roles.HasRightsOf(user, role)
		case "MEMBER":
			has = has || c.Roles.IsMember(user, role)
		case "USAGE WITH ADMIN OPTION", "MEMBER WITH ADMIN OPTION":
			has = has || c.Roles.IsAdmin(user, role)
		default:
			return sqlstate.New(sqlstate.InvalidParameterValue, "the privilege is USAGE or MEMBER")
		}
	}
	return has
}
