package cluster

import (
	"context"
	"runtime"
	"sync"
	"weak"

	"github.com/eau2db/eau2/column"
)

// Most values in a directory are packed (see column.AppendPacked). They are unpacked for their
// first reader, and stay in the node's cache while nobody else needs the memory. Other nodes never
// see the packed form.

// unpackedBytes returns the limit of the cache: half of what tables in memory may take.
func unpackedBytes(b column.Budget) int64 {
	if limited, ok := b.(interface{ Limit() int64 }); ok {
		return limited.Limit() / 2
	}
	return cacheBytes
}

// appendPacked appends frames in their packed forms, each with its padding. It returns their sizes.
func appendPacked(dst []byte, sizes []int64, frames []byte) (packed []int64, _ []byte) {
	for _, size := range sizes {
		at := len(dst)
		dst = column.AppendPacked(dst, frames[:size])
		packed = append(packed, int64(len(dst)-at))
		dst, frames = pad(dst), frames[aligned(size):]
	}
	return packed, dst
}

// isPacked reports whether the value is packed. If it cannot be read, its reader finds out.
func (l *lazy[T]) isPacked() bool {
	if !l.packed.Load() && l.value.Load() == nil {
		_ = l.at.read(func(b []byte) error {
			l.packed.Store(column.IsPacked(b))
			return nil
		})
	}
	return l.packed.Load()
}

// touch returns an error if the value is mapped and its file has lost it. Codes from the cache
// would not show that of their dictionary before it is too late to ask another node.
func (l *lazy[T]) touch() error {
	if l.value.Load() == nil {
		return nil
	}
	return l.at.read(func(b []byte) error {
		runtime.KeepAlive(b[len(b)-1])
		return nil
	})
}

// unpackedArray returns the packed array at a location. read reads its bytes.
func (v *directoryValues) unpackedArray(ctx context.Context, p part, at location, read func([]byte) (*column.Array, error)) (*column.Array, error) {
	return v.unpacked.get(ctx, v.cacheKey(p), func() (a *column.Array, size int64, err error) {
		err = at.read(func(b []byte) (err error) {
			a, err = read(b)
			return err
		})
		if err != nil {
			return nil, 0, err
		}
		a.Transient = true
		return a, a.Size(), nil
	})
}

// unpackedDict is a dictionary that stays the same for as long as an array or a query has it.
type unpackedDict struct {
	mu   sync.Mutex
	dict weak.Pointer[column.Dict]
}

// unpackedDict returns the packed dictionary of a column.
func (v *directoryValues) unpackedDict(ctx context.Context, col int) (*column.Dict, error) {
	holder, err := v.unpacked.get(ctx, v.cacheKey(part{kind: partDict, col: col}), func() (_ *column.Array, size int64, err error) {
		u := &v.unpackedDicts[col]
		u.mu.Lock()
		defer u.mu.Unlock()
		d := u.dict.Value()
		if d == nil {
			err = v.dicts[col].at.read(func(b []byte) (err error) {
				d, err = column.ReadDict(b)
				return err
			})
			if err != nil {
				return nil, 0, err
			}
			u.dict = weak.Make(d)
		}
		off, text := d.Text()
		return &column.Array{Dict: d}, int64(8*len(off) + len(text)), nil
	})
	if err != nil {
		return nil, err
	}
	return holder.Dict, nil
}

func (v *directoryValues) cacheKey(p part) cacheKey {
	if v.cached.Load() == 0 {
		v.cached.CompareAndSwap(0, contents.Add(1))
	}
	return cacheKey{v.cached.Load(), p}
}

// Unpacks reports whether the first Column of a chunk may take long, and later ones do not.
func (t *Table) Unpacks() bool {
	_, ok := t.content.values.(*directoryValues)
	return ok
}
