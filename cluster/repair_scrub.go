package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
)

// A value is checked when it is first read, and then trusted. But files get damaged later, too, and
// nobody may read them for a year. So a node of a cluster scrubs its tables: it reads them all
// again and again, slowly. It copies damaged ones from other nodes.

const (
	scrubRate = 16 << 20 // bytes in a second
	// busyScrubRate applies until the node has had no query for busyTime. Scrubbing takes processor
	// time, the disk and the page cache from queries.
	busyScrubRate = 2 << 20
	busyTime      = 10 * time.Second
	// scrubInterval is the least time from one reading of all tables to the next.
	scrubInterval = 5 * time.Minute
)

// scrubPace slows scrubbing down while there are queries.
type scrubPace struct {
	queried   atomic.Bool // a query has come since the last pause
	busyUntil time.Time
}

// pause returns how long to wait after reading some bytes. Only one goroutine may call it.
func (p *scrubPace) pause(bytes int64) time.Duration {
	now := time.Now()
	if p.queried.Swap(false) {
		p.busyUntil = now.Add(busyTime)
	}
	if now.Before(p.busyUntil) {
		return time.Duration(bytes) * time.Second / busyScrubRate
	}
	return time.Duration(bytes) * time.Second / scrubRate
}

// scrub reads all tables until r.ctx ends.
func (r *repairer) scrub() {
	for r.ctx.Err() == nil {
		next := time.Now().Add(scrubInterval)
		for _, e := range r.node.livePieces() {
			// After other errors the table is gone, or the repairer finds out.
			if err := task.Run(func() error { return r.scrubTable(e.ID) }); errors.Is(err, errKilled) {
				next = time.Now().Add(scrubInterval)
				break
			}
		}
		r.wait(nil, nil, max(0, time.Until(next)))
	}
}

func (r *repairer) scrubTable(id string) error {
	t, err := r.node.TableOf(r.ctx, id)
	if err != nil {
		return err
	}
	defer t.Release()
	// It has no job, because it mostly sleeps.
	b := background{kind: activity.Repair, text: "scrubbing of " + aboutTable(t.name)}
	err = r.node.runListed(r.ctx, b, func(ctx context.Context) error {
		return t.content.values.Verify(func(bytes int64) error {
			task.Sleep(ctx, r.node.pace.pause(bytes))
			return ctx.Err()
		})
	})
	if errors.Is(err, ErrCorrupt) && t.content.damageOf() == nil { // otherwise the table may be new by now
		t.stored.markDamaged(err) // the table may have other chunks by now
	}
	return err
}
