package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

const suite = "apps/cpu"

// application is an example, with its data and its plain counterpart.
type application struct {
	name     string // its directory in docs/examples
	generate func(ctx context.Context, dir string, rows int) error
	args     []string // for a run in the directory of the data
	plain    func(out io.Writer) error
}

var applications = []application{wordCount, linus, kMeans}

// options are the program's flags.
type options struct {
	rows, runs int
	only       *regexp.Regexp
	data       string
}

func main() {
	var err error
	if name := os.Getenv(plainVariable); name != "" {
		err = runPlain(name)
	} else {
		err = run()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "appbench:", err)
		os.Exit(1)
	}
}

// plainVariable is the environment variable that names the plain program for a child process.
const plainVariable = "EAU2_APPBENCH_PLAIN"

func runPlain(name string) error {
	for _, a := range applications {
		if a.name == name {
			out := bufio.NewWriter(os.Stdout)
			return errors.Join(a.plain(out), out.Flush())
		}
	}
	return fmt.Errorf("there is no plain program %q", name)
}

func run() (err error) {
	var o options
	flag.IntVar(&o.rows, "n", 10_000_000, "rows")
	flag.IntVar(&o.runs, "runs", 3, "runs of each side; the least CPU time counts")
	flag.StringVar(&o.data, "data", "engine/internal/bench/data", "folder of the data, which later runs reuse")
	only := flag.String("only", "", "regular expression for the names to run, such as "+suite+"/linus")
	flag.Parse()
	if o.only, err = regexp.Compile(*only); err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if o.rows < 1000 || o.runs < 1 {
		return errors.New("-n must be at least 1000, and -runs positive")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	return o.report(ctx, os.Stdout)
}

const head = `
## Applications beside plain Go (` + suite + `)

| CPU, ms   | plain Go | one node | busiest of three | one node / plain | busiest / one node |
|-----------|---------:|---------:|-----------------:|-----------------:|-------------------:|
`

// report measures the chosen applications and prints their table. If none is chosen, it prints
// nothing.
func (o options) report(ctx context.Context, out io.Writer) error {
	programs, err := os.MkdirTemp("", "appbench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(programs)
	before := head
	for _, a := range applications {
		if !o.only.MatchString(suite + "/" + a.name) {
			continue
		}
		t, err := o.measure(ctx, a, programs)
		if err != nil {
			return fmt.Errorf("%s/%s: %w", suite, a.name, err)
		}
		fmt.Fprintf(out, "%s| %-9s | %8d | %8d | %16d | %16.2f | %18.2f |\n", before, a.name,
			t.plain.Milliseconds(), t.one.Milliseconds(), t.busiest.Milliseconds(),
			t.one.Seconds()/t.plain.Seconds(), t.busiest.Seconds()/t.one.Seconds())
		before = ""
	}
	return nil
}

// times are the CPU times of one application.
type times struct{ plain, one, busiest time.Duration }

// measure builds an application in the directory programs, and runs it and the plain program.
func (o options) measure(ctx context.Context, a application, programs string) (best times, err error) {
	dir, err := o.dataOf(ctx, a)
	if err != nil {
		return best, err
	}
	program, err := proctest.Build(programs, "github.com/eau2db/eau2/docs/examples/"+a.name)
	if err != nil {
		return best, err
	}
	for i := range o.runs {
		t, err := a.compare(ctx, program, dir)
		if err != nil {
			return best, err
		}
		if i == 0 {
			best = t
		}
		best = times{min(best.plain, t.plain), min(best.one, t.one), min(best.busiest, t.busiest)}
	}
	return best, nil
}

// dataOf returns the directory with the data of an application, which it generates the first time.
func (o options) dataOf(ctx context.Context, a application) (string, error) {
	dir := filepath.Join(o.data, fmt.Sprintf("%s_%d", a.name, o.rows))
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	partial := dir + ".partial"
	if err := os.MkdirAll(partial, 0o777); err != nil {
		return "", err
	}
	if err := a.generate(ctx, partial, o.rows); err != nil {
		return "", err
	}
	return dir, os.Rename(partial, dir)
}
