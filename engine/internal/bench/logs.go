package main

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	logsMemory             = 2_000_000_000
	logsTenants, logsUsers = 5000, 2_000_000 // as in sql/make/logs.sql

	logsTable = `CREATE TABLE logs (ts TIMESTAMP, tenant TEXT, trace_id TEXT, user_id INTEGER, service TEXT,
		level TEXT, status INTEGER, duration INTEGER, message TEXT)`
	logsTableInClickHouse = `CREATE TABLE logs (ts DateTime64(6, 'UTC'), tenant LowCardinality(String),
		trace_id String, user_id Int32, service LowCardinality(String), level LowCardinality(String),
		status Int32, duration Int32, message String,
		INDEX traces trace_id TYPE bloom_filter(0.001) GRANULARITY 1) ENGINE MergeTree ORDER BY (tenant, ts)`
)

var (
	appended      = mode{name: "appended", title: "after many appends, with 2 GB", sides: stored.sides}
	clickHouseDir = side{Name: "ClickHouse", Stored: true}
)

// A runner is a worker or ClickHouse.
type runner interface {
	run(context.Context, job) (sample, error)
	Close() error
}

// A logsLine is a query with its samples so far, one for each side.
type logsLine struct {
	line
	texts   []string  // the SQL of each pass
	answers []*answer // those of the first side, for each pass
	err     error
}

func (o options) logRows() int { return 3 * o.rows }

// logPasses includes the first pass, which warms up.
func (o options) logPasses() int { return 1 + 3*o.runs }

// logs measures the suite logs, and adds it to a report.
func (s *session) logs(ctx context.Context, r *report) {
	var lines []*logsLine
	for i, q := range queriesIn("logs", 0) {
		if s.only.MatchString("logs/" + appended.name + "/" + q.Name) {
			lines = append(lines, &logsLine{line: line{query: q}, texts: s.withLogConstants(q.SQL, i)})
		}
	}
	if len(lines) == 0 {
		return
	}
	from := source{name: fmt.Sprint("logs_", s.logRows()), tables: logFiles, memory: logsMemory, dialect: "duckdb"}
	r.suite(suite{name: "logs", title: "Logs", mode: appended, source: from}, func(add func(line, error)) error {
		sides, notes := s.sides(appended), "\n"
		for _, side := range sides {
			note, err := s.measureLogs(ctx, side, from, lines)
			if err != nil {
				return err
			}
			notes += note
		}
		for _, l := range lines {
			add(l.line, l.err)
		}
		fmt.Fprint(r.out, notes)
		if sides[0].Duck || !strings.Contains(s.systems, "clickhouse") {
			return nil
		}
		return s.logsInClickHouse(ctx, r.out, from, slices.DeleteFunc(lines, (*logsLine).failed))
	})
}

func (l *logsLine) failed() bool { return l.err != nil }

// logsInClickHouse compares lines that eau2 has run with ClickHouse, in a table of their own.
func (s *session) logsInClickHouse(ctx context.Context, out io.Writer, from source, lines []*logsLine) error {
	if !hasClickHouse(ctx) {
		fmt.Fprintln(out, "ClickHouse did not run: it needs Node.js, and npm's package chdb in NODE_PATH.")
		return nil
	}
	for _, l := range lines {
		l.best = []sample{l.best[0]}
	}
	note, err := s.measureLogs(ctx, clickHouseDir, from, lines)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, note)
	t := newTable(out, nameWidth, "ms", eau2Dir.Name, clickHouseDir.Name, "times faster")
	var m mean
	for _, l := range lines {
		if l.failed() {
			err = errors.Join(err, fmt.Errorf("%s: %w", l.Name, l.err))
			t.row(l.Name, "failed")
			continue
		}
		m.add(l.line)
		t.row(l.Name, milliseconds(l.best[0].Took), milliseconds(l.peer().Took), fmt.Sprintf("%.2f", l.ratio()))
	}
	t.row("geometric mean", "", "", fmt.Sprintf("%.2f", m.geometric()))
	return err
}

// logFiles returns the file of the table incidents, and then one for each append to logs.
func logFiles(ctx context.Context, o options) ([]dataset, error) {
	rows := o.logRows()
	dir := filepath.Join(o.data, fmt.Sprint("logs_with_users_", rows))
	files := []dataset{{File: filepath.Join(dir, "incidents.parquet")}}
	text := script("make/macros", rows) + script("make/logs", rows)
	appends := max(1, min(1000, rows/3000))
	for i := range appends {
		name := fmt.Sprintf("%03d.parquet", i)
		files = append(files, dataset{File: filepath.Join(dir, name)})
		text += fmt.Sprintf("COPY (FROM log_lines(%d, %d)) TO '$dir/%s';\n", i*rows/appends, (i+1)*rows/appends, name)
	}
	return files, makeOnce(dir, func(path string) error {
		return errors.Join(os.Mkdir(path, 0o777), o.inDuck(ctx, strings.ReplaceAll(text, "$dir", path)))
	})
}

// logAppends returns the statements that create and fill the tables of a side.
func logAppends(s side, files []dataset) (all []string) {
	const incidents = "CREATE TABLE incidents (incident INTEGER, trace_id TEXT)"
	var insert string
	switch s {
	case duckFile:
		all = []string{logsTable, incidents}
		insert = "INSERT INTO %s SELECT * FROM '%s'"
	case clickHouseDir:
		limits := fmt.Sprintf("SET max_threads = %d, max_memory_usage = %d", runtime.GOMAXPROCS(0), logsMemory)
		all = []string{limits, "SET session_timezone = 'UTC'", logsTableInClickHouse, incidents + " ENGINE Memory"}
		insert = "INSERT INTO %s SELECT * FROM file('%s')"
	default:
		all = []string{logsTable + " CLUSTER BY (tenant, ts)", incidents}
		insert = "LOAD '%[2]s' INTO %[1]s WITH (append)"
	}
	all = append(all, fmt.Sprintf(insert, "incidents", files[0].File))
	for _, d := range files[1:] {
		all = append(all, fmt.Sprintf(insert, "logs", d.File))
	}
	if s.Duck {
		all = append(all, "CHECKPOINT")
	}
	return all
}

// withLogConstants returns a query with other constants for each pass. A tenant is drawn as often
// as it has lines, but a text is repeated only if there are too few constants.
func (o options) withLogConstants(sql string, seed int) (texts []string) {
	r := rand.New(rand.NewPCG(uint64(o.parameters), uint64(seed)))
	for draws := 0; len(texts) < o.logPasses(); draws++ {
		traces := make([]string, 10)
		for i := range traces {
			traces[i] = fmt.Sprintf("'%x'", md5.Sum(fmt.Append(nil, r.IntN(max(1, o.logRows()/5)))))
		}
		rank := int(math.Pow(logsTenants+1, r.Float64())) - 1
		start := time.Date(2025, 1, 1, 0, r.IntN(29*24*60), 0, 0, time.UTC)
		text := strings.NewReplacer(
			"$tenant", fmt.Sprintf("'tenant-%d'", rank*7919%logsTenants),
			"$trace", traces[0],
			"$ten_traces", strings.Join(traces, ", "),
			"$start", "TIMESTAMP '"+start.Format(time.DateTime)+"'",
			"$day_later", "TIMESTAMP '"+start.AddDate(0, 0, 1).Format(time.DateTime)+"'",
			"$user", fmt.Sprint(r.IntN(logsUsers)),
			"$number", fmt.Sprint(r.IntN(1000)),
		).Replace(sql)
		if !slices.Contains(texts, text) || draws > 10*o.logPasses() {
			texts = append(texts, text)
		}
	}
	return texts
}

// measureLogs fills a new database of a side, and adds a sample to each line. It returns a sentence
// about the appends.
func (s *session) measureLogs(ctx context.Context, side side, from source, lines []*logsLine) (note string, err error) {
	files, err := from.tables(ctx, s.options)
	if err != nil {
		return "", err
	}
	if _, err := readThrough(filepath.Dir(files[0].File)); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(s.data, "out-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	w, err := s.runnerIn(ctx, dir, side, from)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	filled, err := w.run(ctx, job{SQL: logAppends(side, files), Idle: 4 * s.patience})
	if err != nil {
		return "", err
	}
	s.timeLogs(ctx, w, lines)
	for _, l := range lines {
		if !l.failed() {
			l.err = l.compareAnswers(ctx, w, side)
		}
	}
	return fmt.Sprintf("%s: %d appends take %.1f s, and %.1f s of processor time with compaction.\n",
		side.Name, len(files)-1, filled.Took.Seconds(), filled.CPU.Seconds()), ctx.Err()
}

// runnerIn returns a side that keeps its database in dir.
func (s *session) runnerIn(ctx context.Context, dir string, side side, from source) (runner, error) {
	if side == clickHouseDir {
		return startClickHouse(ctx, dir)
	}
	w := s.worker(side, from)
	w.Path, w.Writes = filepath.Join(dir, "db"), true
	return w, nil
}

// timeLogs runs all queries in turn, in each pass, and adds the mean of its runs to each line. The
// best run would only be that of the smallest tenant.
func (o options) timeLogs(ctx context.Context, w runner, lines []*logsLine) {
	means := make([]sample, len(lines))
	for pass := range o.logPasses() {
		for i, l := range lines {
			if l.failed() {
				continue
			}
			var s sample
			s, l.err = w.run(ctx, job{SQL: []string{l.texts[pass]}})
			if o.cpu {
				s.Took = s.CPU
			}
			if pass > 0 {
				means[i].Took += s.Took / time.Duration(o.logPasses()-1)
				means[i].Peak = max(means[i].Peak, s.Peak)
			}
		}
	}
	for i, l := range lines {
		l.best = append(l.best, means[i])
	}
}

// compareAnswers reads the answer of each pass. It keeps those of the first side, and compares
// those of the others with them.
func (l *logsLine) compareAnswers(ctx context.Context, w runner, side side) error {
	for pass, text := range l.texts {
		s, err := w.run(ctx, job{SQL: []string{text}, Answer: true})
		if err != nil {
			return err
		}
		if pass == len(l.answers) {
			l.answers = append(l.answers, s.Answer)
		} else if err := l.answers[pass].differs(s.Answer, 0); err != nil {
			return fmt.Errorf("the answer of %s differs: %s: %w", side.Name, text, err)
		}
	}
	return nil
}
