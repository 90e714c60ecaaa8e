package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// MembershipDifference is a direct membership that is not as in a backup.
type MembershipDifference struct {
	Member, Group  string
	Saved, Present *Membership // either may be nil; Saved has the ids of the backup
}

// String describes d, for a warning.
func (d MembershipDifference) String() string {
	verb := "lacks the ADMIN OPTION for"
	switch {
	case d.Present == nil:
		verb = "is no member of"
	case d.Saved == nil:
		verb = "is a member of"
	case d.Present.Admin:
		verb = "has the ADMIN OPTION for"
	}
	return fmt.Sprintf("%q %s %q", d.Member, verb, d.Group)
}

// Memberships returns the differences for the members that the backup has, where the member or the
// group is one of some restored roles. Built-in groups do not count as restored.
func (m RoleMatch) Memberships(restored *Roles) (all []MembershipDifference) {
	isRestored := func(name string) bool {
		role, _ := restored.ByName(name)
		return !role.ID.IsBuiltIn()
	}
	for _, saved := range m.Saved.stored.Roles {
		was, is := m.Saved.groupsByName(saved.Name), m.Present.groupsByName(saved.Name)
		both := maps.Clone(was)
		maps.Copy(both, is)
		for _, group := range slices.Sorted(maps.Keys(both)) {
			d := MembershipDifference{saved.Name, group, was[group], is[group]}
			differs := d.Saved == nil || d.Present == nil || d.Saved.Admin != d.Present.Admin
			if differs && (isRestored(d.Member) || isRestored(group)) {
				all = append(all, d)
			}
		}
	}
	return all
}

func (r *Roles) groupsByName(member string) map[string]*Membership {
	all := map[string]*Membership{}
	role, _ := r.ByName(member)
	for _, m := range role.MemberOf {
		if group, exists := r.ByID(m.Of); exists {
			all[group.Name] = &m
		}
	}
	return all
}

// WithMemberships returns the present roles without some differences. It skips those of missing
// roles, and those that would make a role a member of itself.
func (m RoleMatch) WithMemberships(differences []MembershipDifference) *Roles {
	roles := m.Present
	for _, d := range differences { // roles leave first, since a group may have joined its member
		if d.Saved == nil {
			member, _ := roles.ByName(d.Member)
			roles = roles.With(member.Leaving(d.Present.Of))
		}
	}
	for _, d := range differences {
		member, hasMember := roles.ByName(d.Member)
		group, hasGroup := roles.ByName(d.Group)
		canJoin := hasMember && hasGroup && !roles.BelongsTo(group.ID, member.ID)
		if d.Saved != nil && canJoin {
			grantor, _ := m.presentID(d.Saved.Grantor)
			joined := Membership{Of: group.ID, Grantor: cmp.Or(grantor, Superuser), Admin: d.Saved.Admin}
			roles = roles.With(member.Joining(joined))
		}
	}
	return roles
}
