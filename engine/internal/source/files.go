package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/lakehouse"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/task"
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
	Folders *load.Folders // below which all files must be; nil if they may be anywhere

	files   []*file
	purpose Purpose
	stream  *stream // that the last plan reads, or nil
}

// Purpose says what a statement does with its files.
type Purpose uint8

const (
	Whole    Purpose = iota // it needs all rows and columns
	Query                   // it tells what it needs by a plan; see Files.Prune and Files.Load
	Describe                // it needs only the schema, and may estimate that of a large file
)

// largeText is the size of text files above which reading less than all saves noticeable time.
const largeText = 16 << 20

// file is a path with options.
type file struct {
	fileSet
	written         string   // the path that the statement has
	table           Table    // nil until the binder asks for it, or asks again
	found, warnings []string // about the choice of the files, and about their rows

	// How to read it after a stream or a projection has failed.
	sampleBytes            int // 0 to read it whole
	timesAsText, mayStream bool
	lacking                bool // its cached table lacks columns
	shares                 bool // other nodes may read it too
}

// For sets the purpose of the files that are opened from now on. Those that are only partly read
// are opened again.
func (s *Files) For(p Purpose) {
	s.purpose = p
	for _, f := range s.files {
		if f.provisional() {
			f.replace(nil, nil)
		}
	}
}

func (f *file) provisional() bool {
	switch f.table.(type) {
	case *pruningTable, *sample, partial:
		return true
	}
	return false
}

// Provisional reports whether some tables lack rows or columns of their files.
func (s *Files) Provisional() bool { return slices.ContainsFunc(s.files, (*file).provisional) }

// IsSample reports whether t has only the first rows of a file.
func IsSample(t plan.Table) bool {
	_, ok := t.(*sample)
	return ok
}

func (f *file) replace(t Table, warnings []string) {
	if f.table != nil {
		_ = f.table.Release() // releasing a table that was only read loses nothing
	}
	f.table, f.warnings = t, warnings
}

// Table returns a file as a table. o says how to read it, and may be nil.
func (s *Files) Table(ctx context.Context, address objstore.Address, o *sor.Options) (plan.Table, error) {
	set, written := fileSet{how: o}, address.Path()
	i := slices.IndexFunc(s.files, func(f *file) bool { return f.written == written && f.options() == set.options() })
	if i < 0 {
		folders, shares := s.Folders, s.Cache.mayShare(address)
		if folders == nil && shares && s.Cache.inFolders(ctx, address) {
			folders = &s.Cache.loader.Folders
		}
		if folders != nil {
			ctx, address = folders.Confine(ctx, address)
		}
		delta, warnings, err := lakehouse.Find(ctx, address)
		if err != nil {
			return nil, err
		}
		set.path = address.Path()
		f := &file{fileSet: set, written: written, found: warnings, sampleBytes: firstSample, mayStream: true, shares: shares && folders != nil}
		if delta == nil && !format.HasColumns(f.path) {
			f.partitions, f.shares = f.findPartitions(), f.shares && !f.needsOneReader()
		} else if f.table, err = s.Cache.columnTable(ctx, f, delta); err != nil {
			return nil, err
		} else {
			f.warnings = columnsOf(f.table).Warnings()
		}
		i, s.files = len(s.files), append(s.files, f)
	}
	f, err := s.files[i], error(nil)
	if f.table == nil {
		f.table, f.warnings, err = s.open(ctx, f)
	}
	return f.table, err
}

// open returns as little of a text file as the purpose needs at first.
func (s *Files) open(ctx context.Context, f *file) (Table, []string, error) {
	c, size := s.Cache, 0
	stamp, err := sor.StampOf(f.path)
	switch {
	case err != nil:
	case s.purpose == Describe && stamp.Size() > largeText && !c.has(f.fileSet):
		size = smallSample
	case s.purpose == Query && f.sampleBytes > 0:
		if t := c.newPruningTable(ctx, f.fileSet); t != nil {
			return t, nil, nil
		}
		if key, err := f.key(); err == nil && stamp.Regular && !f.lacking {
			if t, warnings, err := c.find(ctx, key, f.fileSet, stamp, true); t != nil || err != nil {
				return t, warnings, err
			}
		}
		if task.IsOnce(ctx) { // later queries should find all columns, since a workbook is slow to read
			if err := c.holdSheet(ctx, f, stamp); err != nil {
				return nil, nil, err
			}
		}
		size = f.sampleBytes
	}
	if size > 0 {
		if t := c.sample(ctx, f.fileSet, size); t != nil {
			return t, t.warnings, nil
		}
	}
	return c.prunedTable(ctx, f.fileSet)
}

// Prune finds out which files of partitioned directories a plan needs. n is nil if the query could
// not be bound. Prune reports whether it must be bound again.
func (s *Files) Prune(n plan.Node) (again bool) {
	for _, f := range s.files {
		if t, ok := f.table.(*pruningTable); ok {
			f.fileSet, again = t.needed(n), true
			f.replace(nil, nil)
		}
	}
	return again
}

// Consumer describes what happens to the rows of a plan.
type Consumer struct {
	Early      bool // a LIMIT may end it before its file ends
	Restarts   bool // it takes any number of rows, and can discard them
	AllMembers bool // it depends on all members of a struct, also on those that the first rows lack
}

// Load reads the columns that n uses. It returns nil if the query must be bound again, to the
// tables that have them. Otherwise it returns the plan to run, which may stream one file: see
// Streams.
func (s *Files) Load(ctx context.Context, n plan.Node, to Consumer) plan.Node {
	if !to.AllMembers && s.share(ctx, n, to) {
		return nil
	}
	s.stream = s.choose(ctx, n, to)
	again := false
	for _, f := range s.files {
		switch t := f.table.(type) {
		case partial:
			if !serves(t, n) || to.AllMembers {
				_, surveyed := t.(*textTable) // another survey would have the same columns
				f.shares = f.shares && !surveyed
				f.lacking, again = true, true // a sample or a stream may still do
				f.replace(nil, nil)
			}
		case *sample:
			if s.stream == nil || s.stream.file != f {
				f.lacking = f.lacking || to.AllMembers
				s.project(ctx, f, t, n)
				again = true
			}
		}
	}
	switch {
	case again:
		s.stream = nil
		return nil
	case s.stream != nil:
		return plan.ReadInstead(n, s.stream.sample, s.stream, s.stream.textBytes/s.stream.rowBytes)
	}
	return n
}

// share replaces the samples of large files by tables that all nodes read, where it can. It reports
// whether there are any. A LIMIT first gets its chance to end a stream early.
func (s *Files) share(ctx context.Context, n plan.Node, to Consumer) (some bool) {
	for _, f := range s.files {
		if t, ok := f.table.(*sample); ok && f.shares && s.Cache.isLarge(t.size) && !(to.Early && f.mayStream) {
			shared, warnings := s.Cache.shareText(ctx, t, neededColumns(n, t))
			if f.shares = shared != nil; f.shares {
				f.replace(shared, warnings)
				some = true
			}
		}
	}
	return some
}

// neededColumns returns the columns of t that n uses, and at least one, to count the rows.
func neededColumns(n plan.Node, t plan.Table) []int {
	if cols, _ := plan.ReadColumns(n, t); len(cols) > 0 {
		return cols
	}
	return []int{0}
}

// project replaces the sample t of f by the columns that n uses. If that fails or does not pay, the
// next binding reads all columns, and reports any error.
func (s *Files) project(ctx context.Context, f *file, t *sample, n plan.Node) {
	cols := neededColumns(n, t)
	p := &projection{t.sampled, cols, slices.Clone(t.Kinds())}
	f.sampleBytes = 0
	f.replace(nil, nil)
	if len(cols) < len(p.fields) && !f.lacking && (p.textBytes > largeText || task.IsOnce(ctx)) {
		f.table, f.warnings, _ = s.Cache.text(ctx, f.fileSet, p)
	}
}

// choose returns the stream of the largest file that has not been read, or nil if it should become
// a table.
func (s *Files) choose(ctx context.Context, n plan.Node, to Consumer) *stream {
	var st *stream
	for _, f := range s.files {
		if t, ok := f.table.(*sample); ok && (st == nil || t.textBytes > st.textBytes) {
			st = &stream{sample: t, file: f, strings: f.timesAsText}
		}
	}
	if st == nil || !st.file.mayStream || !streams(n, st.sample, to.Restarts) {
		return nil
	}
	var scans int
	st.used, scans = plan.ReadColumns(plan.UseLeaves(n), st.sample)
	for col, k := range st.Kinds() {
		if to.AllMembers && k.IsNested() {
			st.used = append(st.used, col)
		}
	}
	switch {
	case scans != 1:
		return nil
	case !to.Early && slices.ContainsFunc(st.used, func(c int) bool { return st.Kinds().At(c).Unclear() }):
		return nil // later rows may show the order of day and month
	case task.IsOnce(ctx):
	case st.size > s.Cache.budget.Limit() && (s.Cache.loader.Runner.Space == nil || !s.entry(st).streamed.Load()):
		// The second query gets a table on disk.
	case to.Early: // if the rows are far from the start, later queries should have a table
		st.maxRows = max(st.size/16, smallSample) / st.rowBytes
	default:
		return nil
	}
	return st
}

// streams reports whether n scans t outside of subqueries and recursions, and few rows remain of
// it. few says that they do after n.
func streams(n plan.Node, t plan.Table, few bool) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return few && n.Table == t
	case *plan.Recursion:
		return false
	case *plan.Filter, *plan.Aggregate:
		few = true
	case *plan.Limit:
		few = few || n.Limit >= 0
	}
	return slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return streams(in, t, few) })
}

func (s *Files) entry(st *stream) *entry {
	key, _ := st.key() // the sample has had one
	return s.Cache.entry(key)
}

// Streams reports whether the plan from Load streams a file. Its rows are then not valid before it
// has ended. Call Ended then.
func (s *Files) Streams() bool { return s.stream != nil }

// Ended takes the error of a plan that has run. It reports whether the query must be bound and run
// again. That is so after any error of a plan that streams, since the types may have caused it.
func (s *Files) Ended(err error) (again bool) {
	st := s.stream
	s.stream = nil
	if st == nil {
		return false
	}
	f, larger := st.file, max(smallSample, min(st.size/16, s.Cache.budget.Limit()/8, largestSample))
	switch {
	case err == nil:
		if st.report != nil {
			f.warnings = load.Warnings(f.name(), st.report)
		}
		if st.report != nil && st.err == nil {
			s.entry(st).streamed.Store(true)
		}
		return false
	case errors.Is(st.err, errScanLimit):
		f.mayStream = false
	case errors.Is(st.err, errShape): // the sample has the shapes now
	case errors.Is(st.err, errScale):
		f.timesAsText = true
	case errors.Is(st.err, errSchemaChanged) && f.sampleBytes == firstSample && st.rows*st.rowBytes < larger:
		f.sampleBytes = int(larger)
		f.replace(nil, nil)
	default:
		f.sampleBytes = 0
		f.replace(nil, nil)
	}
	return true
}

// Warnings returns what was lost when the files were read, and which schemas are estimates.
func (s *Files) Warnings() (all []string) {
	for _, f := range s.files {
		all = append(append(all, f.found...), f.warnings...)
		if t, ok := f.table.(*sample); ok && s.purpose == Describe {
			all = append(all, fmt.Sprintf("%s: the columns are estimated from its first %s; SUMMARIZE reads all", f.name(), plan.Plural(t.first, "row")))
		}
	}
	return append(all, s.unitWarnings()...)
}

// Release releases the tables.
func (s *Files) Release() {
	for _, f := range s.files {
		f.replace(nil, nil)
		f.sheet.release()
	}
	s.files = nil
}
