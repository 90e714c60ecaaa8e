package statement

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// writer is who makes a change. The checks of constraints need it, which package cluster calls.
type writer struct {
	session   *Session
	statement *statement     // nil outside a statement
	roles     *catalog.Roles // as they were when the change began

	// The reader of a file has checked the types of these columns of a table.
	checkedTable   string
	checkedColumns []int
}

type writerKey struct{}

func (w writer) attach(ctx context.Context) context.Context {
	roles := w.session.core.Roles(ctx)
	w.roles = cmp.Or(w.roles, writerOf(ctx).roles, roles)
	ctx = context.WithValue(w.session.WithUser(ctx), writerKey{}, w)
	if !roles.Any() {
		return ctx
	}
	return access.WithCreator(ctx, w.session.newRights)
}

// withCheckedColumns returns the context for the commit of rows that are sure to fit the types of
// some columns of a table.
func withCheckedColumns(ctx context.Context, table string, cols []int) context.Context {
	w := writerOf(ctx)
	if w.session == nil {
		return ctx
	}
	w.checkedTable, w.checkedColumns = table, cols
	return w.attach(ctx)
}

func (w writer) hasChecked(table string, col int) bool {
	return table == w.checkedTable && slices.Contains(w.checkedColumns, col)
}

// writerOf returns the writer of ctx, or the zero value.
func writerOf(ctx context.Context) writer {
	w, _ := ctx.Value(writerKey{}).(writer)
	return w
}

// Writing returns the context for the changes of s. New objects then belong to its current role,
// and get the default privileges of that.
func (s *Session) Writing(ctx context.Context) context.Context { return writer{session: s}.attach(ctx) }

// errLostRole refuses a new object, which would belong to the superuser.
var errLostRole = access.Deniedf("permission denied: the session has lost its role")

// newRights is an access.Creator. An object that replaces another keeps its rights.
func (s *Session) newRights(ctx context.Context, name string, replaces bool) (access.Rights, error) {
	if replaces {
		old, err := s.core.aclOf(ctx, name)
		isLost := errors.Is(err, cluster.ErrNoTable) || errors.Is(err, cluster.ErrCorrupt)
		if !isLost {
			return old.Stored, err
		}
	}
	owner := s.CurrentRole(ctx)
	if owner == catalog.Public { // the role was dropped after AllowCreate
		return access.Rights{}, errLostRole
	}
	var schema catalog.ACL
	database, err := s.core.aclOf(ctx, catalog.DatabaseName)
	if kind, _ := names.KindOf(name); kind.HasSchema() && err == nil {
		schema, err = s.core.aclOf(ctx, markerOf(name))
	}
	return catalog.NewACL(name, owner, database, schema).Stored, err
}

// AllowCreate returns an error unless the current role may give an object of a kind a stored name.
func (s *Session) AllowCreate(ctx context.Context, kind names.Kind, name string) error {
	if !s.isLimited(ctx) {
		return nil
	}
	schema, own := names.SchemaOf(name), names.Own(name)
	switch {
	case s.CurrentRole(ctx) == catalog.Public:
		return errLostRole
	case !names.IsValid(own) || name != kind.Of(names.Join(schema, own)):
		return errNoSuperuser("a name with the control character 0x1F")
	case strings.Contains(own, "@recovered"): // such a table would get late rows of another table
		return errNoSuperuser("a name with @recovered")
	case kind == names.Schema:
		return s.Allow(ctx, access.Create, catalog.DatabaseName)
	case names.IsTemp(schema) && s.sees(name):
		return s.Allow(ctx, access.Temporary, catalog.DatabaseName)
	}
	return s.Allow(ctx, access.Create, markerOf(name))
}
