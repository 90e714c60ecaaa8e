package contract

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is the view that a scan has of a table. Any number of goroutines may use it.
type Table interface {
	Name() string
	Fields() []column.Field
	// Kinds returns the kinds of the columns, or nil if all are plain. It may look at all chunks.
	Kinds() sqltype.Kinds
	// Traits says what sort of table it is. It must be quick.
	Traits() Traits
	Rows() int64
	Chunks() int
	// ChunkStats returns the statistics of one column of one chunk. They may be incomplete: see
	// column.Stats.
	ChunkStats(chunk, col int) column.Stats
	ChunkRows(chunk int) int
	// Column returns one column of one chunk. The array stays valid while the query holds the
	// table.
	Column(ctx context.Context, chunk, col int) (*column.Array, error)
}

// History is the earlier versions of a stored table, if it has any.
type History interface {
	// DroppedColumns returns the names of the columns that only those versions have.
	DroppedColumns() ([]string, error)
}

// Traits are the facts in which tables differ. The zero value is that of a plain table, whose rows
// are all there and which only this process knows.
type Traits struct {
	// ID lets other nodes find this version of the table. A plan that scans a table without an ID
	// cannot leave its process.
	ID string
	// BaseID is the same for all versions of a stored table.
	BaseID string
	// View is the text of a view or macro.
	View string
	// Owner is that of a stored table or view, as in access.Rights.
	Owner access.RoleID
	// History is nil unless the table is stored.
	History History
	// Database is the name of the attached directory that has the table, or "".
	Database string

	// Strict means that the table is stored, and enforces its types.
	Strict bool
	// Sample means that the table has only the first rows of its files.
	Sample bool
	// Typed means that a schema gives files their types, also in columns without values.
	Typed bool
	// ReadsFile means that a chunk is decoded from a file when it is read, so estimates should read
	// only one.
	ReadsFile bool
	// OnlyTexts means that times must be read as strings, even if the chunks have numbers for them.
	OnlyTexts bool

	// Summaries, unless it is nil, caches what follows from ChunkRows and ChunkStats. A table that
	// wraps another and changes these must clear it.
	Summaries *summary.Cache

	// Files, unless it is nil, returns the number of files that have some chunks, and that of all.
	Files func(chunks []int) (some, all int)
	// SampleDistinct, unless it is nil, returns the number of distinct values in some rows of a
	// column, and that of the rows. It is for chunks that do not count their own.
	SampleDistinct func(col int) (values, rows int)
	// IsUntyped, unless it is nil, reports whether a column has neither a declared type nor a
	// value. It is for chunks that do not count their NULLs.
	IsUntyped func(col int) bool
}

// LeafTable is a Table that has parts of its nested columns as further columns. Fields does not
// list them, but all methods that take the number of a column accept theirs: leaf i is column
// len(Fields())+i.
type LeafTable interface {
	Table
	Leaves() []shapes.Leaf // always the same; it is called often
}

// AddressTable is a Table whose rows have addresses of 48 bits, which changes of other rows keep.
type AddressTable interface {
	Table
	// WithAddresses returns the table with the addresses as a last INT column.
	WithAddresses(ctx context.Context) (Table, error)
}

// CursorTable is a Table whose columns cost something to read, such as a file or a directory.
type CursorTable interface {
	Table
	column.CursorTable
}

// BufferedTable is a Table whose readers have buffers that they do not reserve themselves, such as
// the pages of a file. A query reserves these, and starts only as many workers as fit. The File of
// a plan.Read may be one, too.
type BufferedTable interface {
	Table
	// WorkerBytes returns about the most memory that one worker takes to read some columns, with
	// the arrays that it returns. budget is that of the statement, and is above 0. It must be quick.
	WorkerBytes(cols []int, budget int64) int64
}

// FileTable is a Table whose chunks lie in files. Its scans can fetch their bytes ahead.
type FileTable interface {
	CursorTable
	// IsRemote reports whether some of the files are.
	IsRemote() bool
	// AppendRanges appends about the bytes that it takes to read the first rows of a column of a
	// chunk that is not Cached.
	AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range
}

// GroupedTable is a FileTable whose chunks are parts of row groups. A cursor is fastest if it reads
// those of a group one after the other. The first of their ranges begin at the same offset.
type GroupedTable interface {
	FileTable
	// GroupBytes returns about the most memory that the cursors in one row group share to read some
	// columns. It is 0 if no group has several chunks.
	GroupBytes(cols []int) int64
}

// HintedCursor is a cursor that reads faster if it knows more of its scan. Hints come before the
// first Read, and change no value. A cursor may ignore them.
type HintedCursor interface {
	column.Cursor
	// Expect says how many rows the chunks have that all cursors of the scan will visit.
	Expect(rows int64)
	// PreferCodes names the columns whose strings may become keys.
	PreferCodes(cols []int)
	// SetQuery gives the number of the query, or 0. A cache may count its scans as one use.
	SetQuery(number uint64)
}

// RangeTable is a Table whose arrays are packed, and take memory when they are read. Its cursors
// are RangeCursors.
type RangeTable interface {
	CursorTable
	// UnpackedSize returns about the memory that Column takes for an array.
	UnpackedSize(chunk, col int) int64
	// CursorSize is UnpackedSize for a cursor. It differs only for an array that is not Cached.
	CursorSize(chunk, col int) int64
}

// RangeCursor reads a chunk in ranges of rows, which are the n rows from lo on. It is fast if those
// of a column ascend, and begin at multiples of 1,024.
type RangeCursor interface {
	column.Cursor
	// ReadRange is Read for a range. rows count from the start of the chunk, and lie in the range.
	ReadRange(ctx context.Context, chunk, col, lo, n int, rows []int32) (*column.Array, error)
	// Seekable reports whether the ranges of an array together cost no more than one Read.
	Seekable(chunk, col int) bool
	// Narrow clears bit i of candidates if it is quick to tell that row lo+i has none of some
	// strings. These must not change while the cursor is open.
	Narrow(chunk, col, lo int, values []string, candidates []uint64)
	// Size returns about the memory that ReadRange takes.
	Size(chunk, col, lo, n int) int64
	// ExpectChunks names the chunks of the scan. It comes before the first read.
	ExpectChunks(chunks []int)
	// ExpectCopies says that the caller copies each array that is Reused, so that caching costs
	// nothing more. It comes before the first read.
	ExpectCopies()
	// Limit lets later reads take only about so much memory beside their results, even if that makes
	// them slower. 0 is no limit.
	Limit(memory int64)
}

// RangeReader is the result of the deprecated cluster.Table.OpenRanges.
type RangeReader interface {
	// Size returns about the memory that Column takes.
	Size(ctx context.Context, col, lo, n int) (int64, error)
	// Column returns n rows of a column from lo on. It is fast if the ranges of a column ascend.
	Column(ctx context.Context, col, lo, n int) (*column.Array, error)
	Close()
}
