package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Every object depends on its schema, and on the roles in its rights. These are the guards of both
// sides; ddl_dependencies.go explains them. Package cluster asks for the object's guard whenever
// it gives a name or rights, so no statement can forget it.

// errLostPrerequisite means that a statement must look up its schema and its roles again.
var errLostPrerequisite = fmt.Errorf("%w: a schema or role is gone", cluster.ErrConflict)

// prerequisites is a cluster.Prerequisites. An object of a built-in role in public has none.
func (c *Core) prerequisites(ctx context.Context, name string, rights access.Rights) cluster.Condition {
	w := writerOf(ctx)
	if w.session == nil || w.session.core != c {
		return nil
	}
	schema, needsSchema := w.neededSchema(ctx, name)
	roles := w.neededRoles(ctx, catalog.ACL{Name: name, Stored: rights})
	if !needsSchema && roles == nil {
		return nil
	}
	return func(_ context.Context, latest cluster.Snapshot) error {
		if needsSchema && !schema.isIn(c, latest) {
			return fmt.Errorf("%w: schema %s was dropped or renamed meanwhile", errLostPrerequisite, schema.name)
		}
		for _, role := range roles {
			if _, exists := c.latestRoles.of(latest).ByID(role.ID); !exists {
				return fmt.Errorf("%w: role %q was dropped meanwhile", errLostPrerequisite, role.Name)
			}
		}
		return nil
	}
}

// seenSchema is a schema as a statement has seen it.
type seenSchema struct {
	name string
	id   string // the id of its marker, or "" if it has none
}

func schemaIn(now cluster.Snapshot, name string) seenSchema {
	return seenSchema{name, now.Lookup(names.Schema.Of(name)).BaseID}
}

func (s seenSchema) isIn(c *Core, latest cluster.Snapshot) bool {
	if s.id == "" {
		return c.catalog(latest).FindSchema(s.name) == s.name
	}
	return schemaIn(latest, s.name) == s
}

// noteSchema says that s has found a schema in a snapshot, and will put an object there.
func (s *statement) noteSchema(now cluster.Snapshot, name string) {
	if outer := writerOf(s.ctx).statement; outer != nil {
		if outer.schemas == nil {
			outer.schemas = map[string]seenSchema{}
		}
		outer.schemas[name] = schemaIn(now, name)
	}
}

// neededSchema returns the schema of a stored name, if others could take it away. The Go API and
// RESTORE also write to schemas that do not exist.
func (w writer) neededSchema(ctx context.Context, object string) (_ seenSchema, needed bool) {
	c, name := w.session.core, names.SchemaOf(object)
	if name == names.Public || names.IsTemp(name) {
		return seenSchema{}, false
	}
	now := c.Node.SnapshotOf(ctx)
	if now.Uncommitted(names.Schema.Of(name)) { // the transaction has its lock
		return seenSchema{}, false
	}
	if w.statement != nil {
		if seen, noted := w.statement.schemas[name]; noted {
			return seen, seen.id != "" || !slices.ContainsFunc(c.catalog(now).Members(name), now.Uncommitted)
		}
	}
	seen := schemaIn(now, name)
	return seen, seen.id != ""
}

// neededRoles returns the roles of some rights that others could drop, or have dropped since the
// statement began.
func (w writer) neededRoles(ctx context.Context, acl catalog.ACL) (all []catalog.Role) {
	c := w.session.core
	if acl.Stored.IsZero() || c.Node.SnapshotOf(ctx).Uncommitted(catalog.RolesName) {
		return nil
	}
	present := c.Roles(ctx)
	for _, id := range acl.Roles() {
		role, exists := present.ByID(id)
		if !exists {
			role, exists = w.roles.ByID(id)
		}
		if exists && !id.IsBuiltIn() {
			all = append(all, role)
		}
	}
	return all
}

// membersOf is dependentsOf for the marker of a schema, which need not exist.
func (s *statement) membersOf(marker string) dependents {
	core, now, schema := s.core, s.now(), names.Own(marker)
	members := core.catalog(now).Members(schema)
	return dependents{members: members, check: func(_ context.Context, latest cluster.Snapshot) error {
		for _, name := range core.catalog(latest).Members(schema) {
			if _, seen := slices.BinarySearch(members, name); !seen && !now.Uncommitted(name) {
				return fmt.Errorf("%w: schema %s has %s", errNewDependent, schema, name)
			}
		}
		return nil
	}}
}

// guardUnusedRole makes the transaction of s fail at its commit if others have given a role an
// object or a privilege by then. The role must have none in the present snapshot of s.
func (s *statement) guardUnusedRole(role catalog.Role) {
	if cluster.TxOf(s.ctx) == nil {
		return
	}
	now := s.now()
	s.core.Node.Guard(s.ctx, func(ctx context.Context, latest cluster.Snapshot) error {
		for _, name := range latest.Changed(now) {
			if !latest.Has(name) || names.Dropped.Has(name) || now.Uncommitted(name) {
				continue
			}
			switch acl, err := catalog.ACLOf(ctx, latest, name); {
			case errors.Is(err, cluster.ErrStaleSnapshot):
				return fmt.Errorf("%w: %v", cluster.ErrConflict, err)
			case err != nil && !errors.Is(err, cluster.ErrCorrupt):
				return err
			case slices.Contains(acl.Roles(), role.ID):
				return fmt.Errorf("%w: %s depends on role %q", errNewDependent, acl, role.Name)
			}
		}
		return nil
	})
}
