package source

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// The shares of a DataFrame do not ask each other, so each decides by itself how a text file is
// divided, from the same bytes: its first rows, and probes in the rest. If these are alike, a share
// is a range of bytes, or some of several files that cannot be cut. Otherwise each reads all, and
// takes a range of the rows.

const (
	spreadProbes       = 32 // besides one before the start of each share
	minProbe, maxProbe = 1 << 10, 16 << 10
)

// division says how a version of some text files is divided into a number of shares.
type division struct {
	stamp sor.Stamp
	count int
	key   string // that of its parsedRanges

	layout *textLayout // nil unless the shares are ranges of bytes
	starts []int       // the first file of each share, and the end; nil unless they are whole files

	// These describe the first rows, if there is one of the two.
	fields   []column.Field
	kinds    sqltype.Kinds
	declared []sqltype.Declaration
	times    readoptions.InferredTimes
	stats    [][]column.Stats // by column and chunk

	counted sync.Map // the share.Range of the rows of each share that needs the whole file, by index
}

// divisionOf returns the division of a text file into count shares. An error that another node may
// not have must not choose another division, so it ends the statement.
func (c *Cache) divisionOf(ctx context.Context, f *file, count int) (*division, error) {
	stamp, err := sor.StampOf(f.path)
	if err != nil {
		return nil, err
	}
	d := &division{stamp: stamp, count: count, key: rand.Text()}
	infersFromAll := f.loadOptions().Sample < 0 || f.loadOptions().SQL.Sniff || f.loadOptions().SQL.Rejects.Store
	isWorthIt := stamp.Regular && c.isLarge(stamp.Size())
	if !isWorthIt || infersFromAll || f.needsOneReader() {
		return d, nil
	}
	key, err := f.key()
	if err != nil {
		return nil, err
	}
	cached := &c.entry(key, f.path, stamp).division
	if known := cached.Load(); known != nil && known.stamp == stamp && known.count == count {
		return known, nil
	}
	isSettled := stamp.Settled()
	if err := d.probe(ctx, c, f); err != nil {
		return nil, err
	}
	if isSettled {
		cached.Store(d)
	}
	return d, nil
}

// isIrregular reports whether an error says that some rows are not like the first.
func isIrregular(err error) bool {
	_, isOfRow := errors.AsType[*sor.RowError](err)
	return isOfRow || errors.Is(err, errIrregular) || errors.Is(err, sor.ErrWider)
}

// probe chooses the division.
func (d *division) probe(ctx context.Context, c *Cache, f *file) error {
	first, err := c.readSample(ctx, f.fileSet, firstSample)
	if first == nil {
		return err
	}
	defer first.Release()
	d.describe(first)
	err = d.probeBytes(ctx, c, f, first)
	if errors.Is(err, readoptions.ErrNotSliced) || isIrregular(err) {
		d.layout = nil
		return d.probeFiles(ctx, c, f.fileSet)
	}
	return err
}

// probeBytes sets the layout, and returns an error if the files should not be read by it.
func (d *division) probeBytes(ctx context.Context, c *Cache, f *file, first *sample) error {
	in, err := f.shares.open(ctx, c, f.fileSet)
	if err != nil {
		return err
	}
	length := min(max(in.size>>10, minProbe), maxProbe)
	if int64(d.count) > in.size/(4*length) {
		return errIrregular
	}
	if d.layout, err = in.layout(ctx, first, false); d.layout == nil {
		return cmp.Or(err, errIrregular)
	}
	needsAllRows := func(k sqltype.Kind) bool { return k.Unclear() || k.IsNested() }
	if !slices.Equal(d.layout.report.Fields, d.fields) || slices.ContainsFunc(d.kinds, needsAllRows) {
		return errIrregular
	}
	var probes []sor.Slice
	for _, n := range []int{d.count, spreadProbes} {
		for i := range n { // one that ends with a share finds a row that goes on in the next
			end := share.Share{Index: i, Count: n}.Of(in.size).To
			probes = append(probes, sor.Slice{From: max(end-length, 0), Len: min(length, end)})
		}
	}
	t := d.table(c, f.fileSet, in, probes, plan.Identity(len(d.fields)))
	for r := range probes {
		arrays, err := t.parse(ctx, r, t.cols, false)
		if err != nil && !errors.Is(err, errEmptyRange) {
			return err
		}
		stats := make([]column.Stats, len(t.cols))
		for i, a := range arrays {
			stats[i] = a.Stats
		}
		t.stats = append(t.stats, stats)
	}
	return d.checkKinds(ctx, t)
}

func (d *division) describe(first *sample) {
	d.fields, d.kinds, d.declared, d.times = first.fields, first.Kinds(), first.declared, first.times
	d.stats = make([][]column.Stats, len(d.fields))
	for col := range d.fields {
		for chunk := range first.Chunks() {
			d.stats[col] = append(d.stats[col], first.ChunkStats(chunk, col))
		}
	}
}

// table returns a table of some ranges that only this node reads. It has no statistics yet.
func (d *division) table(c *Cache, f fileSet, in *text, cuts []sor.Slice, cols []int) *textTable {
	return &textTable{
		fileSet: f, cache: c, fields: d.fields, kinds: d.kinds, cols: cols, schema: d.layout.schema, cuts: cuts,
		text: func() (*text, error) { return in, nil }, parsed: c.parsedRanges(fmt.Sprint(d.key, cuts), f.path),
	}
}

// checkKinds returns an error unless the first rows and those of t have the kinds of the first.
func (d *division) checkKinds(ctx context.Context, t *textTable) error {
	for i, col := range t.cols {
		if d.fields[col].Type != column.String {
			continue
		}
		declared := d.declared[col]
		if _, isInferred := d.times.Kind(col); isInferred && declared.Given {
			declared = sqltype.Declaration{Kind: sqltype.Kind{Order: d.times.Order}}
		}
		declared, err := t.declaration(ctx, i, declared, d.times.Profile(col))
		if err != nil {
			return err
		}
		all := slices.Values(slices.Concat(d.stats[col], t.statsOfColumn(i)))
		if declared.Decide(all, all) != d.kinds.At(col) {
			return errIrregular
		}
	}
	return nil
}

// differs returns the name of a column in which t differs from the first rows, or "".
func (d *division) differs(t plan.Table) string {
	fields, kinds := t.Fields(), t.Kinds()
	for col, f := range fields {
		if col >= len(d.fields) || f != d.fields[col] || kinds.At(col) != d.kinds.At(col) {
			return f.Name
		}
	}
	if len(fields) < len(d.fields) {
		return d.fields[len(fields)].Name
	}
	return ""
}

// read returns the table of a share, with at least some columns. The caller must release it.
func (d *division) read(ctx context.Context, c *Cache, f *file, own share.Share, cols []int) (Table, *losses, error) {
	if d.starts != nil {
		return d.readFiles(ctx, c, f, own)
	}
	in, err := f.shares.open(ctx, c, f.fileSet)
	if err != nil {
		return nil, nil, err
	}
	const least = 1 << 20 // a shorter range is not worth a thread
	bytes := own.Of(in.size)
	size, threads := bytes.To-bytes.From, int64(c.loader.Runner.Options(ctx).ThreadCount())
	n := size/c.rangeSize(d.layout) + 1
	n = max(n, min((n+threads-1)/threads*threads, size/least))
	t := d.table(c, f.fileSet, in, sor.Cut(in.size, sor.Options{From: bytes.From, Len: size}, int(n), 1), cols)
	ranges := plan.Identity(t.Chunks())
	if t.stats, err = t.statsOf(ctx, ranges); err != nil {
		return nil, nil, err
	}
	if err := d.checkKinds(ctx, t); err != nil {
		return nil, nil, err
	}
	err = t.sendSuspects(ranges, func(b []byte) error { return t.setSuspects(ctx, b) })
	report := *d.layout.report
	report.Suspects = t.suspects
	return t, &losses{report: &report}, err
}

// countRows returns which rows of the whole text are those of a share.
func (d *division) countRows(ctx context.Context, c *Cache, f *file, own share.Share) (rows share.Range, _ error) {
	if d.starts != nil {
		return d.countFileRows(ctx, c, f, own)
	}
	in, err := f.shares.open(ctx, c, f.fileSet)
	if err != nil {
		return rows, err
	}
	o := in.options
	if o.Sample == 0 {
		o.Sample = -1
	}
	if d.layout.schema.Layout.Format == sor.CSV { // the other shares know of no escape either
		o.CSV.Escape = cmp.Or(o.CSV.Escape, `"`)
	}
	if o.Schema, err = in.Schema(ctx, o); err != nil {
		return rows, err
	}
	bytes := own.Of(in.size)
	if rows.From, err = in.rowsBefore(ctx, o, bytes.From); err == nil {
		rows.To, err = in.rowsBefore(ctx, o, bytes.To)
	}
	if errors.Is(err, readoptions.ErrNotSliced) { // the probes have not shown this
		err = fmt.Errorf("%s cannot be divided by bytes, since some rows have several lines; %s", in.Name(), wholeAdvice)
	}
	return rows, err
}

// rowsBefore returns the number of rows before the share that begins at an offset.
func (in *text) rowsBefore(ctx context.Context, o sor.Options, offset int64) (int64, error) {
	if offset == 0 {
		return 0, nil
	}
	o.Len, o.Use = offset, &sor.Use{Columns: plan.Identity(len(o.Schema.Fields))}
	report, _, err := in.Read(ctx, o, func(sor.Chunk) error { return nil })
	if err != nil {
		return 0, err
	}
	content, err := in.Content(ctx, "")
	if err != nil {
		return 0, err
	}
	// That share takes the first line break from the offset on for the end of a row.
	end := o.Schema.Layout.Start + report.Bytes
	rest, err := io.ReadAll(io.NewSectionReader(content, offset, max(end-1-offset, 0)))
	if slices.Contains(rest, '\n') {
		return 0, fmt.Errorf("a share of %s begins within a value that has line breaks; %s", in.Name(), wholeAdvice)
	}
	return report.Rows, err
}

const wholeAdvice = `with Option("sample", "-1") each share reads the whole file`
