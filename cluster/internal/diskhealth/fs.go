package diskhealth

import (
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/vfs"
)

// Wrap returns a file system whose changes m observes. It is a vfs.Reopener if fs is one.
func (m *Monitor) Wrap(fs vfs.FS) vfs.FS {
	observed := observedFS{fs, m}
	if r, ok := fs.(vfs.Reopener); ok {
		return reopeningFS{observed, r}
	}
	return observed
}

type observedFS struct {
	vfs.FS
	monitor *Monitor
}

func (fs observedFS) Create(name string) (vfs.File, error) { return fs.open(fs.FS.Create, name) }

func (fs observedFS) open(open func(string) (vfs.File, error), name string) (vfs.File, error) {
	f := &observedFile{monitor: fs.monitor}
	err := fs.monitor.observe(func() (err error) {
		f.file, err = open(name)
		return err
	})
	if err != nil {
		return nil, err
	}
	return f, nil
}

func (fs observedFS) Rename(from, to string) error {
	return fs.monitor.observe(func() error { return fs.FS.Rename(from, to) })
}

func (fs observedFS) Remove(name string) error {
	return fs.monitor.observe(func() error { return fs.FS.Remove(name) })
}

func (fs observedFS) SyncDir(dir string) error {
	return fs.monitor.observeSync(func() error { return fs.FS.SyncDir(dir) })
}

type reopeningFS struct {
	observedFS
	reopener vfs.Reopener
}

func (fs reopeningFS) Reopen(name string) (vfs.File, error) { return fs.open(fs.reopener.Reopen, name) }

type observedFile struct {
	file     vfs.File
	monitor  *Monitor
	unsynced atomic.Int64 // the file's part of Monitor.unsynced
}

func (f *observedFile) WriteAt(b []byte, off int64) (n int, err error) {
	f.monitor.unsynced.Add(int64(len(b)))
	f.unsynced.Add(int64(len(b)))
	err = f.monitor.observe(func() (err error) {
		n, err = f.file.WriteAt(b, off)
		return err
	})
	return n, err
}

func (f *observedFile) StartWriteBack(off, n int64) {
	_ = f.monitor.observe(func() error {
		f.file.StartWriteBack(off, n)
		return nil
	})
}

func (f *observedFile) Sync() error {
	defer f.clearBacklog()
	return f.monitor.observeSync(f.file.Sync)
}

func (f *observedFile) Close() error {
	defer f.clearBacklog()
	return f.monitor.observe(f.file.Close)
}

func (f *observedFile) clearBacklog() { f.monitor.unsynced.Add(-f.unsynced.Swap(0)) }
