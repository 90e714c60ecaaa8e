package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A DROP or RENAME shares no lock with a statement that makes a dependent. Instead each has a
// guard, which cluster checks at its commit: that there is no new dependent, or that what it needs
// is still there. So the later of the two fails, or is planned again.

// errNewDependent means that a statement must be planned again.
var errNewDependent = fmt.Errorf("%w: an object has got a new dependent meanwhile", cluster.ErrConflict)

// dependents are those of an object, as a statement has seen them.
type dependents struct {
	all     []catalog.Dependency
	members []string // the objects of a schema, sorted
	// check returns errNewDependent if a later snapshot has new ones of other transactions.
	check func(context.Context, cluster.Snapshot) error
}

// dependentsOf returns those of a stored name. Views are left out unless views is set.
func (s *statement) dependentsOf(name string, views bool) dependents {
	if names.Schema.Has(name) {
		return s.membersOf(name)
	}
	core, tx, now := s.core, cluster.TxOf(s.ctx), s.catalog()
	all, queries := now.Dependents(s.ctx, name, views), map[catalog.Dependency]string{}
	for _, d := range all {
		queries[d] = now.Query(d.Object)
	}
	return dependents{all: all, check: func(ctx context.Context, latest cluster.Snapshot) error {
		c := core.catalog(latest)
		for _, d := range c.Dependents(ctx, name, views) {
			query, seen := queries[d]
			replaced := d.Part.IsQuery() && query != c.Query(d.Object)
			own := tx != nil && tx.Preview(true).Uncommitted(d.Object)
			if !own && (!seen || replaced) {
				return fmt.Errorf("%w: %s depends on %s", errNewDependent, d, name)
			}
		}
		return nil
	}}
}

// guarded calls change, which drops or renames an object, unless that has other dependents by then.
func (s *statement) guarded(seen dependents, change func(context.Context) error) error {
	if cluster.TxOf(s.ctx) == nil {
		ctx, release := s.core.Node.Guard(s.ctx, func(ctx context.Context, latest cluster.Snapshot) error {
			return cmp.Or(s.recheck(), seen.check(ctx, latest))
		})
		defer release()
		return change(ctx)
	}
	if err := s.lockRequired(); err != nil {
		return err
	}
	err := change(s.ctx)
	lacksMarker := seen.members != nil && errors.Is(err, cluster.ErrNoTable)
	if err != nil && !lacksMarker {
		return err
	} else if err := seen.check(s.ctx, s.now()); err != nil { // change may have waited for a lock
		return err
	}
	s.core.Node.Guard(s.ctx, seen.check)
	return err
}

// need makes the transaction of ctx, if there is one, fail at its commit if others have dropped or
// renamed some objects by then, or have changed their columns.
func (c *Core) need(ctx context.Context, objects ...string) error {
	if cluster.TxOf(ctx) == nil {
		return nil
	}
	now := c.Node.SnapshotOf(ctx)
	for _, name := range objects {
		if now.Uncommitted(name) { // the transaction has its lock
			continue
		}
		conflict := fmt.Errorf("%w: %s was dropped, renamed or altered meanwhile", cluster.ErrConflict, name)
		t, err := now.Peek(ctx, name)
		if errors.Is(err, cluster.ErrNoTable) || errors.Is(err, cluster.ErrStaleSnapshot) {
			return conflict
		} else if err != nil {
			return err
		}
		was := needed{name: name, id: now.Lookup(name).BaseID, columns: t.Schema().Columns}
		was.typeText = c.catalog(now).TypeText(name)
		t.Release()
		c.Node.Guard(ctx, func(_ context.Context, latest cluster.Snapshot) error {
			if !was.isIn(c, latest) {
				return conflict
			}
			return nil
		})
	}
	return nil
}

// needed is an object as a new dependent has seen it.
type needed struct {
	name, id string
	columns  []cluster.Column
	typeText string
}

// isIn reports whether a later snapshot still has what the dependent needs of the object.
func (n needed) isIn(c *Core, latest cluster.Snapshot) bool {
	if catalog.IsNamedType(n.typeText) {
		return c.catalog(latest).TypeText(n.name) == n.typeText
	} else if names.Type.Has(n.name) {
		was, _ := catalog.DecodeEnum(n.typeText)
		e, ok := c.catalog(latest).Enum(n.name)
		isGone := func(label string) bool { return !slices.Contains(e.Labels, label) }
		return ok && !slices.ContainsFunc(was.Labels, isGone)
	} else if schema := latest.LoggedSchema(n.name); schema != nil {
		return slices.EqualFunc(schema.Columns, n.columns, func(a, b cluster.Column) bool { return a.Name == b.Name })
	}
	return latest.Lookup(n.name).BaseID == n.id
}

// ownedSequences returns the sequences of the columns of a table.
func (s *statement) ownedSequences(table string) []catalog.Dependency {
	isOther := func(d catalog.Dependency) bool { return d.Part != catalog.Owner }
	return slices.DeleteFunc(s.catalog().Dependents(s.ctx, table, false), isOther)
}

// atomically runs f in a transaction, unless the cluster could not commit one. Errors refer to at.
func (s *statement) atomically(at syntax.Ref, f func() (*Result, error)) (*Result, error) {
	if cluster.TxOf(s.ctx) == nil && !s.core.Node.CanCommit(s.ctx) {
		return f()
	}
	return s.transact(at, func(*cluster.Tx) (*Result, error) { return f() })
}

// editSchema changes the definition of a table in a way that concerns no rows.
func (s *statement) editSchema(name string, edit func(*cluster.Schema)) error {
	_, err := s.nested(s.ctx, func(s *statement) (*Result, error) {
		return s.change(syntax.Ref{Name: names.Absolute(name), Pos: -1}, true, func(tx *cluster.Tx, name string) (*Result, error) {
			t, err := s.peek(name)
			if err != nil {
				return nil, err
			}
			defer t.Release()
			schema := t.Schema()
			edit(&schema)
			return &Result{}, tx.Alter(s.ctx, name, schema)
		})
	})
	return err
}

// nested calls f with a statement of its own in the session of s, which does a part of the work.
func (s *statement) nested(ctx context.Context, f func(*statement) (*Result, error)) (*Result, error) {
	inner := &statement{core: s.core, ctx: ctx, session: s.session, planner: s.session.newPlanner(ctx)}
	defer func() { inner.planner.tables.release() }()
	return f(inner)
}
