package source

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Binding is a query as it was bound to the tables that its files have so far.
type Binding struct {
	Plan       plan.Node
	ShowsTypes bool // the result shows types, also of columns that the plan does not read
	AllMembers bool // the plan depends on all members of a struct, also on those that the first rows lack
}

// Runner is what Bind needs of the statement that runs a query.
type Runner struct {
	// SampleSuffices reports whether a plan has the same result on whole files as on their samples,
	// and if not, whether a LIMIT may end it early.
	SampleSuffices func(plan.Node) (suffices, early bool)
	// Materialize runs a plan that streams a file, and returns a scan of its rows. So nobody has
	// seen a row if later ones show that the types were wrong. If it is nil, Bind returns such a plan.
	Materialize func(plan.Node) (plan.Node, error)
	// Fold replaces the constant expressions of a plan by their values, so that they prune files.
	Fold func(plan.Node) plan.Node
	// Restarts means that the statement takes any number of rows, and can discard them.
	// It calls Ended when the plan has run.
	Restarts bool
}

// bindingsPerFile bounds the loop of Bind, which then reads all files whole. Pruning a file and
// closing all ways of its state takes fewer bindings.
// The files count only up to a number, in case each binding names a new one.
const bindingsPerFile, maxCountedFiles = 16, 64

// Bind calls bind, which asks Table for the files of a query, until their tables have what its plan
// needs. It returns the plan to run in place of the last one.
func (s *Files) Bind(ctx context.Context, bind func() (Binding, error), run Runner) (plan.Node, error) {
	s.openFor(forQuery)
	for round := 0; round <= bindingsPerFile*min(len(s.files), maxCountedFiles); round++ {
		s.rebinds = false
		b, err := bind()
		if s.rebinds {
			continue
		}
		if err == nil {
			s.dropDivided(b.Plan)
		}
		if !s.Provisional() {
			return s.accept(b, err)
		}
		if err != nil { // later rows may have what is missing
			if !s.prune(nil, run) {
				s.openFor(forAllRows)
			}
			continue
		}
		if s.prune(b.Plan, run) {
			continue
		}
		suffices, early := run.SampleSuffices(b.Plan)
		if suffices {
			return s.accept(b, nil)
		}
		if b.ShowsTypes {
			s.openFor(forAllRows)
			continue
		}
		n := s.load(ctx, b.Plan, consumer{early: early, restarts: run.Restarts, allMembers: b.AllMembers})
		if n == nil {
			continue
		}
		s.NoteReads(b.Plan)
		if s.stream != nil && run.Restarts {
			s.stream.file.lost = nil // Ended counts those of all rows, which include the sample
		}
		if s.stream == nil || run.Materialize == nil {
			return n, nil
		}
		n, err = run.Materialize(n)
		if !s.Ended(err) {
			return n, err
		}
	}
	s.openFor(forAllRows)
	return s.accept(bind())
}

// accept returns the plan of the last binding.
func (s *Files) accept(b Binding, err error) (plan.Node, error) {
	if err == nil && b.Plan != nil { // a DataFrame with a cached plan has none, and no files
		s.NoteReads(b.Plan)
	}
	return b.Plan, err
}

// Describe calls look, which asks Table for files but needs only their schemas. It reports whether
// samples stand for some large text files.
func (s *Files) Describe(look func() error) (estimated bool, err error) {
	s.openFor(forSchema)
	err = look()
	if err != nil && s.Provisional() { // later rows may have what is missing
		s.openFor(forAllRows)
		err = look()
	}
	return s.Provisional(), err
}

// prune finds out which files of partitioned directories and snapshots a plan needs. n is nil if
// the query could not be bound. prune reports whether it must be bound again.
func (s *Files) prune(n plan.Node, run Runner) (again bool) {
	for _, f := range s.files {
		switch t := f.table.(type) {
		case *pruningTable:
			f.fileSet = t.needed(n)
		case *summaryTable:
			f.snapshot.plan(n, t, run)
		default:
			continue
		}
		f.replace(nil, nil)
		again = true
	}
	return again
}

// consumer describes what happens to the rows of a plan.
type consumer struct {
	early      bool // a LIMIT may end it before its file ends
	restarts   bool // the consumer takes any number of rows, and can discard them
	allMembers bool // see Binding
}

// load reads the columns that n uses. It returns nil if the query must be bound again, to the
// tables that have them. Otherwise it returns the plan to run, which may stream one file.
func (s *Files) load(ctx context.Context, n plan.Node, to consumer) plan.Node {
	if !to.allMembers && s.share(ctx, n, to) {
		return nil
	}
	s.stream = s.choose(ctx, n, to)
	again := false
	for _, f := range s.files {
		switch t := f.table.(type) {
		case partial:
			if !serves(t, n) || to.allMembers {
				if _, surveyed := t.(*textTable); surveyed {
					f.note(surveyInsufficient)
				} else {
					f.note(columnsMissing)
				}
				again = true // a sample or a stream may still do
			}
		case *sample:
			if s.stream == nil || s.stream.file != f {
				s.project(ctx, f, t, n, to)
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
func (s *Files) share(ctx context.Context, n plan.Node, to consumer) (some bool) {
	for _, f := range s.files {
		if t, ok := f.table.(*sample); ok && f.state.allows(asShared) && s.Cache.isLarge(t.size) && !(to.early && f.state.allows(asStream)) {
			shared, lost := s.Cache.shareText(ctx, t, neededColumns(n, t))
			if shared == nil {
				f.note(notShareable)
				continue
			}
			f.replace(shared, lost)
			some = true
		}
	}
	return some
}

// neededColumns returns the columns of t that n uses, and at least one, to count the rows.
func neededColumns(n plan.Node, t plan.Table) []int {
	if cols, _ := optimize.ReadColumns(n, t); len(cols) > 0 {
		return cols
	}
	return []int{0}
}

// project replaces the sample t of f by the columns that n uses. If that fails or does not pay, the
// next binding reads all columns, and reports any error.
func (s *Files) project(ctx context.Context, f *file, t *sample, n plan.Node, to consumer) {
	cols := neededColumns(n, t)
	p := &projection{t.sampled, cols, slices.Clone(t.Kinds())}
	suffices := f.state.allows(asProjection) && !to.allMembers
	pays := len(cols) < len(p.fields) && (p.textBytes > largeText || !columnfile.CachePolicyOf(ctx).AllColumns)
	f.note(sampleUsedUp)
	if suffices && pays {
		f.table, f.lost, _ = s.Cache.text(ctx, f.fileSet, p)
	}
}

// choose returns the stream of the largest file that has not been read, or nil if it should become
// a table.
func (s *Files) choose(ctx context.Context, n plan.Node, to consumer) *stream {
	var st *stream
	for _, f := range s.files {
		if t, ok := f.table.(*sample); ok && (st == nil || t.textBytes > st.textBytes) {
			st = &stream{sample: t, file: f, strings: !f.state.allows(withTimesAsNumbers), policy: columnfile.CachePolicyOf(ctx)}
		}
	}
	if st == nil || !st.file.state.allows(asStream) || !streams(n, st.sample, to.restarts) {
		return nil
	}
	var scans int
	st.used, scans = optimize.ReadColumns(optimize.UseLeaves(n), st.sample)
	kinds := st.Kinds()
	for col, k := range kinds {
		if to.allMembers && k.IsNested() {
			st.used = append(st.used, col)
		}
	}
	switch {
	case scans != 1:
		return nil
	case !to.early && slices.ContainsFunc(st.used, func(c int) bool { return kinds.At(c).Unclear() }):
		return nil // later rows may show the order of day and month
	case !st.policy.KeepTables:
	case st.size > s.Cache.budget.Limit() && (s.Cache.loader.Runner.Space == nil || !s.wasStreamed(st)):
		// The second query gets a table on disk.
	case to.early: // later queries should have a table if the rows are far from the start
		st.maxRows = max(st.size/16, smallSample) / st.rowBytes
	case st.textBytes > largeText && !objstore.Is(st.path) && !s.wasStreamed(st):
		// The first answer should not wait for a table. That follows when the engine is idle.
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
	return s.Cache.entry(key, st.path, st.stamp)
}

// wasStreamed reports whether a query has streamed the files of st, as they are now, to their end.
func (s *Files) wasStreamed(st *stream) bool {
	stamp := s.entry(st).streamed.Load()
	return stamp != nil && *stamp == st.stamp
}

// Ended takes the error of a plan that has run. It reports whether the query must be bound and run
// again. That is so after any error of a plan that streams, since the types may have caused it.
func (s *Files) Ended(err error) (again bool) {
	st := s.stream
	s.stream = nil
	if st == nil {
		return false
	}
	st.file.lost = st.lost
	if err != nil {
		st.file.shapes = st.shapes
		st.file.note(s.failureOf(st))
		return true
	}
	if st.report != nil {
		st.file.lost = &losses{report: st.report}
		if st.err == nil {
			s.Cache.noteStreamed(s.entry(st), st)
		}
	}
	return false
}

// failureOf returns why the plan of a stream has failed.
func (s *Files) failureOf(st *stream) event {
	switch {
	case errors.Is(st.err, errScanLimit):
		return limitNotReached
	case errors.Is(st.err, errShape):
		return otherShapes
	case errors.Is(st.err, errScale):
		return otherTimes
	case errors.Is(st.err, errSchemaChanged) && st.rows*st.rowBytes < s.Cache.largerSample(st.size):
		return otherTypesEarly
	}
	return streamFailed
}
