package spool

import (
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// FS is a vfs.FS with one directory, for a table that ends with its process. Its files are
// temporary files, and their names exist only in memory.
type FS struct {
	space *tempfile.Space

	mu    sync.Mutex
	files map[string]*tempfile.File
}

// NewFS returns an empty FS, which must be closed.
func NewFS(s *tempfile.Space) *FS { return &FS{space: s, files: map[string]*tempfile.File{}} }

// Close removes all files. Mappings stay valid.
func (d *FS) Close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name := range d.files {
		d.set(name, nil)
	}
}

// set removes the file with that name, and gives the name to f unless that is nil. d.mu must be
// held.
func (d *FS) set(name string, f *tempfile.File) {
	if old := d.files[name]; old != nil {
		_ = old.Close() // nothing in it is needed any more
	}
	d.files[name] = f
	if f == nil {
		delete(d.files, name)
	}
}

// with calls use for an existing file.
func (d *FS) with(name string, use func(*tempfile.File) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.files[name] == nil {
		return fs.ErrNotExist
	}
	return use(d.files[name])
}

func (d *FS) Mkdir(string) error                     { return nil }
func (d *FS) SyncDir(string) error                   { return nil }
func (d *FS) Changed(string) (time.Time, error)      { return time.Now(), nil }
func (d *FS) Lock(string, string) (io.Closer, error) { return io.NopCloser(nil), nil }

func (d *FS) List(string) (names []string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name := range d.files {
		names = append(names, filepath.Base(name))
	}
	slices.Sort(names)
	return names, nil
}

func (d *FS) Create(name string) (vfs.File, error) {
	f, err := d.space.CreateTemp()
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.set(name, f)
	return fileWriter{f}, nil
}

func (d *FS) ReadFile(name string) (b []byte, err error) {
	err = d.with(name, func(f *tempfile.File) error {
		b, err = io.ReadAll(io.NewSectionReader(f, 0, f.Size()))
		return err
	})
	return b, err
}

func (d *FS) Map(name string) (m vfs.Mapping, err error) {
	err = d.with(name, func(f *tempfile.File) error {
		m, err = f.Map()
		return err
	})
	return m, err
}

func (d *FS) Rename(from, to string) error {
	return d.with(from, func(f *tempfile.File) error {
		delete(d.files, from)
		d.set(to, f)
		return nil
	})
}

func (d *FS) Remove(name string) error {
	return d.with(name, func(*tempfile.File) error {
		d.set(name, nil)
		return nil
	})
}

// fileWriter leaves its file open, because a file without a name cannot be opened again.
type fileWriter struct{ io.WriterAt }

func (fileWriter) StartWriteBack(int64, int64) {}
func (fileWriter) Sync() error                 { return nil }
func (fileWriter) Close() error                { return nil }
