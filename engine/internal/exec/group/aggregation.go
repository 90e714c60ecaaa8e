package group

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// operator is the name of the operator in errors.
const operator = "GROUP BY"

// Aggregation runs a plan.Aggregate. Its Workers take the rows. After Finish, its result can be
// read in morsels.
type Aggregation struct {
	*program
	node      *plan.Aggregate
	budget    column.Budget
	states    int64 // see ExpectStates; 0 if unknown
	used      atomic.Int64
	workers   []*Worker
	baseDicts []baseDict     // indexed by operand
	kept      []keptRows     // indexed by operand
	strings   []*key.Strings // indexed by operand; a child shares those of its parent's keys
	asIDs     []bool         // a child's keys that its parent reads as ids
	counted   bool           // the parent needs only the number of values of the last key

	overflow     Overflow     // may be nil
	spilledWords atomic.Int64 // of the records that it has

	stores     []*store // indexed by store number, with room for the stores of shards
	storeCount atomic.Int32

	once    sync.Once // chooses the layouts
	layouts [2]*layout
	active  []accumulator // the accumulators in the records
	words   int           // words of state in a record

	tableWords   int // usually the constant tableWords
	openSlots    int // the most slots of an open layout; only tests lower it
	hotRows      int64
	alwaysShares bool // only in tests
	morsels      []morsel
	readers      []*reader

	formOnce sync.Once
	form     *stateForm      // the columns of batches with partial state
	merging  atomic.Bool     // batches with state have been pushed
	partial  bool            // Read returns state instead of results
	fixed    []key.Component // the keys if the dense records travel as arrays, and otherwise nil
}

// New returns an Aggregation of n for up to threads workers and readers. budget may be nil.
func New(n *plan.Aggregate, threads int, budget column.Budget) (*Aggregation, error) {
	return newAggregation(n, threads, budget, false)
}

// NewLocal is New for an Aggregation that takes only rows, and no state. So it may keep aggregates
// in forms that do not travel between nodes.
func NewLocal(n *plan.Aggregate, threads int, budget column.Budget) (*Aggregation, error) {
	return newAggregation(n, threads, budget, true)
}

func newAggregation(n *plan.Aggregate, threads int, budget column.Budget, local bool) (*Aggregation, error) {
	p, err := compile(n, threads, budget, local)
	if err != nil {
		return nil, err
	}
	a := &Aggregation{program: p, node: n, budget: budget}
	a.tableWords, a.openSlots, a.hotRows = tableWords, maxOpenWords, hotMinRows
	a.baseDicts, a.stores = make([]baseDict, len(p.exprs)), make([]*store, threads)
	a.kept = make([]keptRows, len(p.exprs))
	for range a.exprs {
		// With ids, lists are not merged, and the tuples of a child find their groups in an array.
		a.strings = append(a.strings, &key.Strings{InternsRuns: !a.small || len(a.phases) > 1})
	}
	for _, ph := range a.phases[1:] {
		for i, k := range a.keys {
			ph.child.strings[ph.child.keys[i]] = a.strings[k]
			ph.child.asIDs = append(ph.child.asIDs, a.isText(k) && !slices.Contains(ph.loads, k))
		}
		for _, k := range ph.child.keys[len(a.keys):] {
			ph.child.asIDs = append(ph.child.asIDs, ph.child.isText(k) && ph.onlyCounts())
		}
	}
	for w := range threads {
		a.workers = append(a.workers, a.newWorker(w))
	}
	a.readers = make([]*reader, threads)
	return a, nil
}

// IsSmall reports whether there is only one group, whose state does not grow with its rows.
func (a *Aggregation) IsSmall() bool { return len(a.keys) == 0 && !EstimateOf(a.node).Grows }

// rowsPerState is how many rows a row of state counts as when the layout is chosen.
const rowsPerState = 16

// ExpectStates says that at most some rows of state will be pushed. A few are not worth an array
// for all keys of the input.
func (a *Aggregation) ExpectStates(rows int64) { a.states = rows }

// Worker returns the part of the aggregation that worker w pushes to.
func (a *Aggregation) Worker(w int) *Worker { return a.workers[w] }

// arrange chooses the layouts, only once. It uses statistics and the first batch. w must have
// loaded the keys of this batch. It is nil if there are neither keys nor rows.
func (a *Aggregation) arrange(w *Worker) {
	comps := a.components(w)
	a.active = a.accumulators
	a.place()
	shares, copies := a.mayShare(w), len(a.workers)
	if shares {
		copies = minSharers - 1
	}
	rows, isSmallRound := a.rows, a.isSmallRound(w)
	if isSmallRound {
		rows = int64(w.rows)
	} else if a.states > 0 && a.states < rows/rowsPerState {
		rows = a.states * rowsPerState
	}
	first := a.chooseLayout(comps, copies, rows)
	if !first.Dense && !a.useRows {
		// Only dense records need the count, because it says which of them exist.
		a.active = a.accumulators[1:]
		a.place()
		first.stride = first.Words + a.words
	}
	if first.Dense && first.Slots > 1 && !isSmallRound {
		first.hotPlan = a.planHot(w, first.Slots, a.hotRows)
	}
	// If the first batch of a scan is full, its runtime filters cannot be very selective.
	scan, _ := a.input.(*plan.Scan)
	if first.Dense && first.Slots > 4*denseRange && a.small && (scan == nil || scan.Filter != nil || w.rows < vector.Size) {
		first.fewRows = first.Slots / 8
		if first.stride == 1 { // a tally
			first.fewRows /= 8
		}
	}
	a.layouts = [2]*layout{first, packed(key.AnyLayout(comps), a.words)}
	if !shares {
		return
	}
	a.stores = append(a.stores, make([]*store, a.mostStores()-len(a.stores))...)
	for _, l := range a.layouts {
		l.sharing = a.newSharing(w, l)
	}
	if first.Slots >= first.sharing.minGroups { // all workers will share one array
		first.fewRows /= len(a.workers)
	}
}

// components returns those of the keys. Unless they are fixed, w must have loaded the first batch.
func (a *Aggregation) components(w *Worker) []key.Component {
	if a.fixed != nil {
		return a.fixed
	}
	comps := make([]key.Component, len(a.keys))
	for i, k := range a.keys {
		comps[i] = key.NewComponent(w.operands[k], k, a.bounds[k], a.strings[k])
	}
	return comps
}

// isSmallRound reports whether the first batch, that of w, is probably all of a round of a
// recursion. Rounds have no bound for their rows, and each pays for all slots of a large array.
func (a *Aggregation) isSmallRound(w *Worker) bool {
	if w == nil || w.rows >= vector.Size {
		return false
	}
	return plan.Has[*plan.Working](a.input) && plan.ReadsWorking(a.input) // Has allocates less
}

func (a *Aggregation) place() {
	a.words = 0
	for _, f := range a.active {
		f.place(a.words)
		a.words += f.words()
	}
}

// Finish must be called once, when all rows have been pushed. After that, Morsels and Read may be
// called.
func (a *Aggregation) Finish(ctx context.Context) error {
	for i := 1; i < len(a.phases); i++ {
		if err := a.finishChild(ctx, i); err != nil {
			return err
		}
	}
	return a.divide(ctx)
}

// finishChild pushes the distinct tuples of phase i.
func (a *Aggregation) finishChild(ctx context.Context, i int) error {
	child := a.phases[i].child
	if err := child.Finish(ctx); err != nil {
		return err
	}
	defer child.Release()
	counts := a.counting(&a.phases[i])
	child.counted = counts != nil
	return task.ForEach(ctx, len(a.workers), child.Morsels(), func(ctx context.Context, worker, m int) error {
		w := a.workers[worker]
		if w.phase != i {
			w.enter(i)
		}
		return child.Read(ctx, w.number, m, func(b *vector.Batch) error {
			if child.countsRuns(child.morsels[m].layout) {
				return w.addState(counts, b, (*Worker).add)
			}
			b.Seq = uint64(m)
			return w.Push(b)
		})
	})
}

// groupings returns the records that the workers have in layout i.
func (a *Aggregation) groupings(i int) (groups []*grouping) {
	for _, w := range a.workers {
		if g := w.groups[i]; g != nil {
			groups = append(groups, g)
		}
	}
	return groups
}

// Release releases all memory. The Aggregation must not be used afterwards.
func (a *Aggregation) Release() {
	for i := 1; i < len(a.phases); i++ {
		a.phases[i].child.Release()
	}
	if n := a.used.Swap(0); n > 0 && a.budget != nil {
		a.budget.Shrink(n)
	}
	for _, s := range a.usedStores() {
		s.pool.slabs.release()
	}
	for i, l := range a.layouts {
		if l == nil {
			continue
		}
		for _, g := range append(a.groupings(i), l.sharing.groupings()...) {
			g.release()
		}
		l.sharing = nil
	}
	for _, r := range a.readers {
		if r != nil {
			r.table.release()
			wordArrays.put(r.scratch)
		}
	}
	a.stores, a.layouts = nil, [2]*layout{} // these have the strings of the keys
	a.storeCount.Store(0)
	a.workers, a.morsels, a.readers, a.kept = nil, nil, nil, nil
}
