package source

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Table is a table that a statement holds.
type Table interface {
	plan.Table
	Release() error
}

// Files has the files of one statement, until Release. Only one goroutine may use it at a time.
type Files struct {
	Cache   *Cache
	Folders *input.Folders // below which all files must be; nil if they may be anywhere

	files   []*file
	purpose purpose
	stream  *stream // the stream that the last plan reads, or nil

	rebinds  bool                 // Share has returned errRebind
	readsAll bool                 // see ReadWhole
	rejects  *readoptions.Rejects // see TakeRejects
}

// purpose says what a statement does with its files.
type purpose uint8

const (
	forAllRows purpose = iota // the statement needs all rows and columns
	forQuery                  // a plan tells what the statement needs; see Files.Bind
	forSchema                 // the statement needs only the schema, and may estimate that of a large file
)

// largeText is the size of text files above which reading less than all saves noticeable time.
const largeText = 16 << 20

// file is a path with options.
type file struct {
	fileSet
	written      string          // the path that the statement has
	table        Table           // nil until the binder asks for it, or asks again
	found        []string        // warnings about the choice of the files
	lost         *losses         // those of table; may be nil
	read         map[string]bool // see Files.NoteReads; nil stands for all columns
	state        state           // how it may still be read
	shapes       sqltype.Kinds   // the kinds that a stream has found in all rows; they outlast its sample
	snapshot     *snapshot       // nil for plain files
	estimate     *sample         // see Files.Columns; may be nil
	shares       shares          // see Files.Share
	redactedName string          // the path for warnings after Files.Redact; else ""
}

// openFor sets the purpose of the files that are opened from now on. Those that are only partly
// read are opened again.
func (s *Files) openFor(p purpose) {
	s.purpose = p
	for _, f := range s.files {
		if f.snapshot != nil {
			f.forgetPlan()
		}
		if f.provisional() {
			f.replace(nil, nil)
		}
	}
}

// ReadWhole makes Table return all rows and columns from now on, and Warnings cover them.
func (s *Files) ReadWhole() {
	s.readsAll = true
	s.openFor(forAllRows)
}

func (f *file) provisional() bool {
	switch f.table.(type) {
	case *pruningTable, *summaryTable, *sample, partial:
		return true
	}
	return false
}

// HasFiles reports whether the statement has found some.
func (s *Files) HasFiles() bool { return len(s.files) > 0 }

// Provisional reports whether some tables lack rows or columns of their files.
func (s *Files) Provisional() bool { return slices.ContainsFunc(s.files, (*file).provisional) }

func (f *file) replace(t Table, lost *losses) {
	if f.table != nil {
		_ = f.table.Release() // releasing a table that was only read loses nothing
	}
	f.table, f.lost = t, lost
}

// Table returns a file as a table. o says how to read it, and may be nil.
func (s *Files) Table(ctx context.Context, address objstore.Address, o *sor.Options) (plan.Table, error) {
	return s.table(ctx, address, o, false)
}

// Columns is Table for a use that reads no rows. A sample stands for a large text file, whatever
// else the statement does with it.
func (s *Files) Columns(ctx context.Context, address objstore.Address, o *sor.Options) (plan.Table, error) {
	return s.table(ctx, address, o, true)
}

func (s *Files) table(ctx context.Context, address objstore.Address, o *sor.Options, noRows bool) (plan.Table, error) {
	set, written := fileSet{how: o}, address.Path()
	i := slices.IndexFunc(s.files, func(f *file) bool { return f.written == written && f.options() == set.options() })
	if i < 0 {
		folders, shares := s.Folders, s.Cache.mayShare(address) && objstore.CredentialsOf(ctx) == nil
		if lakehouse.PermitOf(ctx) != nil { // a catalogue has chosen the address, and not a client
			folders = nil
		} else if objstore.IsConfined(ctx) { // a client has sent the files to this node
			folders, shares = nil, false
		}
		if folders == nil && shares && s.Cache.inFolders(ctx, address, set.loadOptions().SQL.Table.Format != "") {
			folders = &s.Cache.loader.Folders
		}
		at, err := s.Cache.loader.Locator.Locate(ctx, folders, address, set.loadOptions().SQL.Table)
		if err != nil {
			return nil, err
		}
		ctx, set.path = at.Context, at.Path
		f := &file{fileSet: set, written: written, found: at.Warnings, state: unread}
		if !shares || folders == nil {
			f.note(notShareable)
		}
		if at.Snapshot != nil {
			f.snapshot = &snapshot{Snapshot: at.Snapshot, ctx: ctx}
		} else if !format.HasColumns(f.path) {
			f.partitions = f.findPartitions()
			if f.state.allows(asShared) && f.needsOneReader() {
				f.note(notShareable)
			}
		} else {
			if f.table, err = s.Cache.columnTable(ctx, f, nil); err != nil {
				return nil, err
			}
			f.lost = &losses{types: slices.Concat(columnsOf(f.table).Warnings(), f.gaps())}
		}
		i, s.files = len(s.files), append(s.files, f)
	}
	f, err := s.files[i], error(nil)
	if noRows && s.estimate(ctx, f) != nil {
		return f.estimate, nil
	}
	if f.table == nil {
		f.table, f.lost, err = s.open(ctx, f)
	}
	return f.table, err
}

// estimate returns a sample of a large text file that has not been read, or nil.
func (s *Files) estimate(ctx context.Context, f *file) *sample {
	isUnreadText := f.table == nil && f.snapshot == nil
	if f.estimate != nil || !isUnreadText || f.loadOptions().SQL.Sniff {
		return f.estimate
	}
	if stamp, err := sor.StampOf(f.path); err == nil && s.isSlowToRead(f, stamp) {
		f.estimate = s.Cache.sample(ctx, f.fileSet, smallSample)
	}
	return f.estimate
}

func (s *Files) isSlowToRead(f *file, stamp sor.Stamp) bool {
	return stamp.Size() > largeText && !s.Cache.has(f.fileSet)
}

// open returns as little of a text file or a snapshot as the purpose needs at first.
func (s *Files) open(ctx context.Context, f *file) (Table, *losses, error) {
	if f.snapshot != nil {
		return s.openSnapshot(f)
	}
	if f.how != nil && f.how.SQL.Sniff {
		return s.Cache.sniff(ctx, f.fileSet)
	}
	if f.loadOptions().SQL.Rejects.Store && s.purpose != forSchema {
		return s.readWithRejects(ctx, f)
	}
	c, size := s.Cache, 0
	stamp, err := sor.StampOf(f.path)
	switch {
	case err != nil:
	case s.purpose == forSchema && s.isSlowToRead(f, stamp):
		size = smallSample
	case s.purpose == forQuery && f.state != whole:
		if t := c.newPruningTable(ctx, f.fileSet); t != nil {
			return t, nil, nil
		}
		if key, err := f.key(); err == nil && stamp.Regular && f.state.allows(asProjection) {
			if t, lost, err := c.find(ctx, key, f.fileSet, stamp, true); t != nil || err != nil {
				return t, lost, err
			}
		}
		if !columnfile.CachePolicyOf(ctx).AllColumns { // a workbook is too slow to read again for other columns
			if err := c.holdSheet(ctx, f, stamp); err != nil {
				return nil, nil, err
			}
		}
		size = firstSample
		if !f.state.allows(withFirstSample) {
			size = int(c.largerSample(stamp.Size()))
		}
	}
	if size > 0 {
		if t := c.sample(ctx, f.fileSet, size); t != nil {
			t.shapes = f.shapes
			return t, t.lost, nil
		}
	}
	return c.prunedTable(ctx, f.fileSet)
}

// Release releases the tables.
func (s *Files) Release() {
	for _, f := range s.files {
		f.replace(nil, nil)
		f.sheet.release()
		f.shares.release()
		if f.estimate != nil {
			_ = f.estimate.Release() // see replace
		}
		for i := 0; f.snapshot != nil && i < len(f.snapshot.earlier); i++ {
			_ = f.snapshot.earlier[i].Release()
		}
	}
	s.files = nil
}
