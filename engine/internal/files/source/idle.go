package source

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// idleLoad loads what the first queries on a file did not keep: all of it, or some columns. It runs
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

// loadWhenIdle asks for a complete table of some files, if they are local and later statements may
// use it. The caller must hold c.mu.
func (c *Cache) loadWhenIdle(f *entry, s *sampled, policy columnfile.CachePolicy) {
	if policy.CompleteWhenIdle && !objstore.Is(s.path) {
		f.pending, f.pendingUse = s, c.uses
		c.idle.wanted.Store(true)
	}
}

// noteStreamed notes that a query has streamed some files to their end.
func (c *Cache) noteStreamed(f *entry, s *stream) {
	f.streamed.Store(new(s.stamp))
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.cached == nil {
		c.loadWhenIdle(f, s.sampled, s.policy)
	}
}

// loadPending makes the complete tables that have been asked for, where the budget has room.
func (c *Cache) loadPending(ctx context.Context) {
	c.idle.loading.Store(true)
	defer c.idle.loading.Store(false)
	for f, s := c.nextPending(); f != nil; f, s = c.nextPending() {
		if s.textBytes < c.budget.Limit()-c.budget.Used() {
			if t, _, err := c.text(ctx, s.fileSet, nil); err == nil { // the query that needs it reports an error
				_ = t.Release()
			} else if ctx.Err() != nil {
				c.idle.delay *= 2
				return
			}
		}
		c.mu.Lock()
		f.pending = nil
		c.mu.Unlock()
	}
	for _, f := range c.localColumnFiles() {
		f.Complete(ctx)
		_ = f.Release() // the file was only read
	}
	c.idle.wanted.Store(ctx.Err() != nil)
}

// localColumnFiles returns the Parquet and Arrow files that may be completed. The caller must
// release them.
func (c *Cache) localColumnFiles() (files []*columnfile.File) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		if k := f.cached; k != nil && k.columns != nil && k.columns.Incomplete != nil && k.columns.Acquire() {
			files = append(files, k.columns)
		}
	}
	return files
}

// nextPending returns the entry that has waited longest for its table, or nil.
func (c *Cache) nextPending() (oldest *entry, s *sampled) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		if f.pending != nil && (oldest == nil || f.pendingUse < oldest.pendingUse) {
			oldest, s = f, f.pending
		}
	}
	return oldest, s
}
