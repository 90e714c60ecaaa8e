package source

import (
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/sor"
)

// No statement names a deleted file again, so none would notice that it is gone. While the cache
// has local files, it checks them from time to time, and releases those that have changed.

const (
	sweepInterval = 2 * time.Second
	sweepDivisor  = 200 // the checks of many files take at most 1/sweepDivisor of the time
)

// localFiles is the state of some files on this machine.
type localFiles struct {
	names  []string
	digest uint64
}

// localFilesOf returns the present state of the files of a path. It is nil unless they are regular
// files of this machine.
func localFilesOf(path string) *localFiles {
	if _, isLocal := objstore.OnThisMachine(path); !isLocal || path == "-" {
		return nil
	}
	var names []string
	for _, file := range sor.Files(path) {
		name, _ := objstore.OnThisMachine(file)
		name, err := filepath.Abs(name)
		if err != nil {
			return nil
		}
		names = append(names, name)
	}
	digest, regular := digestOf(names)
	if !regular {
		return nil
	}
	return &localFiles{names, digest}
}

// digestOf returns a digest of the stamps of files, and whether all are regular files.
func digestOf(names []string) (digest uint64, regular bool) {
	for _, name := range names {
		stamp, err := sor.StampOf(name)
		if err != nil || !stamp.Regular {
			return 0, false
		}
		digest = xxh3.HashStringSeed(stamp.Version(), digest)
	}
	return digest, true
}

// isStale reports whether one of the files was deleted, renamed or changed.
func (l *localFiles) isStale() bool {
	digest, regular := digestOf(l.names)
	return !regular || digest != l.digest
}

// follow releases what f has of other versions of its files than now, which may be nil. The sweep
// then checks now, and so keeps what statements note about it. The caller must hold the cache's mu.
func (f *entry) follow(now *localFiles) {
	if f.local == nil || now == nil || f.local.digest == now.digest {
		return
	}
	if f.cached != nil {
		_ = f.release() // releasing a table that was only read loses nothing
	}
	f.local, f.pending = now, nil
}

// sweepLater makes sure that a sweep will check l, which may be nil. The caller must hold c.mu.
func (c *Cache) sweepLater(l *localFiles) {
	if l != nil && c.sweeper == nil && !c.closed {
		c.sweeper = time.AfterFunc(sweepInterval, c.sweep)
	}
}

// sweep releases what is stale, and runs again if local files are left.
func (c *Cache) sweep() {
	began := time.Now()
	c.releaseStale()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweeper = nil
	if !c.closed && len(c.watched()) > 0 {
		c.sweeper = time.AfterFunc(max(sweepInterval, sweepDivisor*time.Since(began)), c.sweep)
	}
}

// watched returns the local files of all that is cached. The caller must hold c.mu.
func (c *Cache) watched() map[*localFiles]bool {
	all := map[*localFiles]bool{}
	for _, f := range c.files {
		all[f.local] = true
	}
	for _, p := range c.ranges {
		all[p.local] = true
	}
	delete(all, nil)
	return all
}

// releaseStale releases the memory, the descriptors and the temporary files of local files that
// were deleted, renamed or changed. Running statements keep what they use.
func (c *Cache) releaseStale() {
	c.mu.Lock()
	stale := c.watched()
	c.mu.Unlock()
	maps.DeleteFunc(stale, func(l *localFiles, _ bool) bool { return !l.isStale() }) // a disk may hang
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return
	}
	for key, f := range c.files {
		isInUse := len(f.lock) > 0 || f.pipe != nil
		if stale[f.local] && !isInUse {
			c.remove(key)
		}
	}
	c.ranges = slices.DeleteFunc(c.ranges, func(p *parsedRanges) bool {
		if stale[p.local] {
			p.close()
		}
		return stale[p.local]
	})
}
