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
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/budget"
	"github.com/eau2db/eau2/internal/system/osfile"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/lostrows"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Source takes a snapshot of the engine whose tables a backup copies.
type Source func(ctx context.Context) (StoredTables, error)

// StoredTables is all tables, views and macros of an engine, as they were at one moment.
type StoredTables interface {
	// List returns their names and numbers of rows.
	List() []TableInfo
	// Table returns one of them. Call it once for each, in the order of List.
	Table(ctx context.Context, name string) (backup.Table, error)
	// Warnings says what the snapshot lacks.
	Warnings() []string
	Release()
}

// HeldTables is the StoredTables of this engine.
type HeldTables struct {
	list   []TableInfo
	tables map[string]*cluster.Table // the tables that were not handed over, by name

	now      cluster.Snapshot
	warnings []string
}

// HoldAll opens all tables of one snapshot: that of the transaction of ctx, if there is one.
func (c *Core) HoldAll(ctx context.Context) (*HeldTables, error) {
	_ = c.Node.Refresh() // the tables of the last statement stay readable after an error
	stale := new(warnings)
	ctx = stale.attach(ctx)
	if err := c.Node.CatchUp(ctx); err != nil {
		Warn(ctx, "the backup may lack the last commits: "+err.Error())
	} else {
		c.Node.CheckStale(ctx)
	}
	var held *HeldTables
	damaged := c.Node.TablesWithLosses(ctx)
	err := c.inPresent(ctx, func(now cluster.Snapshot) (err error) {
		held, err = holdAll(ctx, now, damaged)
		return err
	})
	if err == nil {
		held.warnings = stale.all()
	}
	return held, err
}

// openForBackup opens a table. If it is damaged, the rows that are lost for good are left out.
func openForBackup(ctx context.Context, now cluster.Snapshot, name string, damaged bool) (*cluster.Table, error) {
	if !damaged {
		return now.Table(ctx, name)
	}
	t, lost, err := now.Salvage(ctx, name)
	if err == nil && lost.Any() {
		Warn(ctx, fmt.Sprintf("the backup lacks %s that %s has lost, so keep the earlier backups: %s",
			lost, names.Show(name), lostrows.Remedy(name)))
	}
	return t, err
}

func holdAll(ctx context.Context, now cluster.Snapshot, damaged []string) (*HeldTables, error) {
	held := &HeldTables{list: []TableInfo{}, tables: map[string]*cluster.Table{}, now: now}
	for _, name := range now.Tables() {
		if !backup.Includes(name) {
			continue
		}
		t, err := openForBackup(ctx, now, name, slices.Contains(damaged, name))
		if errors.Is(err, lostrows.ErrAll) {
			Warn(ctx, "the backup lacks a table, so keep the earlier backups: "+names.Show(err.Error()))
			continue
		} else if err != nil {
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

// OmitSecrets leaves out the roles, and the views and macros that have secrets, each with a
// warning. It reports whether there were any.
func (h *HeldTables) OmitSecrets() bool {
	all := len(h.list)
	h.list = slices.DeleteFunc(h.list, func(t TableInfo) bool {
		text := StoredText(h.tables[t.Name])
		if WithoutSecrets(h.now, t.Name, text) == text {
			return false
		}
		if names.Role.Has(t.Name) {
			h.warnings = append(h.warnings, "the roles are left out: only a superuser gets them")
			return true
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
func (h *HeldTables) Table(_ context.Context, name string) (backup.Table, error) {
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

// runBackup runs a statement that writes or reads a backup. A node never opens one for a client.
func (s *statement) runBackup(st syntax.BackupStatement) (r *Result, err error) {
	if client := s.session.Client; client != nil && client.Backup == nil {
		return nil, sqlstate.Errorf(sqlstate.FeatureNotSupported, "this client cannot use a directory: "+
			"%s works in eau2's own shell and with remote.Connect", st.Properties().Kind)
	}
	if restore, ok := st.(*syntax.RestoreBackup); ok {
		r, err = s.restoreBackup(restore)
	} else {
		from := func(ctx context.Context) (StoredTables, error) { return s.core.HoldAll(ctx) }
		r, err = s.session.RunBackup(cluster.Once(s.ctx), st, from)
	}
	if err != nil {
		return nil, s.at(st.Location(), err)
	}
	return r, nil
}

// RunBackup runs such a statement, except RESTORE. It needs no engine, so a client calls it itself,
// with its own files and credentials.
func (s *Session) RunBackup(ctx context.Context, st syntax.BackupStatement, from Source) (*Result, error) {
	switch st := st.(type) {
	case *syntax.Backup:
		return backupTo(ctx, st.Dir.Name, from)
	case *syntax.BackupInto:
		return backupInto(ctx, st.Place.Name, from)
	case *syntax.VerifyBackup:
		return s.verifyBackup(ctx, st)
	case *syntax.ShowBackup:
		return s.showBackup(ctx, st)
	case *syntax.PruneBackups:
		return pruneBackups(ctx, st)
	}
	return showBackups(ctx, st.Location().Name)
}

// tries is how often a backup takes a snapshot. Nodes that are short of space may remove a table of
// it that was dropped or replaced since.
const tries = 3

func lostTable(err error) bool {
	return errors.Is(err, cluster.ErrNoTable) || errors.Is(err, cluster.ErrNoValue)
}

// backupTo copies one snapshot of all tables into a new directory, which Open can open. After an
// error, nothing is left of the directory.
func backupTo(ctx context.Context, dir string, from Source) (*Result, error) {
	dir = objstore.Canonical(dir)
	if objstore.Is(dir) {
		return nil, fmt.Errorf("BACKUP TO %s: it needs a local directory, unlike BACKUP INTO", objstore.Parse(dir))
	}
	var b *fullBackup
	var err error
	begun := time.Now()
	for range tries {
		b = new(fullBackup)
		err = newDirectory(dir, 0o700, func(temp string) error { return b.run(ctx, from, temp) })
		if !lostTable(err) {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("BACKUP TO %s: %w", dir, err)
	}
	r := done("%s: %s, %s, written in %v", dir, describeTotals(b.Totals), plan.Plural(b.Bytes, "byte"),
		time.Since(begun).Round(time.Millisecond))
	r.Affected = b.Rows
	r.Warnings = b.warnings
	return r, nil
}

// describeTotals returns a text such as "2 tables and 1 view with 20 rows".
func describeTotals(t backup.Totals) string {
	text := plan.Plural(t.Tables, "table")
	if t.Views > 0 {
		text += " and " + plan.Plural(t.Views, "view")
	}
	if t.Macros > 0 {
		text += " and " + plan.Plural(t.Macros, "macro")
	}
	return text + " with " + plan.Plural(t.Rows, "row")
}

func totalRows(snapshot StoredTables) (rows int64) {
	for _, t := range snapshot.List() {
		rows += t.Rows
	}
	return rows
}

// fullBackup is a running BACKUP TO.
type fullBackup struct {
	backup.Totals // counts what is copied

	to       *cluster.Node
	progress backup.Progress
	warnings []string
}

// run copies a snapshot of the tables into a directory.
func (b *fullBackup) run(ctx context.Context, from Source, dir string) (err error) {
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
	b.progress = rowProgress(ctx, "BACKUP", totalRows(snapshot))
	for _, t := range snapshot.List() {
		if err := b.copy(ctx, snapshot, t.Name); err != nil {
			return err
		}
	}
	return nil
}

// copy copies a table or view.
func (b *fullBackup) copy(ctx context.Context, snapshot StoredTables, name string) error {
	from, err := snapshot.Table(ctx, name)
	if err != nil {
		return err
	}
	defer from.Release()
	if from.View() != "" {
		if names.Macro.Has(name) { // an error ends the backup
			b.Macros++
		} else if names.Table.Has(name) {
			b.Views++
		}
		return b.to.CreateView(access.WithRights(ctx, from.Schema().Rights), name, from.View(), from.Fields(), false)
	}
	schema := from.Schema()
	err = b.to.Retaining(ctx, &schema, func(ctx context.Context) error { return b.copyRows(ctx, name, from) })
	if err != nil {
		return err
	}
	return b.copyLoadedFiles(ctx, name, from.LoadedFiles())
}

// copyRows copies a table. One from the log gets new dictionaries and statistics, without the
// values of deleted rows, and so does one whose chunks are cut.
func (b *fullBackup) copyRows(ctx context.Context, name string, from backup.Table) error {
	w, err := b.to.Create(ctx, name)
	if err != nil {
		return err
	}
	defer w.Abort()
	w.Declare(from.Declared())
	w.Define(from.Schema())
	isCut := backup.HasLargeChunks(ctx, from)
	rebuilds := from.Logged() || isCut
	var dictMemory *budget.Share
	if isCut {
		m := exec.MemoryOf(ctx, nil)
		dictMemory = budget.NewShare(m, m.Limit()/4, "the dictionaries of a table")
		defer dictMemory.Release()
	}
	dicts, fresh := make([]*column.Dict, len(from.Fields())), make([]*column.DictBuilder, len(from.Fields()))
	for col, f := range from.Fields() {
		if rebuilds && f.Type == column.String {
			fresh[col] = column.NewDictBuilder(0)
		}
		if isCut && fresh[col] != nil {
			fresh[col].Ask(dictMemory.Grow)
		} else if dicts[col], err = from.Dict(ctx, col); err != nil {
			return err
		}
	}
	chunk := 0
	err = backup.EachPart(ctx, from, func(read backup.ReadColumn) (err error) {
		arrays := make([]*column.Array, len(dicts))
		for col := range arrays {
			if arrays[col], err = read(col); err != nil {
				return err
			}
			a := arrays[col]
			if rebuilds {
				to := column.NewBuilder(a.Type, fresh[col]).FindTimes(w.Kinds().At(col).Of)
				to.AppendArray(a, 0, a.N)
				arrays[col] = to.Finish()
			}
		}
		if err := w.WriteNested(ctx, chunk, arrays, nil, fresh); err != nil {
			return err
		}
		b.Rows += int64(arrays[0].N)
		b.progress(arrays[0].N)
		chunk++
		return nil
	})
	if err != nil {
		return err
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
	b.Tables++
	b.Bytes += copied.Bytes()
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
		return errors.Join(err, osfile.RemoveAll(temp))
	}
	return destination.SyncDir(filepath.Dir(dir))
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
