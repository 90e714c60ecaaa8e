package window

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// what is the name of the operator in out-of-memory errors.
const what = "a window function"

// Window is a running plan.Window.
type Window struct {
	node    *plan.Window // rewritten so that all expressions are constants or batch columns
	width   int          // columns of the input, which come first
	threads int
	memory  column.Budget
	taken   atomic.Int64

	kept    [][]*vector.Batch // each worker's input batches
	batches []*vector.Batch   // all, in the order of the input
	first   []int             // the number of the first row of each, and then the number of all rows
	columns []vector.Whole    // the columns that the calls read
	results []result          // one for each call
}

// result has the values of a call by row, or for a call that picks, the rows to take them from.
type result struct {
	values *vector.Vec
	from   []int32 // -1 for NULL
	lists  *frameLists
}

// New returns a Window, and the expressions over the input of n that Keep wants as columns.
func New(n *plan.Window, threads int, memory column.Budget) (*Window, []plan.Expr) {
	own := plan.ColumnsOf(n.Input)
	plain, columns := plan.OverColumns(n, own)
	return &Window{node: plain.(*plan.Window), width: len(own), threads: threads, memory: memory, kept: make([][]*vector.Batch, threads)}, columns.Exprs
}

// grow reserves memory until Release or shrink.
func (w *Window) grow(bytes int) error {
	err := w.memory.Grow(int64(bytes), what)
	if err == nil {
		w.taken.Add(int64(bytes))
	}
	return err
}

func (w *Window) shrink(bytes int) {
	w.memory.Shrink(int64(bytes))
	w.taken.Add(-int64(bytes))
}

// Release releases the memory.
func (w *Window) Release() { w.memory.Shrink(w.taken.Swap(0)) }

// Keep stores the rows of b, a batch of a worker.
func (w *Window) Keep(worker int, b *vector.Batch) error {
	b = b.Retain()
	w.kept[worker] = append(w.kept[worker], b)
	return w.grow(keptBytes(b, w.node))
}

// keptBytes returns the memory of a retained batch. Children and UUIDs get their texts only if n
// reads them.
func keptBytes(b *vector.Batch, n *plan.Window) int {
	bytes := 0
	for i := range b.Width() {
		_, _, _, isFlat := b.Array(i)
		if a, _, _, stored := b.AnyArray(i); isFlat || stored && !readsColumn(n, i) {
			bytes += int(vector.KeptBytes(a, b.Len()))
		} else {
			bytes += 12*b.Len() + int(b.Col(i).TextLen())
		}
	}
	return bytes + int(vector.VecBytes)*b.Width()
}

func readsColumn(n *plan.Window, col int) bool {
	return slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool {
		c, ok := e.(*plan.Column)
		return ok && c.Index == col
	})
}

func (w *Window) rows() int { return w.first[len(w.batches)] }

func (w *Window) setBatches(all []*vector.Batch) {
	w.batches, w.first = all, []int{0}
	for i, b := range all {
		w.first = append(w.first, w.first[i]+b.Len())
	}
}

// Finish computes the calls. All workers must be done.
func (w *Window) Finish(ctx context.Context) error {
	all := slices.Concat(w.kept...)
	slices.SortStableFunc(all, func(a, b *vector.Batch) int { return cmp.Compare(a.Seq, b.Seq) })
	w.setBatches(all)
	switch n := w.rows(); {
	case n == 0:
		w.batches = nil
		return nil
	case n >= math.MaxInt32:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "%s cannot keep %d rows at once", what, n)
	}
	sorted, err := w.sorted(ctx)
	if err == nil {
		err = w.prepare(ctx)
	}
	if err != nil {
		return err
	}
	defer w.shrink(entryBytes * len(sorted))
	runs, workers := w.sections(sorted), make([]run, w.threads)
	return task.ForEach(ctx, w.threads, len(runs), func(ctx context.Context, worker, i int) error {
		return workers[worker].compute(ctx, w, runs[i])
	})
}

// prepare gathers the columns that the calls read, and makes room for their results.
func (w *Window) prepare(ctx context.Context) (err error) {
	read := plan.Exprs(&plan.Window{Ties: w.node.Ties, Calls: w.node.Calls})
	for _, c := range w.node.Calls {
		if c.Frame.From.Value != nil || c.Frame.To.Value != nil {
			read = append(read, w.node.Order[len(w.node.Order)-1].Expr)
		}
		if err := w.grow(9 * w.rows()); err != nil {
			return err
		}
		var r result
		switch {
		case c.Func == aggregate.Collect:
			if err := w.grow(listRowBytes * w.rows()); err != nil {
				return err
			}
			r.lists = &frameLists{frames: make([]listFrame, w.rows())}
		case c.Func.Picks():
			r.from = column.MakeHuge[int32](w.rows())
		default:
			r.values = vector.Make(c.T, w.rows())
			if !c.Func.Counts && len(c.Args) > 0 {
				r.values.Nulls()
			}
		}
		w.results = append(w.results, r)
	}
	for _, e := range read {
		if c, ok := e.(*plan.Column); ok && w.column(c.Index) == nil {
			w.columns = append(w.columns, vector.Whole{Index: c.Index, Type: c.T})
		}
	}
	if err := w.grow(16 * w.rows() * len(w.columns)); err != nil {
		return err
	}
	return vector.Gather(ctx, w.threads, w.batches, w.columns)
}

// column returns a column of all rows, or nil if no call reads it.
func (w *Window) column(index int) *vector.Whole {
	for i := range w.columns {
		if w.columns[i].Index == index {
			return &w.columns[i]
		}
	}
	return nil
}

// load sets v to the values of e in some rows.
func (w *Window) load(v *vector.Vec, e plan.Expr, rows []int32) {
	if c, ok := e.(*plan.Const); ok {
		v.Fill(c.Value, len(rows))
	} else if all := w.column(e.(*plan.Column).Index); all.Array != nil {
		vector.Load(v, all.Array, 0, len(rows), rows)
	} else {
		v.Gather(all.Vec, rows)
	}
}

// morselBatches is the number of batches that a worker takes at a time.
const morselBatches = 16

// Morsels returns the number of morsels that Read has.
func (w *Window) Morsels() int { return (len(w.batches) + morselBatches - 1) / morselBatches }

// Read passes on the rows of morsel m.
func (w *Window) Read(m int, push func(*vector.Batch) error) error {
	r := &resultReader{rows: make([]int32, vector.Size), lists: make([]*listReader, len(w.results)), push: push}
	r.cols, r.from = resultColumns(w.width, len(w.results))
	for k, result := range w.results {
		if result.lists != nil {
			r.lists[k] = &listReader{frameLists: result.lists}
		}
	}
	for i := m * morselBatches; i < min((m+1)*morselBatches, len(w.batches)); i++ {
		for lo := w.first[i]; lo < w.first[i+1]; {
			var err error
			if lo, err = w.readBatch(r, i, lo); err != nil {
				return err
			}
		}
	}
	return nil
}

// resultReader is the state of a call of Read.
type resultReader struct {
	cols      []*vector.Vec
	from      []int
	rows      []int32
	lists     []*listReader // one for each call; nil unless it is a LIST
	part, out vector.Batch
	push      func(*vector.Batch) error
}

// readBatch passes on batch i from the row with the number lo on, and returns the number of the
// next row. Long lists end the batch early.
func (w *Window) readBatch(r *resultReader, i, lo int) (hi int, err error) {
	in, hi := w.batches[i], w.first[i+1]
	for _, l := range r.lists {
		if l != nil {
			hi = l.choose(lo, hi)
		}
	}
	if hi-lo < in.Len() {
		r.part.Sub(in, vector.Range(lo-w.first[i], hi-w.first[i]))
		in = &r.part
	}
	for k, result := range w.results {
		switch v, c := r.cols[w.width+k], &w.node.Calls[k]; {
		case result.lists != nil:
			if err := r.lists[k].read(w, c, hi-lo, v); err != nil {
				return 0, err
			}
		case result.from != nil:
			w.gatherPicked(v, c.Args[0], result.from[lo:hi], r.rows[:hi-lo])
		default:
			v.Slice(result.values, lo, hi)
		}
	}
	r.out.Project(in, r.cols, r.from)
	if r.out.Len() == 0 {
		return hi, nil
	}
	return hi, r.push(&r.out)
}

// resultColumns returns the arguments of Batch.Project that add a vector for each call to the first
// width columns.
func resultColumns(width, calls int) (cols []*vector.Vec, from []int) {
	cols, from = make([]*vector.Vec, width+calls), make([]int, width+calls)
	for i := range cols {
		from[i] = i
		if i >= width {
			cols[i] = &vector.Vec{}
		}
	}
	return cols, from
}

// gatherPicked sets v to the values of e in the rows from. rows is as long, and is overwritten.
func (w *Window) gatherPicked(v *vector.Vec, e plan.Expr, from, rows []int32) {
	for i, row := range from {
		rows[i] = max(row, 0)
	}
	w.load(v, e, rows)
	v.Const = false
	for i, row := range from {
		if row < 0 {
			v.SetNull(i)
		}
	}
}
