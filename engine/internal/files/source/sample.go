package source

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Sizes of samples in bytes: of the first that a query gets, of that for DESCRIBE, and of the
// largest.
const firstSample, smallSample, largestSample = 64 << 10, 256 << 10, 16 << 20

// largerSample returns the size of the second sample of files of some size.
func (c *Cache) largerSample(size int64) int64 {
	return max(smallSample, min(size/16, c.budget.Limit()/8, largestSample))
}

// errSchemaChanged means that the first rows of a file have other types or kinds than all rows.
var errSchemaChanged = errors.New("the first rows of the file are not like the others")

// sample is the table of the first rows of some text files.
type sample struct {
	*cluster.Table
	*sampled
	shapes sqltype.Kinds // see checkShapes
	lost   *losses
}

// Traits tells the binder that the files have more rows.
func (s *sample) Traits() contract.Traits {
	traits := s.Table.Traits()
	traits.Sample, traits.BaseID = true, "" // what is proven of a stored table must not be asked of a sample
	traits.Files = s.countFiles
	return traits
}

// sampled is what a sample tells about its files.
type sampled struct {
	fileSet
	loader    *load.Loader
	fields    []column.Field
	declared  []sqltype.Declaration
	times     readoptions.InferredTimes
	stamp     sor.Stamp
	first     int64 // rows of the sample
	rowBytes  int64 // the mean length of a row
	size      int64 // the total size of the files
	textBytes int64 // the same after decompression, estimated
}

// sample returns a sample of size bytes. It returns nil if the files should be read whole, because
// they are small or cannot be read twice. That will also report any error.
func (c *Cache) sample(ctx context.Context, f fileSet, size int) *sample {
	s, _ := c.readSample(ctx, f, size)
	return s
}

// readSample is sample with the error, if one is the reason for nil.
func (c *Cache) readSample(ctx context.Context, f fileSet, size int) (*sample, error) {
	stamp, err := sor.StampOf(f.path)
	needsAllRows := f.unitesColumns() || f.isSlice()
	if err != nil || !stamp.Regular || needsAllRows {
		return nil, err
	}
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	name := in.Files()[0].Name()
	head, err := in.Head(ctx, size)
	from := f.input()
	if head == nil && f.some == nil && stamp.Size() > largeText {
		if paths := sor.Files(f.path); len(paths) > 1 { // the first is small
			head, err = sor.OpenFiles(f.path, paths[:1+int64(len(paths)*size)/stamp.Size()])
		}
	}
	if head == nil || err != nil {
		return nil, err
	}
	from.Open = func() (*sor.Input, error) { return head, nil }
	report, t, err := c.temporary(ctx, nil, c.unique("the first rows of "+f.name()), func(w *cluster.Writer) (*sor.Report, *cluster.Table, error) {
		return c.loader.Read(ctx, w, from, f.loadOptions())
	})
	if err != nil {
		return nil, err
	}
	s := &sampled{fileSet: f, loader: c.loader, fields: t.Fields(), stamp: stamp, first: t.Rows(), size: stamp.Size(), textBytes: stamp.Size()}
	s.rowBytes, s.times = max(1, report.Bytes/max(1, s.first)), report.SQL.Times
	for col := range s.fields {
		s.declared = append(s.declared, t.Declaration(col))
	}
	if fileformat.Uncompressed(name) != name {
		s.textBytes *= 4
	}
	return &sample{Table: t, sampled: s, lost: &losses{report: report, isSample: true}}, nil
}

// sameKind reports whether a reader's kinds are the same. The order of dates is not up to it, and
// shapes may differ.
func sameKind(a, b sqltype.Kind) bool {
	a.Order = b.Order
	return a == b || b.IsNested() && (a.IsNested() || a.Is(sqltype.JSON))
}

// readOptions returns the options that convert only some columns of the files.
func (s *sampled) readOptions(ctx context.Context, cols []int) sor.Options {
	o := s.loader.TextOptions(ctx, s.input(), s.loadOptions())
	o.Use, o.Restart = &sor.Use{Columns: cols, First: int(s.first)}, func() error { return errSchemaChanged }
	o.Use.Check = func(r *sor.Report) error { return s.checkTimes(r, cols) }
	return o
}

// checkTimes returns errSchemaChanged if the rows so far, once they include those of the sample,
// give some columns other kinds of times.
func (s *sampled) checkTimes(r *sor.Report, cols []int) error {
	for _, col := range cols {
		first, _ := s.times.Kind(col)
		if all, _ := r.SQL.Times.Kind(col); all != first && r.Rows >= s.first {
			return errSchemaChanged
		}
	}
	return nil
}

// read reads the files, and passes the columns of o.Use to emit. It fails with errSchemaChanged as
// soon as the rows show that these have other types than in the sample.
func (s *sampled) read(ctx context.Context, o sor.Options, emit func(seq, rows int, arrays []*column.Array) error) (*sor.Report, []*column.Dict, error) {
	in, err := s.open()
	if err != nil {
		return nil, nil, err
	}
	defer in.Close()
	cols := o.Use.Columns
	report, dicts, err := in.Read(ctx, o, func(c sor.Chunk) error {
		if len(c.Arrays) != len(s.fields) || slices.ContainsFunc(cols, func(i int) bool { return c.Arrays[i].Type != s.fields[i].Type }) {
			return errSchemaChanged
		}
		return emit(c.Seq, c.Arrays[0].N, pick(c.Arrays, cols))
	})
	if err != nil {
		return nil, nil, err
	}
	if len(report.Fields) != len(s.fields) || slices.ContainsFunc(cols, func(i int) bool {
		return report.Fields[i] != s.fields[i] || !sameKind(report.Declaration(i).Kind, s.declared[i].Kind)
	}) {
		return nil, nil, errSchemaChanged
	}
	return report, pick(dicts, cols), nil
}

// pick returns the elements of all at some positions.
func pick[T any](all []T, at []int) []T {
	some := make([]T, len(at))
	for i, c := range at {
		some[i] = all[c]
	}
	return some
}

// projection names the columns of some text files that are loaded.
type projection struct {
	*sampled
	cols  []int
	kinds sqltype.Kinds // the kinds of all columns
}

// load reads the columns into w, and commits the table.
func (p *projection) load(ctx context.Context, w *cluster.Writer) (*sor.Report, *cluster.Table, error) {
	o := p.readOptions(ctx, p.cols)
	o.Kept = true
	report, dicts, err := p.read(ctx, o, func(seq, _ int, arrays []*column.Array) error { return w.Write(ctx, seq, arrays) })
	if err != nil {
		return nil, nil, err
	}
	declared := pick(p.declared, p.cols)
	for i, col := range p.cols {
		if _, isDecided := report.SQL.Times.Kind(col); isDecided || declared[i].IsNested() {
			declared[i] = report.Declaration(col)
		}
	}
	w.Declare(declared)
	t, err := w.Commit(ctx, pick(p.fields, p.cols), dicts)
	for i := 0; i < len(p.cols) && err == nil; i++ {
		p.kinds.Set(p.cols[i], t.Kinds().At(i))
	}
	return report, t, err
}

// projected is the table of a projection. The columns that were not loaded have the types of the
// sample, and no values.
type projected struct {
	Table
	fileSet
	some *projection
}

func (t *projected) Fields() []column.Field { return t.some.fields }
func (t *projected) Kinds() sqltype.Kinds   { return t.some.kinds }

// Traits has nothing of the loaded table, whose columns have other numbers.
func (t *projected) Traits() contract.Traits { return contract.Traits{Files: t.countFiles} }

func (t *projected) ChunkStats(chunk, col int) column.Stats {
	if i, loaded := slices.BinarySearch(t.some.cols, col); loaded {
		return t.Table.ChunkStats(chunk, i)
	}
	return column.Stats{}
}

func (t *projected) Column(ctx context.Context, chunk, col int) (*column.Array, error) {
	if i, loaded := slices.BinarySearch(t.some.cols, col); loaded {
		return t.Table.Column(ctx, chunk, i)
	}
	return nulls(t.some.fields[col].Type, t.ChunkRows(chunk)), nil
}

// nulls stands for a column that was not loaded. A plan may carry it along without using it.
func nulls(t column.Type, rows int) *column.Array {
	b := column.NewBuilder(t, nil)
	for range rows {
		b.AppendNull()
	}
	return b.Finish()
}

// partial is a table of which only some columns have values.
type partial interface {
	Table
	loaded() []int
}

func (t *projected) loaded() []int { return t.some.cols }
func (t *textTable) loaded() []int { return t.cols }

// serves reports whether t has all columns that n uses.
func serves(t partial, n plan.Node) bool {
	cols, _ := optimize.ReadColumns(n, t)
	return !slices.ContainsFunc(cols, func(c int) bool { return !slices.Contains(t.loaded(), c) })
}
