package statement

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// searchPath returns the schemas of the setting search_path.
func (s *Session) searchPath() []string {
	user := s.ownSchema()
	if path := s.writtenPath(); path != "" && path != syntax.DefaultSearchPath {
		return syntax.SearchPath(path, user)
	} else if user != "" {
		return []string{user, names.Public}
	}
	return onlyPublic
}

var onlyPublic = []string{names.Public}

// ownSchema returns what "$user" stands for: the name of the current role, unless that is built in.
func (s *Session) ownSchema() string {
	if s.core == nil {
		return ""
	}
	ctx := context.Background()
	id := s.CurrentRole(ctx)
	if id.IsBuiltIn() {
		return ""
	}
	role, _ := s.core.Roles(ctx).ByID(id)
	return role.Name
}

// skips reports whether a search passes over a schema of its path, for want of USAGE. It never
// skips the last, so that the error names the privilege.
func (s *Session) skips(now cluster.Snapshot, path []string, schema string) bool {
	ctx := context.Background()
	if schema == path[len(path)-1] || names.IsTemp(schema) || s.CurrentRole(ctx).IsBuiltIn() {
		return false
	}
	marker := names.Schema.Of(s.core.catalog(now).FindSchema(schema))
	return errors.Is(s.allowIn(ctx, now, access.Usage, marker), access.ErrDenied)
}

// creationPath returns the schemas in the first of which a new object is made. Unless s is strict,
// public is always among them.
func (s *Session) creationPath() []string {
	path := s.searchPath()
	if !slices.ContainsFunc(path, names.IsPublic) && !s.Settings().Strict {
		return append(path, names.Public)
	}
	return path
}

// lookupPath returns the schemas in which a name without one is looked up.
func (s *Session) lookupPath() []string {
	if temp := s.set.temp.Load(); temp != nil {
		return append([]string{*temp}, s.creationPath()...)
	}
	return s.creationPath()
}

// resolve returns the stored name for a name of any kind as it is written. If there is no such
// object, now does not have the result. It fails if the name may be that of an attached table.
func (s *Session) resolve(now cluster.Snapshot, written string) (string, error) {
	if meant := s.inAttached(now, written); meant != nil {
		return "", errAttached(meant[0].database, meant[0].Table)
	}
	return s.resolveOwn(now, written)
}

// resolveOwn is resolve as if no database were attached.
func (s *Session) resolveOwn(now cluster.Snapshot, written string) (string, error) {
	stored, err := s.findInPath(now, written)
	if names.Role.Has(stored) { // the object has the verifiers of passwords
		return "", cluster.ErrNoTable
	}
	return stored, err
}

// nameInAdvice returns SQL that means the table with a stored name, and no other, in this session.
func (s *statement) nameInAdvice(stored string) string {
	if found, _ := s.session.resolveOwn(s.now(), stored); found != stored || !s.now().Has(stored) {
		stored = names.Absolute(stored)
	}
	return exactName(stored)
}

// exactName is syntax.Name, but also quotes upper case, which the dialect postgres would fold.
func exactName(name string) string {
	return names.Quote(name, func(part string) string {
		if part != strings.ToLower(part) {
			return sqltext.QuoteName(part)
		}
		return syntax.Name(part)
	})
}

func (s *Session) findInPath(now cluster.Snapshot, written string) (string, error) {
	kind, name := names.KindOf(written)
	schema, own := names.Split(name)
	if temp := s.set.temp.Load(); schema == names.Temp && temp != nil {
		schema = *temp
	}
	if kind == names.Dropped {
		return "", cluster.ErrNoTable
	} else if !kind.HasSchema() {
		return s.core.nameIn(now, written)
	} else if schema != "" {
		return s.core.nameIn(now, kind.Of(names.Join(schema, own)))
	}
	path := s.lookupPath()
	for _, schema := range path {
		if stored := kind.Of(names.Join(schema, own)); now.Has(stored) && !s.skips(now, path, schema) {
			return stored, nil
		}
	}
	for _, schema := range path {
		stored, err := s.core.nameIn(now, kind.Of(names.Join(schema, own)))
		if err != nil || now.Has(stored) && !s.skips(now, path, schema) {
			return stored, err
		}
	}
	if now.Has(written) { // public is not in the path
		return kind.Of(names.Qualified(names.Temp+"_", own)), nil
	}
	return written, nil
}

// nameIn is catalog.Catalog.Find. It allocates nothing for an exact name, which most queries have.
func (c *Core) nameIn(now cluster.Snapshot, name string) (string, error) {
	if now.Has(name) {
		return name, nil
	}
	return c.catalog(now).Find(name)
}

// now returns the snapshot in which s changes tables.
func (s *statement) now() cluster.Snapshot { return s.core.Node.SnapshotOf(s.ctx) }

// nameOf is resolve for the present moment of s.
func (s *statement) nameOf(written string) (string, error) {
	return s.session.resolve(s.now(), written)
}

// exists reports whether a name as it is written stands for one or several objects.
func (s *statement) exists(written string) bool {
	name, err := s.nameOf(written)
	return err != nil || s.now().Has(name)
}

// newName returns the name under which a new object of a kind is stored, in a Ref that means this
// object in any search path.
func (s *statement) newName(kind names.Kind, ref syntax.Ref, temporary bool) (stored string, absolute syntax.Ref, err error) {
	schema, own := names.Split(ref.Name)
	if !names.IsValid(own) {
		return "", ref, syntax.NewError(s.text, ref.Pos, "a name cannot have the control character 0x1F", "", nil)
	}
	if database := names.Database(ref.Name); s.core.attached.has(database) {
		return "", ref, s.at(ref, errAttached(database, own))
	}
	path := []string{schema}
	temporary = temporary && (s.planner.strict || s.session.Private || s.planner.limited)
	if schema == names.Temp || temporary && schema == "" {
		return s.temporaryName(kind, ref)
	} else if schema == "" {
		path = s.session.creationPath()
	}
	now := s.now()
	for _, candidate := range path {
		if s.core.isAttached(now, candidate) {
			return "", ref, s.at(ref, errAttached(candidate, own))
		}
		if found := s.core.catalog(now).FindSchema(candidate); found != "" && !s.session.skips(now, path, candidate) {
			s.noteSchema(now, found)
			stored = kind.Of(names.Join(found, own))
			ref = syntax.Ref{Name: names.Absolute(stored), Pos: ref.Pos}
			return stored, ref, s.session.AllowCreate(s.ctx, kind, stored)
		}
	}
	if len(path) == 0 {
		return "", ref, syntax.NewCodedError(sqlstate.InvalidSchemaName, s.text, ref.Pos,
			"search_path has no schema for "+own, "write public."+syntax.Name(own), nil)
	}
	return "", ref, s.noSchema(syntax.Ref{Name: path[0], Pos: ref.Pos})
}

// sees reports whether the lists of s have an object: it is no temporary one of another session.
func (s *Session) sees(stored string) bool {
	schema, temp := names.SchemaOf(stored), s.set.temp.Load()
	return !names.IsTemp(schema) || temp != nil && *temp == schema
}

// lists reports whether a stored name is that of a table or view that s sees.
func (s *Session) lists(stored string) bool { return names.Table.Has(stored) && s.sees(stored) }
