package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// directoryValues are the values of a table in packs. Each value is checked and decoded when it is
// first read. Unless it is packed, it is then kept, and stays in place: such an array is little
// more than pointers into the mapped file.
type directoryValues struct {
	manifest *manifest
	packs    []*pack
	at       location             // of the manifest
	arrays   []lazy[column.Array] // by chunk, then column
	dicts    []lazy[column.Dict]  // by column

	unpacked      *cache
	cached        atomic.Uint64 // part of the keys there; 0 before the first
	unpackedDicts []unpackedDict
}

// lazy is a value that is read when it is first needed.
type lazy[T any] struct {
	at     location
	mu     sync.Mutex
	value  atomic.Pointer[T]
	doubt  atomic.Bool // the next reader must check the bytes again
	packed atomic.Bool
	size   atomic.Int64 // see unpackedSize; 1 more, and 0 if it is not known yet
}

func (l *lazy[T]) get(read func([]byte) (*T, error)) (*T, error) {
	if v := l.value.Load(); v != nil && !l.doubt.Load() {
		return v, nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	known := l.value.Load()
	if !l.doubt.Swap(false) && known != nil {
		return known, nil
	}
	var v *T
	err := l.at.read(func(b []byte) (err error) {
		v, err = read(b)
		return err
	})
	switch {
	case err != nil:
		l.doubt.Store(true)
		return nil, err
	case known != nil:
		return known, nil // others use it
	}
	l.value.Store(v)
	return v, nil
}

func (d *directory) load(id string) (*content, error) {
	files, err := d.packsOf(id)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, inFile(d.file(id+"-*"+packSuffix), fmt.Errorf("%w: no pack of table %s is there", ErrNoValue, id))
	}
	v := &directoryValues{unpacked: d.unpacked}
	if err := v.open(d, id, files); err != nil {
		return nil, also(err, v.close())
	}
	return &content{manifest: v.manifest, values: v}, nil
}

// placed is a value and its place, from the index of a pack.
type placed struct {
	part part
	at   location
}

func (v *directoryValues) open(d *directory, id string, files []string) error {
	var all []placed
	for _, file := range files {
		p, err := openPack(d.fs, file, func(name string, at location) error {
			owner, which, ok := parsePart(name)
			if !ok || owner != id {
				return fmt.Errorf("%w: a value %q in a pack of table %s", ErrCorrupt, name, id)
			}
			if which.kind == partEntry {
				return nil
			}
			if which.kind == partManifest {
				v.at = at
			}
			all = append(all, placed{which, at})
			return nil
		})
		if err != nil {
			return err
		}
		p.doubt = v.doubt
		v.packs = append(v.packs, p)
		if err := d.limitMappings(p); err != nil {
			return err
		}
	}
	err := v.readManifest(id)
	if err == nil {
		err = v.place(all)
	}
	if err == nil {
		err = v.complete()
	}
	return inFile(d.file(id+"-*"+packSuffix), err)
}

func (v *directoryValues) readManifest(id string) error {
	if v.at.pack == nil {
		return fmt.Errorf("%w: no pack of table %s has its manifest", ErrCorrupt, id)
	}
	return v.at.read(func(b []byte) error {
		m, err := readManifest(b)
		if err == nil && m.id != id {
			err = fmt.Errorf("%w: the manifest is that of table %s", ErrCorrupt, m.id)
		}
		v.manifest = m
		return err
	})
}

// place notes where each value is. It refuses values that the manifest does not name.
func (v *directoryValues) place(all []placed) error {
	m := v.manifest
	v.arrays, v.dicts = make([]lazy[column.Array], len(m.chunks)*len(m.fields)), make([]lazy[column.Dict], len(m.fields))
	v.unpackedDicts = make([]unpackedDict, len(m.fields))
	for _, p := range all {
		at := v.slot(p.part)
		if at == nil || at.pack != nil && *at != p.at {
			err := fmt.Errorf("%w: value %q does not belong to the table, or is there twice", ErrCorrupt, p.part.name(m.id))
			return inFile(p.at.pack.file, err)
		}
		*at = p.at
	}
	return nil
}

// slot returns the variable for the place of a value, or nil if the manifest does not name the
// value.
func (v *directoryValues) slot(p part) *location {
	m := v.manifest
	switch {
	case p.kind == partManifest:
		return &v.at
	case p.kind == partEntry, p.col >= len(m.fields):
	case p.kind == partDict:
		if m.dicts[p.col] {
			return &v.dicts[p.col].at
		}
	default:
		// The numbers are 0, 1, … unless the load had empty chunks.
		i, ok := p.chunk, p.chunk < len(m.chunks) && m.chunks[p.chunk] == p.chunk
		if !ok {
			i, ok = slices.BinarySearch(m.chunks, p.chunk)
		}
		if ok {
			return &v.arrays[i*len(m.fields)+p.col].at
		}
	}
	return nil
}

// complete returns an error if a value is missing.
func (v *directoryValues) complete() error {
	m := v.manifest
	for col, f := range m.fields {
		if m.dicts[col] && v.dicts[col].at.pack == nil {
			return &Error{Chunk: -1, Column: f.Name, Err: fmt.Errorf("%w: no pack has the dictionary", ErrCorrupt)}
		}
	}
	for i := range v.arrays {
		if v.arrays[i].at.pack == nil {
			if m.spread && v.lacks(i/len(m.fields)) {
				continue
			}
			chunk, col := i/len(m.fields), i%len(m.fields)
			return &Error{Chunk: chunk, Column: m.fields[col].Name, Err: fmt.Errorf("%w: no pack has the array", ErrCorrupt)}
		}
	}
	return nil
}

// doubt lets the next readers of all values check them again.
func (v *directoryValues) doubt() {
	v.unpacked.forget(map[uint64]bool{v.cached.Load(): true})
	for i := range v.arrays {
		v.arrays[i].doubt.Store(true)
	}
	for i := range v.dicts {
		v.dicts[i].doubt.Store(true)
	}
}

// lacks reports whether all arrays of chunk i are missing here.
func (v *directoryValues) lacks(i int) bool {
	width := len(v.manifest.fields)
	for k := i * width; k < (i+1)*width; k++ {
		if v.arrays[k].at.pack != nil {
			return false
		}
	}
	return true
}

func (v *directoryValues) has(i int) bool {
	return len(v.manifest.fields) == 0 || v.arrays[i*len(v.manifest.fields)].at.pack != nil
}

func (v *directoryValues) array(ctx context.Context, i, col int) (*column.Array, error) {
	if !v.has(i) {
		return nil, ErrNoValue
	}
	read := func(b []byte) (*column.Array, error) {
		d, err := v.dict(ctx, col)
		if err != nil {
			return nil, err
		}
		a, err := column.ReadArray(b, d)
		if err != nil {
			return nil, err
		}
		return a, v.manifest.checkArray(a, i, col)
	}
	l := &v.arrays[i*len(v.manifest.fields)+col]
	if !l.isPacked() {
		return l.get(read)
	}
	if err := v.dicts[col].touch(); err != nil {
		return nil, err
	}
	return v.unpackedArray(ctx, part{chunk: i, col: col}, l.at, read)
}

func (v *directoryValues) dict(ctx context.Context, col int) (*column.Dict, error) {
	switch {
	case !v.manifest.dicts[col]:
		return nil, nil
	case v.dicts[col].isPacked():
		return v.unpackedDict(ctx, col)
	}
	return v.dicts[col].get(column.ReadDict)
}

func (v *directoryValues) raw(p part) ([]byte, error) {
	at := v.slot(p)
	if at == nil || at.pack == nil {
		return nil, ErrNoValue
	}
	var copied []byte
	err := at.read(func(b []byte) error {
		_, err := column.ReadFrame(b, p.frame())
		if err == nil && column.IsPacked(b) {
			copied, err = column.AppendUnpacked(nil, b)
		} else {
			copied = slices.Clone(b)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return copied, nil
}

func (v *directoryValues) bytes() int64 {
	n := int64(0)
	for _, p := range v.packs {
		n += p.size()
	}
	return n
}

func (v *directoryValues) close() error {
	if id := v.cached.Load(); id != 0 {
		v.unpacked.forget(map[uint64]bool{id: true})
	}
	var errs []error
	for i := range v.unpackedDicts {
		if text := v.unpackedDicts[i].text; text != nil {
			errs = append(errs, text.Close())
		}
	}
	for _, p := range v.packs {
		errs = append(errs, p.close())
	}
	return errors.Join(errs...)
}
