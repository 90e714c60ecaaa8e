package vfstest

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
)

// Disk is a file system in memory. Any number of goroutines may use it.
type Disk struct {
	mu     sync.Mutex
	root   *node
	locks  map[string]bool
	fail   func(Op) error
	ops    []Op
	mapped int
	open   int
}

// Op is an operation on a Disk.
type Op struct {
	Seq  int    // counts from 0, over all operations of the Disk
	Kind string // mkdir, list, create, reopen, read, map, rename, remove, syncdir, lock, write, sync
	Name string // with slashes, on any system
	To   string // the target of a rename
	Off  int64  // the offset of a write
	N    int    // the bytes of a write
}

// String returns the kind of the operation, its names and its range.
func (o Op) String() string {
	switch o.Kind {
	case "rename":
		return fmt.Sprintf("rename %s %s", o.Name, o.To)
	case "write":
		return fmt.Sprintf("write %s %d+%d", o.Name, o.Off, o.N)
	}
	return o.Kind + " " + o.Name
}

// Changes reports whether the operation can change what is on the disk.
func (o Op) Changes() bool {
	switch o.Kind {
	case "list", "reopen", "read", "map":
		return false
	}
	return true
}

// PartialWrite is an error for a write: if the function of Fail returns it, half of the data is
// written, and then the write fails with Err.
type PartialWrite struct{ Err error }

// Error returns the message of Err, marked as that of a partial write.
func (p PartialWrite) Error() string { return "partial write: " + p.Err.Error() }

// ErrCrashed is the error of every operation after a crash.
var ErrCrashed = errors.New("crashed")

// node is a file or a directory, as it is now and as a crash would leave it.
type node struct {
	isDir         bool
	entries       map[string]*node
	syncedEntries map[string]*node
	// between has the nodes that each name stood for between the last sync and now.
	between map[string][]*node

	data, synced []byte
	pending      []write // the writes since the last sync
}

type write struct {
	off      int64
	data     []byte
	truncate bool
}

func newDir() *node {
	return &node{isDir: true, entries: map[string]*node{}, syncedEntries: map[string]*node{}, between: map[string][]*node{}}
}

// set makes a name stand for a file, or for none if to is nil.
func (n *node) set(name string, to *node) {
	n.between[name] = append(n.between[name], n.entries[name])
	if to == nil {
		delete(n.entries, name)
	} else {
		n.entries[name] = to
	}
}

// NewDisk returns a Disk with an empty root directory.
func NewDisk() *Disk { return &Disk{root: newDir(), locks: map[string]bool{}} }

// Fail sets the function that the Disk calls before every operation; nil removes it. If the
// function returns an error, the operation returns it, too, and does nothing (but see
// PartialWrite).
func (d *Disk) Fail(f func(Op) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fail = f
}

// Ops returns the operations so far.
func (d *Disk) Ops() []Op {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.ops)
}

// Open returns the number of mappings, and of files being written, that are not closed.
func (d *Disk) Open() (mappings, files int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.mapped, d.open
}

// begin records an operation, and returns an error if it should fail. The caller must hold the
// lock.
func (d *Disk) begin(op Op) error {
	op.Seq, op.Name, op.To = len(d.ops), filepath.ToSlash(op.Name), filepath.ToSlash(op.To)
	d.ops = append(d.ops, op)
	if d.fail == nil {
		return nil
	}
	if err := d.fail(op); err != nil {
		if _, ok := err.(PartialWrite); ok {
			return err
		}
		return &fs.PathError{Op: op.Kind, Path: op.Name, Err: err}
	}
	return nil
}

func (d *Disk) find(name string) *node {
	n := d.root
	for part := range strings.SplitSeq(filepath.Clean(name), string(filepath.Separator)) {
		if part == "" || part == "." {
			continue
		}
		if n == nil || !n.isDir {
			return nil
		}
		n = n.entries[part]
	}
	return n
}

// lookup begins an operation and returns the node that it works on.
func (d *Disk) lookup(op Op, dir bool) (*node, error) {
	if err := d.begin(op); err != nil {
		return nil, err
	}
	n := d.find(op.Name)
	if n == nil {
		return nil, &fs.PathError{Op: op.Kind, Path: op.Name, Err: fs.ErrNotExist}
	}
	if n.isDir != dir {
		err := syscall.EISDIR
		if dir {
			err = syscall.ENOTDIR
		}
		return nil, &fs.PathError{Op: op.Kind, Path: op.Name, Err: err}
	}
	return n, nil
}

// parent returns the directory in which a name should be made or removed, and the last element of
// the name.
func (d *Disk) parent(op, name string) (dir *node, base string, err error) {
	dir = d.find(filepath.Dir(name))
	if dir == nil {
		return nil, "", &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
	}
	if !dir.isDir {
		return nil, "", &fs.PathError{Op: op, Path: name, Err: syscall.ENOTDIR}
	}
	return dir, filepath.Base(name), nil
}

// Mkdir makes a directory.
func (d *Disk) Mkdir(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.begin(Op{Kind: "mkdir", Name: name}); err != nil {
		return err
	}
	if d.find(name) != nil {
		return &fs.PathError{Op: "mkdir", Path: name, Err: fs.ErrExist}
	}
	dir, base, err := d.parent("mkdir", name)
	if err != nil {
		return err
	}
	dir.set(base, newDir())
	return nil
}

// List returns the names in a directory.
func (d *Disk) List(name string) ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, err := d.lookup(Op{Kind: "list", Name: name}, true)
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(dir.entries)), nil
}

// Changed returns the present time.
func (d *Disk) Changed(string) (time.Time, error) { return time.Now(), nil }

// Create makes a file, or empties an existing one.
func (d *Disk) Create(name string) (vfs.File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.begin(Op{Kind: "create", Name: name}); err != nil {
		return nil, err
	}
	n, err := d.make("create", name)
	if err != nil {
		return nil, err
	}
	d.open++
	return &file{disk: d, name: name, n: n}, nil
}

// Reopen opens an existing file for writing.
func (d *Disk) Reopen(name string) (vfs.File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.lookup(Op{Kind: "reopen", Name: name}, false)
	if err != nil {
		return nil, err
	}
	d.open++
	return &file{disk: d, name: name, n: n}, nil
}

func (d *Disk) make(op, name string) (*node, error) {
	dir, base, err := d.parent(op, name)
	if err != nil {
		return nil, err
	}
	n := dir.entries[base]
	switch {
	case n == nil:
		n = &node{}
		dir.set(base, n)
	case n.isDir:
		return nil, &fs.PathError{Op: op, Path: name, Err: syscall.EISDIR}
	default:
		n.data, n.pending = nil, append(n.pending, write{truncate: true})
	}
	return n, nil
}

// ReadFile returns the content of a file.
func (d *Disk) ReadFile(name string) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.lookup(Op{Kind: "read", Name: name}, false)
	if err != nil {
		return nil, err
	}
	return slices.Clone(n.data), nil
}

// Map returns a copy of the content of a file, as it is now.
func (d *Disk) Map(name string) (vfs.Mapping, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.lookup(Op{Kind: "map", Name: name}, false)
	if err != nil {
		return nil, err
	}
	d.mapped++
	return &mapping{Mapping: vfs.InMemory(n.data), disk: d, name: name}, nil
}

// Rename gives a file another name, and replaces the file that has it.
func (d *Disk) Rename(from, to string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.begin(Op{Kind: "rename", Name: from, To: to}); err != nil {
		return err
	}
	source, base, err := d.parent("rename", from)
	if err != nil {
		return err
	}
	n := source.entries[base]
	if n == nil {
		return &fs.PathError{Op: "rename", Path: from, Err: fs.ErrNotExist}
	}
	target, as, err := d.parent("rename", to)
	if err != nil {
		return err
	}
	source.set(base, nil)
	target.set(as, n)
	return nil
}

// Remove removes a file or an empty directory.
func (d *Disk) Remove(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.begin(Op{Kind: "remove", Name: name}); err != nil {
		return err
	}
	dir, base, err := d.parent("remove", name)
	if err != nil {
		return err
	}
	n := dir.entries[base]
	if n == nil {
		return &fs.PathError{Op: "remove", Path: name, Err: fs.ErrNotExist}
	}
	if n.isDir && len(n.entries) > 0 {
		return &fs.PathError{Op: "remove", Path: name, Err: syscall.ENOTEMPTY}
	}
	dir.set(base, nil)
	return nil
}

// SyncDir makes the names in a directory survive a crash.
func (d *Disk) SyncDir(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, err := d.lookup(Op{Kind: "syncdir", Name: name}, true)
	if err != nil {
		return err
	}
	dir.syncedEntries, dir.between = maps.Clone(dir.entries), map[string][]*node{}
	return nil
}

// Lock locks a file of this Disk. The disk that Crash returns has no locks.
func (d *Disk) Lock(name, note string) (io.Closer, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.begin(Op{Kind: "lock", Name: name}); err != nil {
		return nil, err
	}
	if d.locks[name] {
		return nil, &fs.PathError{Op: "lock", Path: name, Err: vfs.ErrLocked}
	}
	n, err := d.make("lock", name)
	if err != nil {
		return nil, err
	}
	n.data = []byte(note)
	d.locks[name] = true
	return &lock{disk: d, name: name}, nil
}

type lock struct {
	disk *Disk
	name string
}

func (l *lock) Close() error {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	delete(l.disk.locks, l.name)
	return nil
}
