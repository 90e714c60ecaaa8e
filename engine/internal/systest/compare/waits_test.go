package compare

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var (
	mixes   = flag.Int("mixes", 25, "how many mixes of statements to compare")
	onlyMix = flag.Int("mix", 0, "compare only the mix with this number, and print it")
)

const (
	mixLimit  = 10 * time.Second
	waitSlack = time.Second
	mixRounds = 3 // a finding must show in each
)

// allowedWait returns the time that a step may take, if the slower release takes so much.
func allowedWait(slower time.Duration) time.Duration { return slower + slower/2 + waitSlack }

func TestWaits(t *testing.T) {
	tested := newMixServer(t, programs.Current(t, "compare"))
	var releases []mixTrial
	for _, program := range slices.Backward(programs.Releases) {
		s := newMixServer(t, program)
		t.Cleanup(func() { os.Remove(s.node.Log) }) // so that a panic of a release does not fail the test
		releases = append(releases, s.run)
	}
	first, last := 1, *mixes
	if *onlyMix != 0 {
		first, last = *onlyMix, *onlyMix
	}
	t.Logf("SEED=%d, mixes %d to %d", *seed, first, last)
	var steps, unanswered int
	for number := first; number <= last; number++ {
		m := generateMix(*seed, number)
		found, runs := judgeMix(m, tested.run, releases, *onlyMix != 0)
		lacking := len(runs[0].where(func(o stepOutcome) bool { return !o.hasAnswer() }))
		steps, unanswered = steps+len(m), unanswered+lacking
		report := fmt.Sprintf("mix %d of seed %d:\n%s%s", number, *seed, m, mixFigures(m, runs))
		if len(found) > 0 {
			t.Errorf("%sA NEW ERROR OR A LONGER WAIT in %s\nalone: make compare-waits SEED=%d MIX=%d",
				report, stepNames(m, found), *seed, number)
		} else if *onlyMix != 0 || lacking > 0 {
			t.Log(report)
		}
	}
	t.Logf("SEED=%d: %d of %d statements got no answer from the program under test", *seed, unanswered, steps)
}

// stepOutcome is what a program has made of a step. It is zero for an endless step that lasts.
type stepOutcome struct {
	elapsed   time.Duration
	err       error
	isStopped bool // at the limit of the mix
}

func (o stepOutcome) hasAnswer() bool { return o.err == nil && !o.isStopped }

// mixRun is what a program has made of a mix.
type mixRun struct {
	program string
	steps   []stepOutcome
}

// where returns the indexes of the steps that meet a condition.
func (r mixRun) where(meets func(stepOutcome) bool) (indexes []int) {
	for i, o := range r.steps {
		if meets(o) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// mixTrial runs a mix on one program, and stops it at a limit after its last step has begun.
type mixTrial func(m mix, limit time.Duration) mixRun

// isWorse compares a step with that of a release. A release that gives no answer excuses any wait.
func isWorse(now, before stepOutcome) bool {
	if now.err != nil {
		return before.err == nil
	}
	return before.hasAnswer() && now.elapsed > allowedWait(before.elapsed)
}

// judgeMix returns the steps that are worse than in each release in all rounds, and the runs of the
// last round, of which the first is that of the tested program. Unless withAll is set, a release
// runs only while some step may still be worse than in all.
func judgeMix(m mix, tested mixTrial, releases []mixTrial, withAll bool) (worse []int, runs []mixRun) {
	for round := range mixRounds {
		now := tested(m, mixLimit)
		suspects := now.where(func(o stepOutcome) bool { return isWorse(o, stepOutcome{}) })
		if round > 0 {
			suspects = slices.DeleteFunc(suspects, func(i int) bool { return !slices.Contains(worse, i) })
		}
		worse, runs = suspects, []mixRun{now}
		for _, release := range releases {
			if len(worse) == 0 && !withAll {
				break
			}
			limit := mixLimit
			if !withAll {
				limit = decidingTime(now, worse)
			}
			before := release(m, limit)
			worse = slices.DeleteFunc(worse, func(i int) bool { return !isWorse(now.steps[i], before.steps[i]) })
			runs = append(runs, before)
		}
		if len(worse) == 0 {
			break
		}
	}
	return worse, runs
}

// decidingTime returns how long the steps of a release must run to show whether suspects are worse.
func decidingTime(now mixRun, suspects []int) (limit time.Duration) {
	for _, i := range suspects {
		if now.steps[i].err != nil {
			return mixLimit
		}
		limit = max(limit, now.steps[i].elapsed)
	}
	return limit
}

func stepNames(m mix, indexes []int) string {
	var names []string
	for _, i := range indexes {
		names = append(names, fmt.Sprintf("step %d (%s)", i+1, m[i].name))
	}
	return strings.Join(names, ", ")
}

// mixFigures has a line for each run with the seconds of its steps, and one for each error.
func mixFigures(m mix, runs []mixRun) string {
	var b strings.Builder
	for _, r := range runs {
		var failures string
		fmt.Fprintf(&b, "%-16s", r.program)
		for i, o := range r.steps {
			cell := fmt.Sprintf("%.2f", o.elapsed.Seconds())
			switch {
			case o.err != nil:
				cell = "error"
				failures += fmt.Sprintf("  step %d: %v\n", i+1, o.err)
			case o.isStopped:
				cell = ">" + cell
			case m[i].role == endless:
				cell = "-"
			}
			fmt.Fprintf(&b, " %6s", cell)
		}
		b.WriteString("\n" + failures)
	}
	return b.String()
}

// mixServer gives each mix a new process, and the same tables.
type mixServer struct {
	t       *testing.T
	program string
	node    *proctest.Node
	tables  string // a copy of the node's directory
}

func newMixServer(t *testing.T, program string) *mixServer {
	s := &mixServer{t: t, program: program, tables: t.TempDir()}
	s.node = proctest.NewNode(t, filepath.Base(program), "--threads", "2", "--memory", mixBudget, "--postgres=127.0.0.1:0")
	s.node.Serve(t, program)
	for _, sql := range mixTables {
		if err := s.execute(t.Context(), sql); err != nil {
			t.Fatalf("%s: %s: %v", program, sql, err)
		}
	}
	s.node.Stop(t)
	if err := os.CopyFS(s.tables, os.DirFS(s.node.Dir)); err != nil {
		t.Fatal(err)
	}
	return s
}

// start starts a process, and returns the address of its port for PostgreSQL's protocol.
func (s *mixServer) start() (postgres string) {
	const announcement = "PostgreSQL's protocol on "
	err := os.RemoveAll(s.node.Dir)
	if err == nil {
		err = os.CopyFS(s.node.Dir, os.DirFS(s.tables))
	}
	if err != nil {
		s.t.Fatal(err)
	}
	starts := len(s.node.Logged(announcement))
	s.node.Serve(s.t, s.program)
	proctest.Await(s.t, "the port for PostgreSQL", func() bool { return len(s.node.Logged(announcement)) > starts })
	if err := s.execute(s.t.Context(), "SELECT count(*) FROM visits"); err != nil {
		s.t.Fatalf("%s: %v", s.program, err)
	}
	_, rest, _ := strings.Cut(s.node.Logged(announcement)[starts], announcement)
	postgres, _, _ = strings.Cut(rest, ": ")
	return postgres
}

func (s *mixServer) run(m mix, limit time.Duration) mixRun {
	postgres, backups := s.start(), s.t.TempDir()
	defer os.RemoveAll(backups)
	defer s.node.Signal(syscall.SIGKILL)
	ctx, endMix := context.WithCancel(s.t.Context())
	var awaited, others sync.WaitGroup
	perform := func(number int, st step) error {
		switch st.role {
		case idleCursor:
			conn, err := openCursor(ctx, postgres, st.sql)
			if conn != nil {
				others.Go(func() { closeAfter(ctx, conn) })
			}
			return err
		case backup:
			return s.execute(ctx, fmt.Sprintf("%s '%s'", st.sql, filepath.Join(backups, fmt.Sprint(number))))
		}
		return s.execute(ctx, st.sql)
	}
	r := mixRun{program: s.node.Name, steps: make([]stepOutcome, len(m))}
	for i, st := range m {
		group, ended := &awaited, make(chan struct{})
		if st.role == endless {
			group = &others
		}
		group.Go(func() {
			defer close(ended)
			begin := time.Now()
			err := perform(i, st)
			switch {
			case err == nil || ctx.Err() == nil:
				r.steps[i] = stepOutcome{elapsed: time.Since(begin), err: err}
			case st.role != endless:
				r.steps[i] = stepOutcome{elapsed: time.Since(begin), isStopped: true}
			}
		})
		select {
		case <-ended:
		case <-time.After(st.pause):
		}
	}
	// All steps are stopped together, or the end of one would let those pass that wait for it.
	defer time.AfterFunc(limit, endMix).Stop()
	awaited.Wait()
	endMix()
	others.Wait()
	return r
}

// execute runs a statement on a new connection.
func (s *mixServer) execute(ctx context.Context, sql string) error {
	client, err := remote.Connect(ctx, s.node.Addr, remote.ConnectOptions{})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := prepare(ctx, client, query{dialect: "duckdb"}); err != nil {
		return err
	}
	_, err = fetch(ctx, client, sql)
	return err
}

// openCursor fetches the first rows of a query. It may return a connection with an error.
func openCursor(ctx context.Context, address, sql string) (*pgconn.PgConn, error) {
	conn, err := pgconn.Connect(ctx, "postgres://eau2@"+address+"/eau2?sslmode=disable")
	if err != nil {
		return nil, err
	}
	return conn, conn.Exec(ctx, "BEGIN; DECLARE page CURSOR FOR "+sql+"; FETCH 200 FROM page").Close()
}

func closeAfter(ctx context.Context, conn *pgconn.PgConn) {
	<-ctx.Done()
	_ = conn.Close(context.Background()) // the server is about to be killed
	<-conn.CleanupDone()
}
