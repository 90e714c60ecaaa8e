package engine_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// gate is a Go function for a pipeline: its first call says that the pipeline runs and waits until
// the gate is open.
type gate struct {
	running, opened chan struct{}
	once            sync.Once
	calls           atomic.Int64
}

func newGate() *gate { return &gate{running: make(chan struct{}), opened: make(chan struct{})} }

func (g *gate) pass(x int64) int64 {
	g.calls.Add(1)
	g.once.Do(func() { close(g.running) })
	<-g.opened
	return x
}

func TestAPanicInAProgressFunctionEndsTheStatement(t *testing.T) {
	e := Sample(t, 3000, Options{Threads: 1})
	const endless = "SELECT COUNT(*) FROM t a, t b, t c, t d WHERE a.row + b.row + c.row + d.row < 0"
	for _, stmt := range []string{endless, "EXPLAIN ANALYZE " + endless, "SELECT 1 WHERE 1 IN (" + endless + ")", "CREATE TABLE u AS " + endless} {
		_, err := e.Exec(WithProgress(t.Context(), func(Progress) { panic("oh") }), stmt)
		if !errors.As(err, new(*task.Panic)) {
			t.Errorf("%s: %v", stmt, err)
		}
	}
}

// Every kind of operator ends soon after its context: it looks at no more than a vector a worker.
func TestACancelledPipelineStops(t *testing.T) {
	const threads = 3
	rows := testsize.Of(15_000, 60_000, 60_000)
	e := Sample(t, rows, Options{Threads: threads})
	for name, build := range map[string]func(d *DataFrame, x Expr) *DataFrame{
		"scan":                 func(d *DataFrame, x Expr) *DataFrame { return d.Select(x.As("x")) },
		"filter":               func(d *DataFrame, x Expr) *DataFrame { return d.Filter(x.Gt(0)) },
		"aggregate":            func(d *DataFrame, x Expr) *DataFrame { return d.GroupBy().Agg(Sum(x)) },
		"many groups":          func(d *DataFrame, x Expr) *DataFrame { return d.GroupBy(x.As("x")).Agg(Count()) },
		"distinct":             func(d *DataFrame, x Expr) *DataFrame { return d.Select(x.As("x"), Col("u")).Distinct() },
		"sort":                 func(d *DataFrame, x Expr) *DataFrame { return d.OrderBy(Asc(x)) },
		"top":                  func(d *DataFrame, x Expr) *DataFrame { return d.OrderBy(Asc(x)).Limit(10) },
		"union":                func(d *DataFrame, x Expr) *DataFrame { return d.Select(x.As("x")).Union(d.Select(Col("row"))) },
		"after an aggregate":   func(d *DataFrame, x Expr) *DataFrame { return d.GroupBy("row").Agg(Count()).Select(x.As("x")) },
		"after a sort":         func(d *DataFrame, x Expr) *DataFrame { return d.OrderBy(Desc(Col("w"))).Select(x.As("x")) },
		"before a late limit":  func(d *DataFrame, x Expr) *DataFrame { return d.Filter(x.Ge(0)).Limit(int64(rows) - 1) },
		"largest of each":      func(d *DataFrame, x Expr) *DataFrame { return d.GroupBy("a").Agg(Largest(x, 100)) },
		"join of all pairs":    func(d *DataFrame, x Expr) *DataFrame { return d.CrossJoin(d).Filter(x.Gt(Col("row_right"))) },
		"after a join":         func(d *DataFrame, x Expr) *DataFrame { return d.Join(d.Select(Col("row")), "row").Select(x.As("x")) },
		"both sides of a join": func(d *DataFrame, x Expr) *DataFrame { return d.Select(x.As("x")).FullJoin(d.Select(x.As("x")), "x") },
		"quantile, all values": func(d *DataFrame, x Expr) *DataFrame { return d.GroupBy("a").Agg(Median(x)) },
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			g := newGate()
			done := make(chan error)
			go func() {
				done <- build(e.Table("t"), Func1(g.pass, Col("row"))).ForEachBatch(ctx, func(Batch) error { return nil })
			}()
			<-g.running
			why := errors.New("changed my mind")
			cancel(why)
			close(g.opened)
			if err := <-done; !errors.Is(err, why) && !errors.Is(err, context.Canceled) {
				t.Errorf("error %v", err)
			}
			if n := g.calls.Load(); n > threads*2048 {
				t.Errorf("%d rows were computed after the context had ended", n)
			}
		})
	}
}

func TestCancelledSaveLeavesNothing(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		e := Sample(t, 20000, Options{Threads: 2, Dir: dir})
		ctx, cancel := context.WithCancel(t.Context())
		g := newGate()
		done := make(chan error)
		go func() {
			_, err := e.Table("t").Select(Func1(g.pass, Col("row")).As("x")).Save(ctx, "x")
			done <- err
		}()
		<-g.running
		cancel()
		close(g.opened)
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("error %v", err)
		}
		if infos := TablesOf(t, e); len(infos) != 1 {
			t.Errorf("tables %v", infos)
		}
		if _, err := e.Table("t").Select(Col("row")).Save(t.Context(), "x"); err != nil {
			t.Errorf("the name is not free: %v", err)
		}
	}
}

func TestReduceAndForEachChunkEndWithTheirContext(t *testing.T) {
	e := Sample(t, 20000, Options{Threads: 3})
	ctx, cancel := context.WithCancel(t.Context())
	var after atomic.Int64
	_, err := Reduce(ctx, e.Table("t"), func() int { return 0 }, func(n int, c Batch) (int, error) {
		if ctx.Err() != nil {
			after.Add(1)
		}
		cancel()
		return n, nil
	}, func(a, b int) int { return a + b })
	if !errors.Is(err, context.Canceled) || after.Load() > 3 {
		t.Errorf("Reduce: %v, %d chunks after", err, after.Load())
	}
	ctx, cancel = context.WithCancel(t.Context())
	err = e.Table("t").ForEachBatch(ctx, func(Batch) error { cancel(); return nil })
	if !errors.Is(err, context.Canceled) {
		t.Errorf("ForEachChunk: %v", err)
	}
}

// awaited is the context whose end the function until_cancelled waits for.
var awaited atomic.Pointer[context.Context]

var _ = RegisterFunc1("until_cancelled", func(n int64) int64 {
	<-(*awaited.Load()).Done()
	return n
})

// Statements report progress; a first report cancels them.
func TestCancelledStatementsLeaveNothing(t *testing.T) {
	dir := t.TempDir()
	e := Sample(t, testsize.Of(20_000, 60_000, 60_000), Options{Threads: 2, Dir: filepath.Join(dir, "tables")})
	big := filepath.Join(dir, "big.sor")
	QueryAll(t, e, "COPY (SELECT row, u, s, f FROM t) TO '"+big+"'")
	const slow = "SELECT row, until_cancelled(row) n FROM t"
	for _, stmt := range []string{
		slow,
		slow + " ORDER BY n",
		"SELECT n, COUNT(*) FROM (" + slow + ") d GROUP BY n",
		"SELECT COUNT(DISTINCT n) FROM (" + slow + ") d",
		"SELECT * FROM t WHERE row IN (SELECT n FROM (" + slow + ") d)",
		"EXPLAIN ANALYZE " + slow,
		"CREATE TABLE x AS " + slow,
		"COPY (" + slow + ") TO '" + dir + "/out.csv'",
		"COPY (" + slow + ") TO '" + dir + "/out.sor'",
		"COPY (" + slow + ") TO '" + dir + "/out.arrow'",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		awaited.Store(&ctx)
		rows, err := e.Query(WithProgress(ctx, func(Progress) { cancel() }), stmt)
		if err == nil {
			for rows.Next() {
			}
			err = rows.Close()
		}
		cancel()
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s: %v", stmt, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	if _, err := e.Query(WithProgress(ctx, func(p Progress) { cancel() }), "LOAD '"+big+"' INTO x"); !errors.Is(err, context.Canceled) {
		t.Errorf("LOAD: %v", err)
	}
	cancel()
	if _, err := e.Query(ctx, "SELECT 1"); !errors.Is(err, context.Canceled) {
		t.Errorf("a context that had ended: %v", err)
	}
	if infos := TablesOf(t, e); len(infos) != 1 {
		t.Errorf("tables left: %v", infos)
	}
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != 2 {
		t.Errorf("files left: %v %v", files, err)
	}
}

// One vector, or one dictionary, of a slow function takes many seconds; it is left within 100 ms. A
// busy machine gets more time, and several tries.
func TestSlowFunctionsAreInterrupted(t *testing.T) {
	e := Sample(t, 2048, Options{Threads: 2})
	// The pattern is too large for a DFA, which would be done before the query is cancelled.
	const slowPattern = "(a|b)+c?e[xy]{1000}[xy]{1000}$"
	for _, slow := range []string{
		"LENGTH(REGEXP_REPLACE(REPEAT(CONCAT(row, 'abcdefgh'), 2000), '(a|b)+(c?)', 'x'))",
		"LENGTH(REGEXP_REPLACE(REPEAT(CONCAT(u, 'abcdefgh'), 2000), '(a|b)+(c?)', 'x'))",
		"CASE WHEN w > 0 THEN REPEAT('x', row * 0 + 1) REGEXP 'y' " +
			"ELSE REGEXP_LIKE(REPEAT(CONCAT(row, 'abcdefgh'), 10000), '" + slowPattern + "') END",
	} {
		took := time.Hour
		for try := 0; try < 10 && took > time.Second; try++ {
			ctx, cancel := context.WithCancel(t.Context())
			timer := time.AfterFunc(50*time.Millisecond, cancel)
			start := time.Now()
			_, err := e.Exec(ctx, "SELECT COUNT(*) FROM t WHERE ("+slow+") > 0")
			took = time.Since(start)
			if !errors.Is(err, context.Canceled) {
				t.Fatalf("%s: %v", slow, err)
			}
			timer.Stop()
			cancel()
		}
		if took > time.Second {
			t.Errorf("%s: ends after %v", slow, took)
		}
	}
}

// A join ends within 100 ms, whatever it does at the time. A busy machine gets several tries.
func TestLongJoinsAreInterrupted(t *testing.T) {
	e := Large(t, testsize.Of(60_000, 300_000, 300_000), Options{Threads: 2})
	for _, join := range []string{
		"t a, t b", "t a JOIN t b ON a.row * b.row < 0", "t a LEFT JOIN t b ON a.row % 5 = b.row % 5 AND a.text > b.text",
		"t a JOIN t b ON CONCAT(a.text, 'x') = CONCAT(b.text, 'x') JOIN t c ON b.row % 7 = c.row % 7", "t a ANTI JOIN t b ON a.row * b.row = -1",
	} {
		var took time.Duration
		for try, end := 0, time.Now().Add(time.Minute); try < 10 || time.Now().Before(end); try++ {
			ctx, cancel := context.WithCancel(t.Context())
			var cancelled time.Time
			time.AfterFunc(time.Duration(20+40*(try%10))*time.Millisecond, func() { cancelled = time.Now(); cancel() })
			_, err := e.Exec(ctx, "SELECT COUNT(RAND()) FROM "+join) // RAND keeps the aggregate above the join
			took = time.Since(cancelled)
			if !errors.Is(err, context.Canceled) {
				t.Fatalf("%s: %v", join, err)
			}
			if took < 100*time.Millisecond {
				break
			}
		}
		if took >= 100*time.Millisecond {
			t.Errorf("%s: ends after %v", join, took)
		}
	}
}

func TestATimeLimitSaysSo(t *testing.T) {
	e := Sample(t, 10, Options{})
	ctx, cancel := context.WithTimeout(t.Context(), 1)
	defer cancel()
	<-ctx.Done()
	_, err := e.Query(ctx, "SELECT COUNT(*) FROM t")
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "time limit") {
		t.Errorf("error %v", err)
	}
}
