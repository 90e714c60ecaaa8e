package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/tables/access"
)

// RoleMatch relates the roles of a backup to the present ones by their names, because an id in a
// backup may be that of somebody else here.
type RoleMatch struct{ Saved, Present *Roles }

// presentID returns the id that a role of the backup has now.
func (m RoleMatch) presentID(saved RoleID) (_ RoleID, exists bool) {
	role, _ := m.Saved.ByID(saved)
	role, exists = m.Present.ByName(role.Name)
	return role.ID, exists || saved == Public
}

// roles returns all that a mentions, perhaps repeatedly.
func (a ACL) roles() []RoleID {
	all, grants := []RoleID{a.Owner()}, slices.Clone(a.Stored.Grants)
	for _, d := range a.Stored.Defaults {
		all, grants = append(all, RoleID(d.Creator)), append(grants, d.Grants...)
	}
	for _, g := range grants {
		all = append(all, RoleID(g.To))
	}
	return all
}

// LacksNames reports whether saved rights are those of roles, although the backup has none.
func (m RoleMatch) LacksNames(saved ACL) bool {
	return !m.Saved.Any() && slices.ContainsFunc(saved.roles(), func(id RoleID) bool { return !id.IsBuiltIn() })
}

// Missing returns the names of the roles in saved rights that do not exist now.
func (m RoleMatch) Missing(saved ACL) (all []string) {
	for _, id := range saved.roles() {
		role, isNamed := m.Saved.ByID(id)
		if _, exists := m.presentID(id); isNamed && !exists {
			all = append(all, role.Name)
		}
	}
	return all
}

// ACL returns saved rights with the present ids, and without the missing roles. If the owner is one
// of these, heir takes its place.
func (m RoleMatch) ACL(saved ACL, heir RoleID) ACL {
	owner, hasOwner := m.presentID(saved.Owner())
	acl := ACL{Name: saved.Name}.WithOwner(cmp.Or(owner, heir))
	if saved.Stored.Grants != nil {
		grants, to := m.grants(saved.Stored.Grants), access.RoleID(heir)
		if !hasOwner {
			grants = grants.With(to, grants.Of(to)|saved.Stored.Grants.Of(saved.Stored.Owner))
		}
		acl = acl.WithGrants(grants)
	}
	for _, d := range saved.Stored.Defaults {
		if creator, exists := m.presentID(RoleID(d.Creator)); exists {
			acl = acl.WithDefault(creator, d.Class, m.grants(d.Grants))
		}
	}
	return acl
}

// WithRightsOf returns present, in which some restored roles own and may do what they did in saved.
func (m RoleMatch) WithRightsOf(restored *Roles, saved, present ACL) ACL {
	saved = m.ACL(saved, present.Owner())
	var ids []RoleID
	for _, role := range restored.stored.Roles {
		if id, exists := m.presentID(role.ID); exists {
			ids = append(ids, id)
		}
	}
	merged := func(was, is access.Grants) access.Grants {
		for _, id := range ids {
			if to := access.RoleID(id); was.Of(to) != is.Of(to) {
				is = is.With(to, was.Of(to))
			}
		}
		return is
	}
	if slices.Contains(ids, saved.Owner()) || slices.Contains(ids, present.Owner()) {
		present = present.WithOwner(saved.Owner())
	}
	if grants := merged(saved.Grants(), present.Grants()); !slices.Equal(grants, present.Grants()) {
		present = present.WithGrants(grants)
	}
	for _, d := range slices.Concat(saved.Stored.Defaults, present.Stored.Defaults) {
		creator := RoleID(d.Creator)
		wanted, is := saved.Default(creator, d.Class), present.Default(creator, d.Class)
		if !slices.Contains(ids, creator) {
			wanted = merged(wanted, is)
		}
		if !slices.Equal(wanted, is) {
			present = present.WithDefault(creator, d.Class, wanted)
		}
	}
	return present
}

func (m RoleMatch) grants(saved access.Grants) (all access.Grants) {
	for _, g := range saved {
		if id, exists := m.presentID(RoleID(g.To)); exists {
			all = append(all, access.Grant{To: access.RoleID(id), Privileges: g.Privileges})
		}
	}
	return all
}

// Differences returns a phrase such as `"bo" lacks SELECT` for each difference of present to saved.
func (m RoleMatch) Differences(saved, present ACL) (all []string) {
	if was, is := m.Saved.quoted(saved.Owner()), m.Present.quoted(present.Owner()); was != is {
		const dropped = "a dropped role"
		all = append(all, "the owner is "+cmp.Or(is, dropped)+", not "+cmp.Or(was, dropped))
	}
	all = append(all, privilegeDifferences(m.Saved.byGrantee(saved.Grants(), saved.Owner()),
		m.Present.byGrantee(present.Grants(), present.Owner()), "")...)
	var defaults []string
	compare := func(creator string, class access.Class) {
		was, is := m.Saved.defaultsOf(saved, creator, class), m.Present.defaultsOf(present, creator, class)
		defaults = append(defaults, privilegeDifferences(was, is, fmt.Sprintf(" on new %ss of %q", class, creator))...)
	}
	m.Saved.eachDefault(saved, compare)
	m.Present.eachDefault(present, compare)
	slices.Sort(defaults)
	return append(all, slices.Compact(defaults)...)
}

// quoted returns the name of a role for a message, or "" if there is no such role.
func (r *Roles) quoted(id RoleID) string {
	if role, exists := r.ByID(id); exists {
		return fmt.Sprintf("%q", role.Name)
	} else if id == Public {
		return "PUBLIC"
	}
	return ""
}

// byGrantee returns grants by the names of their roles. The owner's follow the ownership, so they
// are under no name of a role.
func (r *Roles) byGrantee(grants access.Grants, owner RoleID) map[string]access.Privilege {
	all := map[string]access.Privilege{}
	for _, g := range grants {
		if RoleID(g.To) == owner {
			all["the owner"] = g.Privileges
		} else if name := r.quoted(RoleID(g.To)); name != "" {
			all[name] = g.Privileges
		}
	}
	return all
}

func (r *Roles) eachDefault(a ACL, f func(creator string, class access.Class)) {
	for _, d := range a.Stored.Defaults {
		if creator, exists := r.ByID(RoleID(d.Creator)); exists {
			f(creator.Name, d.Class)
		}
	}
}

// defaultsOf is byGrantee for default privileges. A missing creator has those of a new role.
func (r *Roles) defaultsOf(a ACL, creator string, class access.Class) map[string]access.Privilege {
	role, _ := r.ByName(creator)
	id := cmp.Or(role.ID, r.NextID())
	return r.byGrantee(a.Default(id, class), id)
}

func privilegeDifferences(saved, present map[string]access.Privilege, suffix string) (all []string) {
	add := func(verb string, more, fewer map[string]access.Privilege) {
		for _, role := range slices.Sorted(maps.Keys(more)) {
			if words := (more[role] &^ fewer[role]).Names(); words != nil {
				all = append(all, role+verb+strings.Join(words, ", ")+suffix)
			}
		}
	}
	add(" has gained ", present, saved)
	add(" lacks ", saved, present)
	return all
}
