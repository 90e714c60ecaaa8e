package statement

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// changeRoles replaces all roles by what change makes of the latest ones. It holds their lock until
// the transaction ends, and may call change again after a conflict.
func (s *statement) changeRoles(change func(*catalog.Roles) (*catalog.Roles, error)) error {
	_, err := s.transact(syntax.Ref{Pos: -1}, func(tx *cluster.Tx) (*Result, error) {
		if err := tx.Lock(s.ctx, catalog.RolesName); err != nil {
			return nil, err
		}
		old := s.core.txRoles.of(s.now())
		next, err := change(old)
		if err == nil && next != old {
			err = s.core.define(s.ctx, catalog.RolesName, next, true)
		}
		return orError(new(Result), err)
	})
	return err
}

// roleEdit is the roles while a statement changes them. The rules are those of PostgreSQL 15.
type roleEdit struct {
	*catalog.Roles
	s        *statement
	by       catalog.Role // the current one, as it was before the statement
	warnings []string
}

// rolesLockTime is how long an ordinary user may hold the lock of the roles. Nobody can lock that
// user out meanwhile.
const rolesLockTime = 10 * time.Second

var errHeldRoles = MustRollBack("the transaction has ended: "+
	"it must commit a change of roles, or of privileges for the whole database, within 10 seconds", ErrTxDone)

// limitRolesLock applies rolesLockTime to the transaction of s, in which a role has taken the lock.
func (s *statement) limitRolesLock(by catalog.Role) {
	if !by.Super && !by.CreateRole && s.session.Tx.Open() {
		s.session.Tx.abortAfter(rolesLockTime, errHeldRoles)
	}
}

// editRoles runs a statement about roles.
func (s *statement) editRoles(edit func(*roleEdit) error) error {
	var e *roleEdit
	change := func(roles *catalog.Roles) (*catalog.Roles, error) {
		e = &roleEdit{Roles: roles, s: s}
		e.by, _ = roles.ByID(s.session.CurrentRole(s.ctx))
		err := edit(e)
		return e.Roles, err
	}
	if _, err := change(s.core.Roles(s.ctx)); errors.Is(err, access.ErrDenied) { // refuse before taking the lock
		return err
	}
	err := s.changeRoles(change)
	s.limitRolesLock(e.by)
	Warn(s.ctx, e.warnings...)
	return err
}

// roleOf returns the role that a statement names.
func (s *statement) roleOf(spec syntax.RoleSpec) (catalog.Role, error) {
	return s.roleIn(s.core.Roles(s.ctx), spec)
}

func (s *statement) roleIn(roles *catalog.Roles, spec syntax.RoleSpec) (catalog.Role, error) {
	role, ok := s.session.findRole(roles, spec.Name)
	if spec.Keyword && spec.Name == "session_user" {
		role, ok = roles.ByID(s.session.sessionRole(s.ctx))
	} else if spec.Keyword {
		role, ok = roles.ByID(s.session.CurrentRole(s.ctx))
	}
	if !ok {
		return role, s.at(spec.Ref, errNoRole(sqlstate.UndefinedObject, spec.Name))
	}
	return role, nil
}

func errNoRole(code, name string) error {
	return sqlstate.Errorf(code, "role %.100q does not exist", name)
}

func (e *roleEdit) find(spec syntax.RoleSpec) (catalog.Role, error) { return e.s.roleIn(e.Roles, spec) }

func (e *roleEdit) errorf(code string, at syntax.RoleSpec, format string, args ...any) error {
	return e.s.at(at.Ref, sqlstate.Errorf(code, format, args...))
}

func (e *roleEdit) warnf(format string, args ...any) {
	e.warnings = append(e.warnings, fmt.Sprintf(format, args...))
}

// checkManages returns an error unless the current role may do anything to a role.
func (e *roleEdit) checkManages(role catalog.Role, verb string) error {
	switch {
	case e.by.Super:
	case role.Super:
		return access.Deniedf("only a superuser may %s the superuser %q", verb, role.Name)
	case !e.by.CreateRole:
		return access.Deniedf("permission denied to %s role %q", verb, role.Name)
	}
	return nil
}

// isInUse reports whether the session has logged in with a role, or has set it.
func (e *roleEdit) isInUse(id catalog.RoleID) bool {
	return id == e.by.ID || id == e.s.session.Principal.Role || id == e.s.session.sessionRole(e.s.ctx)
}

func (s *statement) dropRoles(st *syntax.DropRole) (*Result, error) {
	return orError(done("dropped"), s.editRoles(func(e *roleEdit) error {
		for _, spec := range st.Roles {
			if err := e.drop(spec, st.IfExists); err != nil {
				return err
			}
		}
		return nil
	}))
}

func (e *roleEdit) drop(spec syntax.RoleSpec, ifExists bool) error {
	role, missing := e.find(spec)
	if err := e.checkManages(catalog.Role{Name: spec.Name, Super: role.Super}, "drop"); err != nil {
		return err
	}
	switch {
	case spec.Keyword:
		return e.errorf(sqlstate.InvalidParameterValue, spec, "DROP ROLE takes the name of a role")
	case missing != nil && ifExists:
		return nil
	case missing != nil:
		return missing
	case e.isInUse(role.ID):
		return e.errorf(sqlstate.ObjectInUse, spec, "the current user cannot be dropped")
	case role.ID.IsBuiltIn():
		return e.errorf(sqlstate.DependentObjectsStillExist, spec, "role %q is built in", role.Name)
	}
	e.Roles = e.Without(role.ID)
	e.s.guardUnusedRole(role)
	return e.s.checkRoleUnused(role)
}

// PrepareToJoin returns an error if a node that has been in no cluster cannot join one. Its roles
// would become users there, or take the place of those that exist.
func (c *Core) PrepareToJoin(ctx context.Context) error {
	if c.Roles(ctx).Any() {
		return errors.New("this directory has roles, so it cannot join a cluster: " +
			"drop them, or let this node found the cluster, and the others join it")
	} else if c.Node.Snapshot().Has(catalog.RolesName) { // all were dropped
		return c.Node.Drop(ctx, catalog.RolesName)
	}
	return nil
}
