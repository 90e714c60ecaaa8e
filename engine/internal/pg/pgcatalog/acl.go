package pgcatalog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// acl returns the rights of the object with a stored name. One that cannot be opened counts as
// the superuser's.
func (c *Catalog) acl(name string) catalog.ACL {
	if !c.Roles.Any() {
		return catalog.ACL{Name: name}
	}
	a, err := catalog.ACLOf(c.ctx, c.Snapshot, name)
	if errors.Is(err, cluster.ErrStaleSnapshot) { // rewritten meanwhile
		a, _ = catalog.ACLOf(c.ctx, c.Node.Snapshot(), name)
	}
	return a
}

// rightsColumn returns the owner or the grants of an object if a column has these, and else nil.
func (c *Catalog) rightsColumn(name, column string) any {
	switch column {
	case "relowner", "nspowner", "typowner", "datdba":
		return int64(c.acl(name).Owner())
	case "tableowner", "viewowner", "matviewowner", "sequenceowner", "schema_owner":
		return c.ownerName(c.acl(name).Owner())
	case "relacl", "nspacl", "datacl":
		if a := c.acl(name); a.Stored.Grants != nil || name == catalog.PublicSchema && c.Roles.Any() {
			return c.aclItems(a.Grants(), a.Owner())
		}
	}
	return nil
}

// ownerName is roleName for a role that may be gone.
func (c *Catalog) ownerName(id catalog.RoleID) string {
	if name := c.roleName(id); name != "" || !c.Roles.Any() {
		return cmp.Or(name, c.User)
	}
	return fmt.Sprintf("unknown (OID=%d)", id)
}

// rightsRow is the part of a row that rightsColumn has.
type rightsRow struct {
	c    *Catalog
	name string
}

func (r rightsRow) get(column string) any { return r.c.rightsColumn(r.name, column) }

// aclItems returns grants as PostgreSQL writes them, such as ann=rw/bob.
func (c *Catalog) aclItems(all access.Grants, grantor catalog.RoleID) []string {
	items := []string{}
	for _, g := range c.inForce(all) {
		items = append(items, c.aclName(catalog.RoleID(g.To))+"="+g.Privileges.Letters()+"/"+c.aclName(grantor))
	}
	return items
}

// inForce leaves out empty grants, and those to roles that were dropped at the same time.
func (c *Catalog) inForce(all access.Grants) access.Grants {
	return slices.DeleteFunc(slices.Clone(all), func(g access.Grant) bool {
		_, exists := c.Roles.ByID(catalog.RoleID(g.To))
		return g.Privileges == 0 || g.To != 0 && !exists
	})
}

func (c *Catalog) aclName(role catalog.RoleID) string {
	if role == catalog.Public {
		return ""
	}
	name := cmp.Or(c.roleName(role), fmt.Sprint(role))
	isOdd := func(r rune) bool { return r > unicode.MaxASCII || r != '_' && !unicode.In(r, unicode.L, unicode.N) }
	if !strings.ContainsFunc(name, isOdd) {
		return name
	}
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}

// initialACL is acldefault.
func (c *Catalog) initialACL(a arguments) any {
	letter, owner := choose(a[0].Str == "s", "S", a[0].Str), catalog.RoleID(number(a[1]))
	if !a[1].Valid {
		return nil
	} else if len(letter) != 1 || !access.Class(letter[0]).IsValid() {
		return []string{}
	}
	return c.aclItems(catalog.InitialGrants(access.Class(letter[0]), owner), owner)
}

// defaultACLs returns the rows of pg_default_acl.
func (c *Catalog) defaultACLs() (rows []row) {
	add := func(holder string, namespace int64) {
		for i, d := range c.acl(holder).Stored.Defaults {
			rows = append(rows, record{
				"oid": oidOf(holder, 0) + int64(i) + 1, "defaclrole": int64(d.Creator), "defaclnamespace": namespace,
				"defaclobjtype": string(rune(d.Class)), "defaclacl": c.aclItems(d.Grants, catalog.RoleID(d.Creator)),
			})
		}
	}
	c.list()
	add(catalog.DatabaseName, 0)
	for _, schema := range slices.Sorted(maps.Keys(c.schemas)) {
		add(names.Schema.Of(schema), c.schemas[schema])
	}
	return rows
}

// appendGrants appends a row for each privilege on r that the current role has given or got. Only
// privilegeRows have those that it has through PUBLIC.
func (r *relation) appendGrants(rows []row, kind rowKind) []row {
	if r.kind != names.Table {
		return rows
	}
	c, a := r.c, r.c.acl(r.Name)
	for _, g := range c.inForce(a.Grants()) {
		to := catalog.RoleID(g.To)
		isGrantee := c.Roles.HasRightsOf(c.CurrentRole, to) && (to != catalog.Public || kind == privilegeRows)
		if !isGrantee && !c.Roles.HasRightsOf(c.CurrentRole, a.Owner()) {
			continue
		}
		for _, privilege := range g.Privileges.Names() {
			rows = append(rows, overlay{record{
				"grantor": c.ownerName(a.Owner()), "grantee": c.granteeName(to),
				"privilege_type": privilege, "is_grantable": yesNo(c.Roles.HasRightsOf(to, a.Owner())),
				"with_hierarchy": yesNo(privilege == "SELECT"),
			}, r})
		}
	}
	return rows
}

// isReadable reports whether the current role may see the statistics of r.
func (r *relation) isReadable() bool {
	return r.c.Roles.Allows(r.c.CurrentRole, access.Select|access.Usage, r.c.acl(r.Name))
}

// hideStatistics takes the sizes out of the definition of r unless it isReadable.
func (r *relation) hideStatistics() {
	if r.defined != nil && !r.isReadable() {
		own := *r.defined // other sessions share it
		own.rows, own.bytes, r.defined = -1, 0, &own
	}
}

// visibleRows returns the rows of t. information_schema has only the objects on which the current
// role has some privilege.
func (t *Table) visibleRows() []row {
	c, only := t.c, t.only
	isHidden := func(name string) bool {
		return !c.Roles.Allows(c.CurrentRole, catalog.ClassOf(name).All()|access.Own, c.acl(name))
	}
	switch {
	case !c.Roles.Any() || !strings.HasPrefix(t.name, information):
	case t.rows == schemaRows:
		return slices.DeleteFunc(c.rows(t.rows, nil), func(r row) bool {
			isBuiltIn := r.get("oid") == int64(catalogOID) || r.get("oid") == int64(schemaOID)
			return !isBuiltIn && isHidden(names.Schema.Of(r.get("nspname").(string)))
		})
	case t.rows >= tableRows:
		only = append([]*relation{}, choose(only == nil, c.list(), only)...)
		only = slices.DeleteFunc(only, func(r *relation) bool { return isHidden(r.Name) })
	}
	return c.rows(t.rows, only)
}
