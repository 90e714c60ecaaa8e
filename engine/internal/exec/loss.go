package exec

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// countLosses adds the values that the workers of a pipeline could not convert to the tally of the
// query. err ended the pipeline, or is nil. If its ctx has ended, not all rows were looked at.
func (q *query) countLosses(ctx context.Context, src source, workers []pipelineWorker, err error) {
	if err != nil && !errors.Is(err, context.Canceled) { // the statement fails, or retries
		return
	}
	src = plainSource(src)
	var losses []loss.Loss
	for w := range workers {
		losses = append(losses, workers[w].losses.Take()...)
		passTimeTexts(ctx, &workers[w].losses)
	}
	count := func(losses []loss.Loss) {
		if len(losses) == 0 {
			return
		}
		x, _ := src.(*exchanged)
		s, _ := src.(*scan)
		all := new(loss.Tally)
		for _, l := range losses {
			l.AtLeast = l.AtLeast || ctx.Err() != nil || err != nil || s != nil && s.pruner != nil
			all.Sum(l)
		}
		for _, l := range all.Take() {
			l.Repeated = l.Repeated || x != nil && x.repeated
			q.losses.Merge(l)
		}
	}
	count(losses)
	if r, ok := src.(*remote); ok {
		count(r.losses.Take())
	}
}

// passTimeTexts moves the count of parsed and formatted times to the tally of the statement.
func passTimeTexts(ctx context.Context, from *loss.Tally) {
	if n := from.TakeTimeTexts(); n > 0 {
		loss.From(ctx).CountTimeTexts(n)
	}
}

// sumLosses adds up the losses of inputs that have different rows. Call next before each input, and
// done after the last.
func (q *query) sumLosses() (next, done func()) {
	all := q.losses
	if all == nil {
		return func() {}, func() {}
	}
	var sum, input loss.Tally
	q.losses = &input
	next = func() { sum.Sum(input.Take()...) }
	return next, func() {
		next()
		all.Merge(sum.Take()...)
		q.losses = all
	}
}

// plainSource returns src without its statistics.
func plainSource(src source) source {
	if o, ok := src.(*observedSource); ok {
		return o.source
	}
	return src
}
