package access

import "slices"

// RoleID is the id of a role. Package catalog has the roles.
type RoleID uint32

// Rights are stored with an object. With the zero value it belongs to the built-in superuser. The
// slices are never changed in place.
type Rights struct {
	Owner RoleID `json:",omitzero"`
	// Grants are nil while the object has the privileges of a new one. Otherwise they include those
	// of the owner.
	Grants Grants `json:",omitempty"`
	// Defaults are for the objects that will be made in a schema, or anywhere in the database.
	Defaults []Default `json:",omitempty"`
}

// IsZero reports whether r is the zero value.
func (r Rights) IsZero() bool { return r.Owner == 0 && r.Grants == nil && r.Defaults == nil }

// Default is the grants for the objects of a class that a role makes.
type Default struct {
	Creator RoleID
	Class   Class
	Grants  Grants
}

// Grant gives privileges to a role, or with the id 0 to all.
type Grant struct {
	To         RoleID
	Privileges Privilege
}

// Grants is an access control list, with at most one Grant for each role.
type Grants []Grant

// Of returns what a role was granted itself.
func (all Grants) Of(role RoleID) Privilege {
	for _, g := range all {
		if g.To == role {
			return g.Privileges
		}
	}
	return 0
}

// With returns a list in which a role has exactly the privileges p. It has no empty grants.
func (all Grants) With(role RoleID, p Privilege) Grants {
	all = slices.Clone(all)
	if i := slices.IndexFunc(all, func(g Grant) bool { return g.To == role }); i >= 0 {
		all[i].Privileges = p
	} else {
		all = append(all, Grant{role, p})
	}
	return slices.DeleteFunc(all, func(g Grant) bool { return g.Privileges == 0 })
}
