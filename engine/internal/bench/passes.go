package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"
)

// largeSuites returns the suites for tables that have ten times their usual size.
func largeSuites(name, title string, from source, queries []query) (all []suite) {
	add := func(memory int, m mode) {
		from.memory, m.sides = memory, stored.sides
		if m.inPlace {
			m.sides = inMemory.sides
		}
		all = append(all, suite{name + "_large", title + " × 10", m, from, queries})
	}
	add(2e9, mode{name: "2GB", title: "with 2 GB, five passes", passes: 5})
	add(600e6, mode{name: "600MB", title: "with 600 MB", passes: 1})
	add(10e9, mode{name: "first", title: "with 10 GB, first pass", passes: 1})
	add(10e9, mode{name: "second", title: "with 10 GB, second pass", passes: 2, warmUp: 1})
	add(2e9, mode{name: "file", title: "from Parquet with 2 GB", passes: 1, inPlace: true})
	if runtime.GOOS == "linux" {
		add(2e9, mode{name: "cold", title: "from a cold disk with 2 GB", passes: 1, cold: true, uncached: true})
	}
	return all
}

// measurePasses is session.measure for a mode with passes. Each side runs all of them before the
// next side begins. A line has the mean of the passes that count.
func (s *session) measurePasses(ctx context.Context, suite suite, workers []*worker, report func(line, error)) error {
	m, lines, errs := suite.mode, make([]line, len(suite.queries)), make([]error, len(suite.queries))
	for i, q := range suite.queries {
		lines[i] = line{query: q, best: make([]sample, len(workers))}
	}
	for side, w := range workers {
		for pass := range m.passes {
			for i := 0; i < len(lines) && ctx.Err() == nil; i++ {
				if errs[i] == nil {
					errs[i] = s.runInPass(ctx, w, m, pass, &lines[i], side)
				}
			}
		}
		if err := errors.Join(ctx.Err(), w.Close()); err != nil {
			return err
		}
	}
	for i, l := range lines {
		if errs[i] == nil && len(workers) > 1 {
			ours, theirs := l.best[0].Answer.withoutTies(l.query), l.best[1].Answer.withoutTies(l.query)
			if err := ours.differs(theirs, l.Slack); err != nil {
				errs[i] = fmt.Errorf("the answers differ: %w", err)
			}
		}
		report(l, errs[i])
	}
	return nil
}

// runInPass runs the query of a line, and adds its sample to that of a side. The last pass reads
// the answer.
func (s *session) runInPass(ctx context.Context, w *worker, m mode, pass int, l *line, side int) error {
	if m.uncached {
		if err := dropFromPageCache(w.Path); err != nil {
			return err
		}
	}
	took, err := s.runQuery(ctx, w, l.query, pass == m.passes-1)
	for more := (worker{setup: w.setup, here: w.here}); isOutOfMemory(err) && more.Memory < 8*w.Memory; {
		more.Memory *= 2
		l.note = fmt.Sprintf("DuckDB ran out of memory in %s, and got %d MB for it.", l.Name, more.Memory/1e6)
		took, err = s.runQuery(ctx, &more, l.query, pass == m.passes-1)
		err = errors.Join(err, more.Close())
	}
	if s.cpu {
		took.Took = took.CPU
	}
	if pass >= m.warmUp {
		mean := &l.best[side]
		mean.Took += took.Took / time.Duration(m.passes-m.warmUp)
		mean.Peak, mean.Answer = max(mean.Peak, took.Peak), took.Answer
	}
	return err
}
