package storage

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/eau2db/eau2/column"
)

// RemoveChunks removes chunks from the packs of a table. If other values of a pack stay, it writes
// them to a new file that replaces the pack at once. Otherwise it removes the pack. So at any time
// each pack is either old or new, and the table lacks nothing but some of those chunks.
func (d *Directory) RemoveChunks(id string, v Values, chunks map[int]bool) (Values, error) {
	if err := d.writable(); err != nil {
		return nil, err
	}
	own := v.(*DirectoryValues)                            // a Backend gets only its own values
	if err := d.raiseFormatFor(own.manifest); err != nil { // it is encoded anew
		return nil, err
	}
	s := &chunkRemoval{d: d, id: id, chunks: chunks, manifest: own.manifest}
	for _, p := range own.packs {
		if err := s.read(p); err != nil {
			return nil, err
		}
	}
	// The manifest of a table that one node made alone says that all chunks are here. Replace that
	// manifest before any chunk goes.
	slices.SortStableFunc(s.packs, func(a, b *packRewrite) int {
		switch {
		case a.manifest && !b.manifest:
			return -1
		case b.manifest && !a.manifest:
			return 1
		}
		return 0
	})
	err := s.writeAll()
	s.note(own.packs)
	if err != nil {
		return nil, err
	}
	_, v, err = d.Load(id)
	return v, err
}

func (s *chunkRemoval) writeAll() error {
	for _, p := range s.packs {
		if err := s.write(p); err != nil {
			return err
		}
	}
	return s.sync()
}

// chunkRemoval removes chunks of a table.
type chunkRemoval struct {
	d        *Directory
	id       string
	chunks   map[int]bool // numbers of the chunks to remove
	manifest *Manifest
	packs    []*packRewrite
	removed  []string // files
}

// packRewrite is what stays of a pack.
type packRewrite struct {
	*pack
	survivors []indexedValue
	removes   bool // at least one value goes
	manifest  bool // the pack contains the manifest
}

// note updates the files of the table, so that they are removed even if the table was dropped
// meanwhile.
func (s *chunkRemoval) note(packs []*pack) {
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	var files []string
	for _, p := range packs {
		if !slices.Contains(s.removed, p.file) {
			files = append(files, p.file)
		}
	}
	s.d.packs[s.id] = files
}

// read finds what stays of a pack.
func (s *chunkRemoval) read(p *pack) error {
	r := &packRewrite{pack: p}
	err := p.readIndex(func(name string, at Location) error {
		_, which, _ := ParseValueID(name) // the name was checked when the pack was opened
		if (which.Kind == ArrayValue || which.Kind == FilterValue) && s.chunks[which.Chunk] {
			r.removes = true
			return nil
		}
		r.manifest = r.manifest || which.Kind == ManifestValue
		r.survivors = append(r.survivors, indexedValue{which, at})
		return nil
	})
	if r.removes || r.manifest && !s.manifest.Distributed {
		s.packs = append(s.packs, r)
	}
	return InFile(p.file, err)
}

func (s *chunkRemoval) write(p *packRewrite) error {
	if len(p.survivors) == 0 {
		// The file may be gone already, because an earlier shrink failed half way.
		if err := s.d.fs.Remove(p.file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return InFile(p.file, err)
		}
		s.removed = append(s.removed, p.file)
		return nil
	}
	w, err := createPack(s.d.fs, p.file)
	if err != nil {
		return err
	}
	if err := s.copy(p, w); err != nil {
		return WithCleanup(err, w.close(), InFile(p.file, s.d.fs.Remove(p.file+tempSuffix)))
	}
	if err := w.finish(); err != nil {
		_ = s.d.fs.Remove(p.file + tempSuffix) // otherwise the next Open does it
		return err
	}
	if p.manifest && !s.manifest.Distributed {
		return s.sync()
	}
	return nil
}

// copy checks the values that stay, and writes them.
func (s *chunkRemoval) copy(p *packRewrite, w *packWriter) error {
	for _, v := range p.survivors {
		err := v.at.Read(func(b []byte) error {
			if _, err := column.ReadFrame(b, v.part.frame()); err != nil {
				return err
			}
			if v.part.Kind == ManifestValue {
				m := *s.manifest
				m.Distributed = true
				b = m.Encode()
			}
			entry := packEntry{v.part.Name(s.id), int64(len(b))}
			b = Pad(slices.Clone(b))
			return w.write(b, w.reserve([]packEntry{entry}, int64(len(b))))
		})
		isDamagedFilter := v.part.Kind == FilterValue && errors.Is(err, ErrCorrupt)
		if err != nil && !isDamagedFilter {
			return err
		}
	}
	return nil
}

func (s *chunkRemoval) sync() error { return InFile(s.d.path, s.d.fs.SyncDir(s.d.path)) }
