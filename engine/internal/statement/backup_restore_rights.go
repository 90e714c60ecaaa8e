package statement

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A RESTORE first decides which rights each object and role gets. Then it compares these with the
// backup, and warns of all that differs, whatever the cause.

const withGrantsAdvice = " (RESTORE … WITH GRANTS restores these)"

// storeWithRights stores the roles, and all other objects with their owners and grants.
func (r *restorer) storeWithRights(tx *cluster.Tx) error {
	existed, hasAllRoles := r.s.now().Has, r.st.All && r.has[catalog.RolesName]
	restored := r.restoredRoles()
	match, err := r.storeRoles(restored)
	if err != nil {
		return err
	}
	for _, o := range r.objects {
		acl, err := r.ownACL(o.Name, existed(o.Name))
		if err == nil && r.coversRightsOf(o, existed(o.Name)) {
			byDefault := hasAllRoles && (r.st.Replace || !existed(o.Name))
			acl, err = r.restoredACL(match, o.Schema.Rights, acl, byDefault)
		}
		if err != nil {
			return err
		} else if err := r.store(tx, o); err != nil {
			return err
		} else if err := r.s.editACL(o.Name, func(catalog.ACL) (catalog.ACL, error) { return acl, nil }); err != nil {
			return err
		}
	}
	if r.st.Of == names.Role {
		return r.storeRightsOfRoles(match, restored)
	}
	public := backup.Object{Object: catalog.Object{Name: catalog.PublicSchema}}
	if r.has[public.Name] || !r.coversRightsOf(restoredObject{Object: public, original: public}, true) {
		return nil
	}
	// The backup has no object for public if that had its initial rights.
	return r.s.editACL(public.Name, func(own catalog.ACL) (catalog.ACL, error) {
		return r.restoredACL(match, access.Rights{}, own, false)
	})
}

// coversRightsOf reports whether the statement is about the rights of o. It is not about those of
// a present object that the restored ones only need, such as their schema.
func (r *restorer) coversRightsOf(o restoredObject, existed bool) bool {
	switch {
	case r.st.All, o.Name == catalog.DatabaseName:
		return r.st.All
	case !existed, r.isNamed(o):
		return true
	}
	q, _ := catalog.DecodeSequence(o.Text)
	return names.Sequence.Has(o.Name) && r.has[q.Table]
}

// ownACL returns the rights that CREATE OR REPLACE would give an object.
func (r *restorer) ownACL(name string, existed bool) (acl catalog.ACL, err error) {
	acl.Name = name
	if creator := access.CreatorOf(r.s.ctx); creator != nil {
		acl.Stored, err = creator(r.s.ctx, name, existed || name == catalog.PublicSchema)
	}
	return acl, err
}

// restoredACL returns the rights of the backup if the statement asks for them or gives them by
// default, and else own. It warns of each difference between the result and the backup.
func (r *restorer) restoredACL(
	match catalog.RoleMatch, rights access.Rights, own catalog.ACL, byDefault bool,
) (catalog.ACL, error) {
	saved, advice := catalog.ACL{Name: own.Name, Stored: rights}, withGrantsAdvice
	if match.LacksNames(saved) && !byDefault {
		return own, r.reportUnnamedRights(saved, own)
	}
	if r.st.WithGrants || byDefault {
		own, advice = match.ACL(saved, own.Owner()), ""
	}
	r.warnOfDifferences(match, saved, own, advice)
	return own, nil
}

func (r *restorer) warnOfDifferences(match catalog.RoleMatch, saved, own catalog.ACL, advice string) {
	if all := strings.Join(match.Differences(saved, own), "; "); all != "" {
		Warn(r.s.ctx, fmt.Sprintf("the rights of %s differ from the backup: %s%s", own, all, advice))
	}
}

// reportUnnamedRights is for saved rights whose roles are known only by their ids.
func (r *restorer) reportUnnamedRights(saved, own catalog.ACL) error {
	const why = "a read token has made the backup, or an older client sends it"
	if r.st.WithGrants {
		return r.refuse(sqlstate.ObjectNotInPrerequisiteState, why, "the roles with rights on %s are unknown", own)
	} else if !reflect.DeepEqual(saved, own) {
		Warn(r.s.ctx, fmt.Sprintf("the rights of %s differ from those in the backup, whose roles are unknown (%s): "+
			"check them with SHOW GRANTS", own, why))
	}
	return nil
}

// rolesOf returns the roles of a backup, or their outline, which a client sends beside it.
func (s *statement) rolesOf(from *backup.Reader) *catalog.Roles {
	if i := slices.IndexFunc(from.Objects, func(o backup.Object) bool { return o.Name == catalog.RolesName }); i >= 0 {
		return catalog.DecodeRoles(from.Objects[i].Text)
	} else if client := s.session.Client; client != nil {
		return catalog.DecodeRoles(client.BackupRoles)
	}
	return catalog.DecodeRoles(from.Roles)
}

// storeRoles stores some roles of the backup. It returns all of the backup, and all that exist
// afterwards.
func (r *restorer) storeRoles(restored *catalog.Roles) (match catalog.RoleMatch, err error) {
	match = catalog.RoleMatch{Saved: r.roles, Present: r.s.core.Roles(r.s.ctx)}
	isOutline := !r.has[catalog.RolesName]
	if isOutline && !restored.Any() {
		return match, nil
	} else if isOutline {
		Warn(r.s.ctx, "these missing roles were created without LOGIN (RESTORE ROLE … REPLACE restores them in full): "+
			strings.Join(createdRoles(restored), ", "))
	}
	err = r.s.changeRoles(func(before *catalog.Roles) (*catalog.Roles, error) {
		stays := func(d catalog.MembershipDifference) bool {
			_, existed := before.ByName(d.Member)
			_, isRestored := restored.ByName(d.Member)
			isReplaced := isRestored && r.st.Replace
			return existed && !isReplaced && !r.st.WithGrants
		}
		match.Present = before.Merged(restored, r.st.Replace && !isOutline)
		match.Present = match.WithMemberships(slices.DeleteFunc(match.Memberships(restored), stays))
		r.warnOfLogins(before, match.Present)
		r.warnOfRoles(match, restored)
		return match.Present, nil
	})
	return match, err
}

// warnOfRoles names the memberships and the powers of the restored roles that are not as saved.
func (r *restorer) warnOfRoles(match catalog.RoleMatch, restored *catalog.Roles) {
	var all []string
	for _, d := range match.Memberships(restored) {
		all = append(all, d.String())
	}
	advice := withGrantsAdvice
	if r.st.WithGrants {
		advice = " (a role is missing, or would be a member of itself)"
	}
	if all != nil {
		Warn(r.s.ctx, "memberships differ from the backup: "+strings.Join(all, "; ")+advice)
	}
	for _, was := range restored.All() {
		is, _ := match.Present.ByName(was.Name)
		if changed := changedPowers(was, is); changed != nil {
			Warn(r.s.ctx, fmt.Sprintf("role %q differs from the backup in %s (REPLACE resets it, with its password)",
				was.Name, strings.Join(changed, ", ")))
		}
	}
}

func changedPowers(a, b catalog.Role) (all []string) {
	for word, differs := range map[string]bool{
		"CREATEROLE": a.CreateRole != b.CreateRole, "INHERIT": a.NoInherit != b.NoInherit,
		"LOGIN": a.Login != b.Login, "SUPERUSER": a.Super != b.Super,
	} {
		if differs {
			all = append(all, word)
		}
	}
	slices.Sort(all)
	return all
}

// warnOfLogins names the users who may have been locked out since the backup, and no longer are.
func (r *restorer) warnOfLogins(before, after *catalog.Roles) {
	var users []string
	for _, role := range after.All() {
		was, _ := before.ByName(role.Name)
		if role.Login && (!was.Login || was.Verifier != role.Verifier) {
			users = append(users, role.Name)
		}
	}
	if users != nil && before.Version() > 0 {
		Warn(r.s.ctx,
			"these users now log in with their passwords from the backup: "+strings.Join(users, ", "))
	}
}
