package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// askedTable is a table of the engine, with the name that the statement has for it.
type askedTable struct {
	name   string
	table  *cluster.Table // nil for a macro that does not exist
	reader access.Reader
}

// Table returns a table of the engine, or of an attached database.
func (pl *planner) Table(ctx context.Context, ref sql.TableRef) (plan.Table, error) {
	return pl.tableIf(ctx, ref, pl.allowRead)
}

// readCheck returns an error if the object with a stored name may not be read.
type readCheck func(ctx context.Context, reader access.Reader, name string) error

// tableIf is Table with another check for the present tables of the engine.
func (pl *planner) tableIf(ctx context.Context, ref sql.TableRef, allow readCheck) (plan.Table, error) {
	if given := pl.session.given; given != nil && ref.Name == givenTable {
		return given, nil
	}
	switch t, _, err := pl.attachedTable(ctx, ref); {
	case t != nil && ref.At != nil && !t.Traits().Typed:
		return nil, errors.New("in an attached database, AT is for Iceberg and Delta tables")
	case t != nil || err != nil:
		return t, cmp.Or(err, pl.checkPopulated(t))
	case ref.At != nil:
		return pl.tableAt(ctx, ref)
	}
	t, err := pl.table(ctx, ref, allow)
	if err == nil {
		err = pl.checkPopulated(t)
	}
	switch {
	case errors.Is(err, sql.ErrNoTable) && names.Macro.Has(ref.Name): // a built-in function is called
		if absent := (askedTable{name: ref.Name}); !slices.Contains(pl.asked, absent) {
			pl.asked = append(pl.asked, absent)
		}
		return nil, err
	case err != nil:
		pl.uncacheable = true
		return nil, err
	}
	pl.asked = append(pl.asked, askedTable{ref.Name, t.(*cluster.Table), ref.Reader})
	warnOfRecovered(ctx, pl.tables.snapshot(), t.Name())
	return t, nil
}

// warnOfRecovered tells a statement that reads a table of the rows that are missing there.
func warnOfRecovered(ctx context.Context, now cluster.Snapshot, table string) {
	for _, recovered := range now.Recovered(table) {
		where := "in"
		if !now.Has(recovered) {
			where = "being copied to"
		}
		Warn(ctx, fmt.Sprintf("%s lacks rows that a node out of reach accepted while the table was replaced; they are %s %s: "+
			"insert those that belong here, and then drop that table", table, where, syntax.Name(recovered)))
	}
}

func (pl *planner) table(ctx context.Context, ref sql.TableRef, allow readCheck) (plan.Table, error) {
	name, err := pl.session.resolveOwn(pl.tables.snapshot(), ref.Name)
	if err == nil {
		err = allow(ctx, ref.Reader, name)
	}
	if err == nil {
		err = pl.tables.observeIfTarget(ctx, name)
	}
	if err == nil && pl.tables.locksBeforeRead(name) { // the lock moves the snapshot
		err = cmp.Or(pl.tables.lock(ctx, name), allow(ctx, ref.Reader, name))
	} else if err == nil {
		if moved, failed := pl.tables.lockBeforeRead(ctx, name); moved {
			err = cmp.Or(failed, allow(ctx, ref.Reader, name))
		}
	}
	if err != nil {
		return nil, err
	}
	t, err := pl.tables.open(ctx, name)
	if err == nil {
		pl.noteQuery(name)
	}
	return t, err
}

// lookUp calls f, which asks for the tables of a statement. If one of them is gone before f asks
// for it, all are those of a later snapshot, and lookUp calls f again.
func (pl *planner) lookUp(f func() error) error {
	var limit task.RestartLimit
	for {
		err := f()
		if !pl.tables.stale {
			return err
		}
		if err := limit.Check(cluster.ErrStaleSnapshot); err != nil {
			return err
		}
		pl.tables.dropSnapshot()
		pl.asked = nil
	}
}

// bind binds a query to the tables.
func (pl *planner) bind(ctx context.Context, q *syntax.Query, args []syntax.Arg) (b *sql.Bound, err error) {
	pl.findFiles(ctx, q)
	err = pl.lookUp(func() error {
		pl.catalog = nil
		if q.Frame != nil {
			b, err = pl.bindFrame(ctx, q)
		} else {
			b, err = sql.Bind(ctx, q, pl, args)
		}
		if err == nil && q.Change != nil && pl.limited {
			err = pl.allowChange(ctx, q, b.Changes)
		}
		if err == nil && pl.catalog != nil {
			pl.catalog.Narrow(b.Plan)
		}
		return err
	})
	return b, err
}

// findFiles looks up together the remote files that q names, if they are several. The binder would
// wait for one after the other.
func (pl *planner) findFiles(ctx context.Context, q *syntax.Query) {
	if pl.tables.files.Folders != nil || pl.tables.files.HasFiles() {
		return
	}
	var addresses []objstore.Address
	seen := map[string]bool{}
	for _, file := range q.NamedFiles() {
		if !objstore.Is(file.Name) || seen[file.Name] {
			continue
		}
		seen[file.Name] = true
		allowed, address, err := pl.locate(ctx, sql.FileRef{Path: file.Name})
		if err == nil && !objstore.IsConfined(allowed) && !lakehouse.MayBeRemoteTable(address.Path()) {
			addresses = append(addresses, address)
		}
	}
	if len(addresses) > 1 {
		objstore.FindTogether(ctx, addresses)
	}
}

// Scan returns a plan that reads t: the query of a view, or a scan.
func (pl *planner) Scan(ctx context.Context, t plan.Table) (plan.Node, error) {
	if t.Traits().View == "" {
		return plan.AllOf(t), nil
	}
	b, err := sql.BindView(ctx, t, pl)
	if err != nil {
		return nil, sql.Named(fmt.Errorf("view %s: %w", t.Name(), err))
	}
	Warn(ctx, b.Warnings...)
	return b.Plan, nil
}

// HasPartitionColumn reports whether directories give a file of the statement such a column.
func (pl *planner) HasPartitionColumn(name string) bool {
	return pl.tables.files.HasPartitionColumn(name)
}

// File returns a file as a table.
func (pl *planner) File(ctx context.Context, ref sql.FileRef) (plan.Table, error) {
	ctx, address, err := pl.locate(ctx, ref)
	if err != nil {
		return nil, err
	}
	open := pl.tables.files.Table
	if ref.NoRows {
		open = pl.tables.files.Columns
	}
	t, err := open(ctx, address, load.WithAllDigits(ref.Options))
	if ref.Reader.InView && pl.limited {
		err = pl.tables.files.Redact(address, err)
	}
	if err != nil { // a cancel makes a listed file seem missing
		return nil, cmp.Or(ctx.Err(), err)
	}
	return t, pl.storeRejects(ctx, objstore.Name(ref.Path), ref.Options)
}

// Names returns the stored names of all tables that the session sees.
func (pl *planner) Names() []string {
	pl.uncacheable = true
	return slices.DeleteFunc(pl.tables.snapshot().Tables(), func(name string) bool { return !pl.session.lists(name) })
}

// Session returns pl, which knows the session of its statement.
func (pl *planner) Session() sql.Session { return pl }

// Variables returns those of the session.
func (pl *planner) Variables() []syntax.Arg { return pl.variables }
