package statement

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// attachedName is the name of an object of an attached database.
type attachedName struct {
	database string
	kind     names.Kind
	foreign.Name
}

// isAttached reports whether a schema is an attached database, or database.schema. A schema of the
// engine comes first, which another node may have made.
func (c *Core) isAttached(now cluster.Snapshot, schema string) bool {
	database, _, _ := strings.Cut(schema, ".")
	return c.attached.has(database) && c.catalog(now).FindSchema(schema) == ""
}

// inAttached returns the objects of attached databases that a written name may mean, in the order
// of the search path, and up to the first object of the engine.
func (s *Session) inAttached(now cluster.Snapshot, written string) (all []attachedName) {
	if !s.core.attached.used.Load() {
		return nil
	}
	kind, name := names.KindOf(written)
	schema, own := names.Split(name)
	if database := names.Database(name); s.core.attached.has(database) {
		return []attachedName{{database, kind, foreign.Name{Schema: schema, Table: own}}}
	}
	path := []string{schema}
	if schema == "" && kind == names.Table {
		path = s.lookupPath()
	}
	for i, schema := range path {
		if !s.core.isAttached(now, schema) {
			continue
		}
		for _, earlier := range path[:i] {
			if stored, err := s.core.nameIn(now, names.Join(earlier, own)); err != nil || now.Has(stored) {
				return all
			}
		}
		database, schema, _ := strings.Cut(schema, ".")
		all = append(all, attachedName{database, kind, foreign.Name{Schema: schema, Table: own}})
	}
	return all
}

// errAttached returns the error of a statement that takes only objects of the engine.
func errAttached(database, own string) error {
	return sqlstate.Errorf(sqlstate.ReadOnlyTransaction,
		"%s is attached, and can only be queried: main.%s would be eau2's own", database, syntax.Name(own))
}

// use runs USE.
func (s *statement) use(st *syntax.Set) (*Result, error) {
	database, schema := names.Split(st.Uses.Name)
	if s.core.attached.has(database) {
		schema = database + "." + schema
		if st.Assignments == nil { // the client keeps the search path, and would drop the database
			return nil, s.at(st.Uses, errors.New("over a connection, write USE "+syntax.Name(schema)))
		}
		st = st.Using(schema)
	}
	if s.catalog().FindSchema(schema) == "" && !s.core.isAttached(s.now(), schema) {
		return nil, s.noSchema(syntax.Ref{Name: schema, Pos: st.Uses.Pos})
	}
	return s.session.Set(st)
}
