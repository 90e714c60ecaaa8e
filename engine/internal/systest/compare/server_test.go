package compare

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

//go:embed testdata/tables.sql
var tablesScript string

// shrinkMacro returns the statement that tablesScript needs before it.
func shrinkMacro(shrink int) string { return fmt.Sprint("CREATE MACRO shrink() AS ", shrink) }

func makeTables(t *testing.T, db engine.Querier, shrink int) {
	statements, _ := engine.Split("SET dialect = 'duckdb'; " + shrinkMacro(shrink) + ";\n" + tablesScript)
	for _, sql := range statements {
		if _, err := engine.Finish(db.Query(t.Context(), sql)); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

// prepare sets the dialect of a query, and creates its views.
func prepare(ctx context.Context, db engine.Querier, q query) error {
	for _, sql := range append([]string{"SET dialect = '" + q.dialect + "'"}, q.views...) {
		if _, err := engine.Finish(db.Query(ctx, sql)); err != nil {
			return err
		}
	}
	return nil
}

func fetch(ctx context.Context, db engine.Querier, sql string) ([][]engine.Value, error) {
	all, _, err := fetchWithWarnings(ctx, db, sql)
	return all, err
}

func fetchWithWarnings(ctx context.Context, db engine.Querier, sql string) (all [][]engine.Value, _ []string, _ error) {
	rows, err := db.Query(ctx, sql)
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	for row := range rows.All() {
		all = append(all, slices.Clone(row))
	}
	return all, rows.Warnings(), rows.Err()
}

// server is a running program. It runs one query at a time, so the CPU time of its process
// is that of the query.
type server struct {
	t       *testing.T
	program string

	mu     sync.Mutex
	node   *proctest.Node
	client *remote.Client
	runs   int
}

// startServer returns a server with the tables.
func startServer(t *testing.T, program string, shrink int) *server {
	s := newServer(t, program)
	makeTables(t, s.client, shrink)
	return s
}

func newServer(t *testing.T, program string, flags ...string) *server {
	s := &server{t: t, program: program}
	s.node = proctest.NewNode(t, filepath.Base(program), append(flags, "--threads", "1", "--memory", "1GB")...)
	s.start()
	t.Cleanup(func() { s.client.Close() })
	if _, err := s.node.CPUTime(); errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	return s
}

func (s *server) start() {
	s.node.Serve(s.t, s.program)
	client, err := remote.Connect(s.t.Context(), s.node.Addr, remote.ConnectOptions{})
	if err != nil {
		s.t.Fatal(err)
	}
	s.client = client
}

func (s *server) trial(q query) trial {
	return func(limit time.Duration) outcome {
		o := s.run(q, limit)
		if !q.isOrdered {
			o.rows = sorted(o.rows)
		}
		return o
	}
}

func (s *server) run(q query, limit time.Duration) outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := outcome{program: s.node.Name}
	if o.err = prepare(s.t.Context(), s.client, q); o.err == nil {
		s.runs++
		o = s.measure(fmt.Sprintf("%s /* %d */", q.sql, s.runs), limit) // the comment evades the plan cache
	}
	if !o.hasAnswer() && !s.settles() {
		s.node.Signal(syscall.SIGKILL)
		s.client.Close()
		s.start()
	}
	return o
}

const (
	pollTime = 5 * time.Millisecond
	hangTime = time.Minute // for a query that waits, and so does not reach its limit
)

var errLimit = errors.New("the limit of CPU time is reached")

// measure runs a query, and cancels it at a limit of CPU time.
func (s *server) measure(sql string, limit time.Duration) outcome {
	ctx, cancel := context.WithTimeout(s.t.Context(), hangTime)
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	begin := s.cpuTime()
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for tick := time.Tick(pollTime); ctx.Err() == nil; {
			select {
			case <-ctx.Done():
			case <-tick:
				if s.cpuTime()-begin > limit {
					stop(errLimit)
				}
			}
		}
	})
	o := outcome{program: s.node.Name}
	o.rows, o.warnings, o.err = fetchWithWarnings(ctx, s.client, sql)
	o.cpu = s.cpuTime() - begin
	stop(nil)
	watcher.Wait()
	if o.err != nil && errors.Is(context.Cause(ctx), errLimit) {
		o.rows, o.err, o.isStopped = nil, nil, true
	}
	return o
}

// cpuTime is 0 if the process has ended, which its client notices.
func (s *server) cpuTime() time.Duration {
	used, _ := s.node.CPUTime()
	return used
}

// settles waits until a query that failed or was cancelled has ceased to use the processor. It
// reports false if the process has ended, or goes on for too long.
func (s *server) settles() bool {
	const patience = time.Second
	begin := s.cpuTime()
	for last, tick := begin, time.Tick(pollTime); last-begin < patience; {
		<-tick
		now := s.cpuTime()
		if now-last < pollTime/20 {
			_, err := fetch(s.t.Context(), s.client, "SELECT 1")
			return err == nil
		}
		last = now
	}
	return false
}
