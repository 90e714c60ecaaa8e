package statement

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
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

// schemaOwner returns the context in which a new schema gets its owner, and its name. Until a role
// exists, AUTHORIZATION after a name is ignored.
func (s *statement) schemaOwner(st *syntax.CreateSchema) (context.Context, syntax.Ref, error) {
	if st.Owner == nil || st.Name.Name != "" && !s.core.Roles(s.ctx).Any() {
		return s.ctx, st.Name, nil
	}
	ids, err := s.ownRoles(*st.Owner)
	if err != nil {
		return nil, st.Name, err
	}
	owner, _ := s.core.Roles(s.ctx).ByID(ids[0])
	ref := cmp.Or(st.Name, syntax.Ref{Name: owner.Name, Pos: st.Owner.Pos})
	return s.session.asOwner(access.RoleID(owner.ID)).Writing(s.ctx), ref, nil
}

func (s *statement) createSchema(st *syntax.CreateSchema) (*Result, error) {
	ctx, ref, err := s.schemaOwner(st)
	name := names.Own(ref.Name)
	if err == nil {
		err = cmp.Or(s.checkSchemaName(ref), s.session.AllowCreate(s.ctx, names.Schema, names.Schema.Of(name)))
	}
	if err != nil {
		return nil, err
	}
	err = cluster.ErrTableExists
	if s.catalog().FindSchema(name) == "" {
		err = s.core.define(ctx, names.Schema.Of(name), catalog.Schema{}, false)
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
