package columnfile

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// File is a file that queries read in place: the columns and chunks that they need, when they
// need them. Some are cached: see admission.go. Any number of goroutines may use a
// File.
type File struct {
	format.Reader
	// Incomplete, if not nil, is set when there is work for Complete.
	Incomplete *atomic.Bool
	// EvictUnused, if not nil, frees the memory of another file that was not used since a time. It
	// returns false if there is none.
	EvictUnused func(since time.Time) bool

	name        string
	isRemote    bool
	typed       bool     // see contract.Traits
	declared    sync.Map // the sqltype.Declaration of each column, once it is asked for
	sizes       sync.Map // the buffers.Size of each column, likewise
	limits      buffers.Limits
	in          *sor.Input
	rows        int64
	memory      *exec.Memory                 // the budget for the cache
	columns     []atomic.Pointer[fileColumn] // the fields, the leaves, and the fields as numbers of times
	width       int                          // the number of fields and leaves
	numbers     func() map[int]*NumberColumn // the numbers of the wide decimals, by column
	measured    sync.Map                     // the []column.Stats of the chunks, by column: see WithTimes
	cachedBytes atomic.Int64                 // bytes reserved from memory
	refs        atomic.Int64

	wasRead, isReused, hasUncoded atomic.Bool // see Reuse
}

var (
	_ contract.LeafTable     = (*File)(nil)
	_ contract.CursorTable   = (*File)(nil)
	_ contract.BufferedTable = (*File)(nil)
	_ contract.GroupedTable  = (*File)(nil)
	_ contract.HintedCursor  = (*fileCursor)(nil)
	_ contract.RangeCursor   = (*fileCursor)(nil)
)

// fileColumn is a column of a File, since it was last evicted. The codes of its strings never
// change.
type fileColumn struct {
	typ      column.Type
	dict     *column.DictBuilder // nil unless the column has strings
	builders sync.Pool
	slabs    *slabs   // shared by all columns
	asked    sync.Map // the chunks that were read, but not cached
	lost     sync.Map // the []loss.Loss of the cached chunks that have some
	judged   sync.Once
	isJudged atomic.Bool
	sampled  sync.Once
	sample   [2]int      // see CountDistinct
	repeats  atomic.Bool // all strings should go to dict, as judged by one chunk

	latestMu sync.Mutex   // guards latest; locked before the others
	latest   *column.Dict // has all strings so far
	last     bool         // latest has all strings of the file

	mu      sync.Mutex // guards the fields below
	chunks  map[int]*column.Array
	uncoded []int // those of the chunks whose strings have not been offered to dict
	reads   map[int]chunkReads
	bytes   int64 // reserved from memory
	evicted bool  // nothing more is cached
}

// Open opens a file whose format has a Reader. It caches what it reads in memory. The caller
// must release the file.
func Open(ctx context.Context, from input.Files, memory *exec.Memory) (*File, error) {
	in, err := from.Open()
	if err != nil {
		return nil, err
	}
	f := &File{name: from.Name, typed: from.Table != nil, in: in, memory: memory, limits: from.Limits}
	if f.Reader, _, err = from.Reader(ctx, in, "", memory); err != nil {
		return nil, errors.Join(fileset.Wrap("read", f.name, err), in.Close())
	}
	f.isRemote = input.IsRemote(in)
	for c := range f.Chunks() {
		f.rows += int64(f.ChunkRows(c))
	}
	f.width = len(f.Fields()) + len(f.Leaves())
	f.columns = make([]atomic.Pointer[fileColumn], f.width+len(f.Fields()))
	f.numbers = sync.OnceValue(f.wideDecimals)
	f.refs.Store(1)
	f.Evict()
	return f, nil
}

// Warnings returns what a user should know about the types of the columns.
func (f *File) Warnings() (warnings []string) {
	for _, w := range format.Warnings(f.Reader) {
		warnings = append(warnings, f.name+": "+w)
	}
	return warnings
}

// Name returns the path of the file.
func (f *File) Name() string { return f.name }

// Traits says that chunks are decoded when they are read.
func (f *File) Traits() contract.Traits {
	return contract.Traits{ReadsFile: true, Typed: f.typed, Files: f.files}
}

// files returns the number of files that have some of the chunks, and that of all files.
func (f *File) files(chunks []int) (some, all int) {
	if t, ok := f.Reader.(interface{ Files([]int) (int, int) }); ok {
		return t.Files(chunks)
	}
	return 1, 1
}

// WorkerBytes implements contract.BufferedTable. The chunks were cut for the engine's budget.
func (f *File) WorkerBytes(cols []int, _ int64) int64 { return f.limits.WorkerBytes(f.sizeOf(cols)) }

// GroupBytes implements contract.GroupedTable.
func (f *File) GroupBytes(cols []int) int64 { return f.sizeOf(cols).Shared }

func (f *File) sizeOf(cols []int) (all buffers.Size) {
	for _, col := range cols {
		size, ok := f.sizes.Load(col)
		if !ok {
			size, _ = f.sizes.LoadOrStore(col, f.ColumnSize(col%f.width))
		}
		all = all.Add(size.(buffers.Size))
	}
	return all
}

// IsRemote implements contract.FileTable.
func (f *File) IsRemote() bool { return f.isRemote }

// Rows returns the number of rows.
func (f *File) Rows() int64 { return f.rows }

// CountDistinct returns the number of distinct values in some rows of a column, and that of the
// rows. Both are 0 if it cannot be read.
func (f *File) CountDistinct(ctx context.Context, col int) (values, rows int) {
	const most = 1 << 13
	c := f.columns[col].Load()
	c.sampled.Do(func() {
		if a, err := f.Column(ctx, f.Chunks()/2, col); err == nil {
			seen := map[column.Value]bool{}
			for i := 0; i < a.N; i += 1 + a.N/most {
				seen[a.Value(i)] = true
				c.sample = [2]int{len(seen), c.sample[1] + 1}
			}
		}
	})
	return c.sample[0], c.sample[1]
}

// Acquire adds a reference, which Release must drop. It returns false if the file is closed.
func (f *File) Acquire() bool {
	for {
		n := f.refs.Load()
		if n == 0 {
			return false
		}
		if f.refs.CompareAndSwap(n, n+1) {
			return true
		}
	}
}

// Release closes the file when nobody uses it any more.
func (f *File) Release() error {
	if f.refs.Add(-1) > 0 {
		return nil
	}
	f.Evict()
	return f.in.Close()
}

// IsUnreadable is sor.Input.IsUnreadable for the files.
func (f *File) IsUnreadable() bool { return f.in.IsUnreadable() }

// HasCache reports whether columns are cached.
func (f *File) HasCache() bool { return f.cachedBytes.Load() > 0 }

// Evict evicts all columns. Queries can go on using those that they have.
func (f *File) Evict() {
	memory := new(slabs)
	for i := range f.columns {
		c := &fileColumn{typ: format.TypeOf(f, i%f.width), slabs: memory, chunks: map[int]*column.Array{}, reads: map[int]chunkReads{}}
		if c.typ == column.String && i < f.width {
			c.dict = column.NewDictBuilder(column.ChunkRows) // a larger one is worthwhile for few queries
			c.dict.Ask(func(n int64) error { return f.reserve(c, n) })
		}
		if old := f.columns[i].Swap(c); old != nil {
			old.mu.Lock()
			old.evicted, old.chunks = true, nil
			f.take(old, -old.bytes)
			old.mu.Unlock()
		}
	}
}

// Cached reports whether a column of a chunk is cached.
func (f *File) Cached(chunk, col int) bool { return f.columns[col].Load().cached(chunk) != nil }

func (c *fileColumn) cached(chunk int) *column.Array {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.chunks[chunk]
}

// askedAgain reports whether it was called for the chunk before.
func (c *fileColumn) askedAgain(chunk int) bool {
	_, again := c.asked.LoadOrStore(chunk, true)
	return again
}

// CachedSize returns the memory of an array, with that of its dictionary if it has one.
func CachedSize(a *column.Array) int64 {
	size := a.Size()
	if a.Dict != nil {
		off, text := a.Dict.Text()
		size += int64(4*len(off) + len(text))
	}
	return size
}

// cache caches a if there is room, and returns it or its copy. See Reuse for uncoded.
func (f *File) cache(c *fileColumn, chunk int, a *column.Array, uncoded bool) *column.Array {
	size := CachedSize(a)
	if f.reserve(c, size) != nil {
		return a
	}
	switch {
	case !a.Reused:
	case uncoded: // a slab would keep its memory
		a = copyTo(column.MakeHuge[uint64](wordsOf(a)), a)
	default:
		a = copyTo(c.slabs.take(wordsOf(a)), a)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.evicted:
		return a
	case c.chunks[chunk] != nil: // another reader was faster
		f.take(c, -size)
		return a
	case uncoded:
		c.uncoded = append(c.uncoded, chunk)
		f.hasUncoded.Store(true)
		f.Incomplete.Store(true)
	}
	c.chunks[chunk] = a
	return a
}

// evictChunk evicts a chunk of a column.
func (f *File) evictChunk(c *fileColumn, chunk int) {
	c.latestMu.Lock()
	defer c.latestMu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if a := c.chunks[chunk]; a != nil {
		delete(c.chunks, chunk)
		f.take(c, -CachedSize(a))
		c.last = false
	}
}

// reserve takes memory for what c caches, or returns an error.
func (f *File) reserve(c *fileColumn, n int64) error {
	if err := f.memory.Grow(n, "the columns of a file"); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	f.take(c, n)
	if c.evicted {
		f.take(c, -n)
		return errEvicted
	}
	return nil
}

// errEvicted stops the growth of a dictionary that no budget counts any more.
var errEvicted = errors.New("the column was evicted")

// take counts n bytes that c has reserved, or releases -n.
func (f *File) take(c *fileColumn, n int64) {
	c.bytes += n
	f.cachedBytes.Add(n)
	if n < 0 {
		f.memory.Shrink(-n)
	}
}

// complete returns a with the latest dictionary, unless it has its own. That has all codes of
// earlier ones, and the chunks of a query are faster to compare if they have the same. chunks is
// the number of chunks of the file.
func (c *fileColumn) complete(a *column.Array, chunks int) *column.Array {
	if a.Layout < column.Code8 || a.Layout > column.Code32 || a.Dict != nil {
		return a
	}
	c.latestMu.Lock()
	defer c.latestMu.Unlock()
	c.mu.Lock()
	all := len(c.chunks) == chunks && len(c.uncoded) == 0
	c.mu.Unlock()
	switch {
	case c.last:
	case all:
		c.latest, c.last = c.dict.Dict(), true
	case c.latest == nil || c.latest.Len() < c.dict.Len():
		c.latest = c.dict.Partial()
	}
	complete := *a
	complete.Dict = c.latest
	return &complete
}

// Declaration returns the widths of the integers of a column. The files of a table may have
// narrower ones than the table, so these do not count.
func (f *File) Declaration(col int) sqltype.Declaration {
	if f.typed {
		return sqltype.Declaration{}
	}
	d, ok := f.declared.Load(col)
	if !ok {
		d = sqltype.Declaration{Name: format.DeclaredName(f.Reader, col)}
		f.declared.Store(col, d)
	}
	return d.(sqltype.Declaration)
}
