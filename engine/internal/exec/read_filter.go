package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// A text file gets the stages of a scan, too: the threshold of a top-k, and the filter. But these
// only tell its reader which strings it may leave out. All rows still reach the operators, which
// discard the same ones, and report any error or loss.

// earlyStages are those of a plan.Read. It implements plan.Prefilter.
type earlyStages struct {
	ctx    context.Context
	memory *Memory
	width  int     // the columns of the Read
	cols   []int   // those that any stage or condition reads
	filter *stage  // nil if there is none
	pruner *pruner // may be nil
}

// prefilter returns the stages for n, which has a condition above it unless that is nil. It returns
// nil if there are none.
func (q *query) prefilter(ctx context.Context, n *plan.Read, cond plan.Expr) plan.Prefilter {
	s := &earlyStages{ctx: ctx, memory: q.opt.Memory, width: len(n.Sample.Cols)}
	if p := q.pruner; p != nil && p.scan == n.Sample && p.hasStage() && !p.callsUser {
		s.pruner, s.cols = p, []int{p.column}
	}
	if cond != nil {
		if _, complete := plan.Stages(cond, func(int) bool { return true }); !complete {
			return nil
		}
		s.filter = newStage(cond)
		s.cols = append(s.cols, s.filter.cols...)
	}
	if s.cols == nil {
		return nil
	}
	slices.Sort(s.cols)
	s.cols = slices.Compact(s.cols)
	return s
}

func (s *earlyStages) Columns() []int { return s.cols }

func (s *earlyStages) New() plan.KeepRows {
	w := &earlyWorker{earlyStages: s, arrays: make([]*column.Array, s.width)}
	w.room = vector.NewRoom(s.memory, w.run)
	if s.filter != nil {
		w.filter = s.filter.program.New()
	}
	return w.keep
}

// earlyWorker runs the earlyStages for one goroutine.
type earlyWorker struct {
	*earlyStages
	cutoff, filter *eval.Evaluator // each may be nil
	mark           *mark           // that of cutoff
	arrays         []*column.Array // nil for the columns that no stage reads
	batch          vector.Batch
	room           *vector.Room
	losses         loss.Tally
	kept           []int32
}

// keep is a plan.KeepRows.
func (w *earlyWorker) keep(rows int, arrays []*column.Array) (kept []int32, ok bool) {
	if t, _ := w.pruner.cutoff(scanMorsel{}); t != w.mark {
		w.mark, w.cutoff = t, nil
		if cond := w.pruner.stage(scanMorsel{}); cond != nil { // as for the first morsel, ties pass
			w.cutoff = eval.New(cond)
		}
	}
	if w.cutoff == nil && w.filter == nil {
		return nil, false
	}
	for i, col := range w.cols {
		w.arrays[col] = arrays[i]
	}
	w.kept = w.kept[:0]
	w.batch.SetWindow(w.arrays, 0, rows)
	w.batch.Stop, w.batch.Losses = w.ctx.Err, &w.losses
	err := w.room.Run(&w.batch)
	w.losses.TakeTimeTexts()
	return w.kept, w.losses.Take() == nil && err == nil
}

// run notes the rows of b that pass all stages.
func (w *earlyWorker) run(b *vector.Batch) error {
	var left vector.Batch // b must stay as it is, in case the room is too small
	for _, stage := range [...]*eval.Evaluator{w.cutoff, w.filter} {
		if stage == nil {
			continue
		}
		passed, err := stage.Filter(b)
		if err != nil || len(passed) == 0 {
			return err
		}
		left.Sub(b, passed)
		b = &left
	}
	_, _, rows, _ := b.AnyArray(w.cols[0])
	w.kept = append(w.kept, rows...)
	return nil
}
