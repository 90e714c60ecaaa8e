package statement

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func (s *statement) noSchema(schema syntax.Ref) error {
	return syntax.NewCodedError(sqlstate.InvalidSchemaName, s.text, schema.Pos, "unknown schema "+schema.Name,
		"CREATE SCHEMA "+syntax.Name(schema.Name)+" makes it", nil)
}

// checkSchemaName returns an error if a new schema cannot have a name.
func (s *statement) checkSchemaName(ref syntax.Ref) error {
	name := names.Own(ref.Name)
	lower := strings.ToLower(name)
	isReserved := strings.Contains(name, "@") || strings.HasPrefix(lower, "pg_") || lower == "information_schema"
	if name == "" || !names.IsValid(name) || isReserved {
		const rule = "the name of a schema cannot be empty or information_schema, begin with pg_, or have an @"
		return s.at(ref, errors.New(rule))
	}
	if _, err := s.nameOf(names.Schema.Of(ref.Name)); err != nil {
		return s.at(ref, err)
	} else if s.core.isAttached(s.now(), name) {
		return s.at(ref, sqlstate.Errorf(sqlstate.DuplicateSchema, "the name %s belongs to an attached database", name))
	}
	return nil
}

func (s *statement) createSchema(st *syntax.CreateSchema) (*Result, error) {
	if err := s.checkSchemaName(st.Name); err != nil {
		return nil, err
	}
	name := names.Own(st.Name.Name)
	err := cluster.ErrTableExists
	if s.catalog().FindSchema(name) == "" {
		err = s.core.define(s.ctx, names.Schema.Of(name), catalog.Schema{}, false)
	}
	switch exists := errors.Is(err, cluster.ErrTableExists); {
	case exists && st.IfNotExists:
		return done("%s exists already", name), nil
	case exists:
		return nil, syntax.NewCodedError(sqlstate.DuplicateSchema, s.text, st.Name.Pos, "schema "+name+" exists already",
			"", err)
	case err != nil:
		return nil, s.at(st.Name, err)
	}
	return done("schema %s created", name), nil
}

func (s *statement) showSchemas() *Result {
	all := map[string]bool{}
	for _, name := range s.now().Tables() {
		if schema := catalog.SchemaOf(name); !names.IsPublic(schema) && !names.IsTemp(schema) {
			all[schema] = true
		}
	}
	rows := [][]any{{names.Main}}
	for _, schema := range slices.Sorted(maps.Keys(all)) {
		rows = append(rows, []any{schema})
	}
	return table([]column.Field{{Name: "schema", Type: column.String}}, rows...)
}
