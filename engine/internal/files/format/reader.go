package format

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// Reader reads a file from which each column can be read alone, chunk by chunk. Any number of
// goroutines may use it. NaN and infinite numbers become NULL, and each read adds them to the
// loss.Tally of its context.
type Reader interface {
	Fields() []column.Field
	Kinds() sqltype.Kinds
	// Leaves returns further columns for ChunkStats and Decode: see contract.LeafTable.
	Leaves() []shapes.Leaf
	Chunks() int
	// ChunkRows returns the number of rows of a chunk: up to column.ChunkRows.
	ChunkRows(chunk int) int
	// ChunkStats returns what the file says about a column of a chunk, without reading the column. Min
	// and Max may be those of several chunks; then all of these have the same. Rows is 0 if the number
	// of NULLs is not known.
	ChunkStats(chunk, col int) column.Stats
	// ColumnSize returns the memory for reading a column of any chunk.
	ColumnSize(col int) buffers.Size
	// AppendRanges appends about the bytes that it takes to read the first rows of a column of a chunk.
	AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range
	// ReadColumn appends a column of a chunk to b.
	ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error
	// Decode returns a column of a chunk, or perhaps only some rows of it, in the memory of d. Times
	// may be numbers, and nested values a nested array. It returns nil for a column that only
	// ReadColumn reads.
	Decode(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error)
	// TimeUnit returns the finest unit in which a column is stored as dates or timestamps. It returns
	// 0 if some of its values are stored in another way.
	TimeUnit(col int) times.Unit
	// DecodeTimes is Decode for a column with a TimeUnit. Unless all rows are NULL, the array
	// HasNumbers, whatever ChunkStats say. It is nil if a value is beyond the years of a times.Scale.
	DecodeTimes(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error)
}

// OpenOptions say how Open makes one table of files.
type OpenOptions struct {
	FileColumn string      // the name of a column with the name of the file of each row, or ""
	Partitions *Partitions // the columns that come from directories, or nil
	// LikeFirst gives the table only the columns of the first file, which all files must have.
	LikeFirst bool
	Temp      string // the directory to which the bytes of a stream are copied
	Parquet   readoptions.Parquet
	Limits    buffers.Limits
	Columns   []string // those of the table or list that the files fill, or nil
}

// Open returns a Reader of all files of an input, which must stay open, and their size in bytes.
func Open(ctx context.Context, in *sor.Input, o OpenOptions) (r Reader, size int64, err error) {
	if _, err := IsColumns(ctx, in); err != nil {
		return nil, 0, err
	}
	names, readers, size, err := openEach(ctx, in.Files(), o)
	if err != nil {
		return nil, 0, err
	}
	for i, r := range readers {
		if readers[i], err = withOptions(r.(named).spelledAs(o.Columns), o.Parquet); err != nil {
			return nil, 0, err
		}
	}
	if len(readers) == 1 && o.FileColumn == "" && o.Partitions == nil {
		return readers[0], size, nil
	}
	for i := 1; o.LikeFirst && i < len(readers); i++ {
		if readers[i], err = withColumnsOf(readers[0], readers[i]); err != nil {
			return nil, 0, fmt.Errorf("%s: %w, which %s has; union_by_name = true makes it NULL there", names[i], err, names[0])
		}
	}
	return newMultiFile(names, readers, o.FileColumn, o.Partitions), size, nil
}

// withColumnsOf returns r with the columns that first lacks marked as such, or an error if r lacks
// one of first.
func withColumnsOf(first, r Reader) (Reader, error) {
	extra := map[string]bool{}
	for _, f := range r.Fields() {
		extra[strings.ToLower(f.Name)] = true
	}
	for _, f := range first.Fields() {
		if _, ok := extra[strings.ToLower(f.Name)]; !ok {
			return nil, sqlstate.Errorf(sqlstate.UndefinedColumn, "it has no column %s", f.Name)
		}
		extra[strings.ToLower(f.Name)] = false
	}
	n := r.(named) // openReader returns this type
	n.extra = extra
	return n, nil
}

// isExtra reports whether a column of a file is left out of the table of several.
func isExtra(r Reader, name string) bool {
	n, ok := r.(named)
	return ok && n.extra != nil && n.extra[strings.ToLower(name)]
}

// openers is the number of footers that are read at a time.
const openers = 8

// openEach returns the name and a Reader of each file, and the size of all.
func openEach(
	ctx context.Context, files []*sor.Input, o OpenOptions,
) (names []string, readers []Reader, size int64, err error) {
	var g task.Group
	g.SetLimit(openers)
	if o.Limits.Remote { // most of them wait
		g.SetLimit(prefetch.MaxRequests)
	}
	readers, errs := make([]Reader, len(files)), make([]error, len(files))
	var failed atomic.Bool
	for i := 0; i < len(files) && !failed.Load(); i++ {
		var content Source
		if content, errs[i] = files[i].Content(ctx, o.Temp); errs[i] != nil {
			break
		}
		names, size = append(names, files[i].Name()), size+content.Size()
		g.Go(func() error {
			readers[i], errs[i] = openReader(ctx, files[i].Name(), content, o.Limits)
			if errs[i] != nil && len(files) > 1 {
				errs[i] = fmt.Errorf("%s: %w", files[i].Name(), errs[i])
				failed.Store(true)
			}
			return nil
		})
	}
	err = g.Wait()
	return names, readers, size, cmp.Or(err, cmp.Or(errs...))
}

// openReader returns a Reader of s. name is that of the file.
func openReader(ctx context.Context, name string, s Source, l buffers.Limits) (Reader, error) {
	f := OfFile(name)
	if f == nil || f.Open == nil {
		start := make([]byte, magicBytes)
		n, _ := s.ReadAt(start, 0) // a later read reports the error
		if f = ofContent(start[:n]); f == nil {
			return nil, errors.New("it is neither a Parquet nor an Arrow file")
		}
	}
	r, err := f.Open(ctx, s, l)
	if err != nil {
		start := make([]byte, fileformat.StartBytes)
		n, _ := s.ReadAt(start, 0) // err tells why it fails
		return nil, cmp.Or(fileformat.OfContent(start[:n]).Refusal(), err)
	}
	if len(r.Fields()) == 0 {
		return nil, errors.New("it has no columns")
	}
	return named{Reader: r, fields: withUniqueNames(r.Fields()), annotations: annotationsOf(r)}, nil
}

// named is a Reader whose columns have unique names.
type named struct {
	Reader
	fields      []column.Field
	annotations annotations
	extra       map[string]bool // see withColumnsOf; by names in lower case
}

func (n named) Fields() []column.Field { return n.fields }

// Source is the content of a file.
type Source = sor.Source
