package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"slices"
	"time"
)

// A scaling sums up lines whose sides are eau2 with the usual threads and with many.
type scaling struct {
	mean   // the mean of the work ratios
	most   line
	serial time.Duration
}

func (s *scaling) add(l line) {
	if s.lines == 0 || l.ratio() > s.most.ratio() {
		s.most = l
	}
	s.mean.add(l)
	s.serial += l.best[1].Serial
}

// benchThreads measures the chosen queries with many threads, and writes their figures to out. Then
// it writes the summary to head.
func (o options) benchThreads(ctx context.Context, head, out io.Writer) error {
	o.cpu, o.systems = true, "eau2"
	s := &session{o, map[string]bool{}}
	var all []scaling
	var failures error
	for _, suite := range o.suites() {
		name := suite.name + "/" + suite.mode.name
		// Under a limit of memory, the work depends on what spills.
		if suite.queries = o.chosen(name, suite.queries); len(suite.queries) == 0 || suite.source.memory > 0 {
			continue
		}
		sum, err := s.scalingOf(ctx, out, name, suite)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		failures = errors.Join(failures, err)
		if sum.lines > 0 {
			all = append(all, sum)
		}
	}
	o.summarizeScaling(head, all)
	if failures != nil {
		fmt.Fprintf(head, "\n**Failed, and in none of the means:** %v\n", failures)
		return errFailed
	}
	return nil
}

// scalingOf measures a suite, and writes its table.
func (s *session) scalingOf(ctx context.Context, out io.Writer, name string, suite suite) (sum scaling, failures error) {
	usual, many := suite.mode.sides[0], suite.mode.sides[0]
	many.Name, many.Threads = fmt.Sprint(s.threads, " threads"), s.threads
	suite.mode.sides, sum.title = []side{usual, many}, name
	fmt.Fprintf(out, "\n## %s, %s (%s)\n\n", suite.title, suite.mode.title, name)
	t := newTable(out, nameWidth, "ms", usual.Name, many.Name, "work ratio", "serial share")
	err := s.measure(ctx, suite, func(l line, err error) {
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s/%s: %w", name, l.Name, err))
		} else if !l.Statistics {
			sum.add(l)
			t.row(l.Name, milliseconds(l.best[0].CPU), milliseconds(l.best[1].CPU), fmt.Sprintf("%.2f", l.ratio()),
				percentText(l.best[1].Serial, l.best[1].CPU))
		}
	})
	return sum, errors.Join(failures, err)
}

// takeTurns runs the query of l on one worker after the other, and sets the times in l to the
// medians. So a machine whose speed drifts is as fast for each.
func (s *session) takeTurns(ctx context.Context, workers []*worker, l line) error {
	all := make([][]time.Duration, len(workers))
	for round, began := 0, time.Now(); round < s.runs || time.Since(began) < s.patience; round++ {
		for i, w := range workers {
			took, err := s.runQuery(ctx, w, l.query, false)
			if err != nil {
				return err
			}
			all[i] = append(all[i], took.CPU)
		}
	}
	for i, times := range all {
		slices.Sort(times)
		l.best[i].Took, l.best[i].CPU = times[len(times)/2], times[len(times)/2]
	}
	return nil
}

func (o options) summarizeScaling(out io.Writer, all []scaling) {
	fmt.Fprintf(out, "\n# %d threads beside %d\n\n%s: eau2 %s, on %s.\n\n", o.threads, runtime.GOMAXPROCS(0),
		time.Now().Format(time.DateOnly), version(), machine())
	t := newTable(out, nameWidth, "suite", "work ratio", fmt.Sprintf("%34s", "worst query"), "serial share")
	logs := 0.0
	for _, s := range all {
		logs += math.Log(s.geometric())
		t.row(s.title, fmt.Sprintf("%.2f", s.geometric()), fmt.Sprintf("%s: %.2f", s.most.Name, s.most.ratio()),
			percentText(s.serial, s.peer))
	}
	t.row("geometric mean", fmt.Sprintf("%.2f", math.Exp(logs/float64(len(all)))), "", "")
}

func percentText(part, whole time.Duration) string {
	return fmt.Sprintf("%.1f %%", 100*min(1, part.Seconds()/whole.Seconds()))
}
