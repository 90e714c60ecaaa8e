package statement

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// inPlace adds the name of a place to an error, without its secrets.
func inPlace(place string, err error) error {
	return fmt.Errorf("'%s': %w", objstore.Parse(place), err)
}

// rowProgress reports the progress of a statement with a total of rows, which is 0 if not known.
func rowProgress(ctx context.Context, statement string, total int64) backup.Progress {
	report, begun, done := exec.ProgressOf(ctx), time.Now(), int64(0)
	return func(rows int) {
		done += int64(rows)
		report(exec.Progress{Statement: statement, Rows: done, TotalRows: total, Elapsed: time.Since(begun)})
	}
}

// backupInto adds one snapshot of all tables to a place.
func backupInto(ctx context.Context, place string, from Source) (r *Result, err error) {
	for range tries {
		if r, err = tryBackupInto(ctx, place, from); err == nil {
			return r, nil
		} else if !lostTable(err) {
			break
		}
	}
	return nil, inPlace(place, err)
}

func tryBackupInto(ctx context.Context, place string, from Source) (*Result, error) {
	snapshot, err := from(ctx)
	if err != nil {
		return nil, err
	}
	defer snapshot.Release()
	taken := time.Now() // the backup must have nothing later than its time
	p, err := backup.Create(ctx, place)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	w, err := p.NewWriter(ctx, taken, rowProgress(ctx, "BACKUP", totalRows(snapshot)))
	if err != nil {
		return nil, err
	}
	defer w.Close(ctx)
	name, err := writeBackup(ctx, w, snapshot)
	if err != nil {
		return nil, err
	}
	totals := w.Totals()
	r := done("backup %s: %s, %s written in %v", name, describeTotals(totals),
		plan.Plural(w.Written.Load(), "byte"), time.Since(taken).Round(time.Millisecond))
	r.Affected, r.Warnings = totals.Rows, w.Warnings
	if w.Ahead != nil {
		r.Warnings = append(r.Warnings, "the earlier backup "+w.Ahead[len(w.Ahead)-1]+" has a later time: is a clock wrong?")
	}
	return r, nil
}

func writeBackup(ctx context.Context, w *backup.Writer, snapshot StoredTables) (name string, err error) {
	add := func(name string) error {
		t, err := snapshot.Table(ctx, name)
		if err != nil {
			return err
		}
		defer t.Release()
		return w.Add(ctx, name, t)
	}
	for _, t := range snapshot.List() {
		if err := add(t.Name); err != nil {
			return "", err
		}
	}
	w.Warnings = snapshot.Warnings()
	const doubt = ": is this the right directory or node?"
	if len(w.Objects) == 0 {
		w.Warnings = append(w.Warnings, "the backup is empty, since the database has no tables"+doubt)
	} else if w.LacksPreviousTables() {
		w.Warnings = append(w.Warnings, "the backup has none of the tables of the one before"+doubt)
	}
	return w.Commit(ctx)
}

func pruneBackups(ctx context.Context, st *syntax.PruneBackups) (*Result, error) {
	p, err := backup.Open(ctx, st.Place.Name)
	if err != nil {
		return nil, inPlace(st.Place.Name, err)
	}
	defer p.Close()
	keep := backup.Retention{Count: st.Count}
	if st.Period != "" {
		keep.Since = new(timetravel.Start(st.Period, time.Now()))
	}
	pruned, err := p.Prune(ctx, keep)
	if err != nil {
		return nil, inPlace(st.Place.Name, err)
	}
	r := done("%s and %s removed, %s kept",
		plan.Plural(pruned.Removed, "backup"), plan.Plural(pruned.Files, "file"), plan.Plural(pruned.Kept, "backup"))
	if pruned.Obstacle != "" {
		r.Warnings = []string{"unused files are left for the next PRUNE: " + pruned.Obstacle}
	}
	if pruned.Future != "" {
		r.Warnings = append(r.Warnings, "the backup "+pruned.Future+" is dated in the future, so it stays and does not count: is a clock wrong?")
	}
	return r, nil
}

// backupTime is the layout for the time of a backup, in UTC. AT takes it in any time zone.
const backupTime = "2006-01-02 15:04:05.000000+00"

// showBackups lists the backups of a place. One whose index cannot be read has no numbers.
func showBackups(ctx context.Context, place string) (*Result, error) {
	p, err := backup.Open(ctx, place)
	if err != nil {
		return nil, inPlace(place, err)
	}
	defer p.Close()
	all, err := p.Backups(ctx)
	if err != nil {
		return nil, inPlace(place, err)
	}
	var rows [][]any
	var warnings []string
	for _, name := range all {
		at := backup.TimeOf(name).Format(backupTime)
		switch x, err := p.Index(ctx, name); {
		case errors.As(err, new(*backup.Damage)):
			rows, warnings = append(rows, []any{name, at, nil, nil, nil}), append(warnings, err.Error())
		case err != nil:
			return nil, inPlace(place, err)
		default:
			t := x.Totals()
			rows = append(rows, []any{name, at, t.Tables, t.Rows, t.Bytes})
			if x.Damage != nil {
				warnings = append(warnings, x.Damage.Error())
			}
		}
	}
	r := table([]column.Field{
		{Name: "backup", Type: column.String}, {Name: "time", Type: column.String},
		{Name: "tables", Type: column.Int}, {Name: "rows", Type: column.Int}, {Name: "bytes", Type: column.Int},
	}, rows...)
	r.Warnings = warnings
	return r, nil
}

func (s *Session) verifyBackup(ctx context.Context, st *syntax.VerifyBackup) (*Result, error) {
	found, err := backup.Verify(ctx, st.Place.Name, s.choiceOf(st.BackupRef), rowProgress(ctx, "VERIFY", 0))
	if err != nil {
		return nil, inPlace(st.Place.Name, err)
	}
	totals := found.Latest.Totals()
	r := done("the backup is intact: %s", describeTotals(totals))
	if found.Backups > 1 {
		r = done("%d backups are intact; the latest has %s", found.Backups, describeTotals(totals))
	}
	r.Affected, r.Warnings = totals.Rows, append(warningsOfBackup(found.Latest), s.rehearseRestore(ctx, found.Chosen)...)
	return orError(r, ctx.Err())
}

func warningsOfBackup(x *backup.Index) (all []string) {
	for _, w := range x.Warnings {
		all = append(all, "BACKUP has warned: "+w)
	}
	return all
}

// choiceOf returns what the AT of a statement means in the time zone of s.
func (s *Session) choiceOf(ref syntax.BackupRef) backup.Choice {
	at, isTime := sqltype.Timestamp.Time(ref.Time)
	if !isTime {
		return backup.Choice{Name: ref.Version}
	}
	var zone times.Zone
	if !times.HasZone(ref.Time) && zone.Choose(s.Settings().Zone()) == nil {
		if instant, ok := zone.FromLocal(at); ok {
			at = instant
		}
	}
	return backup.Choice{Time: new(at.UTC())}
}

// OpenBackup returns the objects that a RESTORE brings back. present lists the stored names of the
// engine's objects. The caller must close the Reader, and warn of what it has Skipped.
func (s *Session) OpenBackup(
	ctx context.Context, st *syntax.RestoreBackup, present func() ([]string, error),
) (*backup.Reader, error) {
	r, err := backup.NewReader(ctx, st.Place.Name, s.choiceOf(st.BackupRef))
	if err != nil {
		return nil, inPlace(st.Place.Name, err)
	}
	if !st.All {
		selection := backup.Selection{Kind: st.Kind, Of: st.Of, Path: s.creationPath(), Present: present}
		selection.Copy = st.As.Name != ""
		for _, ref := range st.Names {
			selection.Names = append(selection.Names, ref.Name)
		}
		err = r.Select(ctx, selection, sql.RewriteNames)
	}
	if err == nil && st.SkipsDamaged {
		err = r.SkipDamaged(ctx, rowProgress(ctx, "VERIFY", 0))
	} else if err == nil {
		err = r.CheckDefinitions()
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}
