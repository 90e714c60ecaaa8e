package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
)

const attachName = "attach/postgres"

// attach compares reading a whole table of PostgreSQL through ATTACH with psql's COPY into a file.
func (o options) attach(ctx context.Context, out io.Writer) error {
	if !exists(o.eau2sh) || !o.only.MatchString(attachName+"/") {
		return nil
	}
	fmt.Fprintf(out, "\n## An attached PostgreSQL, %d rows (%s)\n\n", o.rows, attachName)
	server, err := pgtest.Start("trust", "-c fsync=off")
	if errors.Is(err, pgtest.ErrNotInstalled) {
		fmt.Fprintln(out, "Not measured: PostgreSQL is not installed.")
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
	psql := func(args ...string) []string {
		return append([]string{"psql", "-XqAt", "-d", server.URL("postgres")}, args...)
	}
	shell := func(sql string) []string {
		return []string{o.eau2sh, "--no-init", "--attach", "pg=" + server.URL("postgres"), "-e", sql}
	}
	const totals = "SELECT count(*) FILTER (WHERE ok) || ' ' || sum(id) || ' ' || sum(round(price * 100))::bigint || ' ' || " +
		"sum(length(name)) || ' ' || min(day) || ' ' || max(at) AS totals FROM "
	fill := fmt.Sprintf(`INSERT INTO t SELECT i, h %% 2 = 1, (h / 13 %% 100000)::float8 / 100, 'name ' || h / 8 %% 100000, at, at
		FROM (SELECT generate_series(1, %d::int8) i) i, LATERAL (SELECT i * i %% 2147483647 * 48271 %% 2147483647 h) h,
		LATERAL (SELECT timestamp '2020-09-13' + h %% 100000000 * interval '1 s' AS at) a`, o.rows)
	want, _, err := timeCommand(ctx, psql("-c", typedTable+"; ALTER TABLE t SET UNLOGGED; "+fill, "-c", "VACUUM ANALYZE t", "-c", totals+"t"))
	if err != nil {
		return err
	}
	parquet := "'" + filepath.Join(dir, "t.parquet") + "'"
	cases := []struct {
		title   string
		command []string
		best    commandTimes
	}{
		{title: "psql -c 'COPY t TO STDOUT' into a file", command: psql("-o", filepath.Join(dir, "t.tsv"), "-c", "COPY t TO STDOUT")},
		{title: "aggregates of all columns", command: shell(totals + "pg.t")},
		{title: "CREATE TABLE AS, and these", command: shell("CREATE TABLE t AS FROM pg.t; " + totals + "t")},
		{title: "COPY to typed Parquet, and these", command: shell("COPY pg.t TO " + parquet + " WITH (typed); " + totals + parquet)},
	}
	for run := range o.runs {
		for i, c := range cases {
			got, took, err := timeCommand(ctx, c.command)
			if err != nil || i > 0 && !strings.HasSuffix(got, want) {
				return errors.Join(err, fmt.Errorf("%s/%s: got %q, want %q", attachName, c.title, got, want))
			}
			if run == 0 || took.clock < c.best.clock {
				cases[i].best = took
			}
		}
	}
	fmt.Fprintf(out, "%s, eau2 %s. Whole processes by the clock, and their processor time without the server's.\n\n",
		time.Now().Format(time.DateOnly), version())
	t := newTable(out, 42, "ms", "clock", "processor", "times faster")
	for _, c := range cases {
		t.row(c.title, milliseconds(c.best.clock), milliseconds(c.best.cpu), ratioText(float64(cases[0].best.clock), float64(c.best.clock)))
	}
	return nil
}

type commandTimes struct{ clock, cpu time.Duration }

// timeCommand runs a program, and returns its output.
func timeCommand(ctx context.Context, args []string) (string, commandTimes, error) {
	c, start := exec.CommandContext(ctx, args[0], args[1:]...), time.Now()
	out, err := c.CombinedOutput()
	if err != nil {
		return "", commandTimes{}, fmt.Errorf("%s: %w: %s", args[0], err, out)
	}
	return string(out), commandTimes{time.Since(start), c.ProcessState.UserTime() + c.ProcessState.SystemTime()}, nil
}
