package pgcatalog

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// hasPrivilege returns a function such as has_table_privilege. Its arguments are a role, which may
// be left out, an object, a column if ofColumn is set, and privileges, of which one is enough.
func hasPrivilege(class access.Class, ofColumn bool) func(*Catalog, arguments) any {
	return func(c *Catalog, a arguments) any {
		role, last, mayWrite := c.CurrentRole, choose(ofColumn, 2, 1), c.MayWrite
		if a[last+1].Valid {
			var err error
			if role, err = c.grantee(a[0]); err != nil {
				return err
			}
			copy(a[:], a[1:])
			mayWrite = mayWrite || c.Roles.Any() && role != c.CurrentRole
		}
		if !a[0].Valid || !a[last].Valid {
			return nil
		}
		wanted, err := c.parsePrivileges(class, a[last].Str)
		if err != nil {
			return err
		} else if !mayWrite {
			wanted &= readPrivileges
		}
		acl, err := c.aclOfArgument(class, a[0])
		if acl == nil {
			return err
		}
		return wanted != 0 && c.Roles.Allows(role, wanted, *acl)
	}
}

const readPrivileges = access.Select | access.Usage | access.Connect | access.Execute

// grantee returns the role that has a name or an OID. Until there are roles, each name is that of
// the session.
func (c *Catalog) grantee(v column.Value) (catalog.RoleID, error) {
	if !c.Roles.Any() {
		return c.CurrentRole, nil
	} else if v.Str == "public" {
		return catalog.Public, nil
	}
	return c.roleArgument(v)
}

// parsePrivileges parses a list such as "select, insert". Only an owner has grant options.
func (c *Catalog) parsePrivileges(class access.Class, list string) (all access.Privilege, _ error) {
	for word := range strings.SplitSeq(list, ",") {
		name, grantable := strings.CutSuffix(strings.ToUpper(strings.TrimSpace(word)), " WITH GRANT OPTION")
		p := access.ParsePrivilege(name)
		if c.Roles.Any() { // all objects are alike until there are roles
			p &= class.All()
		}
		if p == 0 && name != "RULE" { // PostgreSQL still accepts RULE
			return 0, sqlstate.Errorf(sqlstate.InvalidParameterValue, "a %s has no privilege %q", class, word)
		}
		all |= choose(grantable, access.Own, p)
	}
	return all, nil
}

// aclOfArgument returns the rights of the object that has a name or an OID, or nil.
func (c *Catalog) aclOfArgument(class access.Class, v column.Value) (*catalog.ACL, error) {
	builtIn := new(catalog.ACL{}.WithGrants(access.Grants{{Privileges: readPrivileges}}))
	if !c.Roles.Any() { // tokens have the same rights on all objects
		return builtIn, nil
	}
	switch class {
	case access.Database:
		return new(c.acl(catalog.DatabaseName)), nil
	case access.Schema:
		oid, err := c.resolve("regnamespace", choose(v.Type == column.String, column.StringValue(quote(v.Str)), v))
		if oid == catalogOID || oid == schemaOID {
			return builtIn, nil
		} else if err != nil || c.schemaName(oid) == "" {
			return nil, err
		}
		return new(c.acl(names.Schema.Of(c.schemaName(oid)))), nil
	case access.Table, access.Sequence:
		oid, err := c.resolve("regclass", v)
		if r := c.owner(oid); r != nil {
			return new(c.acl(r.Name)), nil
		} else if err != nil || oid >= firstOID {
			return nil, err
		}
	}
	return builtIn, nil
}
