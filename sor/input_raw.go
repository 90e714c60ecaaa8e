package sor

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/prefetch"
)

// Raw is a file whose bytes are sent elsewhere as they are, compressed or not.
type Raw struct {
	Name string // the name for FromReader and messages
	Size int64  // the size in bytes, 0 if not known
	file *os.File
	text Source // set for a regular file
	own  bool

	remote *prefetch.Scan // that of the latest reader of a remote file
}

// OpenRaw opens the file that Open would open.
func OpenRaw(path string) (*Raw, error) {
	r := &Raw{Name: "standard input", file: os.Stdin}
	switch paths := Files(path); len(paths) {
	case 0:
		return nil, errNoFiles(path)
	case 1:
		path = paths[0]
	default:
		return nil, fmt.Errorf("open %s: it stands for %d files, and only one can be sent at a time", path, len(paths))
	}
	if found := objstore.Found(path); found != nil {
		return &Raw{Name: objstore.Name(path), Size: found[0].Size, text: found[0].Open()}, nil
	}
	if path != "-" {
		r.Name, r.own = path, true
		var err error
		if r.file, err = openFile(path); err != nil {
			return nil, fileset.OpenError(path, err)
		}
	}
	if err := r.look(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// look finds out what kind of file it is, and its size.
func (r *Raw) look() error {
	info, err := r.file.Stat()
	switch {
	case err != nil:
		return fmt.Errorf("open: %w", err)
	case info.IsDir():
		return fmt.Errorf("open %s: it is a directory, not a file", r.Name)
	case !info.Mode().IsRegular():
		return nil
	}
	start, err := r.file.Seek(0, io.SeekCurrent) // standard input may not be at its beginning
	if err != nil {
		return fmt.Errorf("open %s: %w", r.Name, err)
	}
	r.Size = max(info.Size()-start, 0)
	r.text = io.NewSectionReader(r.file, start, r.Size)
	return nil
}

// Reader returns a reader of the bytes, from the file's current position. If the Size is known,
// each reader returns all of them. Reading fails when ctx ends, and with ErrShrunk if the file has
// become shorter.
func (r *Raw) Reader(ctx context.Context) io.Reader {
	if r.text != nil {
		r.remote.Close()
		// Some callers read only the beginning.
		r.remote = prefetch.NewScan(ctx, []prefetch.Range{{File: r.text, N: r.Size}}, prefetch.Options{MayStop: true})
		return &interrupted{ctx, r.remote.Follow(&sourceReader{source: r.text}, nil)}
	}
	return &interrupted{ctx, interruptible(ctx, r.file)}
}

// Close closes the file.
func (r *Raw) Close() error {
	r.remote.Close()
	if !r.own {
		return nil
	}
	return r.file.Close()
}
