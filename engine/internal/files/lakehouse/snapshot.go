package lakehouse

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/types/times"
)

// Snapshot is one version of a table, for one statement.
type Snapshot struct {
	Format *fileformat.TableFormat
	Root   string // the directory
	// Commit is the path of a file of the metadata. Its sor.Stamp and the ID distinguish the version
	// from all others.
	Commit string
	ID     string

	Fields    []*parquet.Field
	Manifests []Manifest
	// Delete marks the deleted rows of some files. It asks reserve before it takes much memory.
	Delete func(ctx context.Context, files []*OpenFile, reserve func(bytes int64) error) error
	// DeleteFiles returns the files that Delete would read, and DeleteManifests has those that it
	// needs to tell. Both only serve to fetch them early.
	DeleteFiles     func(ctx context.Context, files []*File) []Stored
	DeleteManifests []Stored

	Warnings []string // about the choice of the version

	finder *Finder
	found  []string // URLs that the statement has looked up, in order
}

// Manifest is a list of data files.
type Manifest struct {
	Summary Summary // nil if nothing is known
	Count   int     // the number of files; 0 if unknown
	Size    int64   // bytes; 0 if unknown
	// Read returns the files, always in the same order. Several manifests are read at a time.
	Read func(context.Context) ([]*File, error)
}

// File is a data file.
type File struct {
	Path    string
	Size    int64 // bytes; 0 if unknown
	Summary Summary
	// Constants has partition values and defaults: see format.TableFile.
	Constants map[int]column.Value
	// Refusal, unless it is nil, is the error of the queries that need the file.
	Refusal error
}

// Summary is what metadata says about the rows of a file or a manifest, also about deleted ones.
type Summary interface {
	Bounds(col int) Bounds
	// MayHave returns false only if no row has v. Times are numbers, as in Bounds.
	MayHave(col int, v column.Value) bool
}

// Bounds limit the values of a column. The zero value says nothing.
type Bounds struct {
	// Min and Max need not occur. Those of dates and timestamps are INTs in the Unit of the field.
	Min, Max          column.Value
	NoNulls, AllNulls bool
}

// Stats returns the bounds of a field as statistics, whose counts tell only whether there are
// NULLs.
func (b Bounds) Stats(f *parquet.Field) column.Stats {
	none := column.Null(f.Type.Storage)
	s := column.Stats{Min: none, Max: none, Loose: true}
	if b.AllNulls {
		s.Rows, s.Nulls = 1, 1
	} else if b.NoNulls {
		s.Rows = 1
	}
	switch {
	case !b.Min.Valid || !b.Max.Valid || b.Min.Type != b.Max.Type || b.Min.Compare(b.Max) > 0:
	case f.Unit != 0 && b.Min.Type == column.Int:
		if all := AllTimes(f.Unit); b.Min.Int >= all.Min.Int && b.Max.Int <= all.Max.Int {
			s.Times = typetext.TimeNotes(f.Unit, b.Min.Int, b.Max.Int, 1)
		}
	case b.Min.Type == none.Type:
		s.Min, s.Max = b.Min, b.Max
	}
	return s
}

// AllTimes returns the bounds within which Stats gives dates or timestamps of a unit their Times.
func AllTimes(unit times.Unit) Bounds {
	lo, hi := max(unit, times.Micro).Bounds()
	if unit == times.Nano { // see Unit.Number
		lo, hi = -19e17, 69e17
	}
	return Bounds{Min: column.IntValue(lo), Max: column.IntValue(hi)}
}

// Count returns the number of data files, as far as the manifests tell without being read.
func (s *Snapshot) Count() (files int) {
	for _, m := range s.Manifests {
		files += m.Count
	}
	return files
}

// MaxFiles limits the memory that the metadata of a table takes.
const MaxFiles = 1 << 20

// Unsupported returns the error for a table that uses a feature which eau2 lacks.
func Unsupported(what string) error {
	return fmt.Errorf("it uses %s, which eau2 does not implement: export it as plain Parquet with a program that does", what)
}
