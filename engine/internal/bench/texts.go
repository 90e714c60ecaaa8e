package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const textsName = "texts/once"

// polarsScript runs a query on the CSV of a table t, with the streaming engine. It prints the
// seconds that this took, without the start of Python and the import.
const polarsScript = `import sys, time, polars
start = time.perf_counter()
polars.SQLContext(t=polars.scan_csv(sys.argv[1])).execute(sys.argv[2]).collect(engine="streaming")
print(time.perf_counter() - start)`

// python returns an interpreter that has Polars, or "".
func python(ctx context.Context) string {
	program := cmp.Or(os.Getenv("EAU2_PYTHON"), "python3")
	if exec.CommandContext(ctx, program, "-c", "import polars").Run() != nil {
		return ""
	}
	return program
}

// textTimes are the best times of one query on one shape of file. That of a missing peer is 0.
type textTimes struct{ sor, csv, prompt, duck, polars time.Duration }

func (t textTimes) peer() time.Duration { return min(t.duck, cmp.Or(t.polars, t.duck)) }

// textQueries returns the queries on all shapes of files. Each name begins with the shape.
func textQueries() (all []query) {
	for _, shape := range []string{"narrow", "mixed", "wide", "strings"} {
		queries := queriesIn("texts", 0)
		if shape == "strings" {
			queries = slices.DeleteFunc(queries, func(q query) bool { return q.Name == "group" })
			queries = append(queries, queriesIn("texts_strings", 0)...)
		}
		for _, q := range queries {
			q.Name = shape + "_" + q.Name
			all = append(all, q)
		}
	}
	return all
}

// texts measures programs that answer one query on a text file.
func (o options) texts(ctx context.Context, out io.Writer) error {
	all := o.chosen(textsName, textQueries())
	if len(all) == 0 || !exists(o.eau2sh) {
		return nil
	}
	files, err := generated("texts", o.rows, "t=.").tables(ctx, o)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n## The first query on a text file (%s)\n\n", textsName)
	t := newTable(out, len("strings_people"), "ms", "eau2, SoR", "eau2, CSV", "at the prompt",
		"DuckDB", "Polars", "times faster, SoR", "CSV")
	polars, logSoR, logCSV := python(ctx), 0.0, 0.0
	for _, q := range all {
		shape, _, _ := strings.Cut(q.Name, "_")
		took, err := o.timeText(ctx, q.SQL, filepath.Join(files[0].File, shape), polars)
		if err != nil {
			return fmt.Errorf("%s/%s: %w", textsName, q.Name, err)
		}
		sor, csv := float64(took.peer())/float64(took.sor), float64(took.peer())/float64(took.csv)
		logSoR, logCSV = logSoR+math.Log(sor), logCSV+math.Log(csv)
		t.row(q.Name, milliseconds(took.sor), milliseconds(took.csv), milliseconds(took.prompt), milliseconds(took.duck),
			milliseconds(took.polars), fmt.Sprintf("%.2f", sor), fmt.Sprintf("%.2f", csv))
	}
	n := float64(len(all))
	fmt.Fprintf(out, "\nAgainst the faster peer of each query, the geometric mean is %.2f for SoR and %.2f for CSV.\n",
		math.Exp(logSoR/n), math.Exp(logCSV/n))
	return nil
}

// timeText runs a query on the files at a path without its extension. The programs take turns.
func (o options) timeText(ctx context.Context, sql, path, python string) (best textTimes, err error) {
	on := func(extension string) string { return strings.Replace(sql, "FROM t", "FROM '"+path+extension+"'", 1) }
	shell := func(statements ...string) func() (time.Duration, error) {
		args := []string{"--no-init"}
		for _, text := range statements {
			args = append(args, "-e", text)
		}
		return func() (time.Duration, error) {
			start := time.Now()
			err := exec.CommandContext(ctx, o.eau2sh, args...).Run()
			return time.Since(start), err
		}
	}
	err = makeOnce(path+".sor", func(to string) error {
		_, err := shell("COPY (FROM '" + path + ".csv') TO '" + to + "' (FORMAT sor)")()
		return err
	})
	if err == nil {
		err = o.checkText(ctx, on(".sor"), on(".csv"))
	}
	type program struct {
		best *time.Duration
		run  func() (time.Duration, error)
	}
	programs := []program{
		{&best.sor, shell(on(".sor"))}, {&best.csv, shell(on(".csv"))},
		{&best.prompt, shell(on(".sor"), "SELECT 1")}, // only the last statement knows that none follows
		{&best.duck, func() (time.Duration, error) {
			s, err := o.runOnce(ctx, duckMemory, job{SQL: []string{on(".csv")}})
			return s.Took, err
		}},
	}
	if python != "" {
		programs = append(programs, program{&best.polars, func() (time.Duration, error) {
			return timePolars(ctx, python, path+".csv", sql)
		}})
	}
	for i := 0; i < o.runs*len(programs) && err == nil; i++ {
		var took time.Duration
		p := programs[i%len(programs)]
		took, err = p.run()
		*p.best = min(cmp.Or(*p.best, time.Hour), took)
	}
	return best, err
}

// timePolars returns the time that polarsScript prints.
func timePolars(ctx context.Context, python, csv, sql string) (time.Duration, error) {
	seconds, err := exec.CommandContext(ctx, python, "-c", polarsScript, csv, sql).Output()
	if err != nil {
		return 0, fmt.Errorf("run Polars: %w", err)
	}
	return time.ParseDuration(strings.TrimSpace(string(seconds)) + "s")
}

// runOnce runs a job in a new engine.
func (o options) runOnce(ctx context.Context, s side, j job) (sample, error) {
	w := &worker{setup: setup{Side: s, Once: true, Temp: filepath.Join(o.data, "temp")}, here: o.oneProcess}
	got, err := w.run(ctx, j)
	return got, errors.Join(err, w.Close())
}

// checkText compares eau2's answers on both files with that of DuckDB on the CSV.
func (o options) checkText(ctx context.Context, onSoR, onCSV string) error {
	answerOf := func(s side, sql string) (*answer, error) {
		got, err := o.runOnce(ctx, s, job{SQL: []string{sql}, Answer: true})
		return got.Answer, err
	}
	want, err := answerOf(duckMemory, onCSV)
	for _, sql := range []string{onSoR, onCSV} {
		var got *answer
		if err == nil {
			got, err = answerOf(eau2Memory, sql)
		}
		if err == nil {
			err = got.differs(want, 0)
		}
	}
	return err
}
