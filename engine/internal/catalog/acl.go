package catalog

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// DatabaseName is the stored name of the object that carries the rights of the database. It exists
// whenever there is a role.
var DatabaseName = RolesName

// PublicSchema is the stored name of the marker of public, which exists once it has other rights.
var PublicSchema = names.Schema.Of(names.Public)

// ClassOf returns the class of the object with a stored name.
func ClassOf(name string) access.Class {
	switch kind, _ := names.KindOf(name); kind {
	case names.Sequence:
		return access.Sequence
	case names.Schema:
		return access.Schema
	case names.Type:
		return access.Type
	case names.Macro:
		return access.Function
	case names.Role:
		return access.Database
	}
	return access.Table
}

// ACL is the rights of an object, with the rules of PostgreSQL for what is not stored.
type ACL struct {
	Name   string // the object's stored name
	Stored access.Rights
}

// ACLOf returns that of the object with a stored name. A schema needs no marker for it. The errors
// are those of Snapshot.Rights.
func ACLOf(ctx context.Context, now cluster.Snapshot, name string) (ACL, error) {
	r, err := now.Rights(ctx, name)
	if err == cluster.ErrNoTable && (names.Schema.Has(name) || name == DatabaseName) {
		err = nil
	}
	return ACL{name, r}, err
}

// String names the object, for messages.
func (a ACL) String() string {
	if a.Name == DatabaseName {
		return "the database"
	}
	return ClassOf(a.Name).String() + " " + names.Show(a.Name)
}

// OwnerOf returns the role that access.Rights.Owner stands for.
func OwnerOf(stored access.RoleID) RoleID { return cmp.Or(RoleID(stored), Superuser) }

// Owner returns the owner.
func (a ACL) Owner() RoleID { return OwnerOf(a.Stored.Owner) }

// InitialGrants returns those of a new object without default privileges.
func InitialGrants(class access.Class, owner RoleID) access.Grants {
	return access.Grants{{Privileges: class.Public()}}.With(access.RoleID(owner), class.All())
}

// Grants returns the grants that are in force.
func (a ACL) Grants() access.Grants {
	if a.Stored.Grants != nil {
		return a.Stored.Grants
	} else if a.Name == PublicSchema {
		return access.Grants{{To: access.RoleID(a.Owner()), Privileges: access.Schema.All()}, {Privileges: access.Usage}}
	}
	return InitialGrants(ClassOf(a.Name), a.Owner())
}

// WithGrants returns a with other grants.
func (a ACL) WithGrants(all access.Grants) ACL {
	if len(all) == 0 { // an empty list would be stored like the initial grants
		all = access.Grants{{}}
	}
	a.Stored.Grants = all
	return a
}

// WithOwner returns a with another owner, who gets the privileges of the former one.
func (a ACL) WithOwner(owner RoleID) ACL {
	from, to := access.RoleID(a.Owner()), access.RoleID(owner)
	if all := a.Stored.Grants; all != nil && from != to {
		others := all.With(from, 0).With(to, 0)
		a = a.WithGrants(append(access.Grants{}.With(to, all.Of(from)|all.Of(to)), others...))
	}
	a.Stored.Owner = to
	if owner == Superuser {
		a.Stored.Owner = 0
	}
	return a
}

// Mentions reports whether a role has privileges in a, or a part in its default privileges.
func (a ACL) Mentions(role RoleID) bool {
	id := access.RoleID(role)
	inDefault := func(d access.Default) bool { return d.Creator == id || d.Grants.Of(id) != 0 }
	return a.Stored.Grants.Of(id) != 0 || slices.ContainsFunc(a.Stored.Defaults, inDefault)
}

// Roles returns the owner and all roles that a Mentions, sorted.
func (a ACL) Roles() []RoleID {
	all, grants := []RoleID{a.Owner()}, slices.Clone(a.Stored.Grants)
	for _, d := range a.Stored.Defaults {
		all, grants = append(all, RoleID(d.Creator)), append(grants, d.Grants...)
	}
	for _, g := range grants {
		if g.Privileges != 0 {
			all = append(all, RoleID(g.To))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Without returns a with nothing that Mentions a role, except for what it has as the owner.
func (a ACL) Without(role RoleID) ACL {
	id := access.RoleID(role)
	if a.Stored.Grants.Of(id) != 0 && a.Owner() != role {
		a = a.WithGrants(a.Stored.Grants.With(id, 0))
	}
	for _, d := range a.Stored.Defaults {
		grants := d.Grants.With(id, 0)
		if d.Creator == id {
			grants = a.initialDefault(role, d.Class)
		}
		a = a.WithDefault(RoleID(d.Creator), d.Class, grants)
	}
	return a
}

// Default returns the default privileges that a schema or the database has for the objects of a
// class that a role makes. Those of a schema are added to those of the database.
func (a ACL) Default(creator RoleID, class access.Class) access.Grants {
	for _, d := range a.Stored.Defaults {
		if RoleID(d.Creator) == creator && d.Class == class {
			return d.Grants
		}
	}
	return a.initialDefault(creator, class)
}

func (a ACL) initialDefault(creator RoleID, class access.Class) access.Grants {
	if a.Name != DatabaseName {
		return nil
	}
	return InitialGrants(class, creator)
}

// WithDefault returns a with another result of Default.
func (a ACL) WithDefault(creator RoleID, class access.Class, grants access.Grants) ACL {
	var all []access.Default
	for _, d := range a.Stored.Defaults {
		if RoleID(d.Creator) != creator || d.Class != class {
			all = append(all, d)
		}
	}
	if !slices.Equal(grants, a.initialDefault(creator, class)) {
		all = append(all, access.Default{Creator: access.RoleID(creator), Class: class, Grants: grants})
	}
	a.Stored.Defaults = all
	return a
}

// NewACL returns that of an object that a role makes in a schema, which may be the zero value.
func NewACL(name string, creator RoleID, database, schema ACL) ACL {
	a, class := ACL{Name: name}.WithOwner(creator), ClassOf(name)
	grants := database.Default(creator, class)
	for _, g := range schema.Default(creator, class) {
		grants = grants.With(g.To, grants.Of(g.To)|g.Privileges)
	}
	if slices.Equal(grants, InitialGrants(class, creator)) {
		return a
	}
	return a.WithGrants(grants)
}

// Allows reports whether a role has one of some privileges on an object: as a superuser, as its
// owner, or by a grant to itself, to one of its groups or to PUBLIC.
func (r *Roles) Allows(role RoleID, anyOf access.Privilege, a ACL) bool {
	for _, g := range a.Grants() {
		if g.Privileges&anyOf != 0 && r.HasRightsOf(role, RoleID(g.To)) {
			return true
		}
	}
	var reading, writing access.Privilege
	switch ClassOf(a.Name) {
	case access.Table, access.Sequence:
		reading, writing = access.Select, access.Insert|access.Update|access.Delete
	case access.Schema:
		reading, writing = access.Usage, access.Usage
	}
	gives := func(other RoleID, p access.Privilege) bool { return p&anyOf != 0 && r.HasRightsOf(role, other) }
	onAllData := gives(ReadAllData, reading) || gives(WriteAllData, writing)
	return onAllData || gives(a.Owner(), access.Own) || r.IsSuper(role)
}
