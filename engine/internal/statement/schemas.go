package statement

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/objects"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// schemaOf returns the schema that a stored name is, or belongs to.
func schemaOf(stored string) string {
	if names.Schema.Has(stored) {
		return names.Own(stored)
	}
	return names.SchemaOf(stored)
}

// findSchema returns the exact name of a schema, or "". A schema exists while it has an object, or
// the marker that CREATE SCHEMA stores.
func findSchema(now cluster.Snapshot, schema string) string {
	if names.IsPublic(schema) {
		return names.Public
	} else if now.Has(names.Schema.Of(schema)) {
		return schema
	}
	for _, l := range now.ListOnly(func(name string) bool { return strings.EqualFold(schemaOf(name), schema) }) {
		return schemaOf(l.Name)
	}
	return ""
}

func (s *statement) noSchema(schema sql.Ref) error {
	return sql.NewCodedError(sqlstate.InvalidSchemaName, s.text, schema.Pos, "unknown schema "+schema.Name, "CREATE SCHEMA "+sql.Name(schema.Name)+" makes it", nil)
}

func (s *statement) createSchema(st *sql.CreateSchema) (*Result, error) {
	name := names.Own(st.Name.Name)
	if lower := strings.ToLower(name); name == "" || !names.IsValid(name) || strings.Contains(name, "@") || strings.HasPrefix(lower, "pg_") || lower == "information_schema" {
		return nil, s.at(st.Name, errors.New("the name of a schema cannot be empty or information_schema, begin with pg_, or have an @"))
	}
	if _, err := s.nameOf(names.Schema.Of(st.Name.Name)); err != nil {
		return nil, s.at(st.Name, err)
	} else if s.core.isAttached(s.now(), name) {
		return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.DuplicateSchema, "the name %s belongs to an attached database", name))
	}
	err := cluster.ErrTableExists
	if findSchema(s.now(), name) == "" {
		err = s.core.Node.CreateView(s.ctx, names.Schema.Of(name), "{}", objects.Fields, false)
	}
	switch exists := errors.Is(err, cluster.ErrTableExists); {
	case exists && st.IfNotExists:
		return done("%s exists already", name), nil
	case exists:
		return nil, sql.NewCodedError(sqlstate.DuplicateSchema, s.text, st.Name.Pos, "schema "+name+" exists already", "", err)
	case err != nil:
		return nil, s.at(st.Name, err)
	}
	return done("schema %s created", name), nil
}

// inSchema returns the objects of a schema, without its marker.
func inSchema(now cluster.Snapshot, schema string) (stored []string) {
	for _, l := range now.ListOnly(func(name string) bool {
		kind, _ := names.KindOf(name)
		return kind.HasSchema() && names.SchemaOf(name) == schema
	}) {
		stored = append(stored, l.Name)
	}
	return stored
}

func (s *statement) showSchemas() *Result {
	all := map[string]bool{}
	for _, name := range s.now().Tables() {
		if schema := schemaOf(name); !names.IsPublic(schema) && !names.IsTemp(schema) {
			all[schema] = true
		}
	}
	rows := [][]any{{names.Main}}
	for _, schema := range slices.Sorted(maps.Keys(all)) {
		rows = append(rows, []any{schema})
	}
	return table([]column.Field{{Name: "schema", Type: column.String}}, rows...)
}
