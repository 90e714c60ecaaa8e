package source

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/tempfile"
)

// idleLoad loads the columns that the first query on a file did not use, or only in part. It runs
// only while no statement does, so it takes neither time nor memory from them.
type idleLoad struct {
	wanted  atomic.Bool
	loading atomic.Bool
	delay   time.Duration // the engine must be idle this long; doubles with each interrupted load
	cancel  func()        // nil unless it waits or runs
	running sync.WaitGroup
}

// Idle tells c that the last running statement has ended. Calls of Idle and Busy must not overlap.
func (c *Cache) Idle() {
	if !c.idle.wanted.Load() {
		return
	}
	ctx, cancel := context.WithCancel(tempfile.WithSpace(context.Background(), c.temp))
	c.idle.cancel = cancel
	task.Go(&c.idle.running, func() error {
		if task.Sleep(ctx, c.idle.delay) {
			c.loadPending(ctx)
		}
		return nil
	}, func(error) {})
}

// Busy tells c that a statement begins. It returns when c does nothing in the background.
func (c *Cache) Busy() {
	if c.idle.cancel != nil {
		c.idle.cancel()
		c.idle.running.Wait()
		c.idle.cancel = nil
	}
}

// loadPending replaces tables that lack columns by complete ones, where the budget has room.
func (c *Cache) loadPending(ctx context.Context) {
	c.idle.loading.Store(true)
	defer c.idle.loading.Store(false)
	for k := c.nextPending(); k != nil; k = c.nextPending() {
		if k.some.textBytes < c.budget.Limit()-c.budget.Used() {
			if t, _, err := c.text(ctx, k.set, nil); err == nil { // the query that needs it reports an error
				_ = t.Release()
			} else if ctx.Err() != nil {
				c.idle.delay *= 2
				return
			}
		}
		k.pending = false
	}
	for _, f := range c.localColumnFiles() {
		f.Complete(ctx)
		_ = f.Release() // the file was only read
	}
	c.idle.wanted.Store(ctx.Err() != nil)
}

// localColumnFiles returns the Parquet and Arrow files that may be completed. The caller must
// release them.
func (c *Cache) localColumnFiles() (files []*load.ColumnFile) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		if k := f.cached; k != nil && k.columns != nil && k.columns.Incomplete != nil && k.columns.Acquire() {
			files = append(files, k.columns)
		}
	}
	return files
}

func (c *Cache) nextPending() *cached {
	c.mu.Lock()
	defer c.mu.Unlock()
	if key, n := c.oldest(func(k *cached) bool { return k.pending }); n > 0 {
		return c.files[key].cached
	}
	return nil
}
