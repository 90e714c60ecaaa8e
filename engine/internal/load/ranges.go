package load

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/sor"
)

// rangeLoad is a load of one file by several nodes. The node that got the statement is the
// coordinator: it infers the schema, cuts the file into a range for each node, reads the first
// range itself, and asks the workers to read theirs (see serveRange). The table is the same as
// after a load by one node, because of these rules:
//
//   - Dictionaries. Each range is one of the parts. The dictionaries of the first become those of
//     the table, so its chunks are written at once.
//   - The report. Each node counts lines from the beginning of its range, and sor.Input.Join adds
//     them up. A bad row ends the load only when all earlier ranges are known to have none.
//   - The schema. It comes from the first rows, unless the load says otherwise. If a node finds a
//     value that does not fit, the load retries with a schema from all rows.
type rangeLoad struct {
	*parts
	in      *sor.Input
	o       sor.Options // the options for the whole file, with the schema
	request rangeRequest
	ranges  []*fileRange

	progressMu sync.Mutex // held during a call of progress, so that the numbers never decrease
	progress   func()

	mu     sync.Mutex
	failed *sor.RowError // the first bad row that is known
	at     int           // index of its range
}

// fileRange is the range of a file that one node reads.
type fileRange struct {
	sor.Slice
	index       int
	node        cluster.Member
	bytes, rows atomic.Int64
	cancel      context.CancelCauseFunc
	report      *sor.Report // guarded by the load's mu
}

// minRangeBytes is the number of bytes for which it pays to ask another node.
const minRangeBytes = 1 << 20

// readDistributed reads a file on all members of w.
func (l *Loader) readDistributed(ctx context.Context, w *cluster.Writer, from Input, o Options) (*sor.Report, *cluster.Table, []string, error) {
	in, err := from.Open()
	if err != nil {
		return nil, nil, nil, err
	}
	defer in.Close()
	print, sliced, err := in.Fingerprint(ctx)
	if err != nil {
		return nil, nil, nil, err
	}
	if !sliced || from.Name == "-" {
		report, t, err := l.readOpen(ctx, w, in, from, o)
		return report, t, []string{from.Name + " was read by one node: only a file that is not compressed can be read by all"}, err
	}
	so := l.readOptions(ctx, o)
	least := int64(minRangeBytes)
	if l.RangeBytes > 0 {
		least = l.RangeBytes
	}
	cuts := sor.Cut(print.Size, so, len(w.Members()), least)
	if len(cuts) == 1 {
		report, t, err := l.readSingleNode(ctx, w, in, from, o)
		return report, t, nil, err
	}
	report, t, err := l.readRanges(ctx, w, in, from, print, so, cuts)
	if errors.Is(err, sor.ErrWider) {
		if err = w.Restart(ctx); err == nil {
			so.Sample = -1
			report, t, err = l.readRanges(ctx, w, in, from, print, so, sor.Cut(print.Size, so, len(w.Members()), least))
		}
	}
	if errors.Is(err, errUnsplittable) {
		report, t, err = l.readSingleNode(ctx, w, in, from, o)
		return report, t, []string{from.Name + " was read by one node, because some of its values have line breaks"}, err
	}
	return report, t, nil, err
}

// errUnsplittable says that a file cannot be split into ranges.
var errUnsplittable = errors.New("some rows have several lines")

// readRanges reads each slice of a file on another member of w, and commits w.
func (l *Loader) readRanges(ctx context.Context, w *cluster.Writer, in *sor.Input, from Input, print sor.Fingerprint, o sor.Options, cuts []sor.Slice) (*sor.Report, *cluster.Table, error) {
	load := &rangeLoad{in: in, o: o}
	if err := load.prepare(ctx, l, w, from, print, cuts); err != nil {
		return nil, nil, fmt.Errorf("load %s: %w", from.Name, err)
	}
	defer load.close()
	if load.o.Schema.Layout.OpenRows {
		return nil, nil, errUnsplittable
	}
	report, dicts, err := load.run(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("load %s: %w", from.Name, err)
	}
	t, err := commit(ctx, w, report, dicts, Options{Options: o})
	return report, t, err
}

// prepare infers the schema and gives each node its range.
func (l *rangeLoad) prepare(ctx context.Context, loader *Loader, w *cluster.Writer, from Input, print sor.Fingerprint, cuts []sor.Slice) error {
	progress, start := exec.ProgressOf(ctx), time.Now()
	o := l.o
	o.Progress = func(p sor.Progress) {
		progress(exec.Progress{Statement: "LOAD", Bytes: p.Bytes, Total: p.Total, Elapsed: time.Since(start)})
	}
	var err error
	if l.o.Schema, err = l.in.Schema(ctx, o); err != nil {
		return err
	}
	var path string
	if from.Path != nil {
		path = from.Path.Reveal()
	} else if path, err = filepath.Abs(from.Name); err != nil {
		return err
	}
	dicts := make([]*column.DictBuilder, len(l.o.Schema.Fields))
	for i, f := range l.o.Schema.Fields {
		if f.Type == column.String {
			dicts[i] = column.NewDictBuilder(0)
		}
	}
	if l.parts, err = loader.newParts(ctx, w, len(cuts), dicts); err != nil {
		return err
	}
	self := loader.Runner.Node.Self()
	l.request = rangeRequest{
		partRequest: l.parts.request, Name: self.String(), Path: []byte(path), Print: print,
		Schema: l.o.Schema, OnError: l.o.OnError, OnMismatch: l.o.OnMismatch, Progress: exec.WantsProgress(ctx),
		Casts: l.o.SQL.Casts, Types: l.o.Types, Dates: l.o.Dates,
	}
	nodes := append([]cluster.Member{self}, slices.DeleteFunc(l.w.Members(), func(m cluster.Member) bool { return m.ID == self.ID })...)
	for i, c := range cuts {
		if end := l.o.Schema.End; c.Len == 0 && c.From < end-1 { // the last range ends with the table
			c.Len = end - 1 - c.From
		}
		l.ranges = append(l.ranges, &fileRange{Slice: c, index: i, node: nodes[i]})
	}
	var surveyed int64 // bytes read to infer the schema
	if s := l.o.Schema; s.All && !s.First && slices.Contains(s.Typed, false) {
		surveyed = print.Size
	}
	last := cuts[len(cuts)-1]
	total := min(last.From+last.Len, print.Size) - cuts[0].From
	if last.Len == 0 {
		total = print.Size - cuts[0].From
	}
	l.progress = func() {
		p := exec.Progress{Statement: "LOAD", Bytes: surveyed, Total: surveyed + total, Elapsed: time.Since(start)}
		for _, r := range l.ranges {
			p.Bytes += r.bytes.Load()
			p.Rows += r.rows.Load()
		}
		progress(p)
	}
	return nil
}

// errNotNeeded ends the reading of a range that is not needed, because of a bad row in another
// range.
var errNotNeeded = errors.New("the load has failed at another node")

// run reads all ranges. It returns the report and the dictionaries of the table.
func (l *rangeLoad) run(ctx context.Context) (*sor.Report, []*column.Dict, error) {
	g, gctx := task.WithContext(ctx)
	contexts := make([]context.Context, len(l.ranges))
	for i, r := range l.ranges {
		contexts[i], r.cancel = context.WithCancelCause(gctx)
	}
	for i, r := range l.ranges {
		g.Go(func() error {
			defer r.cancel(nil)
			read := l.readRemote
			if i == 0 {
				read = l.readLocal
			}
			err := read(contexts[i], r)
			if context.Cause(contexts[i]) == errNotNeeded {
				return nil
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return nil, nil, err
	}
	var reports []*sor.Report
	for _, r := range l.ranges {
		if l.failed != nil && r.index == l.at {
			break
		}
		reports = append(reports, r.report)
	}
	report, err := l.in.Join(ctx, l.o, reports, l.failed)
	return report, dictionaries(l.dicts), err
}

// done stores the result of a range.
func (l *rangeLoad) done(r *fileRange, report *sor.Report) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r.report = report
	l.settle()
}

// fail stores the row that ends the load, unless one in an earlier range is known.
func (l *rangeLoad) fail(r *fileRange, row *sor.RowError) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed != nil && l.at < r.index {
		return
	}
	l.failed, l.at = row, r.index
	for _, behind := range l.ranges[r.index+1:] {
		behind.cancel(errNotNeeded)
	}
	l.settle()
}

// settle ends the load if a bad row is known and all ranges before it have been read. The caller
// must hold l.mu.
func (l *rangeLoad) settle() {
	if l.failed == nil {
		return
	}
	for _, r := range l.ranges[:l.at] {
		if r.report == nil {
			return
		}
	}
	for _, r := range l.ranges {
		r.cancel(errNotNeeded)
	}
}
