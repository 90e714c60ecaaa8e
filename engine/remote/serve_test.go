package remote_test

import (
	"bytes"
	"context"
	stdsql "database/sql"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/test/bufconn"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestAClientGetsTheRowsOfALargeTable(t *testing.T) {
	e := Sample(t, testsize.Of(10_000, 50_000, 50_000), Options{})
	c := ServeTo(t, e, ServeOptions{})
	for _, stmt := range []string{"SELECT * FROM t", "SELECT s, u, p FROM t WHERE a = 1", "SELECT a, COUNT(*), SUM(f), MIN(u) FROM t GROUP BY a", "SELECT * FROM t WHERE row < 0"} {
		want, got := RowsOf(t, e, stmt), RowsOf(t, c, stmt)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %d rows that differ from %d", stmt, len(got), len(want))
		}
	}
}

func TestAClientsParametersArrive(t *testing.T) {
	e := OpenEngine(t, Options{})
	c := ServeTo(t, e, ServeOptions{})
	for _, v := range []any{nil, true, int64(math.MinInt64), 0.1, math.MaxFloat64, "", "text", "\xff\x00'", NullValue(String)} {
		got := RowsOf(t, c, "SELECT ? AS x", v)[0][0]
		want := RowsOf(t, e, "SELECT ? AS x", v)[0][0]
		if got.Valid != want.Valid || got.Valid && got != want {
			t.Errorf("%#v becomes %#v", v, got)
		}
	}
	if got := RowsOf(t, c, "SELECT :a + :b * 2", stdsql.Named("b", 3), stdsql.Named("a", 1))[0][0]; got != IntValue(7) {
		t.Errorf("named ones: %v", got)
	}
	if _, err := c.Query(t.Context(), "SELECT ?", math.NaN()); err == nil {
		t.Error("NaN is a value")
	}
}

func TestAClientSeesTheErrorsOfTheEngine(t *testing.T) {
	e := Sample(t, 10, Options{})
	c := ServeTo(t, e, ServeOptions{})
	long := "SELECT " + strings.Repeat(" ", 2*StatementBytes) + "nothing FROM t"
	for _, stmt := range []string{"SELECT nothing FROM t", long, "SELEC 1", "SELECT * FROM u", "DROP TABLE u", "SELECT 1; SELECT 2", "\xff", "LOAD 'x' INTO", "ALTER TABLE t RENAME TO t2 oops"} {
		_, want := e.Query(t.Context(), stmt)
		_, got := c.Query(t.Context(), stmt)
		if want == nil || got == nil || ErrorText(got) != ErrorText(want) {
			t.Errorf("%.40q:\n%v\nwant\n%v", stmt, got, want)
		}
	}
	rows, err := c.Query(t.Context(), "SELECT row * 9223372036854775807 FROM t")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
	}
	if rows.Err() == nil || !strings.Contains(rows.Err().Error(), "range") && !strings.Contains(rows.Err().Error(), "overflow") {
		t.Errorf("an error among the rows: %v", rows.Err())
	}
}

func TestAClientsMemoryIsBounded(t *testing.T) {
	e := Sample(t, 50000, Options{Memory: 1 << 30, TempLimit: -1}) // by spilling, the query may just fit
	c := ServeTo(t, e, ServeOptions{ClientMemory: 1 << 18})
	rows, err := c.Query(t.Context(), "SELECT u, row, COUNT(*) FROM t GROUP BY u, row")
	if err == nil {
		for rows.Next() {
		}
		err = rows.Close()
	}
	if _, ok := errors.AsType[*exec.ErrMemory](err); !ok {
		t.Errorf("error %v", err)
	}
	if used := MemoryUsed(e); used != 0 {
		t.Errorf("%d bytes stay taken", used)
	}
	RowsOf(t, e, "SELECT u, row, COUNT(*) FROM t GROUP BY u, row")
}

// Clients that do not read their results cannot fill the node's memory.
func TestResultsInFlightTakeMemory(t *testing.T) {
	c := ServeTo(t, Sample(t, 50000, Options{}), ServeOptions{ClientMemory: InFlightBytes - 1})
	RowsOf(t, c, "SELECT * FROM t LIMIT 10")
	rows, err := c.Query(t.Context(), "SELECT * FROM t")
	if err != nil {
		t.Fatal(err)
	}
	for rows.Next() {
	}
	var memory *exec.ErrMemory
	if err := rows.Close(); !errors.As(err, &memory) {
		t.Errorf("error %v", err)
	}
}

func TestStatementsAtATimeAreBounded(t *testing.T) {
	e := Large(t, 20000, Options{})
	stats := &ServeStats{}
	c := ServeTo(t, e, ServeOptions{MaxStatements: 2, Stats: stats})
	var open []*Rows
	for range 2 {
		r, err := c.Query(t.Context(), LongAnswer)
		if err != nil {
			t.Fatal(err)
		}
		open = append(open, r)
	}
	if _, err := c.Query(t.Context(), "SELECT 1"); !errors.Is(err, ErrTooMany) {
		t.Errorf("a third: %v", err)
	}
	open[0].Close()
	WaitFor(t, func() bool { return stats.Running.Load() == 1 })
	RowsOf(t, c, "SELECT 1")
	open[1].Close()
	WaitFor(t, func() bool { return stats.Running.Load() == 0 && stats.Clients.Load() == 0 })
}

func TestACancelledClientEndsItsStatement(t *testing.T) {
	e := Large(t, 20000, Options{})
	stats := &ServeStats{}
	c := ServeTo(t, e, ServeOptions{Stats: stats})
	ctx, cancel := context.WithCancelCause(t.Context())
	why := errors.New("changed my mind")
	rows, err := c.Query(ctx, LongAnswer)
	if err != nil {
		t.Fatal(err)
	}
	if !rows.Next() {
		t.Fatal(rows.Err())
	}
	cancel(why)
	for rows.Next() {
	}
	if !errors.Is(rows.Err(), why) {
		t.Errorf("the rows end with %v", rows.Err())
	}
	rows.Close()
	WaitFor(t, func() bool { return stats.Running.Load() == 0 })
}

func TestAGoneClientEndsItsStatement(t *testing.T) {
	e := Large(t, 20000, Options{})
	stats := &ServeStats{}
	c := ServeTo(t, e, ServeOptions{Stats: stats})
	rows, err := c.Query(t.Context(), LongAnswer)
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
	for rows.Next() {
	}
	if !errors.Is(rows.Err(), ErrClosed) {
		t.Errorf("the rows end with %v", rows.Err())
	}
	rows.Close()
	WaitFor(t, func() bool { return stats.Running.Load() == 0 })
	if _, err := c.Query(t.Context(), "SELECT 1"); !errors.Is(err, ErrClosed) {
		t.Errorf("error %v", err)
	}
}

func TestAClosedEngineTellsItsClients(t *testing.T) {
	e, err := Open(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := ServeTo(t, e, ServeOptions{})
	e.Close()
	if _, err := c.Query(t.Context(), "SELECT 1"); !errors.Is(err, ErrClosed) {
		t.Errorf("error %v", err)
	}
}

func TestAClientLoadsItsFile(t *testing.T) {
	var text strings.Builder
	for i := range 100000 {
		fmt.Fprintf(&text, "<%d> <\"text %d\">\n", i, i)
	}
	dir := t.TempDir()
	path := filepath.Join(dir, "in.sor")
	if err := os.WriteFile(path, []byte(text.String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	e := OpenEngine(t, Options{})
	stats := &ServeStats{}
	c := ServeTo(t, e, ServeOptions{Stats: stats})
	var mu sync.Mutex
	var seen []Progress
	ctx := WithProgress(t.Context(), func(p Progress) {
		mu.Lock()
		defer mu.Unlock()
		seen = append(seen, p)
	})
	rows, err := c.Query(ctx, "LOAD '"+path+"' INTO t (n, s)")
	if err != nil {
		t.Fatal(err)
	}
	if rows.Message() != "t: 100,000 rows loaded" {
		t.Errorf("message %q", rows.Message())
	}
	if stats.LoadBytes.Load() != int64(text.Len()+1) {
		t.Errorf("%d bytes came", stats.LoadBytes.Load())
	}
	for _, p := range seen {
		if p.Statement != "LOAD" || p.Total != int64(text.Len()+1) {
			t.Errorf("progress %+v", p)
		}
	}
	if got := RowsOf(t, e, "SELECT SUM(n) FROM t")[0][0]; got.Int != 100000*99999/2 {
		t.Errorf("the sum is %v", got)
	}
	infos, err := c.Tables(t.Context())
	if err != nil || !reflect.DeepEqual(infos, TablesOf(t, e)) {
		t.Errorf("tables %v, %v", infos, err)
	}
	if _, err := c.Query(t.Context(), "LOAD '"+path+"' INTO t"); err == nil || !strings.Contains(err.Error(), "table t exists already") {
		t.Errorf("once more: %v", err)
	}
	if _, err := c.Query(t.Context(), "LOAD 'nothing.sor' INTO u"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
	if _, err := c.Query(t.Context(), "LOAD '"+t.TempDir()+"' INTO u"); err == nil || !strings.Contains(err.Error(), "directory") {
		t.Errorf("a directory: %v", err)
	}
}

func TestACancelledLoadOfAClientLeavesNothing(t *testing.T) {
	fifo, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	defer fifo.Close()
	e := OpenEngine(t, Options{})
	c := ServeTo(t, e, ServeOptions{})
	if _, err := w.WriteString("<1>\n<2>\n"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	failed := make(chan error)
	go func() {
		_, err := c.Query(ctx, fmt.Sprintf("LOAD '/dev/fd/%d' INTO t", fifo.Fd()))
		failed <- err
	}()
	cancel()
	if err := <-failed; !errors.Is(err, context.Canceled) {
		t.Errorf("error %v", err)
	}
	if tables := TablesOf(t, e); len(tables) > 0 {
		t.Errorf("tables %v", tables)
	}
}

func TestAClientCopiesToItsFile(t *testing.T) {
	e := Sample(t, 5000, Options{})
	c := ServeTo(t, e, ServeOptions{})
	dir := t.TempDir()
	for _, format := range []string{"sor", "csv", "jsonl", "arrow"} {
		mine, its := filepath.Join(dir, "mine."+format), filepath.Join(dir, "its."+format)
		rows, err := c.Query(t.Context(), "COPY (SELECT row, s, f, p FROM t) TO '"+mine+"'")
		if err != nil {
			t.Fatal(err)
		}
		if rows.Message() != "5,000 rows written to "+mine {
			t.Errorf("message %q", rows.Message())
		}
		if _, err := e.Query(t.Context(), "COPY (SELECT row, s, f, p FROM t) TO '"+its+"'"); err != nil {
			t.Fatal(err)
		}
		a, err1 := os.ReadFile(mine)
		b, err2 := os.ReadFile(its)
		if err1 != nil || err2 != nil || format != "arrow" && !bytes.Equal(a, b) {
			t.Errorf("%s differs: %d and %d bytes, %v, %v", format, len(a), len(b), err1, err2)
		}
	}
	if _, err := c.Query(t.Context(), "COPY u TO '"+dir+"/u.csv'"); err == nil {
		t.Error("no table, no error")
	}
	if _, err := os.Stat(dir + "/u.csv"); err == nil {
		t.Error("a COPY that failed left a file")
	}
	if _, err := c.Query(t.Context(), "COPY t TO '"+dir+"/none/u.csv'"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no folder: %v", err)
	}
}

func TestANodesFilesAreNotItsClients(t *testing.T) {
	c := ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})
	// Send does not parse its statements, and so sends no files.
	for _, stmt := range []string{"SELECT * FROM '/etc/passwd'", "DESCRIBE '/etc/passwd'", "CREATE TABLE t AS SELECT * FROM '/etc/passwd'", "SHOW CHUNKS FROM '/etc/passwd'"} {
		if err := c.Send(t.Context(), stmt); err == nil || strings.Contains(err.Error(), "root") {
			t.Errorf("%s: %v", stmt, err)
		}
	}
	if err := c.Send(t.Context(), "LOAD '/etc/passwd' INTO t"); err == nil || !strings.Contains(err.Error(), "cannot send a file") {
		t.Errorf("LOAD: %v", err)
	}
}

func TestTheFunctionsOfANode(t *testing.T) {
	c := ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})
	want, _ := new(Engine).Functions(t.Context())
	for range 2 {
		if got, err := c.Functions(t.Context()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%d functions, %v", len(got), err)
		}
	}
}

// Connect uses the first of several nodes that answers, even with an error. The error names all
// nodes.
func TestConnectTriesOneNodeAfterTheOther(t *testing.T) {
	l := bufconn.Listen(1 << 16)
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	e := Sample(t, 10, Options{})
	go func() { served <- Serve(ctx, e, l, ServeOptions{Token: strings.Repeat("x", 20)}) }()
	t.Cleanup(func() {
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	var mu sync.Mutex
	var asked []string
	dial := func(ctx context.Context, addr string) (net.Conn, error) {
		mu.Lock()
		defer mu.Unlock()
		if !slices.Contains(asked, addr) {
			asked = append(asked, addr)
		}
		switch addr {
		case "here:1":
			return l.DialContext(ctx)
		case "hung:1":
			mu.Unlock()
			<-ctx.Done()
			mu.Lock()
			return nil, ctx.Err()
		}
		return nil, errors.New("nobody is at " + addr)
	}
	for _, c := range []struct {
		addrs, token string
		asked        []string
		errs         []string
	}{
		{"here:1,gone:1", "x", []string{"here:1"}, nil},
		{"gone:1,hung:1,here:1,other:1", "x", []string{"gone:1", "hung:1", "here:1"}, nil},
		{"gone:1,here:1,other:1", "y", []string{"gone:1", "here:1"}, []string{"nobody is at gone:1", "token"}},
		{"gone:1,other:1", "x", []string{"gone:1", "other:1"}, []string{"nobody is at gone:1", "nobody is at other:1"}},
		{"gone:1", "x", []string{"gone:1"}, []string{"nobody is at gone:1"}},
	} {
		mu.Lock()
		asked = nil
		mu.Unlock()
		limited, cancel := context.WithTimeout(t.Context(), 8*time.Second)
		client, err := Connect(limited, c.addrs, ConnectOptions{Token: strings.Repeat(c.token, 20), Dial: dial})
		cancel()
		mu.Lock()
		if !slices.Equal(asked, c.asked) {
			t.Errorf("%s: %q are asked", c.addrs, asked)
		}
		mu.Unlock()
		if err == nil {
			if n := RowsOf(t, client, "SELECT COUNT(*) FROM t")[0][0].Int; n != 10 {
				t.Errorf("%s: %d rows", c.addrs, n)
			}
			client.Close()
		}
		for _, want := range c.errs {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: error is %v, want %s", c.addrs, err, want)
			}
		}
		if (err == nil) != (c.errs == nil) {
			t.Errorf("%s: error is %v", c.addrs, err)
		}
	}
}

// BenchmarkAClientsRows reads a table over a connection.
func BenchmarkAClientsRows(b *testing.B) {
	c := ServeTo(b, Sample(b, 500000, Options{}), ServeOptions{})
	for b.Loop() {
		r, err := c.Query(b.Context(), "SELECT * FROM t")
		if err != nil {
			b.Fatal(err)
		}
		for range r.Batches() {
		}
		if err := r.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
