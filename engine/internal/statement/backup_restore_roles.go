package statement

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/names"
)

// keepOnlyRoles notes the rights of all objects of x, and then removes all but the roles.
func (r *restorer) keepOnlyRoles(x *backup.Index) {
	if !slices.ContainsFunc(x.Objects, func(o backup.Object) bool { return o.Name == catalog.PublicSchema }) {
		r.savedACLs = []catalog.ACL{{Name: catalog.PublicSchema}}
	}
	for _, o := range x.Objects {
		r.savedACLs = append(r.savedACLs, catalog.ACL{Name: o.Name, Stored: o.Schema.Rights})
	}
	x.Objects = slices.DeleteFunc(x.Objects, func(o backup.Object) bool { return o.Name != catalog.RolesName })
}

// restoredRoles returns those that the statement names, or that WITH GRANTS needs and are missing.
func (r *restorer) restoredRoles() *catalog.Roles {
	match := catalog.RoleMatch{Saved: r.roles, Present: r.s.core.Roles(r.s.ctx)}
	var wanted []string
	switch {
	case r.st.All:
		return r.roles
	case r.st.Of == names.Role:
		for _, ref := range r.st.Names {
			wanted = append(wanted, ref.Name)
		}
	case r.st.WithGrants:
		for _, o := range r.objects {
			if r.coversRightsOf(o, r.s.now().Has(o.Name)) {
				wanted = append(wanted, match.Missing(catalog.ACL{Name: o.Name, Stored: o.Schema.Rights})...)
			}
		}
	}
	return selectRoles(match.Saved, match.Present, wanted)
}

// selectRoles reduces the saved roles to those with some names, and their missing groups.
func selectRoles(saved, present *catalog.Roles, wanted []string) *catalog.Roles {
	selected := catalog.NoRoles
	var add func(catalog.Role)
	add = func(role catalog.Role) {
		if _, has := selected.ByID(role.ID); has {
			return
		}
		selected = selected.With(role)
		for _, m := range role.MemberOf {
			group, found := saved.ByID(m.Of)
			if _, exists := present.ByName(group.Name); found && !exists {
				add(group)
			}
		}
	}
	for _, name := range wanted {
		if role, found := saved.ByName(name); found {
			add(role)
		}
	}
	return selected
}

// storeRightsOfRoles gives the roles of a RESTORE ROLE their saved rights on the present objects.
// Without WITH GRANTS it names the differences.
func (r *restorer) storeRightsOfRoles(match catalog.RoleMatch, restored *catalog.Roles) error {
	same := catalog.RoleMatch{Saved: match.Present, Present: match.Present}
	for _, saved := range r.savedACLs {
		if saved.Name != catalog.PublicSchema && !r.s.now().Has(saved.Name) {
			continue
		}
		err := r.s.editACL(saved.Name, func(own catalog.ACL) (catalog.ACL, error) {
			wanted := match.WithRightsOf(restored, saved, own)
			if r.st.WithGrants {
				return wanted, nil
			}
			r.warnOfDifferences(same, wanted, own, withGrantsAdvice)
			return own, nil
		})
		if errors.Is(err, cluster.ErrCorrupt) {
			Warn(r.s.ctx, "the rights of "+saved.String()+" are not restored: "+err.Error())
		} else if err != nil {
			return err
		}
	}
	return nil
}
