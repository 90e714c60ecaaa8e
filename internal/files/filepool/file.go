package filepool

import (
	"cmp"
	"container/list"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/osfile"
)

// File is a regular file that has a descriptor at least while it is read. Any number of goroutines
// may use it.
type File struct {
	set   *Set
	name  string
	path  string // absolute
	first osfile.State
	end   uint64 // the hash of the last bytes that it had then

	// The mu of the pool guards these.
	open      *os.File      // nil if the pool has closed it
	idle      *list.Element // its place in a list of the pool, or nil
	readers   int
	isOpening bool
	isChecked bool // each read compares the file with first
	isClosed  bool
	err       error // makes all later reads fail, since callers may count on an error to recur
}

// Name returns the path by which the file was opened.
func (f *File) Name() string { return f.name }

// Size returns the size that the file had when it was added.
func (f *File) Size() int64 { return f.first.Size }

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(b []byte, at int64) (int, error) {
	open, isChecked, err := f.acquire()
	if err != nil {
		return 0, err
	}
	n, err := open.ReadAt(b, at)
	var changed error
	if isChecked { // afterwards, to notice a write during the read
		changed = f.check(open)
	}
	f.release(changed)
	if changed != nil {
		return 0, changed
	}
	return n, err
}

// WithOpen implements prefetch.Local.
func (f *File) WithOpen(use func(*os.File)) {
	if open, _, err := f.acquire(); err == nil { // a read reports the error
		defer f.release(nil)
		use(open)
	}
}

// IsUnreadable reports whether reads would fail because the file has changed or could not be opened
// again.
func (f *File) IsUnreadable() bool {
	p := f.set.pool
	p.mu.Lock()
	isChecked, err := f.isChecked, f.err
	p.mu.Unlock()
	if err != nil || !isChecked {
		return err != nil
	}
	now, err := osfile.StateAt(f.path)
	return err != nil || !f.isAsFirst(now)
}

// acquire returns the descriptor, which stays open until release.
func (f *File) acquire() (_ *os.File, isChecked bool, _ error) {
	p := f.set.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	for f.isOpening {
		p.freed.Wait()
	}
	if f.err != nil {
		return nil, false, f.err
	}
	f.readers++
	p.leaveIdle(f)
	if f.open == nil {
		if err := f.reopen(); err != nil {
			f.readers--
			f.err = cmp.Or(f.err, err)
			return nil, false, err
		}
	}
	return f.open, f.isChecked, nil
}

// reopen gives f a descriptor. The caller must hold the mu of the pool.
func (f *File) reopen() error {
	p := f.set.pool
	f.isOpening = true
	p.reserve()
	var open *os.File
	err := p.unlocked(func() (err error) {
		open, err = osfile.Open(f.path, osfile.ReadFlags, 0)
		return err
	})
	f.open, f.isOpening = open, false
	if err == nil {
		p.freed.Broadcast()
		return nil
	}
	p.unreserve()
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return fileset.Wrap("read", f.name, fmt.Errorf("%w: it was deleted or renamed", objstore.ErrChanged))
	}
	return fileset.OpenError(f.name, err)
}

// release ends a read. err is the error for all later ones, or nil.
func (f *File) release(err error) {
	p := f.set.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	f.err = cmp.Or(f.err, err)
	f.readers--
	switch {
	case f.readers > 0:
	case f.isClosed, p.closesIdle:
		_ = p.close(f) // the file was only read
	default:
		p.enterIdle(f)
	}
}

// isAsFirst reports whether the file has not changed.
func (f *File) isAsFirst(now osfile.State) bool {
	if isWindows { // programs that index, scan or back up a file change this time
		now.Changed = f.first.Changed
	}
	return now == f.first
}

func (f *File) check(open *os.File) error {
	now, err := osfile.StateOf(open)
	if err == nil && !f.isAsFirst(now) && !f.hasOnlyGrown(open, now) {
		return fileset.Wrap("read", f.name, objstore.ErrChanged)
	}
	return err
}

// hasOnlyGrown reports whether bytes were appended to the file, as to a log. Readers do not get them.
func (f *File) hasOnlyGrown(open *os.File, now osfile.State) bool {
	isSame := now.Device == f.first.Device && now.Inode == f.first.Inode
	return isSame && now.Size > f.first.Size && hashOfEnd(open, f.first.Size) == f.end
}

// hashOfEnd returns that of the last of the first size bytes of a file.
func hashOfEnd(open *os.File, size int64) uint64 {
	var buffer [512]byte
	end := buffer[:min(size, int64(len(buffer)))]
	n, _ := open.ReadAt(end, size-int64(len(end))) // a read reports the error
	return xxh3.Hash(end[:n])
}

// Close closes the file, once the reads that have begun have ended.
func (f *File) Close() error {
	p := f.set.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	f.isClosed, f.err = true, &fs.PathError{Op: "read", Path: f.name, Err: fs.ErrClosed}
	if f.idle == nil {
		return nil
	}
	return p.close(f)
}
