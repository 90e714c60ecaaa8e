package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/access"
)

// The id of a role in a backup may be that of somebody else here. So the rights in a backup count
// only together with its roles, which are matched by name. RESTORE TABLE has none of these.

// storeRoles adds the roles of the backup. It returns their ids by those in the backup, or nil if
// that has none.
func (r *restorer) storeRoles() (ids map[catalog.RoleID]catalog.RoleID, err error) {
	i := slices.IndexFunc(r.objects, func(o restoredObject) bool { return o.Name == catalog.RolesName })
	if i < 0 {
		return nil, nil
	}
	saved := catalog.DecodeRoles(r.objects[i].Text)
	err = r.s.changeRoles(func(present *catalog.Roles) (merged *catalog.Roles, _ error) {
		merged, ids = present.Merged(saved, r.st.Replace)
		r.warnOfLogins(present, merged)
		return merged, nil
	})
	return ids, err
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

// storeWithRights stores the roles, and all other objects with their owners and grants.
func (r *restorer) storeWithRights(tx *cluster.Tx) error {
	existed := r.s.now().Has
	ids, err := r.storeRoles()
	if err != nil {
		return err
	}
	for _, o := range r.objects {
		rights, err := r.rightsOf(o, existed(o.Name), ids)
		if err != nil {
			return err
		} else if err := r.store(tx, o); err != nil {
			return err
		}
		set := func(catalog.ACL) (catalog.ACL, error) { return catalog.ACL{Name: o.Name, Stored: rights}, nil }
		if err := r.s.editACL(o.Name, set); err != nil {
			return err
		}
	}
	return nil
}

// rightsOf returns those of the backup, or else those that CREATE OR REPLACE would give.
func (r *restorer) rightsOf(
	o restoredObject, existed bool, ids map[catalog.RoleID]catalog.RoleID,
) (access.Rights, error) {
	if ids != nil && (r.st.Replace || !existed) {
		return withRoleIDs(o.Schema.Rights, ids), nil
	} else if creator := access.CreatorOf(r.s.ctx); creator != nil {
		return creator(r.s.ctx, o.Name, existed || o.Name == catalog.PublicSchema)
	}
	return access.Rights{}, nil
}

// withRoleIDs returns rights with other ids for their roles. Roles without one lose their rights.
func withRoleIDs(saved access.Rights, ids map[catalog.RoleID]catalog.RoleID) access.Rights {
	mapGrants := func(all access.Grants) (mapped access.Grants) {
		for _, g := range all {
			if id, ok := ids[catalog.RoleID(g.To)]; ok {
				mapped = append(mapped, access.Grant{To: access.RoleID(id), Privileges: g.Privileges})
			}
		}
		return mapped
	}
	acl := catalog.ACL{Stored: access.Rights{Owner: access.RoleID(ids[catalog.RoleID(saved.Owner)])}}
	if saved.Grants != nil {
		acl = acl.WithGrants(mapGrants(saved.Grants))
	}
	for _, d := range saved.Defaults {
		if id, ok := ids[catalog.RoleID(d.Creator)]; ok {
			d.Creator, d.Grants = access.RoleID(id), mapGrants(d.Grants)
			acl.Stored.Defaults = append(acl.Stored.Defaults, d)
		}
	}
	return acl.Stored
}
