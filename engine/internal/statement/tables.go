package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/source"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/timetravel"
)

// Tables holds the tables of one statement, for the binder. All tables of the engine are those of
// one snapshot. They stay readable until release, even if they are dropped meanwhile.
type Tables struct {
	core   *Core
	tx     *cluster.Tx // whose changes it sees; may be nil
	locks  bool        // tx locks each table before it is read
	locked []string    // the tables whose locks it has asked for
	mu     sync.Mutex
	taken  *cluster.Snapshot // nil until the first table is looked up
	stale  bool              // a table was dropped after the snapshot was taken; see lookUp
	named  map[string]source.Table
	held   []source.Table
	calls  map[string]column.Value // see FirstValue

	point *timetravel.Point // of the last AT (…) after a table of the engine, or nil

	attachedMu sync.Mutex
	attached   []openCatalog

	asked       []askedTable
	uncacheable bool // the plan depends on more than these tables: on files, steps or what is missing

	generatesFor string // the id of the table whose identity column the statement may fill, or ""

	peeks bool // the transaction does not come to depend on the tables

	limited   bool // see Session.isLimited
	forUpdate bool // its tables need UPDATE, too
	unchecked bool // they need no privileges
	hidesRows bool // see onlyDefinitions

	strict bool // the setting
	zone   zoneSettings
	dry    bool       // the statement is only bound, so its functions must change nothing
	usesTx bool       // functions of its plan use the transaction, so it must end with the statement
	txUse  sync.Mutex // lets these take turns

	explains bool // the statement is EXPLAIN, and wants its steps
	planOnly bool // they do not run
	steps    []*step

	files                source.Files
	noFiles, noNodeFiles error // why File and NodeFile fail, or nil

	catalog   *pgcatalog.Catalog // nil until the statement uses it
	session   *Session
	assigned  assignments // by set_config
	variables []syntax.Arg
	texts     map[string]string // the contents of files, by their paths; may be nil
	textBytes int64             // what they have of memory
	memory    *exec.Memory
}

var _ sql.Runner = (*Tables)(nil)

// askedTable is a table of the engine, with the name that the statement has for it.
type askedTable struct {
	name   string
	table  *cluster.Table // nil for a macro that does not exist
	reader access.Reader
}

func (c *Core) newTables() *Tables {
	return &Tables{core: c, session: c.local, named: map[string]source.Table{}, files: source.Files{Cache: c.files}}
}

// Table returns a table of the engine, or of an attached database.
func (s *Tables) Table(ctx context.Context, ref sql.TableRef) (plan.Table, error) {
	return s.tableIf(ctx, ref, s.allowRead)
}

// readCheck returns an error if the object with a stored name may not be read.
type readCheck func(ctx context.Context, reader access.Reader, name string) error

// tableIf is Table with another check for the present tables of the engine.
func (s *Tables) tableIf(ctx context.Context, ref sql.TableRef, allow readCheck) (plan.Table, error) {
	if given := s.session.given; given != nil && ref.Name == givenTable {
		return given, nil
	}
	switch t, _, err := s.attachedTable(ctx, ref); {
	case t != nil && ref.At != nil && !t.Traits().Typed:
		return nil, errors.New("in an attached database, AT is for Iceberg and Delta tables")
	case t != nil || err != nil:
		return t, cmp.Or(err, s.checkPopulated(t))
	case ref.At != nil:
		return s.tableAt(ctx, ref)
	}
	t, err := s.table(ctx, ref, allow)
	if err == nil {
		err = s.checkPopulated(t)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case errors.Is(err, sql.ErrNoTable) && names.Macro.Has(ref.Name): // a built-in function is called
		if absent := (askedTable{name: ref.Name}); !slices.Contains(s.asked, absent) {
			s.asked = append(s.asked, absent)
		}
		return nil, err
	case err != nil:
		s.uncacheable = true
		return nil, err
	}
	s.asked = append(s.asked, askedTable{ref.Name, t.(*cluster.Table), ref.Reader})
	warnOfRecovered(ctx, *s.taken, t.Name())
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

func (s *Tables) table(ctx context.Context, ref sql.TableRef, allow readCheck) (plan.Table, error) {
	name, err := s.session.resolveOwn(s.snapshot(), ref.Name)
	if err == nil {
		err = allow(ctx, ref.Reader, name)
	}
	if err == nil && s.locks { // the lock moves the snapshot
		err = cmp.Or(s.lock(ctx, name), allow(ctx, ref.Reader, name))
	}
	if err != nil {
		return nil, err
	}
	now := s.snapshot()
	return s.lookup(name, func() (source.Table, error) {
		open := now.Table
		if s.peeks {
			open = now.Peek
		}
		t, err := open(ctx, name)
		if errors.Is(err, cluster.ErrNoTable) {
			err = fmt.Errorf("%w: %w", sql.ErrNoTable, err)
		} else if s.peeks && s.tx != nil && errors.Is(err, cluster.ErrStaleSnapshot) { // its snapshot stays
			err = fmt.Errorf("%w: %v", cluster.ErrConflict, err)
		}
		s.stale = s.stale || errors.Is(err, cluster.ErrStaleSnapshot)
		return t, err
	})
}

// snapshot returns the snapshot of the statement, which is taken at its first table lookup.
func (s *Tables) snapshot() cluster.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken == nil {
		ctx := context.Background()
		if s.tx != nil {
			ctx = s.tx.Context(ctx)
		}
		now := s.core.Node.SnapshotOf(ctx)
		s.taken = &now
	}
	return *s.taken
}

// lookUp calls f, which asks for the tables of a statement. If one of them is gone before f asks
// for it, all are those of a later snapshot, and lookUp calls f again.
func (s *Tables) lookUp(f func() error) error {
	var limit task.RestartLimit
	for {
		err := f()
		if !s.stale {
			return err
		}
		if err := limit.Check(cluster.ErrStaleSnapshot); err != nil {
			return err
		}
		s.mu.Lock()
		for _, t := range s.named {
			s.held = slices.DeleteFunc(s.held, func(h source.Table) bool { return h == t })
			t.Release()
		}
		clear(s.named)
		s.taken, s.stale, s.asked = nil, false, nil
		s.mu.Unlock()
		s.closeAttached()
	}
}

// bind binds a query to the tables.
func (s *Tables) bind(ctx context.Context, q *syntax.Query, args []syntax.Arg) (b *sql.Bound, err error) {
	err = s.lookUp(func() error {
		s.catalog = nil
		if q.Frame != nil {
			b, err = s.bindFrame(ctx, q)
		} else {
			b, err = sql.Bind(ctx, q, s, args)
		}
		if err == nil && q.Change != nil && s.limited {
			err = s.allowChange(ctx, q, b.Changes)
		}
		if err == nil && s.catalog != nil {
			s.catalog.Narrow(b.Plan)
		}
		return err
	})
	return b, err
}

// Scan returns a plan that reads t: the query of a view, or a scan.
func (s *Tables) Scan(ctx context.Context, t plan.Table) (plan.Node, error) {
	if t.Traits().View == "" {
		return plan.AllOf(t), nil
	}
	b, err := sql.BindView(ctx, t, s)
	if err != nil {
		return nil, sql.Named(fmt.Errorf("view %s: %w", t.Name(), err))
	}
	for _, w := range b.Warnings {
		Warn(ctx, w)
	}
	return b.Plan, nil
}

// HasPartitionColumn reports whether directories give a file of the statement such a column.
func (s *Tables) HasPartitionColumn(name string) bool { return s.files.HasPartitionColumn(name) }

// File returns a file as a table. For a file of the node, a client needs the right that LOAD needs.
func (s *Tables) File(ctx context.Context, ref sql.FileRef) (plan.Table, error) {
	address, refusal := objstore.Parse(ref.Path), s.noFiles
	if ref.FromNode {
		refusal = s.noNodeFiles
	}
	if refusal = cmp.Or(refusal, s.allowExternal(ctx, ref.Reader, nodeFile)); refusal != nil {
		return nil, fmt.Errorf("file %s: %w", address, refusal)
	}
	s.uncacheable = true
	t, err := s.files.Table(ctx, address, load.WithAllDigits(ref.Options))
	if err != nil { // after a cancel, a file that was listed is no longer found
		return nil, cmp.Or(ctx.Err(), err)
	}
	return t, nil
}

func (s *Tables) lookup(key string, find func() (source.Table, error)) (plan.Table, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t, ok := s.named[key]; ok {
		return t, nil
	}
	t, err := find()
	if err != nil {
		return nil, err
	}
	s.named[key] = t
	s.held = append(s.held, t)
	return t, nil
}

// reads returns the table with a name if the statement has asked for it, and otherwise nil.
func (s *Tables) reads(name string) *cluster.Table {
	s.mu.Lock()
	defer s.mu.Unlock()
	t, _ := s.named[name].(*cluster.Table)
	return t
}

// hold retains t until release.
func (s *Tables) hold(t source.Table) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = append(s.held, t)
}

// Names returns the stored names of all tables that the session sees.
func (s *Tables) Names() []string {
	s.uncacheable = true
	return slices.DeleteFunc(s.snapshot().Tables(), func(name string) bool { return !s.session.lists(name) })
}

// Session returns s, which knows the session of its statement.
func (s *Tables) Session() sql.Session { return s }

// Variables returns those of the session.
func (s *Tables) Variables() []syntax.Arg { return s.variables }

func (s *Tables) release() {
	defer s.closeAttached()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.held {
		t.Release()
	}
	s.files.Release()
	s.memory.Shrink(s.textBytes)
	s.held, s.named, s.texts, s.textBytes = nil, nil, nil, 0
}

// peek opens a table to look at its definition. A transaction does not come to depend on its rows.
func (s *statement) peek(name string) (*cluster.Table, error) {
	var limit task.RestartLimit
	for {
		t, err := s.core.Node.SnapshotOf(s.ctx).Peek(s.ctx, name)
		if !errors.Is(err, cluster.ErrStaleSnapshot) || cluster.TxOf(s.ctx) != nil {
			return t, err
		}
		if err := limit.Check(err); err != nil {
			return nil, err
		}
	}
}
