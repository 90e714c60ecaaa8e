package backup

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

// The endings of the markers of running statements. See "Pruning" in the package's comment.
const backupMarker, pruneMarker = ".backup", ".prune"

const (
	// batchTimeout is how long Prune may remove files after it has looked for markers.
	batchTimeout = 20 * time.Second
	// pruneTimeout is how long a Writer waits for a Prune, which has seen its marker by then.
	pruneTimeout = batchTimeout + 10*time.Second
	pollInterval = 100 * time.Millisecond
	// markerLifetime is the age at which Prune takes a marker for that of a killed process.
	markerLifetime = 24 * time.Hour
)

// mark writes a marker, and returns its name.
func (p *Place) mark(ctx context.Context, at time.Time, ending string) (string, error) {
	name := at.UTC().Format(timeInName) + "-" + rand.Text() + ending
	return name, p.folder.Put(ctx, markersDir+"/"+name, []byte(magic))
}

// unmark removes a marker, even if ctx has ended.
func (p *Place) unmark(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	_ = p.folder.Remove(ctx, markersDir+"/"+name) // a bucket need not allow it; Prune does it then
}

// markers returns the names of those with an ending.
func (p *Place) markers(ctx context.Context, ending string) ([]string, error) {
	all, err := p.folder.Names(ctx, markersDir)
	return slices.DeleteFunc(all, func(name string) bool { return !strings.HasSuffix(name, ending) }), err
}

// awaitPrune returns when no Prune removes files. The caller must have written its marker.
func (p *Place) awaitPrune(ctx context.Context) error {
	for begun := time.Now(); ; {
		running, err := p.markers(ctx, pruneMarker)
		if err != nil || len(running) == 0 {
			return err
		}
		if time.Since(begun) > pruneTimeout {
			for _, name := range running {
				p.unmark(ctx, name)
			}
			return nil
		}
		if !task.Sleep(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}
