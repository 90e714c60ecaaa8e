package load

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/sor"
)

// copyColumns reads a file whose format has a Reader into w, and commits the table.
func (l *Loader) copyColumns(ctx context.Context, w *cluster.Writer, in *sor.Input, from Input, o Options) (*sor.Report, *cluster.Table, error) {
	fail := func(err error) (*sor.Report, *cluster.Table, error) {
		return nil, nil, fmt.Errorf("load %s: %w", from.Name, err)
	}
	if o.From != 0 || o.Len != 0 {
		return fail(errors.New("only text can be loaded in part, with from and len"))
	}
	from.Partitions = from.Partitions.As(o.Columns)
	r, size, err := from.reader(ctx, in, o.FileColumn, l.Dir)
	if err != nil {
		return fail(err)
	}
	cols, err := chosen(r.Fields(), o.Columns)
	if err != nil {
		return fail(err)
	}
	c := columnCopy{r: r, cols: cols, w: w, dicts: make([]*column.DictBuilder, len(cols))}
	report := &sor.Report{Bytes: size, Mismatches: make([]int64, len(cols)), Kinds: map[int]column.TextKind{}}
	c.kinds = report.Kinds
	declared := r.Kinds()
	for i, col := range cols {
		f := r.Fields()[col]
		report.Fields = append(report.Fields, f)
		if k := declared.At(col); !k.FitsByte() || k.Order != 0 {
			report.SetType(i, k.Type())
		}
		if f.Type == column.String {
			c.dicts[i], c.kinds[i] = column.NewDictBuilder(0), collate.OfByte(declared.At(col).Byte()).Of
			for _, given := range slices.Concat(o.Columns, o.Types) {
				if given.Typed && strings.EqualFold(given.Name, f.Name) {
					c.kinds[i] = o.Kinds[given.Name]
					delete(report.Types, i)
				}
			}
		}
	}
	for i := range cols {
		c.shapes.Set(i, report.Declaration(i).Kind)
	}
	for chunk := range r.Chunks() {
		report.Rows += int64(r.ChunkRows(chunk))
	}
	progress, start := exec.ProgressOf(ctx), time.Now()
	c.progress = func(rows int64) {
		done := float64(rows) / float64(report.Rows)
		progress(exec.Progress{Statement: "LOAD", Bytes: int64(done * float64(report.Bytes)), Total: report.Bytes, Rows: rows, Elapsed: time.Since(start)})
	}
	g, gctx := task.WithContext(ctx)
	for range min(max(r.Chunks(), 1), threads(l.Threads)) {
		g.Go(func() error { return c.run(gctx) })
	}
	if err := g.Wait(); err != nil {
		return fail(err)
	}
	dicts := make([]*column.Dict, len(cols))
	for i, d := range c.dicts {
		if d != nil {
			dicts[i] = d.Dict()
		}
	}
	t, err := commit(ctx, w, report, dicts, o.Dates)
	return report, t, err
}

func threads(n int) int {
	if n > 0 {
		return n
	}
	return runtime.GOMAXPROCS(0)
}

// chosen returns the numbers of the columns that a LOAD names, or of all if it names none.
func chosen(fields []column.Field, named []sor.Column) (cols []int, err error) {
	if len(named) == 0 {
		for i := range fields {
			cols = append(cols, i)
		}
		return cols, nil
	}
	for _, n := range named {
		i := slices.IndexFunc(fields, func(f column.Field) bool { return strings.EqualFold(f.Name, n.Name) })
		switch {
		case i < 0:
			var names []string
			for _, f := range fields {
				names = append(names, f.Name)
			}
			return nil, fmt.Errorf("it has no column %s, but %s", n.Name, strings.Join(names, ", "))
		case n.Typed && n.Type != fields[i].Type:
			return nil, fmt.Errorf("column %s is %s: CREATE TABLE … AS SELECT CAST(%s AS …) FROM 'file' makes it %s", n.Name, fields[i].Type, n.Name, n.Type)
		}
		cols = append(cols, i)
	}
	return cols, nil
}

// columnCopy copies the chunks of a file into a table.
type columnCopy struct {
	r        format.Reader
	cols     []int
	kinds    map[int]column.TextKind
	shapes   collate.Kinds
	dicts    []*column.DictBuilder // nil for columns without strings
	w        *cluster.Writer
	progress func(rows int64)
	next     atomic.Int64
	rows     atomic.Int64
}

// run copies chunks until there are none left.
func (c *columnCopy) run(ctx context.Context) error {
	builders := make([]*column.Builder, len(c.cols))
	shared := map[column.Type]*column.Builder{} // the columns are read one after the other
	for i, col := range c.cols {
		t := c.r.Fields()[col].Type
		if t == column.String || shared[t] == nil {
			shared[t] = column.NewBuilder(t, c.dicts[i]).FindTimes(c.kinds[i])
		}
		builders[i] = shared[t]
	}
	for chunk := int(c.next.Add(1) - 1); chunk < c.r.Chunks(); chunk = int(c.next.Add(1) - 1) {
		arrays := make([]*column.Array, len(builders))
		for i, b := range builders {
			var err error
			if arrays[i], err = readColumn(ctx, c.r, chunk, c.cols[i], b); err != nil {
				return err
			}
		}
		if err := c.w.WriteNested(ctx, chunk, arrays, c.shapes, c.dicts); err != nil {
			return err
		}
		c.progress(c.rows.Add(int64(c.r.ChunkRows(chunk))))
	}
	return nil
}
