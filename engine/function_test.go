package engine_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/function"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

var (
	testDuring  func()
	_           = RegisterFunc1("TEST_DURING", func(n int64) int64 { testDuring(); return n })
	testInitial = RegisterFunc1("TEST_INITIAL", func(s string) string { return s[:min(1, len(s))] })
	testMiddle  = RegisterFunc2("test_middle", func(a, b float64) float64 { return (a + b) / 2 })
	testBoom    = RegisterFunc1("TEST_BOOM", func(n int64) int64 {
		if n == 433 {
			panic("boom")
		}
		return n
	})
	testTwice = Func1(func(n int64) int64 { return 2 * n }, Col("row"))
)

// randomNodes opens nodes with the random table t of the given size.
func randomNodes(t testing.TB, n, rows int) []*Engine {
	t.Helper()
	nodes := OpenNodes(t, n, 2, Options{Threads: 2})
	table := RandomTable(NewRand(3), rows)
	Core(nodes[0]).ChunkRows = 25
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	return nodes
}

func TestRegisteredFunctionsRunAtTheData(t *testing.T) {
	alone := Sample(t, 800, Options{Threads: 2})
	nodes := randomNodes(t, 3, 800)
	for _, q := range []string{
		"SELECT row, TEST_INITIAL(s), TEST_MIDDLE(f, a) FROM t WHERE test_initial(u) = 'a'",
		"SELECT TEST_INITIAL(s) i, COUNT(*), SUM(test_middle(w, 0)) FROM t GROUP BY i ORDER BY i",
		"SELECT row FROM t ORDER BY test_initial(s), row LIMIT 9",
	} {
		want := Text(t, alone, q, false)
		if strings.Contains(want, "error") {
			t.Fatal(want)
		}
		if got := Text(t, nodes[1], q, false); got != want {
			t.Errorf("%s gives\n%s, want\n%s", q, got, want)
		}
		if got := Text(t, nodes[1], "EXPLAIN "+q, false); regexp.MustCompile(`(?is)test_.*(Remote|Gather)`).MatchString(got) && !strings.Contains(got, "Sort") {
			t.Errorf("%s: a function runs at the asked node:\n%s", q, got)
		}
	}
	frame := func(e *Engine) *DataFrame {
		return e.Table("t").Filter(testInitial(Col("s")).Ne("a")).Select(testMiddle(Col("a"), Col("row")).As("m"), testTwice.As("n"))
	}
	if got, want := rowsOf(t, frame(nodes[2])), rowsOf(t, frame(alone)); got != want {
		t.Errorf("the frame has\n%s, want\n%s", Head(got), Head(want))
	}
}

// rowsOf returns the rows of d as text.
func rowsOf(t testing.TB, d *DataFrame) string {
	t.Helper()
	rows, err := d.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for r := range rows.All() {
		fmt.Fprintln(&b, r)
	}
	if err := rows.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPanicsOfFunctionsNameNodeAndRows(t *testing.T) {
	nodes := randomNodes(t, 4, 800)
	const before = `(Select|Filter|GroupBy.Agg): panic in function TEST_BOOM for table t, `
	const after = `, rows from 0 on: boom \(engine/function_test.go:\d+\) \((in column \w+, )?at row\)$`
	place := regexp.MustCompile(`^node node\d: ` + before + "chunk 8" + after)
	alone := Sample(t, 800, Options{Threads: 2})
	for _, d := range []func(e *Engine) *DataFrame{
		func(e *Engine) *DataFrame { return e.Table("t").Select(testBoom(Col("row"))) },
		func(e *Engine) *DataFrame { return e.Table("t").Filter(testBoom(Col("row")).Gt(5)) },
		func(e *Engine) *DataFrame { return e.Table("t").GroupBy(testBoom(Col("row")).As("k")).Agg(Count()) },
	} {
		for _, e := range append(nodes, alone) {
			want := place
			if e == alone {
				want = regexp.MustCompile(before + "chunk 0" + after)
			}
			rows, err := d(e).Collect(t.Context())
			if err == nil {
				for rows.Next() {
				}
				err = rows.Err()
				rows.Close()
			}
			if err == nil || !want.MatchString(err.Error()) {
				t.Errorf("error is %.200v", err)
			}
		}
	}
}

// forge makes the other nodes get requests in which old stands as new.
func forge(nodes []*Engine, kind, old, new string) {
	for _, e := range nodes {
		f := Handlers(e)[kind]
		Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			return Core(e).Named(f(ctx, bytes.Replace(request, []byte(old), []byte(new), 1), out))
		})
	}
}

func TestOtherProgramsAreRefused(t *testing.T) {
	program, err := function.Program()
	if err != nil || len(program) != 32 {
		t.Fatal(program, err)
	}
	for _, c := range []struct {
		old, new string
		want     error
	}{
		{program, strings.Repeat("0", 32), function.ErrProgram},
		{"TEST_INITIAL", "TEST_INITIAN", function.ErrUnknown},
	} {
		nodes := randomNodes(t, 3, 800)
		forge(nodes[1:], "stage", c.old, c.new)
		rows, err := nodes[0].Query(t.Context(), "SELECT SUM(LENGTH(TEST_INITIAL(s))) FROM t")
		if err == nil {
			rows.Next()
			err = rows.Err()
			rows.Close()
		}
		if !errors.Is(err, c.want) || !regexp.MustCompile(`node node[12]: .*its program`).MatchString(err.Error()) {
			t.Errorf("error is %v, want %v", err, c.want)
		}
	}
}

func TestNamesOfFunctionsAreRegisteredOnce(t *testing.T) {
	for name, want := range map[string]string{
		"test_initial": "registered already", "UPPER": "UPPER is a function of SQL", "sum": "SUM is a function of SQL",
		"CAST": "CAST is a function of SQL", "": "letters", "a b": "letters", "a-b": "letters", "select": "letters",
	} {
		got := func() (p any) {
			defer func() { p = recover() }()
			RegisterFunc1(name, func(b bool) bool { return b })
			return nil
		}()
		if !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("a function called %q gives %v, want %s", name, got, want)
		}
	}
	if got := Text(t, OpenEngine(t, Options{}), "SELECT test_initial(1)", false); !strings.Contains(got, "TEST_INITIAL(STRING)") {
		t.Errorf("a wrong type gives %s", got)
	}
}

func TestAFunctionThatEndsItsGoroutineIsAnError(t *testing.T) {
	e := Sample(t, 3000, Options{Threads: 2})
	testDuring = runtime.Goexit // as t.Fatal does
	for _, stmt := range []string{
		"SELECT TEST_DURING(1)",
		"SELECT TEST_DURING(row) FROM t",
		"SELECT COUNT(*) FROM t WHERE TEST_DURING(row) > 0",
		"SELECT TEST_DURING(row), COUNT(*) FROM t GROUP BY 1 ORDER BY 1",
		"CREATE TABLE u AS SELECT TEST_DURING(row) AS n FROM t",
	} {
		_, err := e.Exec(t.Context(), stmt)
		var failed *Error
		if !errors.As(err, &failed) || !errors.Is(err, task.ErrExit) || !strings.Contains(failed.Stack(), "Goexit") {
			t.Errorf("%s: %v", stmt, err)
		}
	}
}

func TestASlowFunctionStopsBetweenTwoRows(t *testing.T) {
	e := Sample(t, 3000, Options{Threads: 1})
	for _, stmt := range []string{"SELECT TEST_DURING(row) FROM t", "SELECT SUM(TEST_DURING(row)) FROM t WHERE u IS NOT NULL"} {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		testDuring = func() { calls++; cancel() }
		if _, err := e.Exec(ctx, stmt); !errors.Is(err, context.Canceled) || calls != 1 {
			t.Errorf("%s: %d calls, %v", stmt, calls, err)
		}
	}
}

func TestThePanicOfAFunctionIsOneLineWithAStack(t *testing.T) {
	e := Sample(t, 3000, Options{})
	for _, stmt := range []string{"SELECT TEST_BOOM(433)", "SELECT TEST_BOOM(row) FROM t"} {
		_, err := e.Exec(t.Context(), stmt)
		var failed *Error
		if !errors.As(err, &failed) || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), "boom (engine/function_test.go:") || !strings.Contains(failed.Stack(), "function_test.go") {
			t.Errorf("%s: %v", stmt, err)
		}
	}
}
