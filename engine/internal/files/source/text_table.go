package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// textDescription is the part of a description that text files add.
type textDescription struct {
	Options *textOptions
	Some    []int // the numbers of the files that are read, or nil for all; see fileSet
	Among   bool
	Schema  *sor.Schema
	Fields  []column.Field // includes the columns from directories
	Size    int64          // the size of the text of all files
	Ranges  int
	Cols    []int // the Fields that the query uses
}

// textOptions hides the fields of sor.Options that JSON cannot express, and that a query never
// sets.
type textOptions struct {
	sor.Options
	FileValues, Progress, Restart *struct{}
}

func describeText(f fileSet, cols []int) *textDescription {
	d := &textDescription{Among: f.among != nil, Cols: cols}
	if f.how != nil {
		d.Options = &textOptions{Options: *f.how}
	}
	for i, path := range sor.Files(f.path) {
		if len(d.Some) < len(f.some) && path == f.some[len(d.Some)] {
			d.Some = append(d.Some, i)
		}
	}
	return d
}

// textTable is a table of text files whose chunks are byte ranges, which any node can parse. Only
// the columns cols have values. It is a distribute.File.
type textTable struct {
	fileSet
	cache  *Cache
	id     string
	fields []column.Field
	cols   []int
	schema *sor.Schema
	cuts   []sor.Slice
	text   func() (*text, error) // opens the files once
	parsed *parsedRanges
	stats  [][]column.Stats // the statistics by range, for each of cols; nil before the survey

	kinds    sqltype.Kinds    // only on the coordinator
	readers  []cluster.Member // likewise
	suspects []sor.Suspect    // likewise
}

var (
	_ distribute.File    = (*textTable)(nil)
	_ contract.FileTable = (*textTable)(nil)
)

const maxRanges = 1 << 20

func (c *Cache) newTextTable(ctx context.Context, path string, of description) (*textTable, error) {
	d, files := *of.Text, sor.Files(path)
	outside := func(n int) func(int) bool { return func(i int) bool { return i < 0 || i >= n } }
	if d.Schema == nil || d.Ranges > maxRanges || len(d.Cols) == 0 ||
		slices.ContainsFunc(d.Cols, outside(len(d.Fields))) || slices.ContainsFunc(d.Some, outside(len(files))) {
		return nil, cluster.ErrGarbled
	}
	set := fileSet{path: path, partitions: input.PartitionsOf(path), all: len(files)}
	if d.Some != nil {
		set.some = pick(files, d.Some)
	}
	if d.Among {
		set.among = files
	}
	if d.Options != nil {
		set.how = &d.Options.Options
	}
	t := &textTable{fileSet: set, cache: c, id: of.ID, fields: d.Fields, cols: d.Cols, schema: d.Schema, cuts: sor.Cut(d.Size, sor.Options{}, d.Ranges, 1)}
	t.text = sync.OnceValues(func() (*text, error) { return c.openText(ctx, set, of.Version) })
	d.Cols = nil // queries on other columns share the ranges
	t.parsed = c.parsedRanges(fmt.Sprint(path, of.Version, string(cluster.Encode(d))), path)
	return t, nil
}

// WorkerBytes implements contract.BufferedTable. The columns that are not used take little.
func (t *textTable) WorkerBytes([]int, int64) int64 {
	size := readoptions.RowSize{Bytes: t.schema.RowBytes, Columns: len(t.cols)}
	return size.WorkerBytes(t.cuts[0].Len) / 2
}

// text is the text of some files, and how to read it. That of openText need not be closed: its
// files are those of objstore.
type text struct {
	*sor.Input
	options sor.Options
	content sor.Source
	size    int64
}

func (c *Cache) openText(ctx context.Context, f fileSet, version uint64) (*text, error) {
	in, err := f.open()
	if err != nil {
		return nil, err
	} else if versionOf(f.path, nil) != version { // another statement has found newer files
		return nil, fmt.Errorf("read %s: %w", f.name(), objstore.ErrChanged)
	}
	return c.textOf(ctx, f, in)
}

// textOf is openText for the open files of f.
func (c *Cache) textOf(ctx context.Context, f fileSet, in *sor.Input) (_ *text, err error) {
	t := &text{options: c.loader.TextOptions(ctx, f.input(), f.loadOptions())}
	t.options.ChunkRows, t.options.Progress = column.ChunkRows, nil
	t.options.Memory = c.loader.Runner.Memory // other sessions may use t, too
	if t.Input, t.size, err = in.Concatenate(ctx, &t.options); err == nil {
		t.content, err = t.Content(ctx, "")
	}
	return t, err
}

var (
	errIrregular  = errors.New("its rows need one reader for all")
	errEmptyRange = fmt.Errorf("no row begins in a range: %w", errIrregular)
)

// parse returns some columns of a range. It fails where a table of all rows would have a warning,
// or nested values, since these depend on all rows. It only notes suspects, with lines if asked.
func (t *textTable) parse(ctx context.Context, r int, cols []int, lines bool) (arrays []*column.Array, err error) {
	in, err := t.text()
	if err != nil {
		return nil, err
	}
	o := in.options
	o.Schema, o.From, o.Len, o.Use = t.schema, t.cuts[r].From, t.cuts[r].Len, &sor.Use{Columns: cols}
	o.Threads, o.Kept, o.OnError, o.OnMismatch = 1, true, sor.FailLoad, sor.MismatchFail
	o.SQL.Lines = readoptions.Choose(lines)
	report, dicts, err := in.Read(ctx, o, func(c sor.Chunk) error {
		if c.Seq > 0 || len(c.Arrays) != len(t.fields) {
			return errIrregular
		}
		arrays = pick(c.Arrays, cols)
		return nil
	})
	if err != nil {
		return nil, err
	}
	nested := func(col int) bool { return report.Kind(col) == column.JSON || report.Declaration(col).IsNested() }
	warns := report.ExtraFields+report.Headers+report.Loose+report.Long+report.Invalid > 0 || report.Altered != nil
	warns = warns || len(report.SQL.Changes) > 0
	if warns || slices.ContainsFunc(cols, nested) {
		return nil, errIrregular
	} else if arrays == nil {
		return nil, errEmptyRange
	}
	t.parsed.putSuspects(r, report.Suspects, lines)
	t.parsed.putFirstValues(r, cols, report.SQL.Times)
	for i, a := range arrays {
		a.Transient = true
		if a.Layout >= column.Code8 && a.Layout <= column.Code32 {
			a.Dict = dicts[cols[i]]
		}
	}
	return arrays, nil
}

// read returns the columns of a range, from the cache if possible. Unless values is set, they may
// have only statistics.
func (t *textTable) read(ctx context.Context, r int, values bool) ([]parsedColumn, error) {
	columns, missing := make([]parsedColumn, len(t.cols)), []int(nil)
	for i, col := range t.cols {
		if columns[i] = t.parsed.get(r, col); columns[i].array == nil && (values || columns[i].stats.Rows == 0) {
			missing = append(missing, col)
		}
	}
	if missing == nil {
		return columns, nil
	}
	arrays, err := t.parse(ctx, r, missing, false)
	for i, a := range arrays {
		if values && a.N != t.ChunkRows(r) {
			return nil, fmt.Errorf("read %s: %w", t.name(), objstore.ErrChanged)
		}
		columns[slices.Index(t.cols, missing[i])] = parsedColumn{a.Stats, a}
		t.parsed.put(r, missing[i], a)
	}
	return columns, err
}

func (t *textTable) Name() string           { return t.name() }
func (t *textTable) Fields() []column.Field { return t.fields }
func (t *textTable) Kinds() sqltype.Kinds   { return t.kinds }
func (t *textTable) Chunks() int            { return len(t.cuts) }
func (t *textTable) ChunkRows(r int) int    { return int(t.stats[r][0].Rows) }
func (t *textTable) Rows() int64            { return (&plan.Scan{Table: t}).Rows() }
func (t *textTable) Acquire() bool          { return true }
func (t *textTable) Release() error         { return nil }

func (t *textTable) Traits() contract.Traits {
	return contract.Traits{ID: t.id, ReadsFile: true, Files: t.countFiles}
}

func (t *textTable) Cached(r, col int) bool {
	return !slices.Contains(t.cols, col) || t.parsed.get(r, col).array != nil
}

func (t *textTable) IsRemote() bool {
	_, isLocal := objstore.OnThisMachine(t.path)
	return !isLocal
}

// AppendRanges appends all of a range. It appends nothing after an error, which the read repeats.
func (t *textTable) AppendRanges(dst []prefetch.Range, r, _, _ int) []prefetch.Range {
	const lastRow = 32 << 10 // the usual bytes that a range needs after its end
	in, err := t.text()
	if err != nil {
		return dst
	}
	cut := t.cuts[r]
	return append(dst, prefetch.Range{File: in.content, At: cut.From, N: cmp.Or(cut.Len, in.size-cut.From) + lastRow})
}

func (t *textTable) ChunkStats(r, col int) column.Stats {
	if i := slices.Index(t.cols, col); i >= 0 {
		return t.stats[r][i]
	}
	return column.Stats{}
}

func (t *textTable) Column(ctx context.Context, r, col int) (*column.Array, error) {
	return t.Cursor(ctx).Read(ctx, r, col, nil)
}

func (t *textTable) Cursor(context.Context) column.Cursor { return &textCursor{table: t, at: -1} }

// textCursor holds the columns of its last range, for which the cache may have no room.
type textCursor struct {
	table   *textTable
	at      int
	columns []parsedColumn
}

func (c *textCursor) Close() {}

func (c *textCursor) Read(ctx context.Context, r, col int, rows []int32) (a *column.Array, err error) {
	t := c.table
	if i := slices.Index(t.cols, col); i < 0 {
		a = nulls(t.fields[col].Type, t.ChunkRows(r))
	} else if a = t.parsed.get(r, col).array; a == nil {
		if c.at != r {
			if c.columns, err = t.read(ctx, r, true); err != nil {
				return nil, err
			}
		}
		c.at, a = r, c.columns[i].array
	}
	if rows != nil {
		a = a.Gather(rows)
	}
	return a, nil
}

// parsedRanges is the cache of the ranges of some text files that this node has parsed.
type parsedRanges struct {
	key   string
	cache *Cache // the cache's mu guards the fields below

	columns map[[2]int]parsedColumn // the key is a range and a column; nil after eviction
	local   *localFiles             // may be nil
	bytes   int64
	used    int // see cached.used

	suspects    map[int][]sor.Suspect // the key is a range
	firstValues sync.Map              // the times.Sample of each key of columns
}

type parsedColumn struct {
	stats column.Stats  // outlive the array
	array *column.Array // nil if there is no room
}

// parsedRanges returns the cache with a key, and makes it the one that was used last. The
// ranges are those of the files of a path.
func (c *Cache) parsedRanges(key, path string) *parsedRanges {
	local := localFilesOf(path)
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &parsedRanges{key: key, cache: c, columns: map[[2]int]parsedColumn{}, suspects: map[int][]sor.Suspect{}}
	if i := slices.IndexFunc(c.ranges, func(p *parsedRanges) bool { return p.key == key }); i >= 0 {
		p = c.ranges[i]
		c.ranges = slices.Delete(c.ranges, i, i+1)
	} else if len(c.ranges) == maxOpen {
		c.ranges[0].close()
		c.ranges = c.ranges[1:]
	}
	p.local = local
	c.sweepLater(local)
	c.uses++
	c.ranges, p.used = append(c.ranges, p), c.uses
	return p
}

func (p *parsedRanges) get(r, col int) parsedColumn {
	p.cache.mu.Lock()
	defer p.cache.mu.Unlock()
	return p.columns[[2]int{r, col}]
}

func (p *parsedRanges) put(r, col int, a *column.Array) {
	c, size := parsedColumn{a.Stats, a}, columnfile.CachedSize(a)
	if p.cache.budget.Grow(size, "the columns of a file") != nil {
		c.array, size = nil, 0
	}
	p.cache.mu.Lock()
	defer p.cache.mu.Unlock()
	if at := [2]int{r, col}; p.columns != nil && p.columns[at].array == nil {
		p.columns[at], p.bytes = c, p.bytes+size
	} else {
		p.cache.budget.Shrink(size)
	}
}

// evict frees the arrays. The caller must hold the mu of Cache.
func (p *parsedRanges) evict() {
	for at, c := range p.columns {
		p.columns[at] = parsedColumn{stats: c.stats}
	}
	p.cache.budget.Shrink(p.bytes)
	p.bytes = 0
}

// close is evict for good.
func (p *parsedRanges) close() {
	p.evict()
	p.columns = nil
}
