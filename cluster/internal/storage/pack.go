package storage

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// A pack is an immutable file with many values. Every byte is checked when it is read: values,
// index and trailer have checksums, and the padding must be zero.
//
//	┌──────────┬─┬──────────┬─┬─ … ─┬─┬─────────┬─┬─────────┐
//	│ value 0  │0│ value 1  │0│     │0│ index   │0│ trailer │
//	└──────────┴─┴──────────┴─┴─ … ─┴─┴─────────┴─┴─────────┘
//	0            ↑ each begins at a multiple of 64  ↑ 32 bytes
//
// The index is a frame. Its payload has, for each value in order, the length and the bytes of its
// key's name, and the length of the value. Numbers are varints. The trailer is little-endian:
//
//	 0  8  magic "eau2pack"
//	 8  8  where the index begins
//	16  8  length of the index
//	24  8  XXH3-64 of the 24 bytes before
const (
	packAlign   = 64
	packTrailer = 32
	packMagic   = "eau2pack"
)

// packEntry is the entry of a value in the index of a pack.
type packEntry struct {
	name string
	size int64
}

// Aligned returns n rounded up to the next position where a value may begin.
func Aligned(n int64) int64 { return (n + packAlign - 1) &^ (packAlign - 1) }

// Pad appends zeros up to the next position where a value may begin, counted from the start of b.
func Pad(b []byte) []byte {
	var zeros [packAlign]byte
	return append(b, zeros[:Aligned(int64(len(b)))-int64(len(b))]...)
}

// appendTail appends the rest of a pack whose values end at off: the index, its padding and the
// trailer.
func appendTail(b []byte, entries []packEntry, off int64) []byte {
	var payload []byte
	for _, e := range entries {
		payload = binary.AppendUvarint(codec.AppendText(payload, e.name), uint64(e.size))
	}
	b = column.AppendFrame(b, column.KindIndex, payload)
	size := len(b)
	return append(Pad(b), trailer(off, int64(size))...)
}

// trailer returns the trailer of a pack whose index is at off.
func trailer(off, size int64) []byte {
	b := binary.LittleEndian.AppendUint64([]byte(packMagic), uint64(off))
	b = binary.LittleEndian.AppendUint64(b, uint64(size))
	return binary.LittleEndian.AppendUint64(b, xxh3.Hash(b))
}

// pack is an open pack.
type pack struct {
	file       string
	m          vfs.Mapping
	watch      *task.Mapped
	invalidate func() // called when reading a value has failed, although it was good before

	unpacked atomic.Int64 // bytes that its values have taken in the cache so far

	mapped *atomic.Int64 // counts it while it is mapped; may be nil
	copyOf vfs.FS        // has the file if m is a copy; else nil
}

// Location is the position of a value in a pack.
type Location struct {
	pack      *pack
	off, size int64
}

// openPack maps a pack and calls f for every value in it.
func openPack(fs vfs.FS, file string, f func(name string, at Location) error) (*pack, error) {
	m, err := fs.Map(file)
	if err != nil {
		return nil, InFile(file, err)
	}
	p := &pack{file: file, m: m, invalidate: func() {}}
	p.watch = task.Watch(m.Bytes(), p.failed)
	if err := p.readIndex(f); err != nil {
		return nil, WithCleanup(InFile(file, err), p.close())
	}
	return p, nil
}

// failed returns the error of those who read the pack when the disk fails, or when the file has
// become shorter.
func (p *pack) failed(fault error) error {
	p.invalidate()
	return InFile(p.file, fmt.Errorf("%w: the file has become unreadable or shorter: %w", ErrCorrupt, fault))
}

func (p *pack) size() int64 { return int64(len(p.m.Bytes())) }

func (p *pack) close() error {
	if p.mapped != nil {
		p.mapped.Add(-1)
	}
	p.watch.Close()
	return InFile(p.file, p.m.Close())
}

func (p *pack) readIndex(f func(name string, at Location) error) error {
	off, size, err := p.readTrailer()
	if err != nil {
		return err
	}
	at := Location{pack: p, off: off, size: size}
	return at.Read(func(frame []byte) error {
		b, err := column.ReadFrame(frame, column.KindIndex)
		if err != nil {
			return err
		}
		return p.readEntries(b, off, f)
	})
}

// readTrailer returns the position of the index.
func (p *pack) readTrailer() (off, size int64, err error) {
	end := p.size() - packTrailer
	if end < 0 {
		return 0, 0, fmt.Errorf("%w: %d bytes are less than a trailer: the file is cut short", ErrCorrupt, p.size())
	}
	tail := Location{pack: p, off: end, size: packTrailer}
	err = tail.Read(func(b []byte) error {
		if string(b[:8]) != packMagic || binary.LittleEndian.Uint64(b[24:]) != xxh3.Hash(b[:24]) {
			return fmt.Errorf("%w: the file does not end as it should: it is cut short or damaged", ErrCorrupt)
		}
		off, size = int64(binary.LittleEndian.Uint64(b[8:])), int64(binary.LittleEndian.Uint64(b[16:]))
		if off < 0 || off%packAlign != 0 || off > end || size < 0 || size > end-off || Aligned(size) != end-off {
			return fmt.Errorf("%w: the index does not end where the trailer begins", ErrCorrupt)
		}
		return nil
	})
	return off, size, err
}

// readEntries reads the payload of the index, and checks that the values fill the file up to the
// index.
func (p *pack) readEntries(b []byte, end int64, f func(name string, at Location) error) error {
	bad := fmt.Errorf("%w: the index is not well-formed", ErrCorrupt)
	off := int64(0)
	for r := (codec.Reader{B: b}); len(r.B) > 0; {
		name, size := r.Text(), r.Size()
		if r.Err != nil || size > end-off || Aligned(size) > end-off {
			return bad
		}
		if err := f(name, Location{pack: p, off: off, size: size}); err != nil {
			return err
		}
		off += Aligned(size)
	}
	if off != end {
		return bad
	}
	return nil
}

// Read calls f with the bytes of a value, after checking the padding after them. The bytes are
// valid until the pack is closed. f must read them all: if the disk fails meanwhile, Read returns
// an error.
func (l Location) Read(f func([]byte) error) error {
	b := l.pack.m.Bytes()
	end := min(Aligned(l.off+l.size), int64(len(b)))
	return InFile(l.pack.file, task.Run(func() error {
		for _, c := range b[l.off+l.size : end] {
			if c != 0 {
				return fmt.Errorf("%w: the padding behind a value is not zero", ErrCorrupt)
			}
		}
		return f(b[l.off : l.off+l.size : l.off+l.size])
	}))
}

// packWriter writes a pack. Callers must not use reserve and the fields concurrently, but may use
// write.
type packWriter struct {
	fs      vfs.FS
	file    string // the name of the finished pack
	f       vfs.File
	size    int64 // the sum of all reservations
	entries []packEntry
	writing int  // reservations that are not written yet
	full    bool // no more reservations
	failed  bool

	unsynced atomic.Int64 // bytes that were written since the last sync began
	syncs    task.Group
	syncing  atomic.Bool
}

const tempSuffix = ".tmp"

// createPack begins a pack under a temporary name.
func createPack(fs vfs.FS, file string) (*packWriter, error) {
	f, err := fs.Create(file + tempSuffix)
	if err != nil {
		return nil, InFile(file, err)
	}
	return &packWriter{fs: fs, file: file, f: f}, nil
}

// reserve returns the position for values that take size bytes with their padding.
func (p *packWriter) reserve(entries []packEntry, size int64) (off int64) {
	off = p.size
	p.size += size
	p.entries = append(p.entries, entries...)
	p.writing++
	return off
}

// write writes into a reserved range. It may be called by several goroutines.
func (p *packWriter) write(b []byte, off int64) error {
	if _, err := p.f.WriteAt(b, off); err != nil {
		return InFile(p.file, err)
	}
	if len(b) < minSyncBytes { // the hint may block for more, and a sync follows
		p.f.StartWriteBack(off, int64(len(b)))
	}
	return nil
}

// syncAhead counts bytes that were written, and now and then syncs them in the background. So the
// disk works while the next rows are computed, and seal waits only for the last ones.
func (p *packWriter) syncAhead(written int) {
	if p.unsynced.Add(int64(written)) < minSyncBytes || p.syncing.Swap(true) {
		return
	}
	p.syncs.Go(func() (err error) {
		defer p.syncing.Store(false)
		for err == nil && p.unsynced.Load() >= minSyncBytes {
			p.unsynced.Store(0)
			err = p.f.Sync()
		}
		return err
	})
}

const minSyncBytes = 1 << 20

// finish seals the pack and gives it its name. The caller must sync the directory.
func (p *packWriter) finish() error {
	if err := p.seal(); err != nil {
		return err
	}
	return InFile(p.file, p.fs.Rename(p.file+tempSuffix, p.file))
}

// seal writes the index, and syncs and closes the file.
func (p *packWriter) seal() error {
	tail := appendTail(nil, p.entries, p.size)
	if err := p.write(tail, p.size); err != nil {
		return WithCleanup(err, p.close())
	}
	p.unsynced.Store(0)
	// The system reports a failed write to only one sync.
	if err := cmp.Or(p.f.Sync(), p.syncs.Wait()); err != nil {
		return WithCleanup(InFile(p.file, err), p.close())
	}
	return p.close()
}

// close closes the file, unless it is closed already.
func (p *packWriter) close() error {
	if p.f == nil {
		return nil
	}
	_ = p.syncs.Wait() // seal reports its error
	f := p.f
	p.f = nil
	return InFile(p.file, f.Close())
}
