package statement

import (
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// ownRoles returns the ids of some roles, of which the current role must be a member.
func (s *statement) ownRoles(specs ...syntax.RoleSpec) (all []catalog.RoleID, _ error) {
	for _, spec := range specs {
		role, err := s.roleOf(spec)
		if err != nil {
			return nil, err
		} else if !s.core.Roles(s.ctx).IsMember(s.session.CurrentRole(s.ctx), role.ID) {
			return nil, access.Deniedf("must be member of role %q", role.Name)
		}
		all = append(all, role.ID)
	}
	return all, nil
}

// alterOwner runs ALTER … OWNER TO. The sequences of a table follow it. The schema public follows
// the database while they have the same owner.
func (s *statement) alterOwner(st *syntax.SetOwner) (*Result, error) {
	name, err := s.objectOfClass(st.Class, st.Name)
	switch {
	case err == errOfIdentity:
		return done("nothing to do: %v", err), nil
	case errors.Is(err, cluster.ErrNoTable) && st.IfExists:
		return done("there was no %s", st.Name.Name), nil
	case err != nil:
		return nil, err
	}
	to, err := s.ownRoles(st.To)
	if err != nil {
		return nil, err
	}
	var objects []string
	if name == catalog.DatabaseName {
		database, _ := s.core.aclOf(s.ctx, name) // giveAway reports errors
		if public, _ := s.core.aclOf(s.ctx, catalog.PublicSchema); public.Owner() == database.Owner() {
			objects = append(objects, public.Name)
		}
	}
	for _, owned := range s.ownedSequences(name) {
		objects = append(objects, owned.Object)
	}
	return orError(done("%s: owner changed", st.Name.Name), s.giveAway(append(objects, name), to[0]))
}

// giveAway gives some objects another owner. Unless a superuser does so, the new owner must be
// able to create them.
func (s *statement) giveAway(objects []string, to catalog.RoleID) (err error) {
	edit := func(acl catalog.ACL) (catalog.ACL, error) {
		err := s.allow(access.Own, acl.Name)
		switch {
		case err != nil || acl.Owner() == to || !s.session.isLimited(s.ctx):
		case names.Schema.Has(acl.Name) || acl.Name == catalog.DatabaseName:
			err = s.allow(access.Create, catalog.DatabaseName)
		default:
			err = s.core.allow(s.ctx, s.now(), to, access.Create, markerOf(acl.Name))
		}
		return acl.WithOwner(to), err
	}
	for i := 0; i < len(objects) && err == nil; i++ {
		err = s.editACL(objects[i], edit)
	}
	return err
}

// holdings returns the objects that some roles own, and those that mention them in their grants.
func (s *statement) holdings(roles ...catalog.RoleID) (owned, mentioning []string, _ error) {
	if slices.Contains(roles, catalog.Superuser) {
		return nil, nil, sqlstate.New(sqlstate.DependentObjectsStillExist,
			"the built-in superuser gives up its objects only one by one")
	}
	for _, name := range s.now().Tables() {
		acl, err := s.core.aclOf(s.ctx, name)
		if errors.Is(err, cluster.ErrNoTable) || errors.Is(err, cluster.ErrCorrupt) {
			continue
		} else if err != nil {
			return nil, nil, err
		}
		if slices.Contains(roles, acl.Owner()) {
			owned = append(owned, name)
		}
		if slices.ContainsFunc(roles, acl.Mentions) {
			mentioning = append(mentioning, name)
		}
	}
	return owned, mentioning, nil
}

// checkRoleUnused returns an error if a role owns an object, or has privileges on one.
func (s *statement) checkRoleUnused(role catalog.Role) error {
	owned, mentioning, err := s.holdings(role.ID)
	objects, how := owned, "owns"
	if owned == nil {
		objects, how = mentioning, "has privileges or default privileges in"
	}
	if objects == nil {
		return err
	}
	why := fmt.Sprintf("role %q cannot be dropped: it %s %s", role.Name, how, catalog.ACL{Name: objects[0]})
	if len(objects) > 1 {
		why += fmt.Sprintf(" and %d more", len(objects)-1)
	}
	hint := fmt.Sprintf("REASSIGN OWNED BY %s TO another role keeps its objects, and DROP OWNED BY %[1]s removes the rest",
		syntax.Name(role.Name))
	return syntax.NewCodedError(sqlstate.DependentObjectsStillExist, s.text, -1, why, hint, nil)
}

func (s *statement) reassignOwned(st *syntax.ReassignOwned) error {
	roles, err := s.ownRoles(append([]syntax.RoleSpec{st.To}, st.By...)...)
	if err != nil {
		return err
	}
	owned, _, err := s.holdings(roles[1:]...)
	if err != nil {
		return err
	}
	if s.session.isLimited(s.ctx) { // the new owner needs the schemas for the rest
		isMember := func(name string) bool { return !names.Schema.Has(name) }
		owned = append(slices.DeleteFunc(slices.Clone(owned), isMember), owned...)
	}
	return s.giveAway(owned, roles[0])
}

// dropOwned revokes all privileges of some roles, and drops their objects. The database and public
// stay.
func (s *statement) dropOwned(st *syntax.DropOwned) (*Result, error) {
	roles, err := s.ownRoles(st.By...)
	if err != nil {
		return nil, err
	}
	owned, mentioning, err := s.holdings(roles...)
	revoke := func(acl catalog.ACL) (catalog.ACL, error) {
		if s.allow(access.Own, acl.Name) != nil {
			Warn(s.ctx, onlyOwner(acl))
			return acl, nil
		}
		for _, role := range roles {
			acl = acl.Without(role)
		}
		return acl, nil
	}
	for i := 0; i < len(mentioning) && err == nil; i++ {
		err = s.editACL(mentioning[i], revoke)
	}
	stays := func(name string) bool { return name == catalog.DatabaseName || name == catalog.PublicSchema }
	if owned = slices.DeleteFunc(owned, stays); err != nil || len(owned) == 0 {
		return orError(done("privileges changed"), err)
	}
	return s.dropAll(owned, &syntax.Drop{Cascade: st.Cascade}, st.By[0].Ref)
}

// dropAll drops objects of any kinds with the options of st. Errors refer to at.
func (s *statement) dropAll(objects []string, st *syntax.Drop, at syntax.Ref) (*Result, error) {
	p := &dropPlan{objects: map[string]syntax.Ref{}, named: map[string]bool{}, seen: map[string]dependents{}}
	for _, name := range objects {
		p.objects[name], p.named[name] = at, true
		if err := s.allowReplace(name); err != nil {
			return nil, err
		}
	}
	if err := s.planDependents(st, p); err != nil {
		return nil, err
	}
	return s.dropInTurn(st, p)
}
