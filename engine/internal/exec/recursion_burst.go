package exec

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A round with a few rows costs less than its pipelines. So a recursion runs a burst of such rounds
// ahead, in one pipeline if it can, and passes on their rows as one batch.

const (
	firstBurst     = 8 // the round after which bursts begin
	maxSmallRound  = 256
	maxBurstBytes  = 256 << 10
	maxBurstNested = 256 // bytes of a round
)

// burst collects the rows of small rounds.
type burst struct {
	*iteration
	cols       []*vector.Vec
	rows, room int
	complete   int // rows of cols that belong to complete rounds
	bytes      int64
	until      int  // the last round: a LIMIT wastes at most half of them
	hasLast    bool // cols have the rows of the last round
}

// runAhead returns the rows of the last round, and of some more if it is small. failed is the error
// of a later round, which counts only if more rows are wanted.
func (it *iteration) runAhead(q *query) (rows *round, failed error) {
	b := &burst{iteration: it, until: min(2*it.rounds, plan.MaxRounds), room: min(vector.Size, q.rows)}
	if it.rounds < firstBurst || !b.takesLast() || plan.AnySideEffects(it.node.Next) {
		return it.last, nil
	}
	for i := range it.last.batches[0].Width() {
		b.cols = append(b.cols, vector.Make(it.last.batches[0].Col(i).Type, b.room))
	}
	ahead := *q
	ahead.ctx, ahead.cancel = context.WithCancelCause(q.ctx)
	defer ahead.cancel(nil)
	if next := it.node.Next; q.streamsRound(next, it.node.Working) {
		it.working.rows = b
		failed = ahead.feed(next, ahead.observe(next, it.node, eachSink(it.add)))
	} else {
		for failed == nil && b.take() {
			failed = it.step(&ahead, next)
			b.hasLast = failed != nil
		}
	}
	rows = &round{}
	if b.rows > 0 {
		rows.batches = append(rows.batches, vector.NewBatch(b.room, b.cols).Part(0, b.rows).Detach())
	}
	if !b.hasLast {
		rows.batches = append(rows.batches, it.last.batches...)
	}
	return rows, failed
}

// streamsRound reports whether n passes each batch of w on at once, in its order.
func (q *query) streamsRound(n plan.Node, w *plan.Working) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return q.streamsRound(n.Inputs()[0], w)
	case *plan.Join:
		_, probe := join.Sides(n)
		kept := q.loop.operator(n)
		streams := kept != nil && kept.built && !n.EmitsBuild()
		return streams && q.streamsRound(probe, w)
	}
	return n == plan.Node(w)
}

func (b *burst) takesLast() bool {
	return len(b.last.batches) == 1 && b.last.batches[0].Len() <= min(maxSmallRound, b.room-b.rows) &&
		b.bytes+b.last.bytes <= maxBurstBytes && b.rounds < b.until && !hasLongNested(b.last.batches[0])
}

// hasLongNested reports whether the nested values of b cost more as text, which is how a burst
// keeps them, than it saves.
func hasLongNested(b *vector.Batch) bool {
	var weight int64
	for i := range b.Width() {
		if b.IsNested(i) {
			weight += b.Nested(i).Weight()
		}
	}
	return weight > maxBurstNested
}

// take copies the rows of the last round, and reports false if the burst should end instead.
func (b *burst) take() bool {
	b.hasLast = b.takesLast()
	if b.hasLast {
		b.append(b.last.batches[0])
	}
	return b.hasLast
}

func (b *burst) append(rows *vector.Batch) {
	for c, to := range b.cols {
		from := rows.Col(c).Owned()
		for i := range rows.Len() {
			to.Set(b.rows+i, from.Value(i))
		}
		b.bytes += from.TextLen()
	}
	b.rows += rows.Len()
}

func (b *burst) morsels() int { return 1 }

// read pushes one round after the other. Each is complete when the push of the one before returns.
func (b *burst) read(_ context.Context, _, _ int, push func(*vector.Batch) error) error {
	var in vector.Batch
	cols := make([]*vector.Vec, len(b.cols))
	for i := range cols {
		cols[i] = new(vector.Vec)
	}
	b.take()
	b.iteration.burst = b
	defer func() { b.iteration.burst, b.rows = nil, b.complete }()
	for ; ; b.rounds++ {
		for i, all := range b.cols {
			cols[i].Slice(all, b.complete, b.rows)
		}
		in.SetCols(b.rows-b.complete, cols)
		b.complete = b.rows
		if err := push(&in); err != nil {
			return err
		}
		if b.rows == b.complete || b.rounds+1 >= b.until {
			break
		}
	}
	if err := b.giveBack(); err != nil {
		return err
	}
	b.advance()
	b.hasLast = false
	return nil
}

// add takes rows of the round that read makes. If they do not fit, that round is the last.
func (b *burst) add(rows *vector.Batch) error {
	fits := b.rows+rows.Len() <= min(b.room, b.complete+maxSmallRound) && b.bytes+rows.Bytes() <= maxBurstBytes
	if fits && !hasLongNested(rows) {
		b.append(rows)
		return nil
	}
	return cmp.Or(b.giveBack(), b.retain(rows))
}

// giveBack moves the rows of the running round to the iteration, which also gets all further ones.
func (b *burst) giveBack() error {
	end := b.rows
	b.iteration.burst, b.rows = nil, b.complete
	if end == b.complete {
		return nil
	}
	return b.retain(vector.NewBatch(b.room, b.cols).Part(b.complete, end))
}
