package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// dayStatements returns the changes of a simulated day: one of a single row for every 500 rows of
// the table, and a larger one after every 64 of these. Skewed ones prefer the newest rows.
func (o options) dayStatements(skewed bool) (all []string) {
	r, next, batch := rand.New(rand.NewPCG(1, 2)), o.rows, max(o.rows/2000, 1)
	some := func() int {
		if skewed { // half of them among the last 3 %
			return next - 1 - int(math.Pow(r.Float64(), 5)*float64(next))
		}
		return r.IntN(next)
	}
	for i := range o.rows / 500 {
		switch r.IntN(4) {
		case 0:
			all, next = append(all, insertRow(next)), next+1
		case 1:
			all = append(all, fmt.Sprint("DELETE FROM t WHERE id = ", some()))
		default:
			all = append(all, fmt.Sprint("UPDATE t SET amount = amount + 1 WHERE id = ", some()))
		}
		if i%64 != 0 {
			continue
		}
		switch id := some(); i / 64 % 5 {
		case 0:
			all, next = append(all, o.insertRange(next, next+batch, 1, 0)), next+batch
		case 1:
			all = append(all, fmt.Sprintf("UPDATE t SET price = price + 1 WHERE id BETWEEN %d AND %d", id-batch, id))
		case 2:
			all = append(all, fmt.Sprintf("DELETE FROM t WHERE id BETWEEN %d AND %d", id-batch, id))
		case 3:
			all = append(all, fmt.Sprintf("UPDATE t SET kind = 'kind 0' WHERE name = 'name %d'", id%100000))
		default:
			all = append(all, fmt.Sprintf("DELETE FROM t WHERE name = 'name %d'", id%100000))
		}
	}
	return all
}

// dayTitles name the figures that figuresOf returns.
var dayTitles = []string{"GROUP BY few values, ms", "GROUP BY many values, ms", "sums over a month, ms", "100 point queries, ms", "memory, MB", "on disk, MB"}

// figuresOf measures queries of the table of a worker, and its size.
func (o options) figuresOf(ctx context.Context, w *worker) (figures []float64, _ error) {
	var points []string
	for i := range 100 {
		points = append(points, fmt.Sprint("SELECT * FROM t WHERE id = ", (i+1)*7_654_321%o.rows))
	}
	for _, queries := range [][]string{
		{changedGroups},
		{"SELECT name, SUM(amount) FROM t GROUP BY name ORDER BY 2 DESC LIMIT 10"},
		{"SELECT day, SUM(price) FROM t WHERE day BETWEEN DATE '2025-06-01' AND DATE '2025-06-30' GROUP BY day"},
		points,
	} {
		best, err := o.bestOf(true, func() (sample, error) { return w.run(ctx, job{SQL: queries}) })
		if err != nil {
			return nil, err
		}
		figures = append(figures, best.CPU.Seconds()*1e3)
	}
	idle, err := w.run(ctx, job{Collect: true})
	size, errSize := readThrough(filepath.Dir(w.Path))
	return append(figures, float64(idle.Peak)/1e6, float64(size)/1e6), errors.Join(err, errSize)
}

// dayResult is what a day leaves on one side.
type dayResult struct {
	sample
	after, fresh []float64 // see dayTitles
}

// runDay runs the statements, and measures the table then, and the same rows freshly written.
func (o options) runDay(ctx context.Context, side side, statements []string) (d dayResult, err error) {
	file, folder := filepath.Join(o.data, "rows.parquet"), filepath.Join(o.data, "rewritten")
	w := o.inFolder(side, folder)
	defer func() { err = errors.Join(err, w.Close(), os.RemoveAll(folder), os.RemoveAll(file)) }()
	err = o.onFreshTable(ctx, side, tableKey{}, func(w *worker) (err error) {
		if d.sample, err = w.run(ctx, o.completely(side, statements)); err != nil {
			return err
		}
		if d.Answer, err = answerOn(ctx, w, changedSums); err != nil {
			return err
		}
		if d.after, err = o.figuresOf(ctx, w); err != nil {
			return err
		}
		_, err = w.run(ctx, job{SQL: []string{"COPY (SELECT * FROM t ORDER BY id) TO '" + file + "'"}})
		return err
	})
	if err == nil {
		err = o.makeTable(ctx, side, folder, tableKey{}, "INSERT INTO t SELECT * FROM '"+file+"'")
	}
	if err == nil {
		_, err = answerOn(ctx, w, changedSums)
	}
	if err == nil {
		d.fresh, err = o.figuresOf(ctx, w)
	}
	return d, err
}

// day writes the table of a simulated day, whose name is uniform or skewed.
func (o options) day(ctx context.Context, out io.Writer, sides []side, name string) error {
	statements, head := o.dayStatements(name == "skewed"), []string{""}
	var results []dayResult
	fmt.Fprintf(out, "\nA day of %d changes, %s. The ratio is the figure of the same rows freshly written, divided by that after the day.\n",
		len(statements), name)
	for _, side := range sides {
		d, err := o.runDay(ctx, side, statements)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "The day takes %s %.1f s of processor time, and at most %d MB.\n", side.Name, d.CPU.Seconds(), d.Peak/1e6)
		results, head = append(results, d), append(head, side.Name, "fresh", "ratio")
	}
	fmt.Fprintln(out)
	t := newTable(out, 31, head...)
	for i, title := range dayTitles {
		row := []string{title}
		for _, d := range results {
			row = append(row, fmt.Sprintf("%.1f", d.after[i]), fmt.Sprintf("%.1f", d.fresh[i]), ratioText(d.fresh[i], d.after[i]))
		}
		t.row(row...)
	}
	return results[0].Answer.differs(results[len(results)-1].Answer, 0)
}
