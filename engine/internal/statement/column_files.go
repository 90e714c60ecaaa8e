package statement

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/lakehouse"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/sor"
)

// columnFiles caches the Parquet and Arrow files that queries read in place, and their columns.
type columnFiles struct {
	budget *exec.Memory

	mu    sync.Mutex
	files map[string]*columnFile
	uses  int // number of uses so far
}

type columnFile struct {
	*load.ColumnFile
	stamp sor.Stamp // before it was opened
	used  int       // number of its last use
}

// open returns a file, which the caller must release. It opens the file if that has not been done,
// or if the file has changed since. delta is the version of a Delta table at the path, or nil.
func (c *columnFiles) open(ctx context.Context, path string, delta *lakehouse.Snapshot) (*load.ColumnFile, error) {
	stamped := path
	if delta != nil {
		stamped = delta.Commit
	}
	stamp, err := sor.StampOf(stamped)
	if err != nil { // it may be a pattern
		return load.OpenColumns(ctx, load.Found(path, delta), c.budget)
	}
	key, err := fileSet{path: path}.key()
	if err != nil {
		return nil, err
	}
	if f := c.find(key, stamp); f != nil {
		return f, nil
	}
	keep := stamp.Regular && stamp.Settled() // every later change will change the stamp
	f, err := load.OpenColumns(ctx, load.Found(path, delta), c.budget)
	if err != nil || !keep || !f.Acquire() {
		return f, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files == nil {
		c.files = map[string]*columnFile{}
	}
	if old := c.files[key]; old != nil || len(c.files) >= maxOpen {
		c.drop(key)
	}
	c.uses++
	c.files[key] = &columnFile{f, stamp, c.uses}
	return f, nil
}

// maxOpen is the number of files that stay open. A system allows a process some thousand.
const maxOpen = 100

// drop closes the file with this key, or the least recently used one if there is
// none. The caller must hold c.mu.
func (c *columnFiles) drop(key string) {
	if c.files[key] == nil {
		for k, f := range c.files {
			if o := c.files[key]; o == nil || f.used < o.used {
				key = k
			}
		}
	}
	_ = c.files[key].Release() // closing a file that was only read loses nothing
	delete(c.files, key)
}

// find returns an open file that has not changed, or nil.
func (c *columnFiles) find(key string, now sor.Stamp) *load.ColumnFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.files[key]
	if f == nil || f.stamp != now || !f.Acquire() {
		return nil
	}
	c.uses++
	f.used = c.uses
	return f.ColumnFile
}

// evict frees the cached columns of the least recently used file. It returns false if
// fewer than least files have any.
func (c *columnFiles) evict(least int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	var oldest *columnFile
	for _, f := range c.files {
		if !f.Cached() {
			continue
		}
		if least--; oldest == nil || f.used < oldest.used {
			oldest = f
		}
	}
	if oldest == nil || least > 0 {
		return false
	}
	oldest.Evict()
	return true
}

func (c *columnFiles) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		_ = f.Release()
	}
	c.files = nil
}
