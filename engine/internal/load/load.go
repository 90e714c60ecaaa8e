package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Loader makes tables. It stores them through the node of its Runner.
type Loader struct {
	Runner  *distribute.Runner
	Dir     string        // directory of the engine, also for temporary files; "" if it has none
	Folders input.Folders // the folders whose files are read for other nodes
	Locator input.Locator
	// BindCast converts the values of files to declared types. Without it only the parsers do.
	BindCast conform.BindCast
	// Screen reports whether rows are sure to pass the types and CHECKs of their table. Only then do
	// they join a group commit. It may be nil.
	Screen func(context.Context, *NewRows) bool

	// Tests set these to small values. 0 means the constant of the same name, or column.ChunkRows.
	ChunkRows  int   // rows at which a chunk of a new table is full
	ChunkText  int   // bytes of plain strings in a column at which a chunk is full
	RangeBytes int64 // smallest part of a file to ask another node for
	LineBytes  int64 // text at which a chunk of lines is full

	queues      queues
	coordinated sync.Map // the *parts of the tables that several nodes write for this one, by id
	deals       sync.Map // the *rangeDeal of those that come from a text
}

// Serve answers the loaders of other nodes.
func (l *Loader) Serve() {
	for kind, f := range l.handlers() {
		l.Runner.Handle(kind, f)
	}
}

func (l *Loader) handlers() map[string]distribute.Handler {
	return map[string]distribute.Handler{
		kindRange: l.Runner.AsJob(l.serveRange), kindText: l.serveText, kindRows: l.serveRows,
		kindCodes: l.serveCodes, kindUpdate: l.serveUpdate,
	}
}

// Options says how to read a file. The Loader sets what the sor.Options say about its own
// resources.
type Options struct {
	sor.Options
	FromAll bool // all nodes have the file, so its bytes need not be sent
	// KeepsDomains gives a new table the limits of the given types, such as TINYINT or VARCHAR(5).
	KeepsDomains bool

	Enum func(name string) sqltype.Type // returns an enum of the table with its labels
	// Checked returns the context for the commit of rows that are sure to fit the types of some
	// columns of a strict table. It may be nil.
	Checked func(ctx context.Context, cols []int) context.Context

	appends    bool               // the mode of the Target is Append
	subset     *Subset            // that of the Target
	conformer  *conform.Conformer // nil except in Load
	partitions *format.Partitions // those of the Input, for commit
}

// Load makes a table from an input, or appends its rows to a table. It returns a report of what was
// read, and warnings for the user.
func (l *Loader) Load(
	ctx context.Context, to Target, in input.Files, o Options,
) (report *sor.Report, warnings []string, err error) {
	if to.Name == "" {
		return nil, nil, fmt.Errorf("load %s: a table needs a name", in.Name)
	}
	w, err := l.begin(ctx, to, &o)
	if err != nil {
		return nil, nil, err
	}
	defer w.Abort()
	ctx = task.WithTeam(ctx, task.NewTeam(ctx, l.Runner.ThreadsFor(ctx)))
	keepDigits(w, &o)
	o.awaitNames()
	in = in.With(&o.Options)
	var t *cluster.Table
	o.conformer = conform.NewForFile(w, &o.Options, o.subset.lacks)
	if o.subset != nil {
		o.subset.begin(w)
		o.SQL.Hooks.Numbered = o.subset.fill
	}
	switch {
	case len(l.Runner.Node.Members()) < 2, o.subset != nil, o.FileColumn != "", o.SQL.Hooks.FileRows != nil,
		in.Partitions != nil, in.Table != nil, in.HasColumns():
		report, t, err = l.Read(ctx, w, in, o)
	default:
		report, t, warnings, err = l.readDistributed(ctx, w, in, o)
	}
	if err != nil {
		return nil, nil, withPlaceOfNull(err, report, in.Name, to.Name)
	}
	defer t.Release()
	warnings = append(warnings, invalidTimes(w, t.Fields(), t.Chunks(), func(chunk, col int) (none column.Stats) {
		if !o.appends || o.conformer.IsAdmitted(col) { // a converter has warned, with the line
			return none
		}
		return t.ChunkStats(chunk, col)
	})...)
	warnings = append(warnings, widenedColumns(w, t.Chunks(), t.ChunkStats)...)
	for _, text := range o.conformer.Warnings() {
		warnings = append(warnings, in.Name+": column "+text)
	}
	if o.subset == nil {
		report = seenReport(report, t, w.Kinds())
	}
	return report, slices.Concat(in.Warnings, warnings), nil
}

// begin starts the table, or a new segment of one. The rows of a segment get the columns of the
// table.
func (l *Loader) begin(ctx context.Context, to Target, o *Options) (*cluster.Writer, error) {
	o.appends, o.subset = to.Mode == Append, to.Subset
	o.SQL.Casts.Types = maps.Collect(maps.All(o.SQL.Casts.Types)) // the statement may run again
	if !o.appends {
		o.declareGiven()
		o.InOrder = true // the names of columns may be new, but not those of others in the file
		return l.newPiece(ctx, to)
	}
	w, err := l.newPiece(ctx, to)
	for i := 0; err == nil && o.CSV.Decimal != "" && i < len(w.Kinds()); i++ {
		if k := w.Kinds()[i]; k.Of == column.Amount && k.Point != 0 && k.Point != o.CSV.Decimal[0] {
			return nil, errors.Join(fmt.Errorf("the amounts in column %s of %s have decimal = '%c', and new rows cannot "+
				"change that", w.Fields()[i].Name, to.Name, k.Point), w.Abort())
		}
	}
	if err == nil {
		o.takeColumns(w)
	}
	return w, err
}

// Read reads an input into w and commits the table.
func (l *Loader) Read(ctx context.Context, w *cluster.Writer, from input.Files, o Options) (*sor.Report, *cluster.Table, error) {
	in, err := from.Open()
	if err != nil {
		return nil, nil, err
	}
	defer in.Close()
	return l.readOpen(ctx, w, in, from, o)
}

// readOpen is Read for an input that is open.
func (l *Loader) readOpen(ctx context.Context, w *cluster.Writer, in *sor.Input, from input.Files, o Options) (*sor.Report, *cluster.Table, error) {
	columns, err := l.unpack(ctx, in, &from, o)
	if err != nil {
		return nil, nil, fileset.Wrap("load", from.Name, err)
	}
	if columns {
		return l.copyColumns(ctx, w, in, from, o)
	}
	return l.readText(ctx, w, in, from, o)
}

// readText reads an open text into w, and commits the table.
func (l *Loader) readText(ctx context.Context, w *cluster.Writer, in *sor.Input, from input.Files, o Options) (*sor.Report, *cluster.Table, error) {
	so := l.TextOptions(ctx, from, o)
	so.LendsNested = true
	so.Restart = func() error {
		o.conformer.Restart()
		if o.subset != nil && o.subset.Restart != nil {
			o.subset.Restart()
		}
		return w.Restart(ctx)
	}
	report, dicts, err := in.Read(ctx, so, func(c sor.Chunk) error {
		return writeChunk(ctx, w, o.conformer, o.subset, c, nil)
	})
	if err != nil {
		return nil, nil, fileset.Wrap("load", from.Name, err)
	}
	o.partitions = from.Partitions
	if o.Checked != nil && o.SQL.Casts.Into == readoptions.StrictTable {
		ctx = o.Checked(ctx, checkedColumns(w, o.conformer))
	}
	t, err := commit(ctx, w, report, dicts, o)
	if sqlstate.Of(err) == sqlstate.InvalidDatetimeFormat { // only now is it sure that no row has the order
		if c := firstChange(report, readoptions.UnclearOrder); c != nil {
			err = fmt.Errorf("%s: line %d: %w", cmp.Or(c.First.File, from.Name), c.First.Line, err)
		}
	}
	return report, t, err
}

// writeChunk converts a chunk of a file for its table, and writes it. For found, see
// Conformer.FileChunk.
func writeChunk(
	ctx context.Context, w *cluster.Writer, c *conform.Conformer, s *Subset, chunk sor.Chunk, found *readoptions.Findings,
) error {
	chunk = s.widen(chunk)
	arrays, err := c.FileChunk(chunk, found)
	if err != nil {
		return err
	}
	return w.WriteNested(ctx, chunk.Seq, arrays, chunk.Shapes, chunk.Dicts)
}

// checkedColumns returns the columns of a strict table whose types need no check at the commit.
// Dates and shapes may still have changed after their Rule, and numbers are checked by statistics.
func checkedColumns(w *cluster.Writer, c *conform.Conformer) (cols []int) {
	for col, f := range w.Fields() {
		k := w.Kinds().At(col)
		mayHaveChanged := k.Of.IsTime() || k.IsNested() && !w.Declared(col).Given
		isText := f.Type == column.String && !k.Of.IsNumber()
		if c.IsAdmitted(col) && isText && !mayHaveChanged {
			cols = append(cols, col)
		}
	}
	return cols
}

func isBefore(a, b readoptions.Place) bool {
	return a.File < b.File || a.File == b.File && a.Line < b.Line
}

// firstChange returns the earliest change with one of some effects, or nil.
func firstChange(r *sor.Report, effects ...string) (first *readoptions.Change) {
	for i := range r.SQL.Changes {
		c := &r.SQL.Changes[i]
		if slices.Contains(effects, c.Effect) && (first == nil || isBefore(c.First, first.First)) {
			first = c
		}
	}
	return first
}

// TextOptions returns the options with which a text file is read on this node alone.
func (l *Loader) TextOptions(ctx context.Context, from input.Files, o Options) sor.Options {
	progress, start := exec.ProgressOf(ctx), time.Now()
	if p := from.Partitions; p != nil {
		if o.Columns, p = p.As(o.Columns).Among(o.Columns); p != nil {
			o.FileFields, o.FileValues = p.Fields, p.Values
			given := o.Kinds
			o.Kinds = map[string]column.TextKind{}
			for _, f := range p.Fields {
				o.Kinds[f.Name] = p.Kind(f.Name)
			}
			maps.Copy(o.Kinds, given)
		}
	}
	so := l.readOptions(ctx, o)
	so.Progress = func(p sor.Progress) {
		progress(exec.Progress{Statement: "LOAD", Bytes: p.Bytes, Total: max(p.Total, from.Size), Rows: p.Rows, Elapsed: time.Since(start)})
	}
	return so
}

func (l *Loader) readOptions(ctx context.Context, o Options) sor.Options {
	o.Threads, o.ChunkRows, o.Temp = l.Runner.ThreadsFor(ctx), l.ChunkRows, l.Dir
	o.Memory = l.Runner.Memory.Capped(exec.MemoryOf(ctx, nil).Caps()).For(ctx)
	o.ForTable, o.SQL.Hooks.NewFit = true, l.fitsIn(o.SQL.Casts.Dialect)
	o.SQL.Hooks.NewInsertConverter = l.insertConverters(o.Options)
	return conform.WithConverters(l.BindCast, o.Options)
}
