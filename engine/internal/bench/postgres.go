package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
)

const (
	postgresName = "postgres/disk"
	typedTable   = "CREATE TABLE t (id bigint, ok boolean, price double precision, name text, day date, at timestamp)"
)

// A pgServer is eau2 or PostgreSQL, and a connection to it.
type pgServer struct {
	*pgconn.PgConn
	url string
	pid int // the process that serves the connection
}

func (s *pgServer) run(ctx context.Context, sql string) error { return s.Exec(ctx, sql).Close() }

// startPG has start run a server on a free port, and connects to it.
func startPG(ctx context.Context, start func(port string) error) (s *pgServer, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s = &pgServer{url: "postgres://postgres@" + l.Addr().String() + "/postgres?sslmode=disable"}
	if err = errors.Join(l.Close(), start(strconv.Itoa(l.Addr().(*net.TCPAddr).Port))); err == nil {
		s.PgConn, err = pgconn.Connect(ctx, s.url)
	}
	return s, err
}

// postgres measures PostgreSQL's protocol, beside a PostgreSQL that it starts.
func (o options) postgres(ctx context.Context, out io.Writer) (err error) {
	if !exists(o.eau2sh) || !o.only.MatchString(postgresName+"/") {
		return nil
	}
	server, err := pgtest.Start("trust", "-c max_parallel_workers=0")
	if errors.Is(err, pgtest.ErrNotInstalled) {
		fmt.Fprintf(out, "\n## PostgreSQL's protocol (%s)\n\nNot measured: PostgreSQL is not installed.\n", postgresName)
		return nil
	} else if err != nil {
		return err
	}
	defer server.Stop()
	dir, err := os.MkdirTemp("", "eau2-bench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	theirs := &pgServer{url: server.URL("postgres")}
	if theirs.PgConn, err = pgconn.Connect(ctx, theirs.url); err != nil {
		return err
	}
	var node *process
	ours, err := startPG(ctx, func(port string) (err error) {
		node, _, err = startNode([]string{o.eau2sh, "serve", "--dir", filepath.Join(dir, "eau2"), "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0",
			"--postgres=127.0.0.1:" + port}, nodeSetup{allThreads: true})
		return err
	})
	if node != nil {
		defer func() { err = errors.Join(err, (&nodes{list: []*process{node}}).Close()) }()
	}
	if err != nil {
		return err
	}
	defer ours.Close(ctx)
	ours.pid, theirs.pid = node.process.Process.Pid, int(theirs.PID())
	fmt.Fprintf(out, "\n## PostgreSQL's protocol, %d rows (%s)\n\n%s, eau2 %s, PostgreSQL %s. Processor time of the server, with %d threads in eau2.\n\n",
		o.rows/10, postgresName, time.Now().Format(time.DateOnly), version(), theirs.ParameterStatus("server_version"), runtime.GOMAXPROCS(0))
	return o.comparePG(ctx, out, []*pgServer{ours, theirs})
}

func (o options) comparePG(ctx context.Context, out io.Writer, servers []*pgServer) error {
	var csv, binary, tables bytes.Buffer
	for i := range o.rows / 10 {
		h := i * i % 2147483647 * 48271 % 2147483647
		at := time.Unix(1.6e9+int64(h%1e8), 0).UTC()
		fmt.Fprintf(&csv, "%d,%c,%v,name %d,%s,%s\n", i, "ft"[h%2], float64(h/13%100000)/100, h/8%100000, at.Format(time.DateOnly), at.Format(time.DateTime))
	}
	for i := range o.rows / 5000 {
		fmt.Fprintf(&tables, "CREATE TABLE t%d (a bigint, b text);", i)
	}
	load := func(format string, data *bytes.Buffer) func(*pgServer) error {
		return func(s *pgServer) error {
			_, err := s.CopyFrom(ctx, bytes.NewReader(data.Bytes()), "COPY t FROM STDIN (FORMAT "+format+")")
			return err
		}
	}
	read := func(format int16) func(*pgServer) error {
		return func(s *pgServer) error {
			_, err := s.ExecParams(ctx, "SELECT * FROM t", nil, nil, nil, []int16{format}).Close()
			return err
		}
	}
	unload := func(s *pgServer) error {
		var got bytes.Buffer
		if _, err := s.CopyTo(ctx, &got, "COPY t TO STDOUT (FORMAT csv)"); err != nil || got.Len() != csv.Len() {
			return errors.Join(err, fmt.Errorf("%d bytes of %d came back", got.Len(), csv.Len()))
		}
		return nil
	}
	err := errors.Join(servers[1].run(ctx, typedTable), load("csv", &csv)(servers[1]))
	if _, errCopy := servers[1].CopyTo(ctx, &binary, "COPY t TO STDOUT (FORMAT binary)"); err != nil || errCopy != nil {
		return errors.Join(err, errCopy)
	}
	t, empty := newTable(out, 42, "ms", "eau2", "PostgreSQL", "times faster"), "DROP TABLE IF EXISTS t; "+typedTable
	for _, c := range []struct {
		title, before string
		times         time.Duration
		f             func(*pgServer) error
	}{
		{"COPY FROM, binary", empty, 1, load("binary", &binary)},
		{"COPY FROM, CSV", empty, 1, load("csv", &csv)},
		{"SELECT, text", "", 1, read(0)},
		{"SELECT, binary", "", 1, read(1)},
		{"COPY TO, CSV", "", 1, unload},
		{"SELECT 1", "", 5000, func(s *pgServer) error { return s.run(ctx, "SELECT 1") }},
		{fmt.Sprintf(`psql -c '\d t', %d tables, by the clock`, o.rows/5000), tables.String(), 1,
			func(s *pgServer) error { return exec.CommandContext(ctx, "psql", "-X", "-c", `\d t`, s.url).Run() }},
	} {
		var best [2]time.Duration
		for i, s := range servers {
			for run := range o.runs {
				var failure error
				if run == 0 || c.before == empty {
					failure = s.run(ctx, c.before)
				}
				start, before := time.Now(), cpuOf(s.pid)
				for n := c.times; n > 0 && failure == nil; n-- {
					failure = c.f(s)
				}
				took := (cpuOf(s.pid) - before) / c.times
				if strings.HasSuffix(c.title, "clock") {
					took = time.Since(start)
				}
				if failure != nil {
					return fmt.Errorf("%s/%s: %w", postgresName, c.title, failure)
				} else if run == 0 || took < best[i] {
					best[i] = took
				}
			}
		}
		t.row(c.title, milliseconds(best[0]), milliseconds(best[1]), ratioText(float64(best[1]), float64(best[0])))
	}
	return o.slowClient(ctx, out, servers[0])
}

// slowClient reads a long result with pauses, and reports the server's memory in its two halves.
func (o options) slowClient(ctx context.Context, out io.Writer, s *pgServer) error {
	var most [2]int64
	rows, n := s.ExecParams(ctx, "SELECT id FROM t, generate_series(1, 100) g", nil, nil, nil, nil), 0
	for ; rows.NextRow(); n++ {
		half := min(n/(5*o.rows), 1)
		if n%(o.rows/10) == 0 {
			time.Sleep(time.Second / 20)
			most[half] = max(most[half], procBytes(fmt.Sprintf("/proc/%d/status", s.pid), "RssAnon"))
		}
	}
	fmt.Fprintf(out, "\nWhile %d rows go to a slow client, eau2 takes at most %d MB in the first half, and %d MB in the second.\n", n, most[0]/1e6, most[1]/1e6)
	_, err := rows.Close()
	return err
}
