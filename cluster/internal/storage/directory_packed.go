package storage

import (
	"context"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Most values in a directory are packed (see column.AppendPaged). Those that are unpacked whole
// stay in the node's cache while nobody else needs the memory. Other nodes never see the packed
// form.

// LimitedBudget is a budget that knows its size.
type LimitedBudget interface{ Limit() int64 }

// isPacked reports whether the value is packed. If it cannot be read, its reader finds out.
func (l *lazy[T]) isPacked() bool {
	if !l.packed.Load() && l.value.Load() == nil {
		_ = l.at.Read(func(b []byte) error {
			l.nested.Store(column.IsNestedFrame(b))
			l.seekable.Store(column.IsSeekable(b))
			l.packed.Store(column.IsPacked(b))
			return nil
		})
	}
	return l.packed.Load()
}

// unpackedSize returns the memory that the value takes, or 0 if it is used in place or cannot be
// read.
func (l *lazy[T]) unpackedSize() int64 {
	if l.size.Load() == 0 {
		_ = l.at.Read(func(b []byte) error {
			l.size.Store(1 + column.UnpackedSize(b))
			return nil
		})
	}
	return max(l.size.Load()-1, 0)
}

// touch returns an error if the value is mapped and its file has lost it. Codes from the cache
// would not show that of their dictionary before it is too late to ask another node.
func (l *lazy[T]) touch() error {
	if l.value.Load() == nil {
		return nil
	}
	return l.at.Read(func(b []byte) error {
		runtime.KeepAlive(b[len(b)-1])
		return nil
	})
}

// releaseEvery is the number of bytes that are unpacked from a pack between two releases of its
// mapped pages.
const releaseEvery = 16 << 20

// cached notes that a value of p was unpacked to the given size for the cache. Now and then it
// releases the mapped pages, or the process would hold such values in both forms.
func (p *pack) cached(size int64) {
	if m, ok := p.m.(interface{ Release() }); ok && p.unpacked.Add(size)%releaseEvery < size {
		m.Release()
	}
}

// unpackedArray returns the packed array at a location. read reads its bytes.
func (v *DirectoryValues) unpackedArray(ctx context.Context, p ValueID, at Location, read func([]byte) (*column.Array, error)) (*column.Array, error) {
	return v.unpacked.Get(ctx, v.cacheKey(p), func() (a *column.Array, size int64, err error) {
		err = at.Read(func(b []byte) (err error) {
			a, err = read(b)
			return err
		})
		if err != nil {
			return nil, 0, err
		}
		a.Transient = true
		v.unpacked.noteFrame(v.cacheKey(p), a, at)
		at.pack.cached(a.Size())
		return a, a.Size(), nil
	})
}

// unpackedDict is a dictionary that stays the same for as long as an array or a query has it.
type unpackedDict struct {
	mu   sync.Mutex
	dict weak.Pointer[column.Dict]
	text *tempfile.Mapping // mapped until the values are closed; nil for a text in memory

	waiting atomic.Int64 // callers that have nothing else to do while it is unpacked
}

// unpackedDict returns the packed dictionary of a column.
func (v *DirectoryValues) unpackedDict(ctx context.Context, col int) (*column.Dict, error) {
	u := &v.unpackedDicts[col]
	u.waiting.Add(1)
	defer u.waiting.Add(-1)
	key := v.cacheKey(ValueID{Kind: DictValue, Col: col})
	holder, err := v.unpacked.Get(ctx, key, func() (_ *column.Array, size int64, err error) {
		u.mu.Lock()
		defer u.mu.Unlock()
		d := u.dict.Value()
		if d == nil {
			if d, err = v.readDict(ctx, col); err != nil {
				return nil, 0, err
			}
			u.dict = weak.Make(d)
			v.dicts[col].at.pack.cached(v.dicts[col].unpackedSize())
		}
		off, text := d.Text()
		if u.text != nil {
			text = nil
		}
		holder := &column.Array{Dict: d}
		v.unpacked.noteFrame(key, holder, v.dicts[col].at)
		return holder, int64(8*len(off) + len(text)), nil
	})
	if err != nil {
		return nil, err
	}
	return holder.Dict, nil
}

// minMappedDict is the size from which the text of a dictionary may go to a temporary file.
const minMappedDict = 256 << 10

// readDict unpacks the dictionary of a column. Queries need all of it at once, and keep it whatever
// the cache does. So if the dictionaries in memory would take half of the cache, its text goes to a
// temporary file, which is mapped as a pack is. The mu of its unpackedDict must be held.
func (v *DirectoryValues) readDict(ctx context.Context, col int) (d *column.Dict, err error) {
	u, l, inMemory := &v.unpackedDicts[col], &v.dicts[col], &v.unpacked.dicts
	size, space := l.unpackedSize(), tempfile.SpaceOf(ctx, "")
	_, limited := v.unpacked.budget.(LimitedBudget)
	crowded := inMemory.Add(size) > v.unpacked.limit/2
	defer func() {
		if d == nil || u.text != nil {
			inMemory.Add(-size)
		} else {
			runtime.AddCleanup(d, func(size int64) { inMemory.Add(-size) }, size)
		}
	}()
	err = l.at.Read(func(b []byte) (err error) {
		if u.text != nil || limited && crowded && size >= minMappedDict && space.Used()+size <= space.Limit/2 {
			p, err := column.OpenPacked(b)
			if err != nil {
				return err
			}
			if u.text == nil {
				u.text, _ = mapText(p, space) // memory must do if the disk has no room
			}
			if u.text != nil {
				d, err = p.Dict(u.text.Bytes())
				return err
			}
		}
		d, err = (&column.Unpacker{Threads: func() int { return int(u.waiting.Load()) }}).Dict(b)
		return err
	})
	return d, err
}

// mapText unpacks the text of p into a temporary file, and maps that.
func mapText(p *column.Packed, space *tempfile.Space) (*tempfile.Mapping, error) {
	defer p.Close()
	f, err := space.CreateTemp()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if _, err := io.Copy(f, io.NewSectionReader(p, 0, p.TextOffset(p.Len()))); err != nil {
		return nil, err
	}
	return f.Map()
}

func (v *DirectoryValues) cacheKey(p ValueID) CacheKey {
	if v.cached.Load() == 0 {
		v.cached.CompareAndSwap(0, NewCacheOwner())
	}
	return CacheKey{v.cached.Load(), p}
}

// ArraySize returns the memory that an array of the i-th chunk takes when it is unpacked. It is 0
// if the array is used in place, is not here or cannot be read.
func (v *DirectoryValues) ArraySize(i, col int) int64 {
	if !v.Has(i) {
		return 0
	}
	size := v.array(i, col).unpackedSize()
	for k := range v.manifest.Leaves {
		if leaf, ok := v.child(i, col, k); ok {
			size += v.ArraySize(i, leaf)
		}
	}
	return size
}

// DictSize is ArraySize for the dictionary of a column. It also returns its size in the pack.
func (v *DirectoryValues) DictSize(col int) (unpacked, stored int64) {
	if !v.manifest.HasDict[col] {
		return 0, 0
	}
	return v.dicts[col].unpackedSize(), v.dicts[col].at.size
}

func (v *DirectoryValues) PackedDict(col int) (frame []byte) {
	if !v.manifest.HasDict[col] || !v.dicts[col].isPacked() {
		return nil
	}
	err := v.dicts[col].at.Read(func(b []byte) error {
		frame = slices.Clone(b)
		_, err := column.ReadFrame(frame, column.KindDict)
		return err
	})
	if err != nil {
		return nil
	}
	return frame
}
