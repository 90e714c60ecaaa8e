package statement

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// changeRights runs a statement that changes owners or privileges, in one transaction.
func (s *statement) changeRights(st *syntax.ChangeRights) (*Result, error) {
	switch hasRoles := s.core.Roles(s.ctx).Any(); {
	case !hasRoles && st.Ignored != nil:
		return s.dispatch(st.Ignored)
	case !hasRoles && st.Refused != nil:
		return nil, st.Refused
	case st.Err != nil:
		return nil, st.Err
	}
	if err := s.core.Node.CatchUp(s.ctx); err != nil { // a stale REVOKE might find nothing to do
		return nil, err
	}
	return s.transact(syntax.Ref{Pos: -1}, func(*cluster.Tx) (*Result, error) {
		switch body := st.Body.(type) {
		case *syntax.Grant:
			return orError(done("privileges changed"), s.grant(body))
		case *syntax.DefaultPrivileges:
			return orError(done("default privileges changed"), s.grantByDefault(body))
		case *syntax.SetOwner:
			return s.alterOwner(body)
		case *syntax.ReassignOwned:
			return orError(done("owners changed"), s.reassignOwned(body))
		}
		return s.retry(isNewDependent, func() (*Result, error) { return s.dropOwned(st.Body.(*syntax.DropOwned)) })
	})
}

// orIgnored returns the no-op that stands for st while there are no roles, if s could not run st.
// Other sessions decide later, because their transaction may have made the first role.
func (s *Session) orIgnored(st syntax.Statement, ignored *syntax.NoOp) syntax.Statement {
	if ignored != nil && s.Principal.ReadOnly && !s.core.Roles(context.Background()).Any() {
		return ignored
	}
	return st
}

// editACL changes the rights of the object with a stored name, in the transaction of s. It calls
// edit before and after it takes the lock, and takes none if edit refuses or changes nothing.
func (s *statement) editACL(name string, edit func(catalog.ACL) (catalog.ACL, error)) error {
	edited := func() (_ access.Rights, differs bool, _ error) {
		old, err := s.core.aclOf(s.ctx, name)
		lacksSchema := names.Schema.Has(name) && s.catalog().FindSchema(names.Own(name)) == ""
		if errors.Is(err, cluster.ErrNoTable) || lacksSchema {
			err = fmt.Errorf("%w: %s was dropped or renamed meanwhile", cluster.ErrConflict, name)
		}
		if err != nil {
			return old.Stored, false, err
		}
		acl, err := edit(old)
		return acl.Stored, err == nil && !reflect.DeepEqual(acl, old), err
	}
	tx := cluster.TxOf(s.ctx)
	if _, differs, err := edited(); !differs {
		return err
	} else if err := tx.Lock(s.ctx, name); err != nil {
		return err
	}
	if name == catalog.DatabaseName { // the database's rights are stored with the roles
		by, _ := s.core.Roles(s.ctx).ByID(s.session.sessionRole(s.ctx))
		s.limitRolesLock(by)
	}
	s.noteSequence(name)
	rights, differs, err := edited()
	if !differs {
		return err
	}
	if names.Schema.Has(name) && !s.now().Has(name) {
		if err := s.core.define(s.ctx, name, catalog.Schema{}, false); err != nil {
			return err
		}
	}
	return tx.SetRights(s.ctx, name, rights)
}

// grant runs GRANT or REVOKE on objects.
func (s *statement) grant(g *syntax.Grant) error {
	grantees, err := s.granteesOf(g)
	if err != nil || s.isAlwaysGranted(g) {
		return err
	}
	grantsSelect := !g.Revokes && (g.All || g.Privileges&access.Select != 0)
	objects, err := s.objectsOf(g)
	for i := 0; i < len(objects) && err == nil; i++ {
		err = s.editACL(objects[i], func(acl catalog.ACL) (catalog.ACL, error) {
			class := catalog.ClassOf(acl.Name)
			grants, err := granted(acl.Grants(), g, class, grantees)
			if err != nil || s.allow(access.Own, acl.Name) == nil {
				return acl.WithGrants(grants), err
			} else if s.allow(class.All(), acl.Name) != nil {
				return acl, s.allow(access.Own, acl.Name)
			}
			Warn(s.ctx, onlyOwner(acl))
			return acl, nil
		})
		if err == nil && grantsSelect {
			s.warnOfDroppedColumns(objects[i])
		}
	}
	return err
}

func onlyOwner(acl catalog.ACL) string {
	return "no privileges were changed for " + acl.String() + ": only its owner can do that"
}

// isAlwaysGranted reports whether g is about functions or types, and then warns of a REVOKE.
func (s *statement) isAlwaysGranted(g *syntax.Grant) bool {
	always := g.Class == access.Function || g.Class == access.Type
	if always && g.Revokes {
		Warn(s.ctx, "REVOKE has no effect: all roles may use all functions, macros and types")
	}
	return always
}

// granted returns the grants of an object of a class after g.
func granted(all access.Grants, g *syntax.Grant, class access.Class, to []access.RoleID) (access.Grants, error) {
	privileges := g.Privileges
	if g.All {
		privileges = class.All()
	} else if wrong := privileges &^ class.All(); wrong != 0 {
		return nil, sqlstate.Errorf(sqlstate.InvalidGrantOperation, "a %s has no privilege %s", class, wrong.Names()[0])
	}
	for _, role := range to {
		if g.Revokes {
			all = all.With(role, all.Of(role)&^privileges)
		} else {
			all = all.With(role, all.Of(role)|privileges)
		}
	}
	return all, nil
}

func (s *statement) granteesOf(g *syntax.Grant) (all []access.RoleID, err error) {
	for _, spec := range g.Roles {
		role := catalog.Role{ID: catalog.Public}
		if spec.Name != "public" {
			if role, err = s.roleOf(spec); err != nil {
				return nil, err
			}
		}
		all = append(all, access.RoleID(role.ID))
	}
	return all, nil
}

// objectsOf returns the stored names of the objects of g, in the order in which they are locked.
func (s *statement) objectsOf(g *syntax.Grant) (all []string, _ error) {
	class := g.Class
	if g.InSchemas {
		class = access.Schema
	}
	isOther := func(name string) bool { return catalog.ClassOf(name) != g.Class }
	for _, ref := range g.Objects {
		switch name, err := s.objectOfClass(class, ref); {
		case err == errOfIdentity:
			Warn(s.ctx, ref.Name+" has the privileges of its table: "+err.Error())
		case err != nil && isOfCatalogue(class, ref):
			if g.Revokes {
				Warn(s.ctx, "REVOKE has no effect on "+ref.Name+": all roles may read the catalogue")
			}
		case err != nil:
			return nil, err
		case g.InSchemas:
			all = append(all, slices.DeleteFunc(s.catalog().Members(names.Own(name)), isOther)...)
		default:
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all, nil
}

// isOfCatalogue reports whether ref names pg_catalog, information_schema, or one of their tables.
func isOfCatalogue(class access.Class, ref syntax.Ref) bool {
	if class == access.Schema {
		return syntax.KeywordIn(ref.Name, "pg_catalog", "information_schema")
	}
	return class == access.Table && pgcatalog.Has(names.Split(ref.Name))
}

var errOfIdentity = errors.New("it is the sequence of an identity column")

var kindsOfClasses = map[access.Class]names.Kind{
	access.Table: names.Table, access.Sequence: names.Sequence, access.Schema: names.Schema,
	access.Type: names.Type, access.Function: names.Macro,
}

// objectOfClass returns the stored name of an object. As in PostgreSQL, a sequence counts as a
// table. All names of databases mean the one that there is. The error may be errOfIdentity.
func (s *statement) objectOfClass(class access.Class, ref syntax.Ref) (string, error) {
	if class == access.Database && s.core.attached.has(ref.Name) {
		return "", s.at(ref, sqlstate.New(sqlstate.FeatureNotSupported, "only superusers read attached databases"))
	} else if class == access.Database {
		return catalog.DatabaseName, nil
	}
	kind := kindsOfClasses[class]
	name, err := s.objectIn(s.now(), kind, ref)
	if err == cluster.ErrNoTable && (class == access.Table || class == access.Sequence) {
		if name, err = s.objectIn(s.now(), names.Sequence, ref); err != nil {
			if _, missing := s.planner.identitySequence(s.ctx, ref.Name); missing == nil {
				return "", errOfIdentity
			}
		}
	}
	if err != nil {
		return "", s.at(syntax.Ref{Name: kind.Of(ref.Name), Pos: ref.Pos}, err)
	}
	return name, nil
}

// grantByDefault runs ALTER DEFAULT PRIVILEGES.
func (s *statement) grantByDefault(d *syntax.DefaultPrivileges) error {
	grantees, err := s.granteesOf(&d.Grant)
	if err != nil || s.isAlwaysGranted(&d.Grant) {
		return err
	}
	creators, holders := []catalog.RoleID{s.session.CurrentRole(s.ctx)}, []string{catalog.DatabaseName}
	if d.Creators != nil {
		if creators, err = s.ownRoles(d.Creators...); err != nil {
			return err
		}
	}
	if d.Objects != nil && d.Class == access.Schema {
		return sqlstate.New(sqlstate.InvalidGrantOperation, "default privileges ON SCHEMAS cannot have IN SCHEMA")
	} else if d.Objects != nil {
		holders, err = s.objectsOf(&syntax.Grant{Class: access.Schema, Objects: d.Objects})
	}
	for i := 0; i < len(holders) && err == nil; i++ {
		err = s.editACL(holders[i], func(acl catalog.ACL) (catalog.ACL, error) {
			for _, creator := range creators {
				grants, err := granted(acl.Default(creator, d.Class), &d.Grant, d.Class, grantees)
				if err != nil {
					return acl, err
				}
				acl = acl.WithDefault(creator, d.Class, grants)
			}
			return acl, nil
		})
	}
	return err
}
