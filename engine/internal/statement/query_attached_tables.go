package statement

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// openCatalog is an attached database as one statement sees it.
type openCatalog struct {
	foreign.Catalog
	of *attachment
}

// attachedCatalog returns the statement's catalogue of a database. It needs attachedMu.
func (s *Tables) attachedCatalog(ctx context.Context, database string) (foreign.Catalog, error) {
	for _, c := range s.attached {
		if strings.EqualFold(c.of.name, database) {
			return c.Catalog, nil
		}
	}
	a := s.core.attached.acquire(database)
	if a == nil {
		return nil, errors.New("it was detached meanwhile")
	}
	c, err := a.Begin(ctx)
	if err != nil {
		a.release()
		return nil, err
	}
	s.attached = append(s.attached, openCatalog{c, a})
	return c, nil
}

func (s *Tables) closeAttached() {
	s.attachedMu.Lock()
	defer s.attachedMu.Unlock()
	for _, c := range s.attached {
		c.Close()
		c.of.release()
	}
	s.attached = nil
}

// attachedTable returns the table of an attached database that a written name means, and its name
// with a schema. It returns nil if the name can only be that of an object of the engine.
func (pl *planner) attachedTable(ctx context.Context, ref sql.TableRef) (_ plan.Table, absolute string, _ error) {
	for _, name := range pl.session.inAttached(pl.tables.snapshot(), ref.Name) {
		pl.uncacheable = true
		t, err := pl.openAttached(ctx, name, ref.Reader, ref.At)
		switch {
		case err == nil:
			return t, name.In(name.database), nil
		case !errors.Is(err, foreign.ErrNoTable):
			pl.tables.stale = pl.tables.stale || errors.Is(err, cluster.ErrStaleSnapshot)
			return nil, "", fmt.Errorf("%s: %w", name.database, err)
		case ref.Name != name.Table:
			return nil, "", fmt.Errorf("%w: %w", sql.ErrNoTable, cluster.ErrNoTable)
		}
	}
	return nil, "", nil
}

func (pl *planner) openAttached(
	ctx context.Context, name attachedName, reader access.Reader, at *timetravel.Point,
) (plan.Table, error) {
	if err := pl.allowExternal(ctx, reader, "an attached database"); err != nil {
		return nil, err
	}
	pl.tables.attachedMu.Lock()
	defer pl.tables.attachedMu.Unlock()
	c, err := pl.tables.attachedCatalog(ctx, name.database)
	if err != nil {
		return nil, err
	}
	t, err := foreign.Table{}, foreign.ErrNoTable
	if name.kind == names.Table {
		t, err = c.Table(ctx, name.Name)
	} else if objects, ok := c.(foreign.ObjectCatalog); ok {
		t, err = objects.Object(ctx, name.kind, name.Name)
	}
	if err != nil || t.Rows != nil {
		return t.Rows, err
	}
	if t.Context != nil {
		ctx = t.Context(ctx)
	}
	o := new(sor.Options)
	o.SQL.Table.Format = t.Format
	if at != nil {
		o.SQL.Table.Snapshot, o.SQL.Table.Time = at.Version, at.TimeText
	}
	return pl.tables.files.Table(lakehouse.FromCatalog(ctx, pl.permitFile), t.Location, o)
}

// permitFile is the lakehouse.Permit of the statement.
func (pl *planner) permitFile(file objstore.Address) error {
	if client := pl.session.Client; client != nil {
		return client.Folders.Permit(file)
	}
	return nil
}

// listAttached returns the tables of some attached databases. A database that cannot be read has
// one entry with a Problem.
func (pl *planner) listAttached(ctx context.Context, databases []string) (all []TableInfo) {
	if pl.limited {
		return nil
	}
	pl.tables.attachedMu.Lock()
	defer pl.tables.attachedMu.Unlock()
	for _, database := range databases {
		var tables []foreign.Listed
		c, err := pl.tables.attachedCatalog(ctx, database)
		if err == nil {
			tables, err = c.List(ctx)
		}
		if err != nil {
			all = append(all, TableInfo{Name: names.Qualified(database, "*"), Rows: -1,
				Problem: fmt.Sprintf("the tables of %s cannot be listed: %v", database, err)})
		}
		for _, t := range tables {
			all = append(all, TableInfo{Name: t.In(database), Columns: t.Columns, Rows: -1})
		}
	}
	return all
}

// AttachedNames implements sql.Catalogue.
func (pl *planner) AttachedNames(ctx context.Context, near string) (all []string) {
	var databases []string
	if near == "" {
		databases = pl.core.attached.names()
	} else if meant := pl.session.inAttached(pl.tables.snapshot(), near); meant != nil {
		databases = []string{meant[0].database}
	}
	for _, t := range pl.listAttached(ctx, databases) {
		if t.Problem != "" {
			Warn(ctx, t.Problem)
		} else {
			all = append(all, t.Name)
		}
	}
	return all
}

// describeAttached returns the columns of one of AttachedNames. Any goroutine may call it.
func (pl *planner) describeAttached(ctx context.Context, listed string) sqltype.Schema {
	for _, name := range pl.session.inAttached(pl.tables.snapshot(), listed) {
		t, err := pl.openAttached(ctx, name, caller, nil)
		if err == nil {
			return sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Seen()
		}
		Warn(ctx, fmt.Sprintf("the columns of %s cannot be listed: %v", listed, err))
	}
	return sqltype.Schema{}
}

// readOnce makes steps of the Reads in the recursions of an optimized plan, so that no iteration
// asks another system again. repeated says that n is in one.
func (pl *planner) readOnce(ctx context.Context, n plan.Node, repeated bool) (_ plan.Node, err error) {
	switch n := n.(type) {
	case *plan.Recursion:
		repeated = true
	case *plan.Read:
		if !repeated || pl.mode == planning || len(n.Fields()) == 0 {
			return n, nil
		}
		t, err := pl.fill(ctx, pl.addStep(n))
		if err != nil {
			return nil, err
		}
		return plan.NewScan(&materializedResult{t, plan.Kinds(n)}), nil
	}
	if !plan.Has[*plan.Read](n) {
		return n, nil
	}
	inputs := make([]plan.Node, len(n.Inputs()))
	for i, in := range n.Inputs() {
		if inputs[i], err = pl.readOnce(ctx, in, repeated); err != nil {
			return nil, err
		}
	}
	return n.WithInputs(inputs), nil
}
