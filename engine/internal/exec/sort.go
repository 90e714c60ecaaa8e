package exec

import (
	"context"
	"math"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// sorter is the breaker of a plan.Sort. Workers store their rows batch by batch, with references
// into the chunks for stored columns (see sortedRows). finish turns the sort keys into normalized
// keys, words that have the same order (see comparer), and sorts pairs of code and row
// number. The rows are gathered in their new order only when they are read.
//
// If there is a limit (top-k), every worker periodically drops all but the first rows. After that
// it takes only rows that come before the last of these (see threshold), or before an earlier one
// that the workers find together (see marks).
type sorter struct {
	node    *plan.Sort
	keep    int64 // number of rows that can be needed, negative for all
	trimAt  int64 // number of rows beyond keep at which trimming is worthwhile
	copies  bool  // rows must be copied, since the input may have Reused arrays
	threads int
	mem     *Memory
	workers []*sortWorker
	cutoff  atomic.Pointer[mark] // no later row is needed
	marks   marks

	order   []radix.Entry
	columns []sortedColumn
	widened int64 // see sortedRows
}

// newSort returns the breaker of n.
func newSort(n *plan.Sort, threads int, mem *Memory) *sorter {
	s := &sorter{node: n, keep: -1, threads: threads, mem: mem, workers: make([]*sortWorker, threads)}
	if n.Limit >= 0 {
		s.keep = n.Offset + min(n.Limit, math.MaxInt64-n.Offset)
		s.trimAt = s.keep
		if slices.ContainsFunc(n.Keys, func(k plan.SortKey) bool { return k.Expr.Type() == column.String }) {
			// A new threshold looks at all strings of a dictionary, which costs time.
			s.trimAt = max(s.trimAt, vector.Size)
		}
	}
	return s
}

func (s *sorter) worker(w int) (sinkWorker, error) {
	sw := &sortWorker{s: s, rows: sortedRows{by: s.node.Keys, keepsForms: s.keep < 0}, keys: make([]*eval.Evaluator, len(s.node.Keys))}
	for i, k := range s.node.Keys {
		if _, plain := k.Expr.(*plan.Column); !plain {
			sw.keys[i] = eval.New(k.Expr)
		}
	}
	sw.room, sw.keyRoom = vector.NewRoom(s.mem, sw.run), vector.NewRoom(s.mem, sw.add)
	s.workers[w] = sw
	return sw, nil
}

// sortWorker has the rows of one worker.
type sortWorker struct {
	s      *sorter
	keys   []*eval.Evaluator // nil for a plain column
	rows   sortedRows
	limit  *threshold
	text   textCutoff
	memory int64
	trimAt int64 // that of the sorter, or more for this batch

	room, keyRoom *vector.Room // for the strings of the threshold, and of the keys

	candidates  []int32
	markedParts int // the parts of rows that later marks do not count
	unmarked    int // the rows of the other parts
}

func (w *sortWorker) push(b *vector.Batch) error { return w.room.Run(b) }

// run drops the rows that come after the threshold, and adds the others.
func (w *sortWorker) run(b *vector.Batch) error {
	if w.s.keep == 0 {
		return errStop
	}
	w.trimAt = w.s.trimAt
	if w.limit == nil {
		w.adopt()
	}
	if w.limit != nil {
		w.text.narrow(b, leadingKeys(w.s.node.Keys), w.limit)
		if b.Len() == 0 {
			return nil
		}
		sel, err := w.limit.filter(b)
		if err != nil || len(sel) == 0 {
			return err
		}
		if len(sel) > vector.Size/2 { // the rows come in reverse order, so a new threshold will not help
			w.trimAt = max(w.trimAt, 4*vector.Size)
		}
		b.Select(sel)
	}
	return b.InParts(w.s.mem.BatchBytes(w.s.threads), w.keyRoom.Run)
}

// add stores the rows of b with their keys.
func (w *sortWorker) add(b *vector.Batch) error {
	if w.s.copies {
		b = b.Copy()
	}
	keys := make([]*vector.Vec, len(w.keys))
	for i, e := range w.keys {
		if e == nil {
			continue
		}
		v, err := e.Eval(b)
		if err != nil {
			return err
		}
		keys[i] = v.Copy()
	}
	w.keepCandidates(b, keys)
	n := w.rows.add(b, keys)
	w.memory += n
	if err := w.s.mem.Grow(n, "ORDER BY"); err != nil {
		w.memory -= n
		return err
	}
	if err := w.report(b.Len(), b.Stop); err != nil {
		return err
	}
	more := int64(w.rows.n) - w.s.keep
	if w.s.keep > 0 && (more >= w.trimAt || more >= w.s.keep && w.memory > w.s.trimBytes()) {
		return w.trim(b.Stop)
	}
	return nil
}

// keepCandidates drops the rows of b, and of its computed keys, that come after enough others of b
// by their first key, a number. No threshold drops them if the input comes in reverse order.
func (w *sortWorker) keepCandidates(b *vector.Batch, keys []*vector.Vec) {
	first, keep := w.s.node.Keys[0], int(w.s.keep)
	if keep <= 0 || keep > b.Len()/16 || first.Expr.Type() != column.Int && first.Expr.Type() != column.Float {
		return
	}
	v := keys[0]
	if v == nil {
		v = b.Col(first.Expr.(*plan.Column).Index)
	}
	switch {
	case v.Null != nil:
		return
	case v.Type == column.Int:
		w.candidates = candidates(w.candidates[:0], v.Int, keep, first.Desc)
	default:
		w.candidates = candidates(w.candidates[:0], v.Float, keep, first.Desc)
	}
	b.Select(w.candidates)
	for i, all := range keys {
		if all != nil {
			keys[i] = new(vector.Vec)
			keys[i].Gather(all, w.candidates)
		}
	}
}

// candidates appends the indexes of the values that are not behind all of the last n.
func candidates[T int64 | float64](rows []int32, values []T, n int, desc bool) []int32 {
	lo, hi := kernel.MinMax(values[len(values)-n:])
	for i, x := range values {
		if desc && x >= lo || !desc && x <= hi {
			rows = append(rows, int32(i))
		}
	}
	return rows
}

// trimBytes returns the memory above which a worker keeps few rows that are not needed.
func (s *sorter) trimBytes() int64 {
	if s.mem == nil {
		return 8 << 20
	}
	return min(8<<20, s.mem.limit/8/int64(s.threads))
}

func (w *sortWorker) morselDone(uint64) error { return nil }

// trim keeps only the rows that can still be among the first.
func (w *sortWorker) trim(stop func() error) error {
	order, err := w.rows.firstRows(int(w.s.keep), stop)
	if err != nil {
		return err
	}
	w.s.offer(w.rows.marks(order, len(order))[0])
	w.adopt()
	w.rows = w.rows.pick(order)
	w.markedParts, w.unmarked = len(w.rows.parts), 0
	kept := min(w.memory, w.rows.bytes())
	w.s.mem.Shrink(w.memory - kept)
	w.memory = kept
	return nil
}

// leadingEntries drops most entries whose codes are not among the n smallest. Each of n interleaved
// parts has an entry with at most the greatest of their minima.
func leadingEntries(all []radix.Entry, n int) []radix.Entry {
	least := slices.Repeat([]uint64{math.MaxUint64}, n)
	for part := range slices.Chunk(all, n) {
		for i, e := range part {
			least[i] = min(least[i], e.Order)
		}
	}
	limit := slices.Max(least)
	return slices.DeleteFunc(all, func(e radix.Entry) bool { return e.Order > limit })
}

// collect returns the rows of all workers in the order of the input.
func (s *sorter) collect() (sortedRows, error) {
	rows := sortedRows{by: s.node.Keys, mem: s.mem}
	for _, w := range s.workers {
		if w == nil {
			continue
		}
		rows.parts = append(rows.parts, w.rows.parts...)
		rows.n += w.rows.n
		w.rows = sortedRows{}
	}
	return rows, rows.number()
}

// finish sorts the rows.
func (s *sorter) finish(ctx context.Context) error {
	rows, err := s.collect()
	if err != nil {
		return err
	}
	n := int64(rows.n) * 40
	if err := s.mem.Grow(n, "ORDER BY"); err != nil {
		return err
	}
	defer s.mem.Shrink(n)
	if err := rows.useUUIDs(onThreads(ctx, s.threads)); err != nil {
		return err
	}
	c, err := rows.comparer(onThreads(ctx, s.threads), entryBits)
	if err != nil {
		return err
	}
	order, err := sortParallel(ctx, s.threads, c)
	if err != nil {
		return err
	}
	order = order[min(int64(len(order)), s.node.Offset):]
	if s.node.Limit >= 0 {
		order = order[:min(int64(len(order)), s.node.Limit)]
	}
	s.order = order
	s.columns, err = rows.columns(ctx, c, s.threads)
	s.widened = rows.widened
	return err
}

func (s *sorter) morsels() int { return (len(s.order) + morselRows - 1) / morselRows }

func (s *sorter) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	order := s.order[m*morselRows:]
	order = order[:min(morselRows, len(order))]
	for len(order) > 0 {
		k := batchRows(s.columns, order, s.mem.BatchBytes(s.threads))
		if err := push(gatherRows(s.columns, order[:k])); err != nil {
			return err
		}
		order = order[k:]
	}
	return nil
}

func (s *sorter) release() {
	s.order, s.columns = nil, nil // the query may still refer to s while its next pass fills
	s.mem.Shrink(s.widened)
	for _, w := range s.workers {
		if w != nil {
			s.mem.Shrink(w.memory)
		}
	}
}
