package statement

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/spool"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/tempfile"
	"github.com/eau2db/eau2/sor"
)

// fileCache holds the files that are used as tables (SELECT … FROM 'file.sor'). A file is read
// when it is first used, and again after it has changed. Its table stays in memory until something
// else needs the memory.
type fileCache struct {
	budget *exec.Memory // for tables in memory

	mu    sync.Mutex
	node  *cluster.Node // stores the tables in memory, apart from the tables of the engine
	files map[string]*fileTable
	uses  int // number of uses so far
}

// fileTable is a file that has been used as a table.
type fileTable struct {
	lock     chan struct{} // a lock: held while a statement looks up the table or reads the file
	reads    int
	how      string      // the options of the last read
	lost     *sor.Stamp  // the pipe, if reading it has failed
	streamed atomic.Bool // see wasStreamed

	cached *cachedTable // nil if there is none; guarded by the mu of fileCache
}

// cachedTable is the table that was made from a file.
type cachedTable struct {
	table    *cluster.Table
	warnings []string      // what was lost when the file was read
	stamp    sor.Stamp     // of the file, before it was read
	settled  bool          // the file was old enough for its stamp to show every later change
	disk     *cluster.Node // that caches its unpacked columns; nil if the table is in memory
	used     int           // number of its last use
}

// fileTable returns the table of some files, and warnings about what was lost when they were read.
// The caller must release the table. Standard input, and any other pipe that this process was
// given, can be read only once, so later statements see the same rows.
func (c *Core) fileTable(ctx context.Context, set fileSet) (*cluster.Table, []string, error) {
	path := set.path
	stamp, err := sor.StampOf(path)
	if err != nil {
		return nil, nil, err
	}
	k := &cachedTable{stamp: stamp, settled: stamp.Settled()}
	once, alike := !stamp.Regular && !namedPipe(path), set
	if once { // it cannot be read again in another way
		alike.how = nil
	}
	key, err := alike.key()
	if err != nil {
		return nil, nil, err
	}
	f, err := c.files.file(ctx, key)
	if err != nil {
		return nil, nil, err
	}
	select {
	case f.lock <- struct{}{}:
		defer func() { <-f.lock }()
	case <-ctx.Done():
		return nil, nil, context.Cause(ctx)
	}
	if once && f.reads > 0 && f.how != set.options() {
		return nil, nil, fmt.Errorf("read %s: it can be read only once, and it has been read with other options", path)
	}
	if t, warnings, err := c.files.find(f, stamp); t != nil || err != nil {
		return t, warnings, err
	}
	if once && f.lost != nil && f.lost.SameFile(stamp) {
		return nil, nil, fmt.Errorf("read %s: it can be read only once, and the statement that read it has failed", path)
	}
	f.reads++
	f.how = set.options()
	name := fmt.Sprintf("%s#%d", key, f.reads)
	if set.some != nil || objstore.Is(path) { // the key is long
		name = c.files.unique(set.name())
	}
	if err := c.readFile(ctx, k, name, set); err != nil {
		if once {
			f.lost = &stamp
		}
		return nil, nil, err
	}
	if !stamp.Regular && !once { // the next writer to the pipe may write something else
		return k.table, k.warnings, nil
	}
	return c.files.add(f, k)
}

// namedPipe reports whether path is a named pipe. A link to a pipe that this process was given,
// such as /dev/stdin, is not.
func namedPipe(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode()&fs.ModeNamedPipe != 0
}

// readFile makes a table from a file. The table is in memory, or on disk if the memory budget is
// too small.
func (c *Core) readFile(ctx context.Context, k *cachedTable, name string, set fileSet) error {
	err := c.readFileTo(ctx, c.files.node, k, name, set)
	if !errors.As(err, new(*exec.ErrMemory)) || !k.stamp.Regular {
		return err
	}
	disk := spool.NewFS(c.temp)
	defer disk.Close() // the files stay until the table is released
	k.disk, err = cluster.Open(ctx, cluster.Options{Dir: "temporary", FS: disk, Memory: c.files.budget})
	if err == nil {
		err = errors.Join(c.readFileTo(ctx, k.disk, k, name, set), k.disk.Close())
	}
	if errors.Is(err, tempfile.ErrFull) {
		why := fmt.Sprintf("%v of %d MB", tempfile.ErrFull, c.temp.Limit>>20)
		return &exec.ErrMemory{What: set.name(), Limit: c.Memory.Limit(), Disk: why}
	}
	return err
}

func (c *Core) readFileTo(ctx context.Context, n *cluster.Node, k *cachedTable, name string, set fileSet) error {
	t, report, err := c.readOnce(ctx, n, name, set.input(), set.how)
	if err == nil {
		k.table, k.warnings = t, load.Warnings(set.name(), report)
	}
	return err
}

// readOnce returns a table of an input on node n, read with o, which may be nil. The table has no
// name, and stays until it is released.
func (c *Core) readOnce(ctx context.Context, n *cluster.Node, name string, in load.Input, o *sor.Options) (*cluster.Table, *sor.Report, error) {
	w, err := n.Create(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	defer w.Abort()
	var how load.Options
	if o != nil {
		how.Options = *o
	}
	report, t, err := c.Read(ctx, w, in, how)
	if err != nil {
		return nil, nil, err
	}
	if err := n.Drop(context.WithoutCancel(ctx), name); err != nil {
		return nil, nil, errors.Join(err, t.Release())
	}
	return t, report, nil
}

// file returns the fileTable for a path. If there is none, it makes one.
func (f *fileCache) file(ctx context.Context, key string) (*fileTable, error) {
	if _, err := f.open(ctx); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.files[key] == nil {
		f.files[key] = &fileTable{lock: make(chan struct{}, 1)}
	}
	return f.files[key], nil
}

// open returns the node that stores the tables in memory.
func (f *fileCache) open(ctx context.Context) (*cluster.Node, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.node == nil {
		n, err := cluster.Open(ctx, cluster.Options{Memory: f.budget})
		if err != nil {
			return nil, err
		}
		f.node, f.files = n, map[string]*fileTable{}
	}
	return f.node, nil
}

// unique returns a name for a table in memory that no other has.
func (f *fileCache) unique(what string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.uses++
	return fmt.Sprintf("%s#%d", what, f.uses)
}

// find returns the table made from a file, or nil if there is none or the file has changed. The
// caller must release the table.
func (f *fileCache) find(t *fileTable, now sor.Stamp) (*cluster.Table, []string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	k := t.cached
	switch {
	case k == nil:
		return nil, nil, nil
	case now.Regular && (k.stamp != now || !k.settled), !k.stamp.SameFile(now):
		return nil, nil, t.release()
	}
	return f.use(k)
}

// use returns the table in k. The caller must release it, and hold f.mu.
func (f *fileCache) use(k *cachedTable) (*cluster.Table, []string, error) {
	f.uses++
	k.used = f.uses
	t, err := k.table.Acquire()
	return t, k.warnings, err
}

// add stores the table made from a file, and returns it as find does.
func (f *fileCache) add(t *fileTable, k *cachedTable) (*cluster.Table, []string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if k.disk != nil { // cache only one of these, so that they do not fill the disk
		f.releaseOnDisk()
	}
	t.cached = k
	return f.use(k)
}

// evictFromDisk releases the table that is cached in temporary files. It returns false if there is
// none.
func (f *fileCache) evictFromDisk() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.releaseOnDisk()
}

// releaseOnDisk is evictFromDisk for a caller that holds f.mu.
func (f *fileCache) releaseOnDisk() bool {
	for _, t := range f.files {
		if t.cached != nil && t.cached.disk != nil {
			_ = t.release() // releasing a table that was only read loses nothing
			return true
		}
	}
	return false
}

// release releases the table made from a file.
func (t *fileTable) release() error {
	k := t.cached
	t.cached = nil
	return k.table.Release()
}

// evict frees cached columns of the table on disk, or releases the least recently used table in
// memory. It returns false if there was nothing to free.
func (f *fileCache) evict() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	var oldest *fileTable
	for _, t := range f.files {
		if t.cached != nil && t.cached.disk != nil && t.cached.disk.Evict() {
			return true
		}
		if t.cached != nil && t.cached.stamp.Regular && t.cached.disk == nil && (oldest == nil || t.cached.used < oldest.cached.used) {
			oldest = t
		}
	}
	return oldest != nil && oldest.release() == nil
}

func (f *fileCache) close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.node == nil {
		return nil
	}
	var errs []error
	for _, t := range f.files {
		if t.cached != nil {
			errs = append(errs, t.release())
		}
	}
	return errors.Join(append(errs, f.node.Close())...)
}

// HasCached reports whether the engine still has the table made from a file, for the next
// statement.
func (c *Core) HasCached(path string) bool { return c.hasCached(fileSet{path: path}) }

func (c *Core) hasCached(set fileSet) bool {
	key, err := set.key()
	if err != nil {
		return false
	}
	c.files.mu.Lock()
	defer c.files.mu.Unlock()
	f := c.files.files[key]
	return f != nil && f.cached != nil
}
