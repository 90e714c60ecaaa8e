package storage

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// DirectoryValues are the values of a table in packs. Each value is checked and decoded when it is
// first read. Unless it is packed, it is then cached, and used in place: such an array is little
// more than pointers into the mapped file.
type DirectoryValues struct {
	manifest *Manifest
	packs    []*pack
	at       Location             // the location of the manifest
	arrays   []lazy[column.Array] // indexed by chunk, then column
	dicts    []lazy[column.Dict]  // indexed by column
	filters  [][]Location         // indexed by column, then chunk; nil where there are none

	unmapping     *unmapping
	unpacked      *Cache
	cached        atomic.Uint64 // part of the keys there; 0 before the first
	unpackedDicts []unpackedDict

	listing sync.Once
	local   []int // see localChunks
}

// lazy is a value that is read when it is first needed.
type lazy[T any] struct {
	at        Location
	mu        sync.Mutex
	value     atomic.Pointer[T]
	recheck   atomic.Bool // the next reader must check the bytes again
	packed    atomic.Bool
	nested    atomic.Bool   // set before packed
	seekable  atomic.Bool   // the same
	size      atomic.Int64  // see unpackedSize; 1 more, and 0 if it is not known yet
	credit    atomic.Int64  // earned by the reads of ColumnReaders: see fullCredit
	firstRead atomic.Int64  // the uptime of the first of these
	lastQuery atomic.Uint64 // the ColumnReader.Query of the last of these
	verified  atomic.Int64  // the uptime when a scan verified its checksum, or 0
}

func (l *lazy[T]) get(read func([]byte) (*T, error)) (*T, error) {
	if v := l.value.Load(); v != nil && !l.recheck.Load() {
		return v, nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	known := l.value.Load()
	if !l.recheck.Swap(false) && known != nil {
		return known, nil
	}
	var v *T
	err := l.at.Read(func(b []byte) (err error) {
		v, err = read(b)
		return err
	})
	switch {
	case err != nil:
		l.recheck.Store(true)
		return nil, err
	case known != nil:
		return known, nil // others use it
	}
	l.value.Store(v)
	return v, nil
}

func (d *Directory) Load(id string) (*Manifest, Values, error) {
	files, err := d.packsOf(id)
	if err != nil {
		return nil, nil, err
	}
	if len(files) == 0 {
		return nil, nil, InFile(d.file(id+"-*"+packSuffix), fmt.Errorf("%w: no pack of table %s is there", ErrNoValue, id))
	}
	v := &DirectoryValues{unpacked: d.unpacked, unmapping: &d.unmapping}
	if err := v.open(d, id, files); err != nil {
		return nil, nil, WithCleanup(err, v.Close())
	}
	return v.manifest, v, nil
}

// indexedValue is a value and its location, from the index of a pack.
type indexedValue struct {
	part ValueID
	at   Location
}

func (v *DirectoryValues) open(d *Directory, id string, files []string) error {
	var all []indexedValue
	for _, file := range files {
		p, err := openPack(d.fs, file, func(name string, at Location) error {
			owner, which, ok := ParseValueID(name)
			if !ok || owner != id {
				return fmt.Errorf("%w: a value %q in a pack of table %s", ErrCorrupt, name, id)
			}
			if which.Kind == EntryValue {
				return nil
			}
			if which.Kind == ManifestValue {
				v.at = at
			}
			if len(all) == cap(all) { // append's small steps would copy a wide table's list five times
				all = slices.Grow(all, len(all))
			}
			all = append(all, indexedValue{which, at})
			return nil
		})
		if err != nil {
			return err
		}
		p.invalidate = v.invalidate
		v.packs = append(v.packs, p)
		if err := d.limitMappings(p); err != nil {
			return err
		}
	}
	err := v.readManifest(id)
	if err == nil {
		err = v.locate(all)
	}
	if err == nil {
		err = v.complete()
	}
	return InFile(d.file(id+"-*"+packSuffix), err)
}

func (v *DirectoryValues) readManifest(id string) error {
	if v.at.pack == nil {
		return fmt.Errorf("%w: no pack of table %s has its manifest", ErrCorrupt, id)
	}
	return v.at.Read(func(b []byte) error {
		m, err := ReadManifest(b)
		if err == nil && m.ID != id {
			err = fmt.Errorf("%w: the manifest is that of table %s", ErrCorrupt, m.ID)
		}
		v.manifest = m
		return err
	})
}

// locate notes where each value is. It refuses values that the manifest does not name.
func (v *DirectoryValues) locate(all []indexedValue) error {
	m := v.manifest
	v.arrays, v.dicts = make([]lazy[column.Array], len(m.Chunks)*len(m.Fields)), make([]lazy[column.Dict], len(m.Fields))
	v.unpackedDicts = make([]unpackedDict, len(m.Fields))
	for _, p := range all {
		if p.part.Kind == FilterValue {
			v.locateFilter(p)
			continue
		}
		at := v.slot(p.part)
		if at == nil || at.pack != nil && *at != p.at {
			err := fmt.Errorf("%w: value %q does not belong to the table, or is there twice", ErrCorrupt, p.part.Name(m.ID))
			return InFile(p.at.pack.file, err)
		}
		*at = p.at
	}
	return nil
}

// slot returns the variable for the location of a value, or nil if the manifest does not name the
// value.
func (v *DirectoryValues) slot(p ValueID) *Location {
	m := v.manifest
	switch {
	case p.Kind == ManifestValue:
		return &v.at
	case p.Kind == EntryValue, p.Kind == FilterValue, p.Col >= len(m.Fields):
	case p.Kind == DictValue:
		if m.HasDict[p.Col] {
			return &v.dicts[p.Col].at
		}
	default:
		// The numbers are 0, 1, … unless the load had empty chunks.
		i, ok := p.Chunk, p.Chunk < len(m.Chunks) && m.Chunks[p.Chunk] == p.Chunk
		if !ok {
			i, ok = slices.BinarySearch(m.Chunks, p.Chunk)
		}
		if ok {
			return &v.arrays[i*len(m.Fields)+p.Col].at
		}
	}
	return nil
}

// complete returns an error if a value is missing.
func (v *DirectoryValues) complete() error {
	m := v.manifest
	for col, f := range m.Fields {
		if m.HasDict[col] && v.dicts[col].at.pack == nil {
			return &Error{Chunk: -1, Column: f.Name, Err: fmt.Errorf("%w: no pack has the dictionary", ErrCorrupt)}
		}
	}
	for i := range v.arrays {
		if v.arrays[i].at.pack == nil {
			if m.Distributed && v.lacks(i/len(m.Fields)) {
				continue
			}
			chunk, col := i/len(m.Fields), i%len(m.Fields)
			return &Error{Chunk: chunk, Column: m.Fields[col].Name, Err: fmt.Errorf("%w: no pack has the array", ErrCorrupt)}
		}
	}
	return nil
}

// invalidate lets the next readers of all values check them again.
func (v *DirectoryValues) invalidate() {
	v.unpacked.Invalidate(map[uint64]bool{v.cached.Load(): true})
	for i := range v.arrays {
		v.arrays[i].recheck.Store(true)
		v.arrays[i].verified.Store(0)
	}
	for i := range v.dicts {
		v.dicts[i].recheck.Store(true)
	}
}

// lacks reports whether all arrays of chunk i are missing here.
func (v *DirectoryValues) lacks(i int) bool {
	width := len(v.manifest.Fields)
	for k := i * width; k < (i+1)*width; k++ {
		if v.arrays[k].at.pack != nil {
			return false
		}
	}
	return true
}

// array returns the array of a column in the i-th chunk.
func (v *DirectoryValues) array(i, col int) *lazy[column.Array] {
	return &v.arrays[i*len(v.manifest.Fields)+col]
}

func (v *DirectoryValues) Has(i int) bool {
	return len(v.manifest.Fields) == 0 || v.arrays[i*len(v.manifest.Fields)].at.pack != nil
}

func (v *DirectoryValues) Array(ctx context.Context, i, col int) (*column.Array, error) {
	if !v.Has(i) {
		return nil, ErrNoValue
	}
	read := func(b []byte) (*column.Array, error) {
		a, err := new(column.Unpacker).Array(b, nil)
		if err == nil {
			err = SetDict(a, func() (*column.Dict, error) { return v.Dict(ctx, col) })
		}
		if err != nil {
			return nil, err
		}
		return a, v.manifest.CheckArray(a, i, col)
	}
	l := v.array(i, col)
	if !l.isPacked() {
		return l.get(read)
	}
	if err := v.dicts[col].touch(); err != nil {
		return nil, err
	}
	a, err := v.unpackedArray(ctx, ValueID{Chunk: i, Col: col}, l.at, read)
	if err != nil {
		l.verified.Store(0)
	}
	return a, err
}

func (v *DirectoryValues) Dict(ctx context.Context, col int) (*column.Dict, error) {
	switch {
	case !v.manifest.HasDict[col]:
		return nil, nil
	case v.dicts[col].isPacked():
		return v.unpackedDict(ctx, col)
	}
	return v.dicts[col].get(column.ReadDict)
}

func (v *DirectoryValues) Raw(p ValueID) ([]byte, error) {
	at := v.slot(p)
	if at == nil || at.pack == nil {
		return nil, ErrNoValue
	}
	var copied []byte
	err := at.Read(func(b []byte) error {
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

// InPacks returns true.
func (v *DirectoryValues) InPacks() bool { return true }

func (v *DirectoryValues) Size() int64 {
	n := int64(0)
	for _, p := range v.packs {
		n += p.size()
	}
	return n
}

func (v *DirectoryValues) Close() error {
	if id := v.cached.Load(); id != 0 {
		v.unpacked.closeOwner(id)
	}
	var errs []error
	for i := range v.unpackedDicts {
		if text := v.unpackedDicts[i].text; text != nil {
			errs = append(errs, text.Close())
		}
	}
	for _, p := range v.packs {
		errs = append(errs, v.unmapping.close(p))
	}
	return errors.Join(errs...)
}

// AppendStored appends a value as it is stored, which unlike Values.Raw may be packed.
func AppendStored(to []byte, values Values, p ValueID) ([]byte, error) {
	v, packed := values.(*DirectoryValues)
	if !packed {
		b, err := values.Raw(p)
		return append(to, b...), err
	}
	at := v.slot(p)
	if at == nil || at.pack == nil {
		return nil, ErrNoValue
	}
	err := at.Read(func(b []byte) error {
		to = append(to, b...)
		return nil
	})
	return to, err
}
