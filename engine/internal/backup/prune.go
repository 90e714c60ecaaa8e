package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/task"
)

// Retention says which backups Prune keeps. The latest with a table stays, and all after it.
type Retention struct {
	Count int        // this many of the latest; those without tables do not count
	Since *time.Time // all that have not begun before it
}

// Pruned is what Prune has done.
type Pruned struct {
	Kept, Removed int64  // backups
	Files         int64  // the other files that were removed
	Obstacle      string // "", or why unused files are left
}

// pruneBatch is the number of files that Prune removes before it looks for markers again.
const pruneBatch = 64

var columnFileName = match.Regexp(`^[0-9a-f]{64}(\.unfinished-\w+)?$`)

// pruner is a running Prune.
type pruner struct {
	*Place
	Pruned
	kept   map[string]bool // backups
	isUsed map[string]bool // has the files of columnsDir, by their names in the place
}

// Prune removes old backups, and then the files that no backup needs.
func (p *Place) Prune(ctx context.Context, keep Retention) (Pruned, error) {
	all, err := p.Backups(ctx)
	if err != nil {
		return Pruned{}, err
	} else if len(all) == 0 {
		return Pruned{}, errNoBackups
	}
	r := &pruner{Place: p, kept: map[string]bool{}, isUsed: map[string]bool{}}
	if err := r.plan(ctx, all, keep); err != nil {
		return Pruned{}, fmt.Errorf("nothing was removed: %w", err)
	}
	if err := r.removeStaleMarkers(ctx, all); err != nil {
		return Pruned{}, err
	}
	r.Kept, r.Removed = int64(len(r.kept)), int64(len(all)-len(r.kept))
	for _, name := range all[:r.Removed] {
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

// plan finds the backups and the files that stay.
func (r *pruner) plan(ctx context.Context, all []string, keep Retention) error {
	present, err := r.folder.Names(ctx, columnsDir)
	if err != nil {
		return err
	}
	for _, name := range present {
		if columnFileName().MatchString(name) {
			r.isUsed[columnsDir+"/"+name] = false
		}
	}
	counted := 0
	for _, name := range slices.Backward(all) {
		isRecent := keep.Since != nil && !TimeOf(name).Before(*keep.Since)
		if counted >= max(keep.Count, 1) && !isRecent {
			break
		}
		x, err := r.Index(ctx, name)
		if err != nil {
			return err
		}
		for s := range x.columns() {
			for _, f := range s.files() {
				if _, has := r.isUsed[f.name()]; !has && counted == 0 { // an older one may be the last intact
					return fmt.Errorf("backup %s: %w", name, &Damage{f.name(), errMissing})
				}
				r.isUsed[f.name()] = true
			}
		}
		r.kept[name] = true
		if x.Totals().Tables > 0 {
			counted++
		}
	}
	return nil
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
	var unused []string
	for name, isUsed := range r.isUsed {
		if !isUsed {
			unused = append(unused, name)
		}
	}
	if unused == nil {
		return nil
	}
	marker, err := r.mark(ctx, time.Now(), pruneMarker)
	if err != nil {
		return err
	}
	defer r.unmark(ctx, marker)
	for batch := range slices.Chunk(unused, pruneBatch) {
		if err := r.removeBatch(ctx, batch, marker); err != nil || r.Obstacle != "" {
			return err
		}
	}
	return nil
}

func (r *pruner) removeBatch(ctx context.Context, batch []string, marker string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	if r.Obstacle, err = r.findObstacle(ctx, marker); err != nil || r.Obstacle != "" {
		return err
	}
	r.Files += int64(len(batch))
	return task.ForEach(ctx, parallelFiles, len(batch), func(ctx context.Context, _, i int) error {
		return r.remove(ctx, batch[i])
	})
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
	backups, err := r.Backups(ctx)
	isNew := func(name string) bool { return !r.kept[name] }
	if slices.ContainsFunc(backups, isNew) || !slices.Contains(markers, own) {
		return "a BACKUP has run meanwhile", err
	}
	return "", err
}
