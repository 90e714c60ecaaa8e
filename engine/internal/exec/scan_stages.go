package exec

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A range of rows is read in stages. Each stage reads the columns of a part of the filter, and
// narrows the rows. The other columns come last. A column is not read if no row is left, and only
// for these rows if few are left (late materialization).

const (
	// fewRows is the divisor for the rows of a range up to which they are read one by one.
	fewRows = 16
	// fewTexts takes its place for a column with more than longText bytes in a row.
	fewTexts, longText = 4, 20
	// fewStrings is the number of values up to which strings are as quick to filter as numbers.
	fewStrings = 256
	// maxPackedStrings is the length of an IN list up to which a cursor may rule out packed strings.
	maxPackedStrings = 1 << 12
)

// stage is a condition, and the columns that it reads.
type stage struct {
	cols    []int
	program *eval.Program
	mayFail bool
	strings []string // unless it is nil, the only column must have one of these
}

func newStage(cond plan.Expr) *stage {
	return &stage{cols: plan.ColumnsIn(cond), program: eval.Prepare(cond), mayFail: plan.FilterCost(cond) == plan.MayFail}
}

// withStrings sets the strings of st, whose condition is cond.
func (st *stage) withStrings(cond plan.Expr) *stage {
	x, values := listedValues(plan.Conjuncts(cond)[0], nil, maxPackedStrings)
	if c, ok := x.(*plan.Column); ok && c.T == column.String && len(st.cols) == 1 {
		for _, v := range values {
			st.strings = append(st.strings, v.Str)
		}
	}
	return st
}

// rowsForm says how a chunkReader knows which rows of its arrays are left.
type rowsForm uint8

const (
	everyRow   rowsForm = iota
	maskedRows          // only between stages
	listedRows
)

// chunkReader reads one range after the other.
type chunkReader struct {
	scan    *scan
	cursors []column.Cursor      // one for each goroutine that reads columns
	ranges  contract.RangeCursor // the first of these, or nil
	filters map[*stage]*eval.Evaluator
	room    *vector.Room
	batch   vector.Batch
	losses  loss.Tally
	stage   *stage // the running stage
	filter  *eval.Evaluator
	passed  []int32 // the rows that it has kept

	morsel scanMorsel
	shared bool   // the range is the whole chunk, which all cursors read
	cached []bool // indexed by column
	stages []*stage
	cutoff *stage // a top-k's threshold, the first of stages; may be nil

	lo, size int             // the range
	unpacked int64           // bytes that were read for it
	arrays   []*column.Array // nil if not read yet
	n        int             // rows of each array
	rows     []int32         // the chunk's rows that the arrays have; nil for the whole range
	form     rowsForm
	mask     []uint64 // the selection, in the form maskedRows
	masked   int      // the number of set bits in mask
	sel      []int32  // the selection, in the form listedRows
	filtered bool     // all of the filter has been applied
	enough   bool     // no later row of the chunk is needed

	// Memory that is used again.
	sieves  [2]column.Sieve // used alternately
	gathers int             // how often they were used
	rowList []int32
	ids     []int64
	missing []int
}

// begin prepares for the ranges of a morsel.
func (r *chunkReader) begin(p scanMorsel, shared bool) {
	s := r.scan
	delete(r.filters, r.cutoff)
	r.morsel, r.shared, r.stages, r.cutoff, r.cached = p, shared, s.stages, nil, r.cached[:0]
	for _, col := range s.node.Cols {
		r.cached = append(r.cached, s.table.Cached(p.chunk, col))
	}
	if s.filter != nil && s.complete && r.areCached(s.filter.cols) {
		r.stages = []*stage{s.filter} // faster as a whole
	}
}

func (r *chunkReader) areCached(cols []int) bool {
	return !slices.ContainsFunc(cols, func(i int) bool { return !r.cached[i] })
}

// read reads those of n rows from lo on that may pass the filter.
func (r *chunkReader) read(ctx context.Context, lo, n int) error {
	s := r.scan
	clear(r.arrays)
	r.lo, r.size, r.unpacked, r.n, r.rows, r.form = lo, n, 0, n, nil, everyRow
	r.filtered, r.enough = s.complete, false
	err := r.runStages(ctx)
	r.list()
	if err != nil || r.left() == 0 {
		return err
	}
	if r.filtered && 0 < s.want && s.want < int64(r.left()) {
		if r.form == everyRow {
			r.sel, r.form = vector.Range(0, int(s.want)), listedRows
		}
		r.sel, r.enough = r.sel[:s.want], true
	}
	if err := r.load(ctx, s.all); err != nil {
		return err
	}
	r.handOver()
	return nil
}

// runStages narrows the rows of the range, until none is left.
func (r *chunkReader) runStages(ctx context.Context) error {
	s := r.scan
	if r.cutoff == nil {
		if cond := s.pruner.stage(r.morsel); cond != nil {
			r.cutoff = newStage(cond)
			r.stages = withCutoff(r.cutoff, r.stages)
		}
	}
	for _, st := range r.stages {
		isPacked := r.ranges != nil && r.rows == nil && r.arrays[st.cols[0]] == nil
		if st.strings != nil && isPacked && r.beginMask() {
			r.ranges.Narrow(r.morsel.chunk, s.node.Cols[st.cols[0]], r.lo, st.strings, r.mask)
			r.endMask()
		}
		if r.left() == 0 {
			break
		}
		if err := r.load(ctx, st.cols); err != nil {
			return err
		}
		if !r.narrow(ctx, st) {
			r.filtered = false
			break
		}
		if r.left() == 0 {
			break
		}
	}
	return ctx.Err()
}

// withCutoff returns the cutoff of a top-k and then the other stages. One that reads only the same
// column comes second: it needs no further read, and often closes the other end of a narrow range.
func withCutoff(cutoff *stage, stages []*stage) []*stage {
	i := slices.IndexFunc(stages, func(st *stage) bool { return !st.mayFail && slices.Equal(st.cols, cutoff.cols) })
	if i < 0 {
		return append([]*stage{cutoff}, stages...)
	}
	return slices.Concat([]*stage{cutoff, stages[i]}, stages[:i], stages[i+1:])
}

// handOver copies the arrays that the sink may not borrow, and adds the ids of the rows.
func (r *chunkReader) handOver() {
	s := r.scan
	arrays, needsCopy := r.arrays[:len(s.all)], func(a *column.Array) bool { return a.Reused && !s.lends.covers(a) }
	if r.form == listedRows && (slices.ContainsFunc(arrays, needsCopy) || s.rowIDs && len(r.sel) <= r.n/fewRows) {
		r.gather(s.lends)
	}
	for i, a := range arrays {
		if needsCopy(a) {
			arrays[i] = a.Owned()
		}
	}
	if !s.rowIDs {
		return
	}
	if s.lends != lendAll {
		r.ids = nil
	}
	lo := r.lo
	if r.rows != nil {
		lo = 0
	}
	ids := rowIDs(r.ids, r.morsel.chunk, lo, r.n, r.rows)
	r.arrays[len(s.all)], r.ids, ids.Reused = ids, ids.I64, s.lends == lendAll
}

// left returns the number of rows that are left.
func (r *chunkReader) left() int {
	switch r.form {
	case maskedRows:
		return r.masked
	case listedRows:
		return len(r.sel)
	}
	return r.n
}

// expected returns vector.Batch.Expected for the rows that are left.
func (r *chunkReader) expected() int64 { return r.scan.total * int64(r.left()) / int64(r.size) }

// beginMask makes the rows maskedRows, and returns false if they are listed already.
func (r *chunkReader) beginMask() bool {
	if r.form == everyRow {
		r.mask, r.masked, r.form = slices.Grow(r.mask[:0], r.n/64+1)[:(r.n+63)/64], r.n, maskedRows
		for i := range r.mask {
			r.mask[i] = 1<<64 - 1
		}
		r.mask[len(r.mask)-1] >>= -r.n & 63
	}
	return r.form == maskedRows
}

// endMask is called when bits of the mask may have been cleared.
func (r *chunkReader) endMask() { r.masked = kernel.CountBits(r.mask) }

// list gives maskedRows one of the other forms.
func (r *chunkReader) list() {
	switch {
	case r.form != maskedRows:
	case r.masked == r.n:
		r.form = everyRow
	case r.masked == 0:
		r.sel, r.form = r.sel[:0], listedRows
	default:
		r.sel = slices.Grow(r.sel[:0], r.masked+kernel.RowsSlack)
		r.sel, r.form = r.sel[:kernel.Rows(r.sel, r.mask)], listedRows
	}
}

// window makes b those from lo to hi of the rows that are left. It returns the first.
func (r *chunkReader) window(b *vector.Batch, lo, hi int) (first int) {
	first = lo
	if r.form == listedRows {
		first = int(r.sel[lo])
	}
	if r.form == everyRow || int(r.sel[hi-1])-first == hi-lo-1 {
		b.SetWindow(r.arrays, first, hi-lo)
	} else {
		b.SetWindow(r.arrays, 0, r.n)
		b.Select(r.sel[lo:hi])
	}
	b.Expected = r.expected()
	return first
}

// narrow keeps the rows that pass a stage. If that fails or loses a value, it may keep others, too,
// and returns false. The whole filter then runs batch by batch, and reports what the query reaches.
func (r *chunkReader) narrow(ctx context.Context, st *stage) bool {
	if r.filters[st] == nil {
		r.filters[st] = st.program.New()
	}
	r.stage, r.filter, r.passed = st, r.filters[st], r.passed[:0]
	b := &r.batch
	b.Stop, b.Losses = ctx.Err, &r.losses
	defer passTimeTexts(ctx, &r.losses)
	if r.beginMask() && r.narrowMask() {
		return true
	}
	r.list()
	left := r.left()
	for lo := 0; lo < left; lo += r.scan.step {
		r.window(b, lo, min(lo+r.scan.step, left))
		if err := errors.Join(ctx.Err(), r.room.Run(b)); r.losses.Take() != nil || err != nil {
			return false
		}
	}
	if len(r.passed) < left {
		r.sel, r.passed, r.form = r.passed, r.sel, listedRows
	}
	return true
}

// narrowMask is narrow for a condition that works on bitmaps. It returns false for any other.
func (r *chunkReader) narrowMask() bool {
	defer r.endMask()
	b, expected := &r.batch, r.expected()
	b.Within(r.room)
	for lo := 0; lo < r.n; lo += vector.Size {
		n := min(vector.Size, r.n-lo)
		b.SetWindow(r.arrays, lo, n)
		b.Expected = expected
		if !r.filter.Narrow(b, r.mask[lo/64:(lo+n+63)/64]) || b.Stop() != nil {
			return false
		}
	}
	return true
}

// run notes the rows of b that pass the stage.
func (r *chunkReader) run(b *vector.Batch) error {
	kept, err := r.filter.Filter(b)
	_, lo, sel, _ := b.AnyArray(r.stage.cols[0])
	at := len(r.passed)
	if len(kept) > cap(r.passed)-at && at+len(kept) > vector.Size { // growing in steps touches five times the memory
		r.passed = append(make([]int32, 0, r.n), r.passed...)
	}
	if sel == nil {
		r.passed = appendShifted(r.passed, kept, lo)
		return err
	}
	r.passed = append(r.passed, kept...)
	passed := r.passed[at:]
	for i, k := range passed {
		passed[i] = int32(lo) + sel[k]
	}
	return err
}

// gather replaces the arrays by copies of the listed rows. Those that reuse covers are Reused.
func (r *chunkReader) gather(reuse lending) {
	r.gathers++
	for i, a := range r.arrays {
		switch {
		case a == nil:
		case reuse.covers(a) && !a.Layout.IsNested():
			r.arrays[i] = r.sieves[r.gathers%2].Gather(a, i, r.sel)
		default:
			r.arrays[i] = a.Gather(r.sel)
		}
	}
	if r.rows == nil {
		r.rowList = appendShifted(r.rowList[:0], r.sel, r.lo)
	} else {
		kernel.Gather(r.rowList[:len(r.sel)], r.rows, r.sel) // a row is read before it is overwritten
	}
	r.rows, r.n, r.form = r.rowList[:len(r.sel)], len(r.sel), everyRow
}

// picksRows reports whether column i is read faster for only the rows that are left.
func (r *chunkReader) picksRows(i int) bool {
	if r.cached[i] || r.left() > r.size/fewTexts {
		return false
	}
	if r.left() <= r.size/fewRows || r.enough { // a limit keeps few rows even of a short chunk
		return true
	}
	return r.ranges != nil && r.ranges.Size(r.morsel.chunk, r.scan.node.Cols[i], r.lo, r.size) > longText*int64(r.size)
}

// load reads those of some columns that r does not have yet.
func (r *chunkReader) load(ctx context.Context, cols []int) (err error) {
	r.missing = slices.DeleteFunc(append(r.missing[:0], cols...), func(i int) bool { return r.arrays[i] != nil })
	r.scan.prefetcher.need(r.morsel, r.missing, r.left())
	if r.left() < r.n && slices.ContainsFunc(r.missing, r.picksRows) {
		r.list()
		r.gather(lendAll)
	}
	if r.shared {
		return task.ForEach(ctx, len(r.cursors), len(r.missing), func(_ context.Context, w, k int) (err error) {
			i := r.missing[k]
			r.arrays[i], err = readColumn(ctx, r.scan.node, r.cursors[w], r.morsel.chunk, i, r.rows)
			return err
		})
	}
	for _, i := range r.missing {
		if r.arrays[i], err = r.readColumn(ctx, i); err != nil {
			return err
		}
		if !r.cached[i] {
			r.unpacked += r.arrays[i].Size()
		}
	}
	return nil
}

// readColumn returns the rows of column i that the other arrays have.
func (r *chunkReader) readColumn(ctx context.Context, i int) (*column.Array, error) {
	n := r.scan.node
	if r.ranges == nil {
		return readColumn(ctx, n, r.cursors[0], r.morsel.chunk, i, r.rows)
	}
	a, err := r.ranges.ReadRange(ctx, r.morsel.chunk, n.Cols[i], r.lo, r.size, r.rows)
	if err != nil {
		return nil, err
	}
	return n.Viewed(i, a)
}
