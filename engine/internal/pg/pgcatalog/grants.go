package pgcatalog

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Grant is a row of SHOW GRANTS: what a role has got on an object, on future ones, or on a group.
type Grant struct {
	Kind, Name, Owner, Grantee string // Name and Owner may be ""
	Privileges                 []string

	to catalog.RoleID
}

// Grants returns the sorted grants on the object with a stored name, or for "" all grants and
// memberships. Unless role is nil, it returns only those that count for that role.
func (c *Catalog) Grants(object string, role *catalog.RoleID) (all []Grant) {
	objects := []string{object}
	if object == "" {
		all, objects = c.memberships(), c.objectsWithRights()
	}
	for _, name := range objects {
		all = append(all, c.grantsOn(name)...)
	}
	all = slices.DeleteFunc(all, func(g Grant) bool { return !c.countsFor(g.to, role) })
	sorting.Sort(all, func(a, b Grant) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Grantee, b.Grantee))
	})
	return all
}

// countsFor reports whether role is nil, or inherits from grantee as its member.
func (c *Catalog) countsFor(grantee catalog.RoleID, role *catalog.RoleID) bool {
	if role == nil || grantee == catalog.Public {
		return true
	}
	return c.Roles.BelongsTo(*role, grantee) && c.Roles.HasRightsOf(*role, grantee)
}

func (c *Catalog) objectsWithRights() []string {
	all := []string{catalog.DatabaseName, catalog.PublicSchema}
	for _, name := range c.Snapshot.Tables() {
		if c.Sees(name) {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// grantsOn returns the grants and the default privileges of the object with a stored name.
func (c *Catalog) grantsOn(name string) (all []Grant) {
	shown := choose(name == catalog.DatabaseName, c.Database, names.Show(name))
	add := func(kind string, owner catalog.RoleID, grants access.Grants) {
		for _, g := range c.inForce(grants) {
			to := catalog.RoleID(g.To)
			all = append(all, Grant{kind, shown, c.ownerName(owner), c.granteeName(to), g.Privileges.Names(), to})
		}
	}
	acl := c.acl(name)
	add(c.kindOf(name), acl.Owner(), acl.Grants())
	if name == catalog.DatabaseName { // its default privileges are for all schemas
		shown = ""
	}
	for _, d := range acl.Stored.Defaults {
		add("new "+d.Class.String()+"s", catalog.RoleID(d.Creator), d.Grants)
	}
	return all
}

func (c *Catalog) kindOf(name string) string {
	kind, _ := names.KindOf(name)
	if kind == names.Table && c.Snapshot.Lookup(name).View != "" {
		return "view"
	}
	return choose(name == catalog.DatabaseName, "database", kind.String())
}

func (c *Catalog) granteeName(id catalog.RoleID) string {
	return choose(id == catalog.Public, "PUBLIC", c.ownerName(id))
}

func (c *Catalog) memberships() (all []Grant) {
	for _, role := range c.Roles.All() {
		if role.ID.IsBuiltIn() {
			continue
		}
		for _, m := range role.MemberOf {
			privileges := choose(m.Admin, []string{"MEMBER", "ADMIN"}, []string{"MEMBER"})
			all = append(all, Grant{"role", c.roleName(m.Of), "", role.Name, privileges, role.ID})
		}
	}
	return all
}
