package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime/pprof"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// options are the program's flags.
type options struct {
	rows, runs  int
	only        *regexp.Regexp
	systems     string
	data        string
	eau2sh      string
	baseline    string
	results     string
	chart       string
	cpuprofile  string
	scale       float64
	parameters  int
	beyondRows  int
	nodes       int
	threads     int
	patience    time.Duration
	cpu         bool
	onlyChanges bool
	onlyPG      bool
	oneProcess  bool // all sides run in this process, so their memory is not measured

	network *network // nil unless this process has a network of its own
}

func main() {
	if os.Getenv(childVariable) != "" {
		exitOn(serve())
		return
	}
	var o options
	only := flag.String("only", "", "regular expression for the queries to run, by their names suite/mode/query")
	flag.IntVar(&o.rows, "n", 10_000_000, "rows")
	flag.IntVar(&o.beyondRows, "beyond", 0, "rows of the tables beyond memory; 0 is four times -n, or twice with -nodes")
	flag.IntVar(&o.runs, "runs", 3, "runs of each query; the fastest counts")
	flag.DurationVar(&o.patience, "patience", time.Second/2, "a query is not run again after its runs took this long")
	flag.BoolVar(&o.cpu, "cpu", false, "report processor time, for a machine that is busy")
	flag.BoolVar(&o.onlyChanges, "changes", false, "run only the changes to a table; with -results, replace only their section")
	flag.BoolVar(&o.onlyPG, "postgres", false, "the same for PostgreSQL's protocol, beside the PostgreSQL that is installed")
	flag.StringVar(&o.systems, "systems", "eau2,duckdb,clickhouse", "systems to run; ClickHouse runs only the logs")
	flag.StringVar(&o.data, "data", "data", "folder of the data")
	flag.StringVar(&o.eau2sh, "eau2sh", "../../../bin/eau2sh", "program whose start is measured")
	flag.StringVar(&o.baseline, "baseline", "", "with -nodes: also compare with this eau2sh of an earlier release")
	flag.StringVar(&o.results, "results", "", "also write the results to this file")
	flag.StringVar(&o.chart, "chart", "", "also write the summary as an SVG chart to this file")
	flag.StringVar(&o.cpuprofile, "cpuprofile", "", "file to write a CPU profile to; all systems then run in one process")
	flag.Float64Var(&o.scale, "scale", 1, "size of the tables of TPC-H: 1 is a gigabyte")
	flag.IntVar(&o.parameters, "parameters", 0, "run TPC-H and the logs with other parameters, chosen by this number")
	flag.IntVar(&o.nodes, "nodes", 0, "compare a cluster of this many nodes with one node, instead of eau2 with DuckDB")
	flag.IntVar(&o.threads, "threads", 0, "compare eau2 on this many threads with eau2 on one for each core")
	flag.Parse()
	var err error
	if o.only, err = regexp.Compile(*only); err != nil {
		fmt.Fprintln(os.Stderr, "bench: -only:", err)
		os.Exit(2)
	}
	if o.runs < 1 || o.nodes == 1 || o.patience < 0 || len(o.sides(hot)) == 0 {
		fmt.Fprintln(os.Stderr, "bench: -runs must be positive, -nodes not 1, -patience not negative, and -systems name eau2 or duckdb")
		os.Exit(2)
	}
	if o.nodes > 0 && !proctest.InWorld() {
		if code, err := proctest.EnterWorld(); err == nil {
			os.Exit(code)
		}
	}
	o.oneProcess, o.network = o.cpuprofile != "", newNetwork()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	exitOn(o.main(ctx))
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func (o options) main(ctx context.Context) error {
	if o.cpuprofile != "" {
		f, err := os.Create(o.cpuprofile)
		if err != nil {
			return err
		}
		defer f.Close()
		if err := pprof.StartCPUProfile(f); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	err := os.MkdirAll(o.data, 0o777)
	if err != nil {
		return err
	}
	var head, text bytes.Buffer
	earlier, _ := os.ReadFile(o.results) // the file may not exist yet
	switch {
	case o.nodes > 0:
		var all string
		all, err = o.benchNodes(ctx, os.Stdout, string(earlier))
		text.WriteString(all)
	case o.threads > 0:
		err = o.benchThreads(ctx, io.MultiWriter(os.Stdout, &head), io.MultiWriter(os.Stdout, &text))
	case o.onlyChanges:
		head.WriteString(strings.Replace(string(earlier), sectionOf(string(earlier), changesName), "", 1))
		err = o.changes(ctx, io.MultiWriter(os.Stdout, &text))
	case o.onlyPG:
		head.WriteString(strings.Replace(string(earlier), sectionOf(string(earlier), postgresName), "", 1))
		err = o.postgres(ctx, io.MultiWriter(os.Stdout, &text))
	default:
		err = o.bench(ctx, io.MultiWriter(os.Stdout, &head), io.MultiWriter(os.Stdout, &text))
	}
	if o.results == "" || err != nil && !errors.Is(err, errFailed) {
		return err
	}
	return errors.Join(err, os.WriteFile(o.results, append(head.Bytes(), text.Bytes()...), 0o666))
}

var errFailed = errors.New("some queries failed; the report names them")

// bench measures the chosen queries and writes their figures to out. Then it writes the summary,
// with which a report begins, to head.
func (o options) bench(ctx context.Context, head, out io.Writer) error {
	defer os.RemoveAll(filepath.Join(o.data, "temp"))
	s, r := &session{o, map[string]bool{}}, &report{out: out, options: o}
	for _, suite := range o.suites() {
		if suite.queries = o.chosen(suite.name+"/"+suite.mode.name, suite.queries); len(suite.queries) > 0 {
			r.suite(suite, func(add func(line, error)) error { return s.measure(ctx, suite, add) })
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	s.logs(ctx, r)
	if err := errors.Join(o.small(ctx, out), o.start(ctx, out), o.changes(ctx, out), o.postgres(ctx, out), o.attach(ctx, out)); err != nil {
		r.failures = append(r.failures, err.Error())
	}
	if err := errors.Join(o.lakehouse(ctx, out), o.remote(ctx, out), o.frames(ctx, out), o.goAPIs(ctx, out)); err != nil {
		r.failures = append(r.failures, err.Error())
	}
	if err := errors.Join(s.clients(ctx, out), o.spill(ctx, out), o.texts(ctx, out), o.apps(ctx, out)); err != nil {
		r.failures = append(r.failures, err.Error())
	}
	err := r.summary(ctx, head)
	if o.chart != "" {
		err = errors.Join(err, os.WriteFile(o.chart, chart(r.means), 0o666))
	}
	return err
}
