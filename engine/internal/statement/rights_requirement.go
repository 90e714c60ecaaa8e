package statement

import (
	"cmp"
	"errors"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// requirement is a privilege that a statement needs on an object that it names. While the statement
// waits for a lock, the privilege may be revoked, or another object may get the name. So it checks
// its requirements again when it has the lock, or in the guard of its commit.
type requirement struct {
	anyOf access.Privilege
	kind  names.Kind
	ref   syntax.Ref
	drops bool // the owner of the schema has the right, too

	lockedBy *cluster.Tx // see lockRequired
}

// require checks that s has one of some privileges on each of some objects, and remembers that.
func (s *statement) require(anyOf access.Privilege, kind names.Kind, refs ...syntax.Ref) (err error) {
	for _, ref := range refs {
		err = cmp.Or(err, s.addRequirement(requirement{anyOf: anyOf, kind: kind, ref: ref}))
	}
	return err
}

func (s *statement) addRequirement(r requirement) error {
	if !s.session.isLimited(s.ctx) {
		return nil
	}
	s.required = append(s.required, r)
	return s.checkRequirement(r)
}

// allowReplace returns an error unless s may replace or drop the object with a stored name, if
// there is one.
func (s *statement) allowReplace(name string) error {
	kind, written := names.KindOf(names.Absolute(name))
	if err := s.require(access.Own, kind, syntax.Ref{Name: written, Pos: -1}); err != nil {
		return err
	}
	return s.lockRequired()
}

// needsPlainCreate reports whether a CREATE OR REPLACE must run as CREATE. While the name is free,
// there is no owner to check, and another role may take it before the commit.
func (s *statement) needsPlainCreate(name string) bool {
	if !s.session.isLimited(s.ctx) {
		return false
	}
	kind, written := names.KindOf(names.Absolute(name))
	_, err := s.objectIn(s.now(), kind, syntax.Ref{Name: written})
	return errors.Is(err, cluster.ErrNoTable)
}

// lockRequired locks the objects of the requirements that are new to the transaction of s, if it
// has one, and checks them again.
func (s *statement) lockRequired() error {
	tx := cluster.TxOf(s.ctx)
	for i := 0; tx != nil && i < len(s.required); i++ {
		r := &s.required[i]
		if r.lockedBy == tx {
			continue
		}
		if name, err := s.objectIn(s.now(), r.kind, r.ref); err == nil {
			lock := tx.Lock
			if r.anyOf == access.Own && names.Table.Has(name) {
				lock = tx.LockSchema // open inserts may yet need the write lock, so they must end first
			}
			if err := lock(s.ctx, name); err != nil {
				return err
			}
		}
		if err := s.checkRequirement(*r); err != nil {
			return err
		}
		r.lockedBy = tx
	}
	return nil
}

// recheck checks the requirements of s again, unless lockRequired has done so.
func (s *statement) recheck() (err error) {
	for _, r := range s.required {
		if r.lockedBy == nil || r.lockedBy != cluster.TxOf(s.ctx) {
			err = cmp.Or(err, s.checkRequirement(r))
		}
	}
	return err
}

func (s *statement) checkRequirement(r requirement) error {
	return s.core.inPresent(s.ctx, func(now cluster.Snapshot) error { return s.checkRequirementIn(now, r) })
}

func (s *statement) checkRequirementIn(now cluster.Snapshot, r requirement) error {
	name, err := s.objectIn(now, r.kind, r.ref)
	if errors.Is(err, cluster.ErrNoTable) { // the statement knows what that means
		return nil
	} else if err != nil {
		return s.at(r.ref, err)
	}
	if r.drops && r.kind.HasSchema() && s.session.allowIn(s.ctx, now, access.Own, markerOf(name)) == nil {
		return nil
	}
	return s.session.allowIn(s.ctx, now, r.anyOf, name)
}

// objectIn returns the stored name of the object of a kind that ref names, or cluster.ErrNoTable.
func (s *statement) objectIn(now cluster.Snapshot, kind names.Kind, ref syntax.Ref) (name string, err error) {
	switch kind {
	case names.Schema:
		if schema := s.core.catalog(now).FindSchema(names.Own(ref.Name)); schema != "" {
			return kind.Of(schema), nil
		}
	case names.Macro:
		name = syntax.MacroName(names.Own(ref.Name))
	default:
		name, err = s.session.resolve(now, kind.Of(ref.Name))
	}
	switch {
	case err != nil:
		return "", err
	case !now.Has(name):
		return "", cluster.ErrNoTable
	case !kind.Has(name): // the name is written in its stored form
		return "", sqlstate.Errorf(sqlstate.WrongObjectType, "%s is no %s", name, kind)
	}
	return name, nil
}
