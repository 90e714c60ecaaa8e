package destination

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/writeback"
)

// Standard is the name of standard output.
const Standard = "-"

// File is an open destination. Commit or Abort ends it.
type File struct {
	*os.File
	replaces string // the path that gets the file; "" if it is written in place
	grows    bool   // it is a regular file that is written in place
	stop     func() bool

	written, flushed int64      // bytes; the system was asked to flush the first of them
	reserved         int64      // bytes whose blocks were requested from the system
	flushing         sync.Mutex // is held while it is asked, which may wait for the disk
}

// flushBytes is the number of bytes after which a file begins to go to the disk, so that Commit
// need not wait for all of it.
const flushBytes = 4 << 20

// mostReserved limits the space that a file takes beyond its size while it is written.
const mostReserved = 16 << 20

// Write appends b to the file.
func (f *File) Write(b []byte) (int, error) {
	if end := f.written + int64(len(b)); f.replaces != "" && end > max(f.reserved, flushBytes) {
		f.reserved = end + min(end/2, mostReserved)
		writeback.Reserve(f.File, f.written, f.reserved-f.written)
	}
	n, err := f.File.Write(b)
	f.written += int64(n)
	if from, to := f.flushed, f.written; f.replaces != "" && to-from >= flushBytes && f.flushing.TryLock() {
		f.flushed = to
		go func() {
			defer f.flushing.Unlock()
			writeback.Start(f.File, from, to-from)
		}()
	}
	return n, err
}

// Create opens the destination that path names. A file keeps its old content until Commit. Opening
// a pipe waits for its reader, and writing to it for room, until ctx ends.
func Create(ctx context.Context, path string) (*File, error) {
	f, end, old, err := open(ctx, path)
	if f != nil || err != nil {
		return f, err
	}
	mode := fs.FileMode(0o666)
	if old != nil {
		mode = old.Mode().Perm()
	}
	temp, err := createSibling(end, mode)
	if err != nil {
		return nil, err
	}
	if old != nil {
		if err := copyPermissions(temp, old); err != nil {
			return nil, errors.Join(err, temp.Close(), os.Remove(temp.Name()))
		}
	}
	return &File{File: temp, replaces: end}, nil
}

// Open is Create for an output that others may read while it grows. A file loses its old content at
// once.
func Open(ctx context.Context, path string) (*File, error) {
	f, end, _, err := open(ctx, path)
	if f != nil || err != nil {
		return f, err
	}
	plain, err := os.Create(end)
	return &File{File: plain, grows: true}, err
}

// InPlace reports whether others may see what is written to path before Commit, as with a pipe.
func InPlace(path string) bool {
	end, fd, _ := follow(path) // Create reports the error
	old, err := os.Stat(end)
	return fd >= 0 || err == nil && !old.Mode().IsRegular() && !old.IsDir()
}

// open opens anything but a regular file. For a file, it returns the path at the end of all links,
// and what is there, or nil.
func open(ctx context.Context, path string) (f *File, end string, old fs.FileInfo, err error) {
	end, fd, err := follow(path)
	if err != nil {
		return nil, "", nil, err
	}
	if fd >= 0 {
		f, err := duplicate(fd)
		return &File{File: f}, "", nil, err
	}
	old, err = os.Stat(end)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, end, nil, nil
	case err != nil:
		return nil, "", nil, err
	case old.IsDir():
		return nil, "", nil, &fs.PathError{Op: "write", Path: path, Err: syscall.EISDIR}
	case !old.Mode().IsRegular():
		f, err = openInPlace(ctx, end, old.Mode()&fs.ModeNamedPipe != 0)
		return f, "", nil, err
	}
	// Replacing a file needs permission to write it.
	writable, err := os.OpenFile(end, os.O_WRONLY, 0)
	if err != nil {
		return nil, "", nil, err
	}
	return nil, end, old, writable.Close()
}

// Commit ends a successful output. A file replaces the old one now, and is durable.
func (f *File) Commit() error {
	if f.grows {
		return errors.Join(syncFile(f.File), f.end(), SyncDir(filepath.Dir(f.Name())))
	}
	if f.replaces == "" {
		return f.end()
	}
	err := errors.Join(f.trim(), syncFile(f.File), f.end())
	if err == nil {
		err = replace(f.Name(), f.replaces)
	}
	if err != nil {
		os.Remove(f.Name())
		return err
	}
	return SyncDir(filepath.Dir(f.replaces))
}

// trim frees the blocks that were reserved in vain.
func (f *File) trim() error {
	if f.reserved == 0 {
		return nil
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return f.Truncate(info.Size())
}

// Abort ends an output that has failed. A file stays as it was before. After Commit, Abort does
// nothing.
func (f *File) Abort() {
	if f.end() == nil && f.replaces != "" {
		os.Remove(f.Name())
	}
}

func (f *File) end() error {
	f.flushing.Lock()
	defer f.flushing.Unlock()
	if f.stop != nil {
		f.stop()
	}
	if f.File == os.Stdout {
		return nil
	}
	return f.Close()
}

// maxLinks is how many links a path may lead through, as in Linux.
const maxLinks = 40

// openFiles are the directories with the open files of this process.
var openFiles = match.Regexp(fmt.Sprintf(`^(/proc/%d(/task/\d+)?|/dev)/fd$`, os.Getpid()))

// follow returns the path at the end of the links that path leads through. Nothing need be there.
// If they lead to an open file of this process, as /dev/stdout does, fd is its number, and
// otherwise
// -1. To open such a path again would write over what is there.
func follow(path string) (end string, fd int, err error) {
	if path == Standard {
		return "", 1, nil
	}
	first := path
	for range maxLinks {
		dir, err := filepath.EvalSymlinks(filepath.Dir(path))
		if err != nil {
			if in := (*fs.PathError)(nil); errors.As(err, &in) {
				err = in.Err
			}
			return "", -1, &fs.PathError{Op: "open", Path: first, Err: err}
		}
		name := filepath.Base(path)
		if n, err := strconv.Atoi(name); err == nil && openFiles().MatchString(dir) {
			return "", n, nil
		}
		path = filepath.Join(dir, name)
		link, err := os.Readlink(path)
		if err != nil { // path is not a link
			return path, -1, nil
		}
		path = link
		if !filepath.IsAbs(link) {
			path = filepath.Join(dir, link)
		}
	}
	return "", -1, &fs.PathError{Op: "open", Path: first, Err: errors.New("too many links")}
}

// createSibling creates a file in the directory of path.
func createSibling(path string, mode fs.FileMode) (*os.File, error) {
	dir, name := filepath.Split(path)
	for {
		temp := fmt.Sprintf("%s.%.50s.%d", dir, name, rand.Uint32())
		f, err := os.OpenFile(temp, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
		if !errors.Is(err, fs.ErrExist) {
			return f, err
		}
	}
}

// openInPlace opens a pipe or a device.
func openInPlace(ctx context.Context, path string, pipe bool) (*File, error) {
	for {
		f, err := os.OpenFile(path, os.O_WRONLY|noWait, 0)
		if err == nil {
			stop := context.AfterFunc(ctx, func() { _ = f.SetWriteDeadline(time.Now()) }) // devices have none
			return &File{File: f, stop: stop}, nil
		}
		if !pipe || !errors.Is(err, noReader) {
			return nil, err
		}
		if !task.Sleep(ctx, 20*time.Millisecond) {
			return nil, context.Cause(ctx)
		}
	}
}
