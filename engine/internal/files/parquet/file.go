package parquet

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// File is an open file. Any number of goroutines may use it.
type File struct {
	r        io.ReaderAt
	isRemote bool
	root     element
	columns  []*node // the nodes of fields, and then those of parts
	fields   []column.Field
	leaves   []*node
	parts    []shapes.Leaf
	groups   []rowGroup
	chunks   []chunk
	quirks   quirks
	orders   []int             // see footer
	types    map[string]string // likewise
	declared map[string]string // see declaredKey
	arrow    string            // see ArrowSchema

	limits buffers.Limits
	sizes  []buffers.Size // by leaf; nil before Limit
	isCut  bool

	marks sync.Map // the []levelMark of large pages, by offset
	begun sync.Map // the number of rows that begin in a page of a list, by its offset, once known
	stats sync.Map // the results of ChunkStats by chunk and column, if there are few chunks

	indexes sync.Map // the *pageIndex of pages with rows of several chunks, by offset

	mu     sync.Mutex            // guards shared
	shared map[int64]*sharedPage // pages in use, by offset
}

// chunk is a range of the rows of a row group.
type chunk struct{ group, lo, n int }

const magic, encrypted = "PAR1", "PARE"

// Open reads the footer of a file of size bytes.
func Open(r io.ReaderAt, size int64) (*File, error) {
	return OpenWithin(context.Background(), r, size, buffers.Limits{})
}

// OpenWithin is Open for one of the files of a table. Only Limit cuts its chunks.
func OpenWithin(ctx context.Context, r io.ReaderAt, size int64, l buffers.Limits) (*File, error) {
	f, err := openFooter(r, size)
	if err == nil {
		f.findFields(ctx, l)
	}
	return f, err
}

// openFooter returns a File that has no fields yet.
func openFooter(r io.ReaderAt, size int64) (*File, error) {
	const tail = 8                                             // the length of the footer, and the magic
	b := make([]byte, min(size, max(size/256, 4<<10), 64<<10)) // probably has the footer
	if _, err := r.ReadAt(b, size-int64(len(b))); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(b) < len(magic)+tail {
		return nil, damaged("it has only %d bytes", size)
	}
	switch string(b[len(b)-4:]) {
	case magic:
	case encrypted:
		return nil, errEncrypted
	default:
		return nil, damaged("it does not end like a Parquet file")
	}
	n := int64(binary.LittleEndian.Uint32(b[len(b)-tail:]))
	if n > size-tail {
		return nil, damaged("its footer is longer than the file")
	}
	if n+tail > int64(len(b)) {
		b = make([]byte, n+tail)
		if _, err := r.ReadAt(b, size-int64(len(b))); err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
	}
	meta, err := readFooter(b[int64(len(b))-tail-n : len(b)-tail])
	if err != nil {
		return nil, err
	}
	if meta.encrypted {
		return nil, errEncrypted
	}
	f := &File{r: r, groups: meta.groups, quirks: meta.quirks, orders: meta.orders, types: meta.types,
		declared: meta.declared, arrow: meta.arrow, shared: map[int64]*sharedPage{}, isRemote: prefetch.IsRemote(r)}
	if f.columns, err = tree(meta.schema); err != nil {
		return nil, err
	}
	f.root = meta.schema[0]
	for _, c := range f.columns {
		c.findVariants()
		f.leaves = c.appendLeaves(f.leaves)
	}
	if err := f.cut(size); err != nil {
		return nil, err
	}
	return f, nil
}

// findFields sets the types of the columns, and adds their leaves.
func (f *File) findFields(ctx context.Context, l buffers.Limits) {
	f.findHugeIntegers()
	for _, n := range (&node{leaf: -1, children: f.columns}).appendLeaves(nil) {
		if n.mayBeWide() {
			f.widen(ctx, l, n)
		}
	}
	for col, c := range f.columns {
		f.fields = append(f.fields, column.Field{Name: c.name, Type: c.typ()})
		if !c.flat() && !NoLeaves.Load() {
			f.addLeaves(col, "$", c.part(), access{})
		}
	}
	for col := 0; col < len(f.fields) && !NoLeaves.Load(); col++ {
		f.addValueLeaves(col)
		f.addUnitsLeaves(col)
		f.addMagnitudeLeaf(col)
	}
}

// ReadBinaryAsText makes text of the byte arrays without a logical type, as which some programs
// write strings. It must be called before the file is used.
func (f *File) ReadBinaryAsText() {
	f.columns = f.columns[:len(f.fields)]
	for _, c := range f.columns {
		for _, n := range c.appendLeaves(nil) {
			if n.leafType().Sub == sqltype.Blob {
				n.isText = true
				delete(f.types, c.name)
			}
		}
	}
	f.fields, f.parts = nil, nil
	f.findFields(context.Background(), f.limits)
}

var errEncrypted = errors.New("it is encrypted, and eau2 has no key")

func (n *node) appendLeaves(leaves []*node) []*node {
	if n.leaf >= 0 {
		return append(leaves, n)
	}
	for _, c := range n.children {
		leaves = c.appendLeaves(leaves)
	}
	return leaves
}

// maxChunks limits the memory that a file takes before anything of it is read.
const maxChunks = 1 << 20

// minRows is the minimum number of rows of a chunk, unless the row group has fewer.
const minRows = 1 << 10

// maxDictionaryHeader is more than the bytes of the header of a dictionary page.
const maxDictionaryHeader = 100

// cut checks the row groups, and cuts them into chunks.
func (f *File) cut(size int64) error {
	for g, group := range f.groups {
		if len(group.columns) != len(f.leaves) || group.rows < 0 || group.rows > math.MaxInt32 {
			return damaged("row group %d has %d columns instead of %d, and %d rows", g, len(group.columns), len(f.leaves), group.rows)
		}
		text := int64(0) // uncompressed bytes of the largest string column
		for i := range group.columns {
			c := &group.columns[i]
			if c.kind == byteArrays {
				text = max(text, c.plain)
			}
			if f.leaves[i].rep > 0 {
				text = max(text, 8*min(c.values, 1<<50))
			}
			if c.external {
				return errors.New("its columns are in other files, and eau2 reads only whole files")
			}
			if start := c.start(); c.kind != f.leaves[i].kind || start < 0 || c.size < 0 || c.size > size-start {
				return damaged("column %s of row group %d is not where it should be", f.leaves[i].name, g)
			}
			if f.quirks.shortSize {
				c.size = min(c.size+maxDictionaryHeader, size-c.start())
			}
		}
		rows := int(group.rows)
		parts := max((rows+column.ChunkRows-1)/column.ChunkRows, min(rows/minRows, int(text/column.ChunkText)))
		if len(f.chunks)+parts > maxChunks {
			return damaged("it has more than %d chunks of rows", maxChunks)
		}
		for p := range parts {
			lo, hi := p*rows/parts, (p+1)*rows/parts
			f.chunks = append(f.chunks, chunk{g, lo, hi - lo})
		}
	}
	return nil
}

// start returns the offset of the first page.
func (c *columnChunk) start() int64 {
	if c.dict > 0 && c.dict < c.data {
		return c.dict
	}
	return c.data
}

// Fields returns the names and types of the columns.
func (f *File) Fields() []column.Field { return f.fields }

// ArrowSchema returns the schema that Arrow's writers add to a file: an IPC message in base64, or
// "". Only it tells durations from integers.
func (f *File) ArrowSchema() string { return f.arrow }

// Chunks returns the number of chunks. They are row groups, or parts of them with equal numbers of
// rows, and have up to column.ChunkRows rows. Chunks with long strings have fewer, so that their
// text stays near column.ChunkText. Limit may cut them further.
func (f *File) Chunks() int { return len(f.chunks) }

// ChunkRows returns the number of rows of a chunk.
func (f *File) ChunkRows(chunk int) int { return f.chunks[chunk].n }
