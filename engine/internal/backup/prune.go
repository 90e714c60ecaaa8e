package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/system/task"
)

// Retention says which backups Prune keeps. The latest with a table stays, and all after it.
type Retention struct {
	Count int        // this many of the latest; those without tables or of the future do not count
	Since *time.Time // all that have not begun before it
}

// Pruned is what Prune has done.
type Pruned struct {
	Kept, Removed int64  // backups
	Files         int64  // the other files that were removed
	Obstacle      string // "", or why unused files are left
	Future        string // "", or a kept backup whose time has not come yet
}

// pruneBatch is the number of files that Prune removes before it looks for markers again.
const pruneBatch = 64

// maxStall is how long Prune waits for a store that removes nothing.
const maxStall = 5 * time.Minute

var columnFileName = match.Regexp(`^[0-9a-f]{64}(\.unfinished-\w+)?$`)

// pruner is a running Prune.
type pruner struct {
	*Place
	Pruned
	kept   map[string]bool // backups
	unused map[string]bool // files, by their names in the place
}

// Prune removes old backups, and then the files that no backup needs.
func (p *Place) Prune(ctx context.Context, keep Retention) (Pruned, error) {
	all, err := p.Backups(ctx)
	if err != nil {
		return Pruned{}, err
	} else if len(all) == 0 {
		return Pruned{}, errNoBackups
	}
	r := &pruner{Place: p, kept: map[string]bool{}, unused: map[string]bool{}}
	if err := r.plan(ctx, all, keep); err != nil {
		return Pruned{}, fmt.Errorf("nothing was removed: %w", err)
	}
	if err := r.removeStaleMarkers(ctx, all); err != nil {
		return Pruned{}, err
	}
	r.Kept, r.Removed = int64(len(r.kept)), int64(len(all)-len(r.kept))
	for _, name := range all {
		if r.kept[name] {
			continue
		}
		if err := p.remove(ctx, indexDir+"/"+name); err != nil {
			return Pruned{}, err
		}
	}
	if err := p.folder.Sync(indexDir); err != nil { // no index may come back without its files
		return Pruned{}, err
	}
	err = r.sweep(ctx)
	return r.Pruned, err
}

func (p *Place) remove(ctx context.Context, name string) error {
	if err := p.folder.Remove(ctx, name); err != nil {
		return fmt.Errorf("remove %s: %w", name, err)
	}
	return nil
}

// plan finds the backups that stay, and the files that go.
func (r *pruner) plan(ctx context.Context, all []string, keep Retention) error {
	if err := r.findCandidates(ctx, all); err != nil {
		return err
	}
	var latest *Index // with a table
	counted := 0
	inPeriod := func(name string) bool { return keep.Since != nil && !TimeOf(name).Before(*keep.Since) }
	first := slices.IndexFunc(all, func(name string) bool { return inPeriod(name) && !isInFuture(name) })
	for i, name := range slices.Backward(all) {
		isRecent := inPeriod(name) || first >= 0 && i > first // its clock may have been slow
		if counted >= max(keep.Count, 1) && !isRecent {
			continue
		}
		x, err := r.Index(ctx, name)
		if err != nil {
			return err
		}
		for f := range x.files() {
			delete(r.unused, f.name())
		}
		delete(r.unused, copiesDir+"/"+name)
		delete(r.unused, orderDir+"/"+name)
		r.kept[name] = true
		if isInFuture(name) {
			r.Future = name
		} else if x.Totals().Tables > 0 {
			latest = cmp.Or(latest, x)
			counted++
		}
	}
	if len(r.kept) == len(all) {
		return nil
	}
	return r.checkFiles(ctx, latest) // an earlier one may be the last that is intact
}

// findCandidates sets r.unused to the files that may go unless a kept backup needs them.
func (r *pruner) findCandidates(ctx context.Context, backups []string) error {
	for _, dir := range []string{copiesDir, orderDir} {
		names, err := r.namesIn(ctx, dir)
		if err != nil {
			return err
		}
		for _, name := range names {
			r.unused[dir+"/"+name] = true
		}
	}
	lacksCopy := func(name string) bool { return !r.unused[copiesDir+"/"+name] }
	if slices.ContainsFunc(backups, lacksCopy) { // an older client may be writing, without a marker
		r.addFilesOf(ctx, backups)
		return ctx.Err()
	}
	present, err := r.folder.Names(ctx, columnsDir)
	for _, name := range present {
		if columnFileName().MatchString(name) {
			r.unused[columnsDir+"/"+name] = true
		}
	}
	return err
}

func (r *pruner) addFilesOf(ctx context.Context, backups []string) {
	for _, name := range backups {
		if x, err := r.Index(ctx, name); err == nil { // else its files stay
			for f := range x.files() {
				r.unused[f.name()] = true
			}
		}
	}
}

// checkFiles returns an error unless the place has all files of the latest backup.
func (r *pruner) checkFiles(ctx context.Context, latest *Index) error {
	files := slices.Collect(maps.Keys(latest.files()))
	return task.ForEach(ctx, r.requests(), len(files), func(ctx context.Context, _, i int) error {
		f := files[i]
		has, err := r.folder.Has(ctx, f.name(), f.size, f.hash)
		if err == nil && !has {
			return fmt.Errorf("file %s of the latest backup is %w or corrupt", f.name(), errMissing)
		}
		return err
	})
}

// removeStaleMarkers removes old markers, and those of the backups, which are complete.
func (r *pruner) removeStaleMarkers(ctx context.Context, backups []string) error {
	all, err := r.folder.Names(ctx, markersDir)
	if err != nil {
		return err
	}
	complete := map[time.Time]bool{}
	for _, name := range backups {
		complete[TimeOf(name)] = true
	}
	for _, name := range all {
		at := TimeOf(name)
		isOld := !at.IsZero() && time.Since(at) > markerLifetime
		if isOld || complete[at] && strings.HasSuffix(name, backupMarker) {
			if err := r.remove(ctx, markersDir+"/"+name); err != nil {
				return err
			}
		}
	}
	return nil
}

// sweep removes the unused files, until a Writer could need one.
func (r *pruner) sweep(ctx context.Context) error {
	if len(r.unused) == 0 {
		return nil
	}
	marker, err := r.mark(ctx, time.Now(), pruneMarker)
	if err != nil {
		return err
	}
	defer r.unmark(ctx, marker)
	progress := time.Now()
	for left := slices.Sorted(maps.Keys(r.unused)); len(left) > 0 && r.Obstacle == ""; {
		batch := left[:min(len(left), pruneBatch)]
		rest, err := r.removeBatch(ctx, batch, marker)
		if len(rest) < len(batch) {
			progress = time.Now()
		}
		switch {
		case err == nil:
		case !errors.Is(err, errBatchTime):
			return err
		case time.Since(progress) > maxStall:
			return fmt.Errorf("the store has removed no file for %v, and %d unused ones are left", maxStall, len(left))
		}
		left = left[len(batch)-len(rest):]
		copy(left, rest)
	}
	return nil
}

// errBatchTime means that a batch must look for markers again before it goes on.
var errBatchTime = errors.New("the time of a batch is over")

// removeBatch returns the files that it has not removed.
func (r *pruner) removeBatch(ctx context.Context, batch []string, marker string) (rest []string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, batchTimeout, errBatchTime)
	defer cancel()
	rest = slices.Clone(batch)
	obstacle, err := r.findObstacle(ctx, marker)
	if err == nil && obstacle == "" {
		err = task.ForEach(ctx, r.requests(), len(batch), func(ctx context.Context, _, i int) error {
			err := r.remove(ctx, batch[i])
			if err == nil {
				rest[i] = ""
			}
			return err
		})
	} else if err == nil {
		r.Obstacle = obstacle
	}
	rest = slices.DeleteFunc(rest, func(name string) bool { return name == "" })
	r.Files += int64(len(batch) - len(rest))
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return rest, err
}

// findObstacle lists the markers before the indexes, since a Writer removes its marker last.
func (r *pruner) findObstacle(ctx context.Context, own string) (string, error) {
	markers, err := r.folder.Names(ctx, markersDir)
	if err != nil {
		return "", err
	}
	for _, name := range markers {
		if strings.HasSuffix(name, backupMarker) {
			return "a BACKUP is running; if it was killed, wait a day or delete " + markersDir + "/" + name, nil
		}
	}
	backups, err := r.namesIn(ctx, indexDir)
	isNew := func(name string) bool { return !r.kept[name] }
	if slices.ContainsFunc(backups, isNew) || !slices.Contains(markers, own) {
		return "a BACKUP has run meanwhile", err
	}
	return "", err
}
