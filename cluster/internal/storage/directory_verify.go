package storage

import (
	"errors"

	"github.com/eau2db/eau2/column"
)

// Verify checks every byte of the packs but the filters. It calls read after each value, and ends
// if that returns an error. It returns the first damage, after which no reader gets a damaged value
// any more.
func (v *DirectoryValues) Verify(read func(bytes int64) error) error {
	for _, p := range v.packs {
		err := p.verify(read)
		if errors.Is(err, ErrCorrupt) {
			v.invalidate()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// verify is DirectoryValues.Verify for one pack. If p is a copy, it checks the file.
func (p *pack) verify(read func(bytes int64) error) error {
	check := func(name string, at Location) error {
		_, which, _ := ParseValueID(name) // the name was parsed when the pack was opened
		if which.Kind == FilterValue {
			return nil // its damage loses nothing, and must not cost the table a replica
		}
		err := at.Read(func(b []byte) error {
			_, err := column.ReadFrame(b, which.frame())
			return err
		})
		if err != nil {
			return err
		}
		return read(at.size)
	}
	if p.copyOf == nil {
		return p.readIndex(check)
	}
	file, err := openPack(p.copyOf, p.file, check)
	if err != nil {
		return err
	}
	return file.close()
}

// PackFile is an open pack, for tests that damage it.
type PackFile struct {
	Name  string
	Bytes []byte // the pack's own bytes, not a copy
}

// Packs returns the packs of the table, for tests that damage them.
func (v *DirectoryValues) Packs() (files []PackFile) {
	for _, p := range v.packs {
		files = append(files, PackFile{p.file, p.m.Bytes()})
	}
	return files
}

// InPlace returns the bytes of a value in its pack, for tests that damage them. It must be here.
func (v *DirectoryValues) InPlace(p ValueID) []byte {
	at := v.slot(p)
	return at.pack.m.Bytes()[at.off : at.off+at.size]
}
