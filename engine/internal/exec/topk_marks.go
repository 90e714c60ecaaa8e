package exec

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// marks finds the threshold of a top-k from the rows of all workers. With only its own, each of
// them would collect and sort k rows several times.
//
// A worker sorts a short run of new rows, and reports every n-th of them as a mark. So at least
// m*n rows come no later than the m-th mark of all workers.
type marks struct {
	rows atomic.Int64 // rows that the workers have stored

	mu    sync.Mutex
	first []mark // the smallest marks, sorted; just enough to stand for k rows
}

// mark is a row of a sort.
type mark struct {
	keys []column.Value
	seq  uint64
}

const (
	marksPerTop = 256 // the most marks that stand for k rows
	marksPerRun = 32  // the fewest
	// With fewer workers or a smaller k, the threshold of the best worker is good enough.
	minMarkThreads, minMarkedTop = 3, 512
)

func (m mark) compare(by []plan.SortKey, other mark) int {
	order := compareKeys(by, func(k int) column.Value { return m.keys[k] }, other.keys)
	return cmp.Or(order, cmp.Compare(m.seq, other.seq))
}

// marks returns the marks of every step-th row of order.
func (r *sortedRows) marks(order []radix.Entry, step int) (all []mark) {
	loaded := map[int][]*vector.Vec{} // the keys, by part
	for i := step - 1; i < len(order); i += step {
		at, row := placeOf(order[i])
		for k := len(loaded[at]); k < len(r.by); k++ {
			loaded[at] = append(loaded[at], r.key(at, k))
		}
		m := mark{make([]column.Value, len(r.by)), r.parts[at].seq}
		for k, v := range loaded[at] {
			m.keys[k] = v.Value(row)
			m.keys[k].Str = strings.Clone(m.keys[k].Str) // a mark must not keep its batch alive
		}
		all = append(all, m)
	}
	return all
}

// firstRows returns the first n rows in their order. r must have at least n.
func (r *sortedRows) firstRows(n int, stop func() error) ([]radix.Entry, error) {
	if err := r.number(); err != nil {
		return nil, err
	}
	c, err := r.comparer(serially(stop), orderBits)
	if err != nil {
		return nil, err
	}
	order, err := c.entries(stop)
	if err != nil {
		return nil, err
	}
	order = leadingEntries(order, n)
	return order[:n], c.sort(order, stop)
}

// add merges the marks of a run. It returns the n-th of all, if there are at least n.
func (m *marks) add(by []plan.SortKey, run []mark, n int) (nth mark, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, next := range run {
		at, _ := slices.BinarySearchFunc(m.first, next, func(a, b mark) int { return a.compare(by, b) })
		if at == n {
			break
		}
		m.first = slices.Insert(m.first[:min(len(m.first), n-1)], at, next)
	}
	if len(m.first) < n {
		return mark{}, false
	}
	return m.first[n-1], true
}

// report counts the rows that w has just stored. If they complete a run, it reports its marks.
func (w *sortWorker) report(rows int, stop func() error) error {
	s := w.s
	if s.threads < minMarkThreads || s.keep < minMarkedTop {
		return nil
	}
	w.unmarked += rows
	keep := int(s.keep)
	step := (keep-1)/marksPerTop + 1
	if s.marks.rows.Add(int64(rows))/2 < s.keep || w.unmarked < marksPerRun*step {
		return nil
	}
	run := sortedRows{by: w.rows.by, parts: w.rows.parts[w.markedParts:], n: w.unmarked}
	w.markedParts, w.unmarked = len(w.rows.parts), 0
	order, err := run.firstRows(min(run.n, keep+step), stop)
	if err != nil {
		return err
	}
	if last, ok := s.marks.add(run.by, run.marks(order, step), (keep-1)/step+1); ok {
		s.offer(last)
		w.adopt()
	}
	return nil
}

// offer makes m the cutoff unless that is stricter. At least k rows must come no later than m.
func (s *sorter) offer(m mark) {
	for {
		old := s.cutoff.Load()
		if old != nil && m.compare(s.node.Keys, *old) >= 0 || s.cutoff.CompareAndSwap(old, &m) {
			return
		}
	}
}

// adopt makes the cutoff of all workers the threshold of w.
func (w *sortWorker) adopt() {
	if m := w.s.cutoff.Load(); m != nil && (w.limit == nil || w.limit.mark != m) {
		w.limit = newThreshold(w.s.node.Keys, m)
	}
}
