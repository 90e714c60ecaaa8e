package catalog

import (
	"math/rand/v2"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
)

// RolesName is the stored name of the one object that has all roles. So one lock orders their
// changes, and one lookup shows whether any has changed.
var RolesName = names.Role.Of("roles")

// Roles are all roles at one time. They are immutable.
type Roles struct {
	stored storedRoles
	byID   map[RoleID]*Role
	byName map[string]*Role
}

type storedRoles struct {
	Version int64  // rises with each change
	LastID  RoleID // the greatest that was ever given
	Roles   []Role // the built-in roles are not stored
}

// NoRoles has only the built-in roles.
var NoRoles = newRoles(storedRoles{})

func newRoles(stored storedRoles) *Roles {
	r := &Roles{stored: stored, byID: map[RoleID]*Role{}, byName: map[string]*Role{}}
	for _, role := range r.All() {
		r.byID[role.ID], r.byName[role.Name] = &role, &role
	}
	return r
}

// Encode implements Definition.
func (r *Roles) Encode() (string, []column.Field) { return encode(r.stored) }

// DecodeRoles undoes Encode. For other texts, such as "", it returns NoRoles.
func DecodeRoles(text string) *Roles {
	if stored, ok := decode[storedRoles](text); ok {
		return newRoles(stored)
	}
	return NoRoles
}

// Version is greater for the result of With or Without than for r.
func (r *Roles) Version() int64 { return r.stored.Version }

// Any reports whether there is a role that is not built in.
func (r *Roles) Any() bool { return len(r.stored.Roles) > 0 }

// All returns a new list of all roles, the built-in ones first.
func (r *Roles) All() []Role { return slices.Concat(builtInRoles, r.stored.Roles) }

// ByID returns the role with an id.
func (r *Roles) ByID(id RoleID) (_ Role, ok bool) { return found(r.byID[id]) }

// ByName returns the role with exactly this name.
func (r *Roles) ByName(name string) (_ Role, ok bool) { return found(r.byName[name]) }

func found(role *Role) (Role, bool) {
	if role == nil {
		return Role{}, false
	}
	return *role, true
}

// IsSuper reports whether a role is a superuser. Members do not inherit that.
func (r *Roles) IsSuper(id RoleID) bool { return r.byID[id] != nil && r.byID[id].Super }

// HasRightsOf reports whether what other owns or was granted counts for a role. It always does for
// a superuser, and if other is Public.
func (r *Roles) HasRightsOf(id, other RoleID) bool {
	return other == Public || r.IsSuper(id) || slices.Contains(r.groups(id, true), other)
}

// IsMember reports whether a role may become other by SET ROLE.
func (r *Roles) IsMember(id, other RoleID) bool { return r.IsSuper(id) || r.BelongsTo(id, other) }

// BelongsTo reports whether a role is other, or a direct or indirect member of it.
func (r *Roles) BelongsTo(id, other RoleID) bool { return slices.Contains(r.groups(id, false), other) }

// IsAdmin reports whether a role is a superuser, or has other WITH ADMIN OPTION.
func (r *Roles) IsAdmin(id, other RoleID) bool {
	allows := func(m Membership) bool { return m.Of == other && m.Admin }
	isAdmin := func(group RoleID) bool { return slices.ContainsFunc(r.byID[group].MemberOf, allows) }
	return r.IsSuper(id) || slices.ContainsFunc(r.groups(id, false), isAdmin)
}

// groups returns a role and all to which it belongs, or only those whose rights it has inherited.
func (r *Roles) groups(id RoleID, inherited bool) (all []RoleID) {
	if r.byID[id] != nil {
		all = append(all, id)
	}
	for i := 0; i < len(all); i++ {
		role := r.byID[all[i]]
		if inherited && role.NoInherit {
			continue
		}
		for _, m := range role.MemberOf {
			if r.byID[m.Of] != nil && !slices.Contains(all, m.Of) {
				all = append(all, m.Of)
			}
		}
	}
	return all
}

// NextID returns the id for a new role. The first is random, so that a grant that comes from the
// backup of another cluster is unlikely to mean a role of this one.
func (r *Roles) NextID() RoleID {
	if r.stored.LastID == 0 {
		return firstRoleID + rand.N[RoleID](1<<30)
	}
	return r.stored.LastID + 1
}

// With returns r with a role that is not built in, in place of any that has its id.
func (r *Roles) With(role Role) *Roles {
	next := r.next()
	next.LastID = max(next.LastID, role.ID)
	if i := slices.IndexFunc(next.Roles, func(old Role) bool { return old.ID == role.ID }); i >= 0 {
		next.Roles[i] = role
	} else {
		next.Roles = append(next.Roles, role)
	}
	return newRoles(next)
}

// Without returns r without a role, and without the memberships in it.
func (r *Roles) Without(id RoleID) *Roles {
	next := r.next()
	next.Roles = slices.DeleteFunc(next.Roles, func(role Role) bool { return role.ID == id })
	for i, role := range next.Roles {
		next.Roles[i] = role.Leaving(id)
	}
	return newRoles(next)
}

// Merged returns r with the roles of a backup, but not their memberships: see RoleMatch. Roles are
// matched by name. One that exists stays as it is, unless replace is set.
func (r *Roles) Merged(backup *Roles, replace bool) *Roles {
	for _, role := range backup.stored.Roles {
		present, exists := r.ByName(role.Name)
		if !exists {
			present.ID = r.NextID()
		} else if !replace {
			continue
		}
		role.ID, role.MemberOf = present.ID, present.MemberOf
		r = r.With(role)
	}
	return r
}

// Outline returns r with only the ids, the names, the memberships and NoInherit.
func (r *Roles) Outline() *Roles {
	outline := storedRoles{LastID: r.stored.LastID}
	for _, role := range r.stored.Roles {
		role = Role{ID: role.ID, Name: role.Name, MemberOf: role.MemberOf, NoInherit: role.NoInherit}
		outline.Roles = append(outline.Roles, role)
	}
	return newRoles(outline)
}

// next returns a copy of the stored form, for the next version.
func (r *Roles) next() storedRoles {
	next := r.stored
	next.Version++
	next.Roles = slices.Clone(next.Roles)
	return next
}
