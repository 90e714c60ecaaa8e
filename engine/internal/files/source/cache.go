package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/sor"
)

// Cache holds the files that are used as tables (SELECT … FROM 'file.sor'). A file is read when it
// is first used, and again after it has changed. What was read stays in memory until something else
// needs the memory.
type Cache struct {
	ShareAlways bool // lets all nodes read even small files, for tests

	loader *load.Loader
	budget *exec.Memory
	temp   *tempfile.Space

	mu     sync.Mutex
	node   *cluster.Node // stores the tables in memory, apart from the tables of the engine
	files  map[string]*entry
	uses   int             // number of uses so far
	ranges []*parsedRanges // the last was used last

	sweeper *time.Timer // nil unless a sweep is due; see stale.go
	closed  bool

	shared  sync.Map       // the sharedTables, by ID
	sharing sync.WaitGroup // the requests that keep them open on other nodes

	idle idleLoad
}

// entry is a file that has been used as a table.
type entry struct {
	key      string
	lock     chan struct{} // a lock: held while a statement looks up the table or reads the file
	reads    int
	how      string                     // the options of the last read
	lost     *sor.Stamp                 // the pipe, if reading it has failed
	pipe     *pipeCopy                  // its text, if an INSERT has read it; see readPipe
	streamed atomic.Pointer[sor.Stamp]  // that of the file when a query last streamed it to its end
	layout   atomic.Pointer[textLayout] // nil unless it has been shared
	division atomic.Pointer[division]   // that of the last share, or nil

	// The mu of Cache guards these.
	stamp      sor.Stamp   // that of the file when it was last used
	local      *localFiles // the files as they were then, or nil
	cached     *cached     // nil if there is none
	pending    *sampled    // the files to load when the engine is idle, or nil
	pendingUse int         // the number of the use that asked for that
}

// cached is the table of a text file, or an open Parquet or Arrow file.
type cached struct {
	table   *cluster.Table
	columns *columnfile.File // a columnar file, in place of table
	some    *projection      // nil if table has all columns
	set     fileSet

	lost    *losses       // what was lost when the file was read
	stamp   sor.Stamp     // the file's stamp before it was read
	local   *localFiles   // likewise; may be nil
	settled bool          // the file was old enough for its stamp to show every later change
	disk    *cluster.Node // caches the unpacked columns; nil if the table is in memory
	used    int           // number of its last use
	usedAt  time.Time
}

// NewCache returns a Cache that takes up to half of the memory of l. The rest is for what queries
// do with the files.
func NewCache(l *load.Loader, temp *tempfile.Space) *Cache {
	c := &Cache{loader: l, budget: l.Runner.Memory.Part(l.Runner.Memory.Limit() / 2), temp: temp, files: map[string]*entry{}}
	c.idle.delay = 500 * time.Millisecond
	l.Runner.Handle(kindOpen, c.serveOpen)
	l.Runner.Handle(kindSurvey, l.Runner.AsJob(c.serveSurvey))
	c.budget.SetEvict(func() bool { return c.evict(true) })
	temp.Evict = func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.releaseOnDisk()
	}
	return c
}

// text returns the table of some text files, with all columns if some is nil, and what was lost
// when they were read. The caller must release the table. Standard input, and any
// other pipe that this process was given, can be read only once, so later statements see the same
// rows.
func (c *Cache) text(ctx context.Context, set fileSet, some *projection) (Table, *losses, error) {
	path := set.path
	stamp, err := sor.StampOf(path)
	if err != nil {
		return nil, nil, err
	}
	k := &cached{set: set, some: some, stamp: stamp, settled: stamp.Settled()}
	once, alike := !stamp.Regular && !namedPipe(path), set
	if once { // the input cannot be read again in another way
		alike.how = nil
	}
	key, err := alike.key()
	if err != nil {
		return nil, nil, err
	}
	f := c.entry(key, path, stamp)
	select {
	case f.lock <- struct{}{}:
		defer func() { <-f.lock }()
	case <-ctx.Done():
		return nil, nil, context.Cause(ctx)
	}
	isUnread := f.reads == 0 || !once
	if f.hasCopyOf(stamp) || set.insertsPipe(stamp) && isUnread {
		return c.readPipe(ctx, f, k, once)
	}
	if once && f.reads > 0 && f.how != set.writtenOptions() {
		return nil, nil, fmt.Errorf("read %s: it can be read only once, and it has been read with other options", path)
	}
	if t, lost, err := c.find(ctx, key, set, stamp, some != nil); t != nil || err != nil {
		return t, lost, err
	}
	if once && f.lost != nil && f.lost.SameFile(stamp) {
		return nil, nil, fmt.Errorf("read %s: it can be read only once, and the statement that read it has failed", path)
	}
	k.local = localFilesOf(path)
	f.reads++
	f.how = set.writtenOptions()
	name := fmt.Sprintf("%s#%d", key, f.reads)
	if set.some != nil || set.how != nil || objstore.Is(path) { // the key is long
		name = c.unique(set.name())
	}
	if err := c.readFile(ctx, k, name); err != nil {
		if once {
			f.lost = &stamp
		}
		return nil, nil, err
	}
	if !stamp.Regular && !once { // the next writer to the pipe may write something else
		return k.table, k.lost, nil
	}
	return c.add(ctx, f, k)
}

// namedPipe reports whether path is a named pipe. A link to a pipe that this process was given,
// such as /dev/stdin, is not.
func namedPipe(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode()&fs.ModeNamedPipe != 0
}

// readFile makes the table of k. It is in memory, or on disk if a statement needs all columns and
// the memory budget is too small.
func (c *Cache) readFile(ctx context.Context, k *cached, name string) error {
	read := func(w *cluster.Writer) (r *sor.Report, t *cluster.Table, err error) {
		if !columnfile.CachePolicyOf(ctx).SplitLeaves {
			w.SkipLeaves()
		}
		if k.some != nil {
			r, t, err = k.some.load(ctx, w)
		} else {
			r, t, err = c.loader.Read(ctx, w, k.set.input(), k.set.loadOptions())
		}
		if err == nil {
			k.table, k.lost = t, &losses{report: r}
		}
		return r, t, err
	}
	_, _, err := c.temporary(ctx, nil, name, read)
	if !errors.Is(err, exec.ErrOutOfMemory) || !k.stamp.Regular || k.some != nil || c.idle.loading.Load() {
		return err
	}
	disk := spool.NewFS(c.temp)
	defer disk.Close() // the files stay until the table is released
	k.disk, err = cluster.Open(ctx, cluster.Options{Dir: "temporary", FS: disk, Memory: c.budget})
	if err == nil {
		_, _, err = c.temporary(ctx, k.disk, name, read)
		err = errors.Join(err, k.disk.Close())
	}
	if errors.Is(err, tempfile.ErrFull) {
		return &exec.ErrMemory{What: k.set.name(), Limit: c.loader.Runner.Memory.Limit(),
			Disk: c.temp.Full().Error(), TempIsFull: true}
	}
	return err
}

// temporary returns the table that read commits, on node n, or in memory if n is nil. The table is
// in no catalogue, and stays until it is released.
func (c *Cache) temporary(ctx context.Context, n *cluster.Node, name string,
	read func(*cluster.Writer) (*sor.Report, *cluster.Table, error)) (_ *sor.Report, _ *cluster.Table, err error) {
	if n == nil {
		if n, err = c.inMemory(ctx); err != nil {
			return nil, nil, err
		}
	}
	w, err := n.Create(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	defer w.Abort()
	report, t, err := read(w)
	if err != nil {
		return nil, nil, err
	}
	if err := n.Drop(context.WithoutCancel(ctx), name); err != nil {
		return nil, nil, errors.Join(err, t.Release())
	}
	return report, t, nil
}

// inMemory returns the node that stores the tables in memory.
func (c *Cache) inMemory(ctx context.Context) (_ *cluster.Node, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.node == nil {
		c.node, err = cluster.Open(ctx, cluster.Options{Memory: c.budget})
	}
	return c.node, err
}

// selections is the number of sets of files of one table that may be cached.
const selections = 8

// columnFile returns a Parquet or Arrow file, which the caller must release. table has the files
// of a snapshot at the path, or is nil. how is the result of fileSet.columnOptions.
func (c *Cache) columnFile(ctx context.Context, path string, how *sor.Options, table *lakehouse.Selection) (*columnfile.File, error) {
	set, stamped := fileSet{path: path, how: how}, path
	key, err := set.key()
	if err != nil {
		return nil, err
	}
	if table != nil {
		stamped, set.selection = table.Commit, table.Digest()
		key = fmt.Sprint(key, "\n", set.selection%selections)
	}
	stamp, err := sor.StampOf(stamped)
	k := &cached{set: set, stamp: stamp, settled: err == nil && stamp.Regular && stamp.Settled()}
	if k.settled {
		t, _, err := c.find(ctx, key, set, stamp, false)
		switch f, _ := t.(*columnfile.File); {
		case err != nil:
			return nil, err
		case f == nil:
		case f.IsUnreadable(): // the stamp of a table says nothing about its data files
			_ = f.Release() // the files were only read
		default:
			if columnfile.CachePolicyOf(ctx).KeepColumns {
				f.Reuse()
			}
			return f, nil
		}
		k.local = localFilesOf(stamped)
	}
	from := input.Found(path, table).With(how)
	from.Limits = buffers.NewLimits(c.loader.Runner.Memory.Limit())
	if k.columns, err = columnfile.Open(ctx, from, c.budget); err != nil {
		return nil, err
	} else if !k.settled {
		return k.columns, nil
	} else if !objstore.Is(path) {
		k.columns.Incomplete = &c.idle.wanted
	}
	k.columns.EvictUnused = func(since time.Time) bool { return c.evictUnused(since, k) }
	t, _, err := c.add(ctx, c.entry(key, stamped, stamp), k)
	columns, _ := t.(*columnfile.File)
	return columns, err
}

// entry returns the entry with a key, for the files of a path, which have a stamp. If there is
// none, it makes one.
func (c *Cache) entry(key, path string, stamp sor.Stamp) *entry {
	c.mu.Lock()
	f := c.files[key]
	isCurrent := f != nil && f.stamp == stamp
	c.uses++ // the file that was used last may be evicted for this one
	c.mu.Unlock()
	if isCurrent {
		return f
	}
	local := localFilesOf(path)
	c.mu.Lock()
	defer c.mu.Unlock()
	f = c.insert(&entry{key: key, lock: make(chan struct{}, 1), local: local})
	f.stamp = stamp
	f.follow(local)
	return f
}

// insert adds f unless there is an entry with its key, and returns the one that c then has. The
// caller must hold c.mu.
func (c *Cache) insert(f *entry) *entry {
	if c.files[f.key] == nil {
		c.files[f.key] = f
		c.sweepLater(f.local)
	}
	return c.files[f.key]
}

// remove deletes an entry, and releases its table. The caller must hold c.mu.
func (c *Cache) remove(key string) {
	if f := c.files[key]; f.cached != nil {
		_ = f.release() // releasing a table that was only read loses nothing
	}
	delete(c.files, key)
}

// unique returns a name for a table in memory that no other has.
func (c *Cache) unique(what string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.uses++
	return fmt.Sprintf("%s#%d", what, c.uses)
}

// find returns the table of a file, or nil if there is none or the file has changed. With some set,
// it may lack columns. The caller must release the table.
func (c *Cache) find(ctx context.Context, key string, set fileSet, now sor.Stamp, some bool) (Table, *losses, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.files[key]
	if f == nil || f.cached == nil {
		return nil, nil, nil
	}
	switch k := f.cached; {
	case now.Regular && (k.stamp != now || !k.settled), !k.stamp.SameFile(now), k.set.selection != set.selection:
		return nil, nil, f.release()
	case k.some != nil && !some:
		return nil, nil, nil
	}
	return c.use(ctx, f.cached, set)
}

// use returns the table in k. The caller must release it, and hold c.mu.
func (c *Cache) use(ctx context.Context, k *cached, set fileSet) (Table, *losses, error) {
	c.uses++
	k.used, k.usedAt = c.uses, time.Now()
	if k.columns != nil {
		k.columns.Acquire() // k has a reference
		return k.columns, nil, nil
	}
	t, err := k.table.Acquire()
	if err != nil {
		return nil, nil, err
	} else if k.some == nil {
		return set.counted(t), k.lost, nil
	}
	return &projected{t, set, k.some}, k.lost, nil
}

// maxOpen is the number of files that stay open. A system allows a process some thousand.
const maxOpen = 100

// add stores k in f, and returns its table as find does.
func (c *Cache) add(ctx context.Context, f *entry, k *cached) (Table, *losses, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f = c.insert(f) // it may have been removed meanwhile
	if f.cached != nil {
		_ = f.release() // releasing a table that was only read loses nothing
	}
	if k.disk != nil { // cache only one of these, so that they do not fill the disk
		c.releaseOnDisk()
	}
	if key, open := c.oldest(func(k *cached) bool { return k.columns != nil }); open >= maxOpen {
		c.remove(key)
	}
	f.cached, f.pending, f.local = k, nil, k.local
	c.sweepLater(f.local)
	if k.some != nil {
		c.loadWhenIdle(f, k.some.sampled, columnfile.CachePolicyOf(ctx))
	}
	return c.use(ctx, k, k.set)
}

// oldest returns the key of the least recently used of some cached files, and their number. The
// caller must hold c.mu.
func (c *Cache) oldest(among func(*cached) bool) (oldest string, n int) {
	for key, f := range c.files {
		if f.cached == nil || !among(f.cached) {
			continue
		}
		if n++; n == 1 || f.cached.used < c.files[oldest].cached.used {
			oldest = key
		}
	}
	return oldest, n
}

// releaseOnDisk releases the table that is cached in temporary files. It returns false if there is
// none. The caller must hold c.mu.
func (c *Cache) releaseOnDisk() bool {
	key, n := c.oldest(func(k *cached) bool { return k.disk != nil })
	if n > 0 {
		_ = c.files[key].release()
	}
	return n > 0
}

// release empties f.
func (f *entry) release() error {
	k := f.cached
	f.cached, f.pending = nil, nil
	if k.columns != nil {
		return k.columns.Release()
	}
	return k.table.Release()
}

// Evict frees the memory of the least recently used file. It returns false if there was nothing to
// free.
func (c *Cache) Evict() bool { return c.evict(false) }

// evict is Evict. If the memory is for the cache itself, the columns of the file that was used last
// stay: a large file should not evict its own.
func (c *Cache) evict(forCache bool) bool {
	if c.idle.loading.Load() { // nobody has asked for its columns yet
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if key, n := c.oldest(func(k *cached) bool { return k.disk != nil }); n > 0 && c.files[key].cached.disk.Evict() {
		return true
	}
	for _, p := range c.ranges {
		if (!forCache || p.used < c.uses) && p.bytes > 0 {
			p.evict()
			return true
		}
	}
	return c.evictOldest(func(k *cached) bool { return k.columns == nil || !forCache || k.used < c.uses })
}

// evictUnused is columnfile.File.EvictUnused for the file of k.
func (c *Cache) evictUnused(since time.Time, k *cached) bool {
	if c.idle.loading.Load() {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.ranges {
		if p.used < k.used && p.bytes > 0 {
			p.evict()
			return true
		}
	}
	return c.evictOldest(func(other *cached) bool { return other != k && other.usedAt.Before(since) })
}

// evictOldest is Evict among some files. The caller must hold c.mu.
func (c *Cache) evictOldest(among func(*cached) bool) bool {
	key, n := c.oldest(func(k *cached) bool {
		if k.columns != nil {
			return k.columns.HasCache() && among(k)
		}
		return k.stamp.Regular && k.disk == nil && among(k)
	})
	if n == 0 {
		return false
	}
	if f := c.files[key].cached.columns; f != nil {
		f.Evict()
		return true
	}
	return c.files[key].release() == nil
}

// Has reports whether the table of a text file is cached, with some of its columns or all.
func (c *Cache) Has(path string) bool { return c.has(fileSet{path: path}) }

func (c *Cache) has(set fileSet) bool {
	key, err := set.key()
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.files[key]
	return err == nil && f != nil && f.cached != nil && f.cached.table != nil
}

// Close releases all files. No statement may run.
func (c *Cache) Close() error {
	c.Busy()
	c.sharing.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	if c.sweeper != nil {
		c.sweeper.Stop()
	}
	for _, p := range c.ranges {
		p.evict()
	}
	var errs []error
	for _, f := range c.files {
		if f.cached != nil {
			errs = append(errs, f.release())
		}
		if f.pipe != nil {
			errs = append(errs, f.pipe.Close())
		}
	}
	if c.node != nil {
		errs = append(errs, c.node.Close())
	}
	return errors.Join(errs...)
}
