package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

const (
	remoteName    = "remote/s3"
	remoteThreads = "2"
	remoteBucket  = "s3://bench"
)

// remotePolars runs a query on a table t, and prints its seconds and its rows.
const remotePolars = `import sys, time, polars
url, sql, engine = sys.argv[1:]
start = time.perf_counter()
scan = polars.scan_csv if url.endswith(".csv") else polars.scan_parquet
rows = polars.SQLContext(t=scan(url, credential_provider=None)).execute(sql).collect(engine=engine).height
print(time.perf_counter() - start, rows)`

// A remoteQuery reads a table t.
type remoteQuery struct {
	name, sql string
	table     string // what eau2 reads, with # for the folder
	peerFiles string // what Polars reads, in the folder
}

func remoteQueries(large string) []remoteQuery {
	const (
		lines = `SELECT l_returnflag, l_linestatus, COUNT(*) AS n, SUM(l_quantity) AS quantity, SUM(l_extendedprice) AS price,
			MAX(l_discount) AS discount FROM t WHERE l_shipdate <= DATE '1998-09-02' GROUP BY l_returnflag, l_linestatus ORDER BY 1, 2`
		orders = `SELECT o_orderpriority, COUNT(*) AS n, SUM(o_custkey) AS customers, MAX(o_totalprice) AS price
			FROM t GROUP BY o_orderpriority ORDER BY 1`
	)
	on := func(name, sql, files string) remoteQuery { return remoteQuery{name, sql, "'#/" + files + "'", files} }
	return []remoteQuery{
		on("large_groups", lines, large),
		on("one_order", "SELECT * FROM t WHERE l_orderkey = 30018 ORDER BY l_linenumber", large),
		on("small_groups", lines, "small_groups.parquet"),
		on("small_files", orders, "small/*.parquet"),
		on("csv", orders, "orders.csv"),
		{"sor", orders, "'#/orders.sor' t(o_orderkey, o_custkey, o_orderstatus, o_totalprice, o_orderdate, o_orderpriority)", "orders.csv"},
		on("limit", "SELECT * FROM t LIMIT 10", large),
		{"iceberg", orders, "iceberg_scan('#/iceberg')", "iceberg/data/*.parquet"},
	}
}

// A remoteRun is one run of a query, with what the server has counted.
type remoteRun struct {
	took            time.Duration
	requests, bytes int64
}

func (r *remoteRun) keepFaster(other remoteRun) {
	if r.took == 0 || other.took < r.took {
		*r = other
	}
}

func (r remoteRun) cells() []string {
	return []string{milliseconds(r.took), fmt.Sprint(r.requests), fmt.Sprintf("%.1f", float64(r.bytes)/1e6)}
}

// remoteTimes are the best runs of a query. That of a missing Polars is zero.
type remoteTimes struct{ local, eau2, polars remoteRun }

// remote measures programs that answer one query on files behind a slowStore.
func (o options) remote(ctx context.Context, out io.Writer) error {
	unwanted := func(q remoteQuery) bool { return !o.only.MatchString(remoteName + "/" + q.name) }
	if len(slices.DeleteFunc(remoteQueries(""), unwanted)) == 0 || !exists(o.eau2sh) {
		return nil
	}
	polars := python(ctx)
	dir, large, err := o.remoteFiles(ctx, polars)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n## Files on S3 (%s)\n\nThe server answers after %v, and sends %.0f MB/s on each connection. The large file is %s.\n",
		remoteName, storeLatency, storeRate/1e6, large)
	fmt.Fprint(out, "Polars reads the CSV in place of SoR, and only the Parquet files of the Iceberg table.\n\n")
	t := newTable(out, len("large_groups"), "", "local, ms", "eau2, ms", "requests", "MB", "Polars, ms", "requests", "MB", "times faster")
	queries, logs := slices.DeleteFunc(remoteQueries(large), unwanted), 0.0
	for _, q := range queries {
		best, err := o.timeRemote(ctx, q, dir, polars)
		if err != nil {
			return fmt.Errorf("%s/%s: %w", remoteName, q.name, err)
		}
		row := append([]string{q.name, milliseconds(best.local.took)}, best.eau2.cells()...)
		if polars != "" {
			ratio := float64(best.polars.took) / float64(best.eau2.took)
			logs += math.Log(ratio)
			row = append(append(row, best.polars.cells()...), fmt.Sprintf("%.2f", ratio))
		}
		t.row(row...)
	}
	if polars != "" {
		fmt.Fprintf(out, "\nAgainst Polars, the geometric mean is %.2f.\n", math.Exp(logs/float64(len(queries))))
	}
	return nil
}

// timeRemote lets the programs take turns, and checks their answers.
func (o options) timeRemote(ctx context.Context, q remoteQuery, dir, python string) (best remoteTimes, _ error) {
	shell := func(folder string) (remoteRun, string, error) {
		sql := strings.Replace(q.sql, "FROM t", "FROM "+strings.Replace(q.table, "#", folder, 1), 1)
		return behindStore(ctx, dir, o.eau2sh, "--no-init", "--threads", remoteThreads, "--mode", "csv", "--no-header", "-e", sql)
	}
	for range o.runs {
		local, want, errLocal := shell(dir)
		remote, got, errRemote := shell(remoteBucket)
		if err := errors.Join(errLocal, errRemote); err != nil {
			return best, err
		}
		if got != want || got == "" {
			return best, fmt.Errorf("the answer is %q from the server, and %q from local files", got, want)
		}
		best.local.keepFaster(local)
		best.eau2.keepFaster(remote)
		if python == "" {
			continue
		}
		for _, engine := range []string{"streaming", "in-memory"} {
			run, text, err := behindStore(ctx, dir, python, "-c", remotePolars, remoteBucket+"/"+q.peerFiles, q.sql, engine)
			if err != nil {
				return best, err
			}
			seconds, rows := 0.0, 0
			if _, err := fmt.Sscan(text, &seconds, &rows); err != nil || rows != strings.Count(want, "\n") {
				return best, cmp.Or(err, fmt.Errorf("the answer of Polars has %d rows, and that of eau2 is %q", rows, want))
			}
			run.took = time.Duration(seconds * float64(time.Second))
			best.polars.keepFaster(run)
		}
	}
	return best, nil
}

// behindStore runs a program whose S3 is a new slowStore for dir, and returns its output. The
// program has none of the user's settings, and an empty folder for its cache.
func behindStore(ctx context.Context, dir, program string, args ...string) (remoteRun, string, error) {
	home, err := os.MkdirTemp("", "bench")
	if err != nil {
		return remoteRun{}, "", err
	}
	defer os.RemoveAll(home)
	store := &slowStore{files: os.DirFS(dir)}
	server := httptest.NewServer(store)
	var messages bytes.Buffer
	command := exec.CommandContext(ctx, program, args...)
	command.Stderr = &messages
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "POLARS_TEMP_DIR=" + home, "POLARS_MAX_THREADS=" + remoteThreads,
		"AWS_ENDPOINT_URL=" + server.URL, "AWS_ALLOW_HTTP=true", "AWS_REGION=us-east-1",
		"AWS_ACCESS_KEY_ID=bench", "AWS_SECRET_ACCESS_KEY=bench", "AWS_EC2_METADATA_DISABLED=true"}
	start := time.Now()
	output, err := command.Output()
	took := time.Since(start)
	server.Close() // waits for the requests that the program has abandoned
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", program, err, &messages)
	}
	return remoteRun{took, store.requests.Load(), store.bytes.Load()}, string(output), err
}
