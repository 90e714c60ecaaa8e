package vfstest

import (
	"io/fs"
	"slices"

	"github.com/eau2db/eau2/cluster/vfs"
)

type file struct {
	disk   *Disk
	name   string
	n      *node
	closed bool
}

func (f *file) begin(op Op) error {
	if f.closed {
		return &fs.PathError{Op: op.Kind, Path: f.name, Err: fs.ErrClosed}
	}
	return f.disk.begin(op)
}

func (f *file) WriteAt(b []byte, off int64) (int, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if err := f.begin(Op{Kind: "write", Name: f.name, Off: off, N: len(b)}); err != nil {
		p, ok := err.(PartialWrite)
		if !ok {
			return 0, err
		}
		half := len(b) / 2
		f.n.write(b[:half], off)
		return half, &fs.PathError{Op: "write", Path: f.name, Err: p.Err}
	}
	f.n.write(b, off)
	return len(b), nil
}

func (n *node) write(b []byte, off int64) {
	w := write{off: off, data: slices.Clone(b)}
	n.data = w.apply(n.data)
	n.pending = append(n.pending, w)
}

// apply applies the write to data, which it may change in place, and returns the result.
func (w write) apply(data []byte) []byte {
	if w.truncate {
		return nil
	}
	if end := int(w.off) + len(w.data); end > cap(data) {
		data = append(make([]byte, 0, max(end, 4*len(data))), data...)
	}
	data = append(data, make([]byte, max(int(w.off)-len(data), 0))...)
	return append(data, w.data[copy(data[w.off:], w.data):]...)
}

func (f *file) StartWriteBack(off, n int64) {}

func (f *file) Sync() error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if err := f.begin(Op{Kind: "sync", Name: f.name}); err != nil {
		return err
	}
	for _, w := range f.n.pending {
		f.n.synced = w.apply(f.n.synced)
	}
	f.n.pending = nil
	return nil
}

func (f *file) Close() error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if f.closed {
		return &fs.PathError{Op: "close", Path: f.name, Err: fs.ErrClosed}
	}
	f.closed = true
	f.disk.open--
	return nil
}

type mapping struct {
	vfs.Mapping
	disk   *Disk
	name   string
	closed bool
}

// Close overwrites the memory, so that code that still reads it gets wrong data.
func (m *mapping) Close() error {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	if m.closed {
		return &fs.PathError{Op: "unmap", Path: m.name, Err: fs.ErrClosed}
	}
	m.closed = true
	m.disk.mapped--
	b := m.Bytes()
	for i := range b {
		b[i] = 0xA5
	}
	return m.Mapping.Close()
}
