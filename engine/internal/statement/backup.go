package statement

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Source takes a snapshot of the engine whose tables a backup copies.
type Source func(ctx context.Context) (StoredTables, error)

// StoredTables is all tables, views and macros of an engine, as they were at one moment.
type StoredTables interface {
	// List returns their names and numbers of rows.
	List() []TableInfo
	// Table returns one of them. Call it once for each, in the order of List.
	Table(ctx context.Context, name string) (StoredTable, error)
	// Warnings says what the snapshot lacks.
	Warnings() []string
	Release()
}

// HeldTables is the StoredTables of this engine.
type HeldTables struct {
	list   []TableInfo
	tables map[string]*cluster.Table // by name; those that were not handed over

	now      cluster.Snapshot
	warnings []string
}

// HoldAll opens all tables of one snapshot: that of the transaction of ctx, if there is one.
func (c *Core) HoldAll(ctx context.Context) (*HeldTables, error) {
	_ = c.Node.Refresh() // after an error, the tables of the last statement are still readable
	stale := new(warnings)
	ctx = stale.attach(ctx)
	if err := c.Node.CatchUp(ctx); err != nil {
		Warn(ctx, "the backup may lack the last commits: "+err.Error())
	} else {
		c.Node.CheckStale(ctx)
	}
	for {
		held, err := holdAll(ctx, c.Node.SnapshotOf(ctx))
		if err == nil {
			held.warnings = stale.all()
		}
		if !errors.Is(err, cluster.ErrStaleSnapshot) {
			return held, err
		}
	}
}

func holdAll(ctx context.Context, now cluster.Snapshot) (*HeldTables, error) {
	held := &HeldTables{list: []TableInfo{}, tables: map[string]*cluster.Table{}, now: now}
	for _, name := range now.Tables() {
		if names.IsTemp(names.SchemaOf(name)) {
			continue
		}
		t, err := now.Table(ctx, name)
		if err != nil {
			held.Release()
			return nil, err
		}
		held.list = append(held.list, TableInfo{Name: t.Name(), Rows: t.Rows()})
		held.tables[t.Name()] = t
	}
	return held, nil
}

// List implements StoredTables.
func (h *HeldTables) List() []TableInfo { return h.list }

// Warnings implements StoredTables.
func (h *HeldTables) Warnings() []string { return h.warnings }

// OmitSecrets leaves out the views and macros that have secrets, each with a warning. It reports
// whether there were any.
func (h *HeldTables) OmitSecrets() bool {
	all := len(h.list)
	h.list = slices.DeleteFunc(h.list, func(t TableInfo) bool {
		text := h.tables[t.Name].View()
		if WithoutSecrets(h.now, t.Name, text) == text {
			return false
		}
		what := "view " + names.Show(t.Name)
		if kind, name := names.KindOf(t.Name); kind == names.Macro {
			what = "macro " + name
		}
		h.warnings = append(h.warnings, what+" is left out, because the address of its file may have a secret: "+
			"a token that may write gets it")
		return true
	})
	return len(h.list) < all
}

// Table implements StoredTables.
func (h *HeldTables) Table(_ context.Context, name string) (StoredTable, error) {
	return h.Take(name), nil
}

// Take hands over a table of List, once. The caller must release it.
func (h *HeldTables) Take(name string) *cluster.Table {
	t := h.tables[name]
	delete(h.tables, name)
	return t
}

// Release releases the tables that were not handed over.
func (h *HeldTables) Release() {
	for _, t := range h.tables {
		t.Release()
	}
	clear(h.tables)
}

// StoredTable is one version of a table, as it is stored; see cluster.Table. A backup first reads
// the dictionaries and then the arrays, in their order.
type StoredTable interface {
	View() string
	Schema() cluster.Schema
	Logged() bool
	Declared() []collate.Declaration
	Fields() []column.Field
	Chunks() int
	Dict(ctx context.Context, col int) (*column.Dict, error)
	Column(ctx context.Context, chunk, col int) (*column.Array, error)
	Release() error
}

// backup copies all tables of this engine into a new directory.
func (s *statement) backup(st *syntax.Backup) (*Result, error) {
	if s.session.Client != nil {
		return nil, sqlstate.New(sqlstate.FeatureNotSupported, "this client cannot write a directory: BACKUP works in eau2's own shell and with remote.Connect")
	}
	r, err := Backup(cluster.Once(s.ctx), st.Dir.Name, func(ctx context.Context) (StoredTables, error) { return s.core.HoldAll(ctx) })
	if err != nil {
		return nil, s.at(st.Dir, err)
	}
	return r, nil
}

// tries is how often a backup takes a snapshot. Nodes that are short of space may remove a table of
// it that was dropped or replaced since.
const tries = 3

// Backup copies one snapshot of all tables into a new directory, which Open can open. After an
// error, nothing is left of the directory.
func Backup(ctx context.Context, dir string, from Source) (*Result, error) {
	dir = objstore.Canonical(dir)
	if objstore.Is(dir) {
		return nil, fmt.Errorf("BACKUP TO %s: a backup needs a local directory", objstore.Parse(dir))
	}
	var b *backup
	var err error
	begun := time.Now()
	for range tries {
		b = &backup{begun: begun, progress: exec.ProgressOf(ctx)}
		err = newDirectory(dir, 0o700, func(temp string) error { return b.run(ctx, from, temp) })
		if !errors.Is(err, cluster.ErrNoTable) && !errors.Is(err, cluster.ErrNoValue) {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("BACKUP TO %s: %w", dir, err)
	}
	views := ""
	if b.views > 0 {
		views = " and " + plan.Plural(b.views, "view")
	}
	if b.macros > 0 {
		views += " and " + plan.Plural(b.macros, "macro")
	}
	r := done("%s: %s%s with %s, %s, written in %v", dir, plan.Plural(b.tables, "table"), views,
		plan.Plural(b.rows, "row"), plan.Plural(b.bytes, "byte"), time.Since(b.begun).Round(time.Millisecond))
	r.Affected = b.rows
	r.Warnings = b.warnings
	return r, nil
}

// backup is a running BACKUP.
type backup struct {
	to       *cluster.Node
	begun    time.Time
	progress func(exec.Progress)
	total    int64 // rows of all tables when the backup began
	warnings []string

	tables, views, macros, rows, bytes int64 // that have been copied
}

// run copies a snapshot of the tables into a directory.
func (b *backup) run(ctx context.Context, from Source, dir string) (err error) {
	if b.to, err = cluster.Open(ctx, cluster.Options{Dir: dir}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.to.Close()) }()
	snapshot, err := from(ctx)
	if err != nil {
		return err
	}
	defer snapshot.Release()
	b.warnings = snapshot.Warnings()
	list := snapshot.List()
	for _, t := range list {
		b.total += t.Rows
	}
	for _, t := range list {
		if err := b.copy(ctx, snapshot, t.Name); err != nil {
			return err
		}
	}
	return nil
}

// copy copies a table or view.
func (b *backup) copy(ctx context.Context, snapshot StoredTables, name string) error {
	from, err := snapshot.Table(ctx, name)
	if err != nil {
		return err
	}
	defer from.Release()
	if from.View() != "" {
		if names.Macro.Has(name) { // an error ends the backup
			b.macros++
		} else if names.Table.Has(name) {
			b.views++
		}
		return b.to.CreateView(ctx, name, from.View(), from.Fields(), false)
	}
	schema := from.Schema()
	return b.to.Retaining(ctx, &schema, func(ctx context.Context) error { return b.copyRows(ctx, name, from) })
}

// copyRows copies a table. One from the log gets new dictionaries and statistics, without the
// values of deleted rows.
func (b *backup) copyRows(ctx context.Context, name string, from StoredTable) error {
	w, err := b.to.Create(ctx, name)
	if err != nil {
		return err
	}
	defer w.Abort()
	w.Declare(from.Declared())
	w.Define(from.Schema())
	dicts, fresh := make([]*column.Dict, len(from.Fields())), make([]*column.DictBuilder, len(from.Fields()))
	for col, f := range from.Fields() {
		if dicts[col], err = from.Dict(ctx, col); err != nil {
			return err
		}
		if from.Logged() && f.Type == column.String {
			fresh[col] = column.NewDictBuilder(0)
		}
	}
	rows := int64(0)
	for chunk := range from.Chunks() {
		arrays := make([]*column.Array, len(dicts))
		for col := range arrays {
			if arrays[col], err = from.Column(ctx, chunk, col); err != nil {
				return err
			}
			a := arrays[col]
			if from.Logged() {
				to := column.NewBuilder(a.Type, fresh[col]).FindTimes(w.Kinds().At(col).Of)
				to.AppendArray(a, 0, a.N)
				arrays[col] = to.Finish()
			}
		}
		if err := w.WriteNested(ctx, chunk, arrays, nil, fresh); err != nil {
			return err
		}
		rows += int64(arrays[0].N)
		b.progress(exec.Progress{Statement: "BACKUP", Rows: b.rows + rows, TotalRows: b.total, Elapsed: time.Since(b.begun)})
	}
	for col, d := range fresh {
		if d != nil {
			dicts[col] = d.Dict()
		}
	}
	copied, err := w.Commit(ctx, from.Fields(), dicts)
	if err != nil {
		return err
	}
	b.tables++
	b.rows += rows
	b.bytes += copied.Bytes()
	return copied.Release()
}

// newDirectory makes a directory with what write puts into temp. It appears when write has returned
// nil, and not before. It may replace an empty one.
func newDirectory(dir string, mode fs.FileMode, write func(temp string) error) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	temp, err := siblingDirectory(dir, mode)
	if err != nil {
		return err
	}
	if err = write(temp); err == nil {
		err = os.Rename(temp, dir)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(temp))
	}
	return vfs.OS.SyncDir(filepath.Dir(dir))
}

// siblingDirectory makes a directory that can be renamed to dir. It removes dir if that is an empty
// directory, and returns an error for anything else.
func siblingDirectory(dir string, mode fs.FileMode) (temp string, err error) {
	info, err := os.Lstat(dir)
	if err == nil && !info.IsDir() {
		err = syscall.ENOTDIR
	} else if err == nil {
		err = os.Remove(dir)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%w: name a new directory", withoutPath(err))
	}
	temp = fmt.Sprintf("%s.unfinished-%d", dir, rand.Uint64())
	return temp, withoutPath(os.Mkdir(temp, mode))
}

// withoutPath returns the cause of err, for a caller that names the path.
func withoutPath(err error) error {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		return p.Err
	}
	return err
}
