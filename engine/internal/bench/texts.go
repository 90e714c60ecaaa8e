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
	"strings"
	"time"
)

const textsName = "texts/once"

// polarsScript runs a query on the CSV of a table t, with the streaming engine.
const polarsScript = `import sys, polars
print(polars.SQLContext(t=polars.scan_csv(sys.argv[1])).execute(sys.argv[2]).collect(engine="streaming"))`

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

// texts measures programs that answer one query on a text file, from their start to their end.
func (o options) texts(ctx context.Context, out io.Writer) error {
	var all []query
	for _, shape := range []string{"narrow", "mixed", "wide"} {
		for _, q := range queriesIn("texts", 0) {
			q.Name = shape + "_" + q.Name
			all = append(all, q)
		}
	}
	if all = o.chosen(textsName, all); len(all) == 0 || !exists(o.eau2sh) {
		return nil
	}
	files, err := generated("texts", o.rows, "t=.").tables(ctx, o)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n## The first query on a text file (%s)\n\n", textsName)
	t := newTable(out, len("narrow_count"), "ms", "eau2, SoR", "eau2, CSV", "at the prompt", "DuckDB", "Polars", "times faster, SoR", "CSV")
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
	shell := func(statements ...string) func() error {
		args := []string{"--no-init"}
		for _, text := range statements {
			args = append(args, "-e", text)
		}
		return func() error { return exec.CommandContext(ctx, o.eau2sh, args...).Run() }
	}
	err = makeOnce(path+".sor", func(to string) error {
		return shell("COPY (FROM '" + path + ".csv') TO '" + to + "' (FORMAT sor)")()
	})
	if err == nil {
		err = o.checkText(ctx, on(".sor"), on(".csv"))
	}
	type program struct {
		best *time.Duration
		run  func() error
	}
	programs := []program{
		{&best.sor, shell(on(".sor"))}, {&best.csv, shell(on(".csv"))},
		{&best.prompt, shell(on(".sor"), "SELECT 1")}, // only the last statement knows that none follows
		{&best.duck, func() error { return o.inDuck(ctx, on(".csv")) }},
	}
	if python != "" {
		programs = append(programs, program{&best.polars, func() error {
			return exec.CommandContext(ctx, python, "-c", polarsScript, path+".csv", sql).Run()
		}})
	}
	for i := 0; i < o.runs*len(programs) && err == nil; i++ {
		p, start := programs[i%len(programs)], time.Now()
		err = p.run()
		*p.best = min(cmp.Or(*p.best, time.Hour), time.Since(start))
	}
	return best, err
}

// checkText compares eau2's answers on both files with that of DuckDB on the CSV.
func (o options) checkText(ctx context.Context, onSoR, onCSV string) error {
	answerOf := func(s side, sql string) (*answer, error) {
		w := &worker{setup: setup{Side: s, Once: true, Temp: filepath.Join(o.data, "temp")}, here: o.oneProcess}
		got, err := w.run(ctx, job{SQL: []string{sql}, Answer: true})
		return got.Answer, errors.Join(err, w.Close())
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
