package main

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"
)

// A line is the best run of a query on each side.
type line struct {
	query
	best   []sample
	stored []int64 // bytes on disk after a load
	note   string
}

// A session measures suites.
type session struct {
	options
	loaded map[string]bool // the directories that eau2 has written in this session
}

// sides returns those of a mode that -systems names.
func (o options) sides(m mode) []side {
	return slices.DeleteFunc(slices.Clone(m.sides), func(s side) bool {
		return !strings.Contains(o.systems, map[bool]string{false: "eau2", true: "duckdb"}[s.Duck])
	})
}

func (s *session) worker(side side, from source) *worker {
	w := &worker{setup: setup{Side: side, Memory: from.memory, Temp: filepath.Join(s.data, "temp")}, here: s.oneProcess}
	w.Dialect = from.dialect
	if side.Threads > 0 {
		from.name += "_threads"
	}
	if side.Stored {
		w.Path = filepath.Join(s.data, from.name+map[bool]string{false: ".eau2", true: ".duckdb"}[side.Duck])
	}
	return w
}

// measure passes the line of each query to report, or the reason why it has none.
func (s *session) measure(ctx context.Context, suite suite, report func(line, error)) (err error) {
	if suite.source.tables == nil {
		for _, q := range suite.queries {
			report(s.loadLine(ctx, s.sides(suite.mode), q))
		}
		return ctx.Err()
	}
	tables, err := suite.source.tables(ctx, s.options)
	if err != nil {
		return err
	}
	if suite.mode.inPlace {
		if suite.queries, err = s.onFiles(ctx, suite.queries, tables); err != nil {
			return err
		}
	}
	var workers []*worker
	for _, side := range s.sides(suite.mode) {
		w := s.worker(side, suite.source)
		defer func() { err = errors.Join(err, w.Close()) }()
		workers, w.Once, w.Writes = append(workers, w), suite.mode.cold, suite.mode.writes
		if !suite.mode.inPlace {
			if err := s.fill(ctx, w, suite.source, tables); err != nil {
				return err
			}
		}
	}
	if suite.mode.passes > 0 {
		return s.measurePasses(ctx, suite, workers, report)
	}
	for _, q := range suite.queries {
		if ctx.Err() == nil {
			report(s.queryLine(ctx, workers, suite.source, q))
		}
	}
	return ctx.Err()
}

// onFiles returns queries that name the files of the tables. If a table is text, DuckDB makes a
// Parquet file of it.
func (s *session) onFiles(ctx context.Context, queries []query, tables []dataset) ([]query, error) {
	queries = slices.Clone(queries)
	for _, d := range tables {
		if d.File == "" {
			d.File = strings.TrimSuffix(d.CSV, ".csv") + ".parquet"
			err := makeOnce(d.File, func(path string) error {
				return s.inDuck(ctx, fmt.Sprintf("%s; COPY %s TO '%s' (FORMAT parquet)", d.load(duckMemory), d.Table, path))
			})
			if err != nil {
				return nil, err
			}
		}
		if _, err := readThrough(d.File); err != nil {
			return nil, err
		}
		name := regexp.MustCompile(`\b` + d.Table + `\b`)
		for i := range queries {
			for _, text := range []*string{&queries[i].SQL, &queries[i].DuckDB} {
				*text = name.ReplaceAllLiteralString(*text, "'"+d.File+"'")
			}
		}
	}
	return queries, nil
}

// fill gives a worker its tables. DuckDB's file is made once, and eau2's directory once in each
// session. DuckDB in memory copies the file.
func (s *session) fill(ctx context.Context, w *worker, from source, tables []dataset) (err error) {
	if !w.Side.Duck && !w.Side.Stored {
		_, err = w.run(ctx, loadJob(w.Side, tables))
		return err
	}
	store := s.worker(w.Side, from)
	if w.Side.Duck {
		store = s.worker(duckFile, from)
	}
	if !s.loaded[store.Path] && !(w.Side.Duck && exists(store.Path)) {
		if _, err := s.load(ctx, *store, tables); err != nil {
			return err
		}
	}
	if _, err = readThrough(store.Path); err == nil && w.Side == duckMemory {
		_, err = w.run(ctx, job{SQL: []string{"ATTACH '" + store.Path + "' AS db (READ_ONLY); COPY FROM DATABASE db TO memory; DETACH db"}})
	}
	return err
}

func loadJob(side side, tables []dataset) (j job) {
	for _, d := range tables {
		j.SQL = append(j.SQL, d.load(side))
	}
	if side == duckFile {
		j.SQL = append(j.SQL, "CHECKPOINT")
	}
	return j
}

// load loads tables into a new engine. If that stores them, they replace what is at w.Path.
func (s *session) load(ctx context.Context, w worker, tables []dataset) (took sample, err error) {
	run := func(path string) error {
		w.Path, w.Writes, w.Once = path, true, true
		took, err = w.run(ctx, loadJob(w.Side, tables))
		return errors.Join(err, w.Close())
	}
	path := w.Path
	if path == "" {
		err = run("")
	} else if err = os.RemoveAll(path); err == nil {
		err = makeOnce(path, run)
		s.loaded[path] = err == nil
	}
	return took, err
}

func (s *session) loadLine(ctx context.Context, sides []side, q query) (l line, err error) {
	l.query = q
	tables, err := q.Load.tables(ctx, s.options)
	if err != nil {
		return l, err
	}
	for _, d := range tables {
		if _, err := readThrough(d.SoR, d.CSV, d.File); err != nil {
			return l, err
		}
	}
	for _, side := range sides {
		w := s.worker(side, *q.Load)
		best, err := s.bestOn(w, false, func() (sample, error) { return s.load(ctx, *w, tables) })
		size, errSize := readThrough(w.Path)
		if err := errors.Join(err, errSize); err != nil {
			return l, err
		}
		l.best, l.stored = append(l.best, best), append(l.stored, size)
	}
	return l, nil
}

// bestOf returns the fastest of -runs runs, or of fewer if they take longer than -patience. A run
// to warm up comes on top of these, and so does one that has read a long answer.
func (o options) bestOf(warmUp bool, run func() (sample, error)) (best sample, err error) {
	var spent time.Duration
	for round, left := 0, o.runs; left > 0 && spent <= o.patience; round++ {
		s, err := run()
		if err != nil {
			return s, err
		}
		if round > 0 || !warmUp && (s.Answer == nil || s.Answer.Rows < 10_000) {
			spent, left = spent+s.Took, left-1
		}
		if o.cpu {
			s.Took = s.CPU
		}
		if round == 0 || s.Took < best.Took {
			best = s
		}
	}
	return best, nil
}

// bestOn is bestOf for runs on w. A side with many threads has a further run, which is traced.
func (o options) bestOn(w *worker, warmUp bool, run func() (sample, error)) (sample, error) {
	best, err := o.bestOf(warmUp, run)
	if err != nil || w.Side.Threads == 0 {
		return best, err
	}
	w.traces = true
	last, err := run()
	w.traces, best.Serial = false, last.Serial
	return best, err
}

// queryLine measures a query on each side, and compares the answers of the first and the last.
func (s *session) queryLine(ctx context.Context, workers []*worker, from source, q query) (line, error) {
	l := line{query: q}
	var answers []*answer
	for i, w := range workers {
		compared := len(workers) > 1 && (i == 0 || i == len(workers)-1)
		// Reading millions of rows through DuckDB's driver is slow, so their sums are kept.
		memo := filepath.Join(s.data, "answers", fmt.Sprintf("%s_%x", from.name, xxh3.HashString(q.on(w.Side)+q.Check)))
		var a *answer
		reads := compared || w.Side == duckFile
		if reads && w.Side.Duck {
			a = recall(memo)
		}
		run := func() (sample, error) {
			took, err := s.runQuery(ctx, w, q, reads && a == nil)
			if took.Answer != nil && err == nil {
				if a = took.Answer; w.Side.Duck && a.Rows > keepRows {
					err = remember(memo, a)
				}
			}
			return took, err
		}
		// DuckDB in memory has nothing to cache.
		warmUp := !w.Once && (reads || !w.Side.Duck)
		best, err := s.bestOn(w, warmUp, run)
		if w.Memory > 0 && isOutOfMemory(err) {
			l.note = fmt.Sprintf("DuckDB ran out of memory in %s, and got twice as much for it.", q.Name)
			w.Memory *= 2
			best, err = s.bestOn(w, warmUp, run)
			w.Memory /= 2
		}
		if err != nil {
			return l, err
		}
		l.best = append(l.best, best)
		if compared {
			answers = append(answers, a.withoutTies(q))
		}
	}
	if answers != nil {
		if err := answers[0].differs(answers[1], q.Slack); err != nil {
			return l, fmt.Errorf("the answers differ: %w", err)
		}
	}
	if s.threads > 0 {
		return l, s.takeTurns(ctx, workers, l)
	}
	return l, nil
}

// isOutOfMemory reports whether DuckDB has refused a query for its limit of memory.
func isOutOfMemory(err error) bool {
	return err != nil && strings.Contains(err.Error(), "Out of Memory Error")
}

// runQuery runs a query once, and removes what it has made.
func (s *session) runQuery(ctx context.Context, w *worker, q query, answer bool) (took sample, err error) {
	if w.Once {
		defer func() { err = errors.Join(err, w.Close()) }()
	}
	dir, err := os.MkdirTemp(s.data, "out-")
	if err != nil {
		return took, err
	}
	defer os.RemoveAll(dir)
	sql := func(text string) []string { return []string{strings.ReplaceAll(text, "$dir", dir)} }
	if q.Before != "" {
		if _, err := w.run(ctx, job{SQL: sql(q.Before)}); err != nil {
			return took, err
		}
	}
	took, err = w.run(ctx, job{SQL: sql(q.on(w.Side)), Answer: answer && q.Check == ""})
	if q.Check != "" && answer && err == nil {
		var check sample
		check, err = w.run(ctx, job{SQL: sql(q.Check), Answer: true, Ascending: true})
		took.Answer = check.Answer
	}
	if q.Undo != "" && err == nil {
		_, err = w.run(ctx, job{SQL: sql(q.Undo)})
	}
	return took, err
}

// recall returns the answer in a file, or nil.
func recall(path string) (a *answer) {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	if gob.NewDecoder(f).Decode(&a) != nil {
		return nil
	}
	return a
}

func remember(path string, a *answer) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(f).Encode(a), f.Close())
}

// readThrough brings the files and folders that match patterns into the page cache, and returns
// their size.
func readThrough(patterns ...string) (size int64, err error) {
	for _, pattern := range patterns {
		roots, _ := filepath.Glob(pattern)
		for _, root := range roots {
			err = errors.Join(err, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
				if err != nil || entry.IsDir() {
					return err
				}
				f, err := os.Open(path)
				if err != nil {
					return err
				}
				defer f.Close()
				n, err := io.Copy(io.Discard, f)
				size += n
				return err
			}))
		}
	}
	return size, err
}
