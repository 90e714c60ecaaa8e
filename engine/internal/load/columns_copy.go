package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/budget"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// copyColumns reads a file whose format has a Reader into w, and commits the table.
func (l *Loader) copyColumns(ctx context.Context, w *cluster.Writer, in *sor.Input, from input.Files, o Options) (*sor.Report, *cluster.Table, error) {
	fail := func(err error) (*sor.Report, *cluster.Table, error) {
		return nil, nil, fileset.Wrap("load", from.Name, err)
	}
	if o.From != 0 || o.Len != 0 {
		return fail(input.ErrSliceOfColumns)
	}
	from.Partitions = from.Partitions.As(o.Columns)
	o.partitions = from.Partitions
	memory := exec.MemoryOf(ctx, l.Runner.Memory)
	from.Limits = buffers.NewLimits(memory.Limit())
	from.Limits.IsLoad = true
	r, size, err := from.With(&o.Options).Reader(ctx, in, l.Dir, l.Runner.Memory)
	if err != nil {
		return fail(err)
	}
	cols, doubts, err := o.chooseColumns(sqltype.FieldNames(r.Fields()))
	if err != nil {
		return fail(err)
	}
	if err := o.passFileRows(r, cols, w); err != nil {
		return fail(err)
	}
	if o.Columns != nil && from.Table == nil && o.SQL.UnionByName != readoptions.Yes {
		doubts = append(doubts, format.Gaps(r, cols)...)
	}
	c := columnCopy{conformer: o.conformer, r: r, cols: cols, w: w, dicts: make([]*column.DictBuilder, len(cols))}
	report := &sor.Report{Bytes: size, Mismatches: make([]int64, len(cols)), Kinds: map[int]column.TextKind{}}
	c.kinds, report.Sheets = report.Kinds, slices.Concat(doubts, format.Warnings(r))
	c.o, c.report, c.converters = &o, report, map[int]func() *conform.Converter{}
	declared := r.Kinds()
	isNewTable := o.conformer != nil && !o.appends
	var schema sqltype.Schema
	var fileKinds sqltype.Kinds
	c.admitted = make([]bool, len(cols))
	for i, col := range cols {
		f := r.Fields()[col]
		if o.appends {
			f.Name = o.Columns[i].Name
		}
		report.Fields = append(report.Fields, f)
		own := sqltype.NewType(f.Type, declared.At(col))
		if !own.FitsByte() || own.HasDetails() || own.Order != 0 {
			report.SetType(i, own)
		}
		if f.Type == column.String {
			c.dicts[i], c.kinds[i] = column.NewDictBuilder(0), sqltype.OfByte(own.Byte()).Of
		}
		to, isGiven := sqltype.Type{Storage: f.Type}, false
		for _, given := range slices.Concat(o.Columns, o.Types) {
			if !given.Typed || !strings.EqualFold(given.Name, f.Name) {
				continue
			}
			if to = givenType(given, o); to.Storage == column.String {
				c.kinds[i] = sqltype.OfByte(to.Byte()).Of
			}
			ofFile, storage := sqltype.NewType(f.Type, declared.At(col)), to.Storage
			create := func() *conform.Converter {
				return conform.NewColumnConverter(l.BindCast, &o.Options, given.Name, ofFile, storage)
			}
			if with := create(); with != nil {
				c.converters[i], own = create, with.ResultType()
				c.dicts[i], c.admitted[i] = nil, with.Admits()
				if storage == column.String {
					c.dicts[i] = column.NewDictBuilder(0)
				} else {
					delete(c.kinds, i)
				}
			} else if _, err := plan.Assign(plan.NewColumn(0, f.Name, own), to); err != nil && to.Storage != f.Type {
				if !slices.Contains(o.Columns, given) {
					to = sqltype.Type{Storage: f.Type}
					continue
				}
				return fail(fmt.Errorf("column %s is %s: CREATE TABLE … AS SELECT CAST(%s AS …) FROM 'file' makes it %s", given.Name, f.Type, given.Name,
					sqltype.Type{Storage: given.Type}.NameIn(sqltype.AllDialects)))
			}
			delete(report.Types, i)
			if !to.FitsByte() || to.HasDetails() {
				report.SetType(i, to)
			}
			report.Fields[i].Type, isGiven = to.Storage, true
		}
		if isNewTable && !isGiven && own.Stored().StoresDigits() { // later rows may need all digits
			to = own.Stored()
			report.SetType(i, to)
			report.Fields[i].Type, c.kinds[i] = to.Storage, to.Of
		}
		if to.FitsByte() && to.Storage == f.Type { // such a kind changes no value
			to.Kind = sqltype.Kind{}
		}
		schema.Add(f.Name, to)
		fileKinds.Set(i, own.Kind)
	}
	if c.conformer == nil {
		c.conformer = conform.NewForFile(w, &sor.Options{}, o.subset.lacks)
	}
	if o.subset != nil {
		schema = sqltype.Schema{Columns: w.Fields()}
	}
	sources := map[int]sqltype.Kind{}
	for i, k := range fileKinds {
		sources[o.subset.column(i)] = k
	}
	c.conformer.ExpectColumns(schema, sources)
	for i, col := range cols {
		c.shapes.Set(i, report.Declaration(i).Kind)
		k := fileKinds.At(i)
		c.isNested = append(c.isNested, k.IsNested() && !k.IsAnyJSON() && c.shapes.At(i) == k)
		stored := c.shapes.At(i)
		if o.appends {
			stored = w.Kinds().At(o.subset.column(i))
		}
		c.numbers = append(c.numbers, columnfile.NewNumberColumn(r, col, k, stored))
	}
	for chunk := range r.Chunks() {
		report.Rows += int64(r.ChunkRows(chunk))
		if len(c.converters) > 0 || o.subset != nil {
			c.turns = append(c.turns, make(chan struct{}))
		}
	}
	progress, start := exec.ProgressOf(ctx), time.Now()
	c.progress = func(rows int64) {
		done := float64(rows) / float64(report.Rows)
		progress(exec.Progress{Statement: "LOAD", Bytes: int64(done * float64(report.Bytes)), Total: report.Bytes, Rows: rows, Elapsed: time.Since(start)})
	}
	c.nulls, c.changes = make([]nullCell, r.Chunks()), make([]readoptions.Findings, r.Chunks())
	if input.IsRemote(in) {
		c.remote = prefetch.NewPlan(ctx, r.Chunks(), c.rangesOf, prefetch.Options{Memory: memory})
	}
	var lost loss.Tally
	err = c.runWorkers(loss.With(ctx, &lost), l.Runner.ThreadsFor(ctx), memory)
	c.remote.Close()
	if err != nil {
		return fail(err)
	}
	c.reportNull()
	for _, found := range c.changes {
		report.SQL.Add(found, 0)
	}
	report.Rows -= report.Dropped
	report.Sheets = slices.Concat(report.Sheets, lost.Warnings())
	t, err := commit(ctx, w, report, dictionaries(c.dicts), o)
	if sqlstate.Of(err) == sqlstate.NumericValueOutOfRange && o.appends {
		err = c.withPlaceOfOverflow(ctx, err, from.Name)
	}
	return report, t, err
}

// passFileRows calls the hook FileRows, if there is one, for a load that appends some columns of r.
func (o *Options) passFileRows(r format.Reader, cols []int, w *cluster.Writer) error {
	if o.SQL.Hooks.FileRows == nil {
		return nil
	}
	for i, col := range cols { // all texts of a column decide how they are cast
		to := o.subset.column(i)
		isText := r.Fields()[col].Type == column.String && r.Kinds().At(col).Of == column.NoKind
		kind := w.Kinds().At(to).Of
		if isText && (w.Fields()[to].Type != column.String || kind.IsTime() || kind.IsNumber()) {
			return readoptions.ErrNotAlike
		}
	}
	rows := format.RowsOfAlikeFiles(r)
	if rows == nil {
		return readoptions.ErrNotAlike
	}
	o.SQL.Hooks.FileRows(rows)
	return nil
}

// givenType returns the type that the options give to a column.
func givenType(c sor.Column, o Options) sqltype.Type {
	if t, err := sqltype.DecodeType(o.Logical[c.Name]); err == nil && t.StoresDigits() {
		return t
	}
	return sqltype.NewType(c.Type, sqltype.Kind{Of: o.Kinds[c.Name]}).OrEncoded(o.Logical[c.Name])
}

// columnCopy copies the chunks of a file into a table.
type columnCopy struct {
	conformer *conform.Conformer
	r         format.Reader
	cols      []int
	kinds     map[int]column.TextKind
	shapes    sqltype.Kinds
	isNested  []bool                     // the file has lists, structs or maps there, and the table keeps them
	admitted  []bool                     // see sor.Chunk
	numbers   []*columnfile.NumberColumn // nil for columns without one
	dicts     []*column.DictBuilder      // nil for columns without strings
	nulls     []nullCell                 // one for each chunk
	changes   []readoptions.Findings     // those of the conformer, for each chunk
	w         *cluster.Writer
	remote    *prefetch.Plan // nil for local files
	progress  func(rows int64)
	next      atomic.Int64
	rows      atomic.Int64

	o          *Options
	converters map[int]func() *conform.Converter // make those of a goroutine, for the columns that are cast
	// turns is nil if the order of the chunks does not matter. Otherwise each closes its channel
	// when it has changed the fields below.
	turns     []chan struct{}
	report    *sor.Report
	accounted int64 // rows of the file
	written   int   // chunks of the table
}

// rangesOf returns the bytes that are read for a chunk.
func (c *columnCopy) rangesOf(chunk int) (ranges []prefetch.Range) {
	for _, col := range c.cols {
		ranges = c.r.AppendRanges(ranges, chunk, col, c.r.ChunkRows(chunk))
	}
	return ranges
}

// runWorkers copies all chunks, with up to as many workers as there are threads.
func (c *columnCopy) runWorkers(ctx context.Context, threads int, memory *exec.Memory) error {
	dicts := budget.NewShare(memory, memory.Limit()/2, "the dictionaries of a load")
	defer dicts.Release()
	for _, d := range c.dicts {
		if d != nil {
			d.Ask(dicts.Grow)
		}
	}
	var size buffers.Size
	for i, col := range c.cols {
		own := c.r.ColumnSize(col)
		own.Kept, own.Scratch = 0, own.Scratch+own.Kept+own.Array // all columns use the same decoder
		if c.dicts[i] != nil {                                    // strings have a builder of their own
			own.Array *= 2
		}
		size = size.Add(own)
	}
	each := size.Array + size.Array/2 + size.Scratch // the table packs the arrays
	workers := schedule.Workers(min(c.r.Chunks(), threads), memory.Limit(), each)
	// A table in memory may take the other three quarters. One worker runs in any case.
	taken := min(int64(workers)*each, memory.Limit()/4)
	err := memory.Grow(taken, "the buffers of a load")
	switch {
	case errors.Is(err, exec.ErrOutOfMemory):
		workers = 1
	case err != nil:
		return err
	default:
		defer memory.Shrink(taken)
	}
	g, ctx := task.WithContext(ctx)
	for range workers {
		g.Work(ctx, c.run)
	}
	return g.Wait()
}

// run copies chunks until there are none left.
func (c *columnCopy) run(ctx context.Context) error {
	builders, storesTimes := make([]*column.Builder, len(c.cols)), make([]bool, len(c.cols))
	shared := map[column.Type]*column.Builder{} // the columns are read one after the other
	converters := make([]*conform.Converter, len(c.cols))
	for i, col := range c.cols {
		t := c.r.Fields()[col].Type
		if create := c.converters[i]; create != nil {
			converters[i] = create()
			t = converters[i].Storage()
		}
		if t == column.String || shared[t] == nil {
			k := c.shapes.At(i)
			k.Of = c.kinds[i]
			shared[t] = k.NewBuilder(t, c.dicts[i])
		}
		builders[i], storesTimes[i] = shared[t], c.r.TimeUnit(col) != 0
	}
	for chunk := int(c.next.Add(1) - 1); chunk < c.r.Chunks(); chunk = int(c.next.Add(1) - 1) {
		arrays := make([]*column.Array, len(builders))
		var found castChunk
		c.remote.Begin(chunk)
		for i, b := range builders {
			err := ctx.Err()
			if err != nil {
				return err
			}
			if converters[i] != nil {
				arrays[i], err = c.cast(ctx, chunk, i, converters[i], b, &found)
			} else {
				arrays[i], err = c.read(ctx, chunk, i, storesTimes[i], b)
			}
			if err != nil {
				return err
			}
		}
		c.remote.End(chunk)
		seq, dropped, err := c.number(ctx, chunk, &found)
		if err == nil && seq >= 0 {
			c.nulls[chunk] = c.findNull(arrays, dropped)
			for i := 0; i < len(arrays) && dropped != nil; i++ {
				arrays[i] = c.withoutRows(*arrays[i], i, dropped, builders[i])
			}
			read := sor.Chunk{Seq: seq, Arrays: arrays, Shapes: c.shapes, Dicts: c.dicts, Admitted: c.admitted}
			err = writeChunk(ctx, c.w, c.conformer, c.o.subset, read, &c.changes[chunk])
			c.changes[chunk].MapPlaces(func(p readoptions.Place) readoptions.Place { return c.placeOf(chunk, p, dropped) })
		}
		if err != nil {
			return err
		}
		c.progress(c.rows.Add(int64(c.r.ChunkRows(chunk))))
	}
	return nil
}

// read returns column i of a chunk, without making texts of what a table stores in another form. b
// is its builder, and storesTimes says that it has a TimeUnit.
func (c *columnCopy) read(ctx context.Context, chunk, i int, storesTimes bool, b *column.Builder) (
	a *column.Array, err error,
) {
	d, col := parquet.NewDecoder(), c.cols[i]
	defer d.Close()
	decode := func(col int) (*column.Array, error) { return c.r.Decode(ctx, d, chunk, col, nil) }
	switch {
	case c.numbers[i] != nil:
		if a, err = c.numbers[i].Read(decode); a != nil && shapes.HasManyDigits(a) {
			return a, err
		}
	case c.isNested[i]:
		if a, err = decode(col); a != nil && a.Layout.IsNested() {
			return a, err
		}
	case b.Type() == column.String && c.r.ChunkStats(chunk, col).Times != nil:
		if a, err = decode(col); a != nil && a.HasNumbers() {
			return withTimeStats(a), err
		}
	case storesTimes:
		if a, err = c.r.DecodeTimes(ctx, d, chunk, col, nil); a != nil && a.HasNumbers() {
			b.AppendArray(a, 0, a.N)
			return b.Finish(), err
		}
	case c.conformer.Sources().At(c.o.subset.column(i)).Sub == sqltype.UUID:
		d.KeepsUUIDs = true
		if a, err = decode(col); a != nil && a.Layout == column.UUIDs {
			b.AppendArray(a, 0, a.N)
			return b.Finish(), err
		}
	}
	if err == nil {
		err = c.r.ReadColumn(ctx, chunk, col, b)
	}
	if err != nil {
		return nil, err
	}
	return b.Finish(), nil
}
