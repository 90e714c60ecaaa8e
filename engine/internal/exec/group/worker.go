package group

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Worker aggregates the rows of one goroutine.
type Worker struct {
	*store
	a        *Aggregation
	phase    int
	current  *phase         // the phase with that number, or the one of batches with state
	operands []*key.Operand // nil if the phase does not need the operand
	enc      key.Encoder
	groups   [2]*grouping // indexed by layout; nil until needed
	children []*Worker    // indexed by phase - 1
	receiver *receiver    // adds rows to shards; nil until needed

	rows  int    // the length of the current batch
	seq   uint64 // morsel of the current batch
	done  uint64 // rows of the morsel before the current batch
	sel   []int32
	began bool
	// positions are the positions of the rows of a parcel, or of those for which the rows of a
	// child's batch stand. They are nil for other batches, whose rows come in order.
	positions []int64
	split     [3][]int32 // the rows of the batch for each layout, and those that are diverted
	thread    int
	sub       vector.Batch
	withKeys  vector.Batch  // see divert
	inputCols []int         // the columns that withKeys takes from its batch
	computed  []*vector.Vec // nil for each of these, and then the computed keys
	argRow    []int32       // rows of the last args; nil for all
	batch     *vector.Batch // the batch that is being added
	room      *vector.Room
	stateOps  []*key.Operand // readers of batches with partial state
	stateSub  vector.Batch
	pageCols  []*vector.Vec // the unpacked words of an accumulator in a page

	vals     []*key.Values
	joint    []key.Values // memory for args with several operands
	jointBuf []key.Buffers
	jointOf  []int // operands in joint; nil if it is not of this batch
	jointRow []int32
	offBuf   []uint32
	nullBuf  []bool

	intBuf      [2][]int64
	floatBuf    [4][]float64
	stateBuf    []aggregate.PortableState
	argBufs     []argBuffer
	scores      []scores
	rowBuf      []int32
	candidates  []uint32
	entryBuf    [][]uint64
	entryStore  key.Buffers
	wordBuf     []uint64
	positionBuf []uint64
	codeBuf     []uint32
	strBuf      []string
	textBuf     []byte
	hotBuf      []uint64
	hotInts     []int64
	hotShorts   []int16
	hotBytes    []uint8
	hotOnes     []uint8
	hotValue    key.Values
}

func (a *Aggregation) newWorker(n int) *Worker {
	w := &Worker{a: a, store: a.newStore(), thread: n}
	w.enc.Memory = &w.memory
	w.room = vector.NewRoom(a.budget, w.push)
	w.enter(0)
	for _, ph := range a.phases[1:] {
		w.children = append(w.children, ph.child.Worker(n))
		ph.child.Worker(n).enc.Memory = &w.memory // the strings of the keys outlive the child
	}
	return w
}

// enter prepares for the batches of a phase.
func (w *Worker) enter(phase int) {
	ph := &w.a.phases[phase]
	w.phase, w.current = phase, ph
	w.operands = make([]*key.Operand, len(w.a.exprs))
	for _, i := range slices.Concat(w.a.keys, ph.loads) {
		switch {
		case w.operands[i] != nil:
		case ph.child == nil:
			w.operands[i] = key.NewOperand(w.a.exprs[i], w.a.programs[i])
			w.operands[i].KeepsNested = w.a.keepsNested(i)
		default:
			w.operands[i] = key.ColumnOperand(w.a.exprs[i].Type(), ph.column[i])
		}
	}
	w.enc.Operands = w.operands
}

// Push adds the rows of b to their groups. It keeps nothing of b.
func (w *Worker) Push(b *vector.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	return w.room.Run(b)
}

func (w *Worker) push(b *vector.Batch) error {
	if !w.began || w.seq != b.Seq {
		w.began, w.seq, w.done = true, b.Seq, 0
	}
	if w.phase > 0 || !w.a.onlyDistinct {
		if err := w.add(b); err != nil {
			return err
		}
	}
	w.done += uint64(b.Len())
	if w.phase > 0 {
		return nil
	}
	for _, c := range w.children {
		if err := c.Push(b); err != nil {
			return err
		}
	}
	return nil
}

func (w *Worker) add(b *vector.Batch) error {
	w.begin(b.Len(), nil)
	if err := w.load(b, w.a.keys); err != nil {
		return err
	}
	// This must come before any row is added, because Room may split the batch and retry.
	if err := w.load(b, w.current.loads); err != nil {
		return err
	}
	w.a.once.Do(func() { w.a.arrange(w) })
	if err := w.enc.Check(w.a.layouts[0].Layout, b.Len()); err != nil {
		return err
	}
	if w.enc.OutOfRange == nil {
		return w.addTo(0, b)
	}
	const diverted = 2
	w.split[0], w.split[1], w.split[diverted] = w.split[0][:0], w.split[1][:0], w.split[diverted][:0]
	places := vector.BoolBytes(w.enc.OutOfRange)
	w.enc.MarkUnknown(w.a.layouts[0].Layout, places, diverted)
	for i, place := range places {
		w.split[place] = append(w.split[place], int32(i))
	}
	for table, sel := range w.split[:diverted] {
		if len(sel) == 0 {
			continue
		}
		if err := w.addSome(table, b, sel); err != nil {
			return err
		}
	}
	if len(w.split[diverted]) == 0 {
		return nil
	}
	return w.divert(b, w.split[diverted])
}

// addSome adds some rows of b, whose keys have been checked, to one of the groupings.
func (w *Worker) addSome(table int, b *vector.Batch, rows []int32) error {
	some := w.subset(b, rows)
	w.begin(len(rows), rows)
	for _, i := range w.a.keys {
		if err := w.operands[i].LoadSubset(some, rows); err != nil {
			return err
		}
	}
	if err := w.enc.Subset(w.a.layouts[table].Layout, rows); err != nil {
		return err
	}
	return w.addTo(table, some)
}

// subset returns some rows of b, the batch that is being added.
func (w *Worker) subset(b *vector.Batch, rows []int32) *vector.Batch {
	w.sub.Sub(b, rows)
	w.sub.Within(nil)  // the budget had room for all of b
	w.sub.Losses = nil // the losses have been counted
	return &w.sub
}

// begin forgets the operands of the batch before.
func (w *Worker) begin(rows int, sel []int32) {
	w.rows, w.sel, w.jointOf = rows, sel, nil
	for _, o := range w.operands {
		if o != nil {
			o.Reset()
		}
	}
}

func (w *Worker) load(b *vector.Batch, operands []int) error {
	for _, i := range operands {
		if err := w.operands[i].Load(b); err != nil {
			return err
		}
	}
	return nil
}

// addTo adds the rows of b to one of the groupings. The keys must be loaded and fit its layout.
func (w *Worker) addTo(table int, b *vector.Batch) error {
	ph := w.current
	if err := w.load(b, ph.loads); err != nil {
		return err
	}
	w.positions, w.batch = nil, b
	if ph.child != nil && ph.position >= 0 {
		w.positions = b.Col(ph.position).Int
	}
	return w.grouping(table).add(w, ph.accumulators)
}

// grouping returns the records of w in one of the layouts.
func (w *Worker) grouping(table int) *grouping {
	if w.groups[table] == nil {
		w.groups[table] = &grouping{layout: w.a.layouts[table], store: w.store, memory: &w.memory}
	}
	return w.groups[table]
}

// update runs the accumulators that are in the records.
func (w *Worker) update(accumulators []accumulator, state []uint64, off []uint32) error {
	for _, f := range accumulators {
		if f == w.a.accumulators[0] && len(w.a.active) < len(w.a.accumulators) {
			continue
		}
		if err := f.update(w, state, off); err != nil {
			return err
		}
	}
	return nil
}

// updateOne adds all rows to one record.
func (w *Worker) updateOne(accumulators []accumulator, rec []uint64) error {
	for _, f := range accumulators {
		if one, ok := f.(wholeAccumulator); ok {
			one.updateOne(w, rec)
			continue
		}
		w.enc.Off = key.Resize(w.enc.Off, w.rows)
		clear(w.enc.Off)
		if err := f.update(w, rec, w.enc.Off); err != nil {
			return err
		}
	}
	return nil
}

// args returns the values of the operands in the rows in which none is NULL, and the part of off
// for these rows. off may be nil. argRow is set to the rows, or to nil if these are all rows.
func (w *Worker) args(operands []int, off []uint32) ([]*key.Values, []uint32) {
	if len(operands) == 1 {
		o := w.operands[operands[0]]
		o.Compact()
		w.vals = append(w.vals[:0], &o.Some)
		w.argRow = o.Rows
	} else {
		w.join(operands)
	}
	if w.argRow == nil || off == nil {
		return w.vals, off
	}
	w.offBuf = key.Resize(w.offBuf, len(w.argRow))
	kernel.Gather(w.offBuf, off, w.argRow)
	return w.vals, w.offBuf
}

// join sets vals and argRow for several operands.
func (w *Worker) join(operands []int) {
	w.vals = w.vals[:0]
	null := false
	for _, i := range operands {
		null = null || w.operands[i].Null != nil
		w.vals = append(w.vals, &w.operands[i].All)
	}
	w.argRow = nil
	if !null {
		return
	}
	if !slices.Equal(w.jointOf, operands) {
		w.jointRow = key.NotNull(w.jointRow, w.nulls(operands))
		for len(w.joint) < len(operands) {
			w.joint, w.jointBuf = append(w.joint, key.Values{}), append(w.jointBuf, key.Buffers{})
		}
		for k, i := range operands {
			w.joint[k] = w.operands[i].All.Take(w.jointRow, &w.jointBuf[k])
		}
		w.jointOf = operands
	}
	for k := range operands {
		w.vals[k] = &w.joint[k]
	}
	w.argRow = w.jointRow
}

// nulls returns the rows in which one of the operands is NULL, or nil if there are none.
func (w *Worker) nulls(operands []int) (null []bool) {
	for _, i := range operands {
		more := w.operands[i].Null
		if null == nil {
			null = more
		} else if more != nil {
			w.nullBuf = key.Resize(w.nullBuf, w.rows)
			kernel.Fill(vector.BoolBytes(w.nullBuf), vector.BoolBytes(null), more, 1)
			null = w.nullBuf
		}
	}
	return null
}

// rowInBatch returns the row of the batch for value i of the last args.
func (w *Worker) rowInBatch(i int) int {
	if w.argRow != nil {
		return int(w.argRow[i])
	}
	return i
}

const positionShift = 32

// position returns the position in the input for value i of the last args.
func (w *Worker) position(i int) uint64 {
	i = w.rowInBatch(i)
	if w.positions != nil {
		return uint64(w.positions[i])
	}
	if w.sel != nil {
		i = int(w.sel[i])
	}
	return w.seq<<positionShift | (w.done + uint64(i))
}

// isBefore reports whether value i of the last args comes before a row that has been added. kept is
// the position of that row plus 1, or 0 if there is none.
func (w *Worker) isBefore(i int, kept uint64) bool {
	return kept == 0 || w.positions != nil && uint64(w.positions[w.rowInBatch(i)]) < kept-1
}

// allPositions sets dst to the positions for the values of the last args, plus add.
func (w *Worker) allPositions(dst []uint64, add uint64) {
	if w.argRow != nil || w.positions != nil || w.sel != nil {
		for i := range dst {
			dst[i] = w.position(i) + add
		}
		return
	}
	first := w.position(0) + add
	for i := range dst {
		dst[i] = first + uint64(i)
	}
}

// strings returns the handles for the strings of an operand.
func (w *Worker) strings(operand int) *stringHandles {
	s := w.strs[operand]
	if s == nil {
		s = &stringHandles{baseDict: &w.a.baseDicts[operand], store: w.number, memory: &w.memory}
		w.strs[operand] = s
	}
	return s
}
