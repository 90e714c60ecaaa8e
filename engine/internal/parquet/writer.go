package parquet

import (
	"cmp"
	"encoding/binary"
	"io"
	"runtime"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/task"
)

// A row group ends when it has its number of rows, or when its values take groupBytes.
const groupBytes = 128 << 20

// pendingBytes is the size for each thread of the row groups that are encoded while the next is
// collected. One row group may be larger.
const pendingBytes = 32 << 20

// Writer writes a file. It encodes row groups and their columns on all threads, and writes them in
// order. It must be closed or aborted.
type Writer struct {
	w         io.Writer
	codec     codec
	groupRows int
	at        int64
	columns   []Column
	leaves    []leaf
	json      map[int]bool // the leaves of Column.JSON whose values have all been valid
	groups    []rowGroup   // that are written
	rows      int64        // of these

	current *pendingGroup   // collects rows; nil before its first
	pending []*pendingGroup // that are being encoded
	spare   [][][]byte      // the buffers of written row groups
	threads chan struct{}   // has an element for each column that is being encoded
}

// pendingGroup is a row group that is not written yet.
type pendingGroup struct {
	rowGroup
	bytes    int
	pieces   [][]piece // by leaf
	pages    [][]byte  // by leaf
	encoding task.Group
}

// NewWriter returns a Writer of a file with the given columns.
func NewWriter(out io.Writer, columns []Column) *Writer {
	w := &Writer{w: out, columns: columns, codec: snappyCodec, groupRows: column.ChunkRows, threads: make(chan struct{}, runtime.GOMAXPROCS(0))}
	w.json = map[int]bool{}
	for _, c := range columns {
		for i, isJSON := range c.JSON {
			w.json[len(w.leaves)+i] = isJSON
		}
		w.leaves = append(w.leaves, writeSchema([]Column{c}, nil).leaves...)
	}
	return w
}

// Compress chooses zstd or none as the compression instead of snappy.
func (w *Writer) Compress(compression string) {
	switch compression {
	case "zstd":
		w.codec = zstdCodec
	case "none":
		w.codec = uncompressed
	}
}

// SetGroupRows sets the number of rows of a row group. By default, and for 0, it is that of a chunk
// of a table.
func (w *Writer) SetGroupRows(n int) { w.groupRows = cmp.Or(n, column.ChunkRows) }

// Write adds rows, with a vector for each column. These must not change until the Writer is closed.
func (w *Writer) Write(columns []*vector.Vec) error {
	for lo, rows := 0, columns[0].Len(); lo < rows; {
		if w.current == nil {
			w.current = &pendingGroup{pieces: make([][]piece, len(w.leaves))}
		}
		g := w.current
		n := min(rows-lo, w.groupRows-int(g.rows), vector.Size)
		bytes := sizeOf(columns, lo, lo+n)
		for ; bytes > groupBytes && n > 1; bytes = sizeOf(columns, lo, lo+n) {
			n /= 2
		}
		at := 0
		for i, v := range columns {
			for _, p := range w.columns[i].piecesOf(v, lo, lo+n) {
				if w.json[at] {
					w.json[at] = p.isValidJSON()
				}
				g.pieces[at], at, bytes = append(g.pieces[at], p), at+1, bytes+16*len(p.slots)
			}
		}
		lo, g.rows, g.bytes = lo+n, g.rows+int64(n), g.bytes+bytes
		if int(g.rows) == w.groupRows || g.bytes >= groupBytes {
			if err := w.flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

// sizeOf returns about how many bytes some rows take, in memory or in plain pages.
func sizeOf(columns []*vector.Vec, lo, hi int) (n int) {
	const vectorBytes = 256 // count if batches have few rows
	for _, v := range columns {
		n += vectorBytes + 8*(hi-lo) + textBytes(v, lo, hi)
	}
	return n
}

// flush starts to encode the current row group. It then writes earlier ones, until at most one for
// each thread is pending.
func (w *Writer) flush() error {
	if len(w.groups)+len(w.pending) >= maxChunks {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "a file can have %d row groups: choose a larger ROW_GROUP_SIZE", maxChunks)
	}
	g, bytes := w.current, 0
	g.columns, g.pages = make([]columnChunk, len(g.pieces)), make([][]byte, len(g.pieces))
	if n := len(w.spare); n > 0 {
		g.pages, w.spare = w.spare[n-1], w.spare[:n-1]
	}
	for i := range g.columns {
		g.columns[i].codec, g.columns[i].kind = w.codec, w.leaves[i].kind
		g.encoding.Go(func() error {
			w.threads <- struct{}{}
			defer func() { <-w.threads }()
			g.pages[i], g.pieces[i] = g.columns[i].encode(g.pages[i][:0], &w.leaves[i], g.pieces[i]), nil
			return nil
		})
	}
	w.current, w.pending = nil, append(w.pending, g)
	for _, g := range w.pending {
		bytes += g.bytes
	}
	for len(w.pending) > cap(w.threads) || bytes > pendingBytes*cap(w.threads) && len(w.pending) > 1 {
		bytes -= w.pending[0].bytes
		if err := w.writeOldest(); err != nil {
			return err
		}
	}
	return nil
}

// writeOldest waits until the first pending row group is encoded, and writes it.
func (w *Writer) writeOldest() error {
	g := w.pending[0]
	w.pending = w.pending[1:]
	if err := g.encoding.Wait(); err != nil {
		return err
	}
	for i := range g.columns {
		c := &g.columns[i]
		at := max(w.at, int64(len(magic)))
		c.data += at
		if c.dict >= 0 {
			c.dict += at
		}
		if err := w.write(g.pages[i]); err != nil {
			return err
		}
	}
	w.groups, w.rows, w.spare = append(w.groups, g.rowGroup), w.rows+g.rows, append(w.spare, g.pages)
	return nil
}

// Close writes the rest of the rows, and the footer.
func (w *Writer) Close() (err error) {
	defer w.Abort()
	if w.current != nil {
		err = w.flush()
	}
	for err == nil && len(w.pending) > 0 {
		err = w.writeOldest()
	}
	if err != nil {
		return err
	}
	b := w.footer()
	b = append(binary.LittleEndian.AppendUint32(b, uint32(len(b))), magic...)
	return w.write(b)
}

// Abort returns when nothing reads the vectors any more. It does nothing after Close.
func (w *Writer) Abort() {
	for _, g := range w.pending {
		_ = g.encoding.Wait() // nobody wants the file
	}
	w.current, w.pending = nil, nil
}

// write writes b, after the magic if it is the first.
func (w *Writer) write(b []byte) error {
	if w.at == 0 {
		b = append([]byte(magic), b...)
	}
	n, err := w.w.Write(b)
	w.at += int64(n)
	return err
}

// footer returns the FileMetaData.
func (w *Writer) footer() []byte {
	schema := writeSchema(w.columns, w.json)
	t := &thriftWriter{}
	t.begin()
	t.int32(1, 1)
	t.list(2, kindStruct, 1+schema.elements)
	t.begin()
	t.text(4, "schema")
	t.int32(5, len(w.columns))
	t.end()
	t.b = append(t.b, schema.b...)
	t.int(3, w.rows)
	t.list(4, kindStruct, len(w.groups))
	for i := range w.groups {
		t.rowGroup(&w.groups[i], w.leaves)
	}
	if pairs := w.keyValues(); len(pairs) > 0 {
		t.list(5, kindStruct, len(pairs))
		for _, pair := range pairs {
			t.begin()
			t.text(1, pair[0])
			t.text(2, pair[1])
			t.end()
		}
	}
	t.text(6, creator)
	t.list(7, kindStruct, len(w.leaves)) // the order of values is that of their types
	for range w.leaves {
		t.begin()
		t.group(1, func() {})
		t.end()
	}
	t.end()
	return t.b
}

// rowGroup writes a RowGroup.
func (t *thriftWriter) rowGroup(g *rowGroup, leaves []leaf) {
	t.begin()
	t.list(1, kindStruct, len(g.columns))
	size := int64(0)
	for i := range g.columns {
		c := &g.columns[i]
		size += c.plain
		t.begin()
		t.int(2, 0)
		t.group(3, func() { t.columnMeta(c, leaves[i].path) })
		t.end()
	}
	t.int(2, size)
	t.int(3, g.rows)
	t.end()
}

// columnMeta writes the fields of a ColumnMetaData.
func (t *thriftWriter) columnMeta(c *columnChunk, path []string) {
	encodings := []encoding{plain, rle}
	if c.dict >= 0 {
		encodings = append(encodings, rleDictionary)
	}
	t.int32(1, int(c.kind))
	t.list(2, kindI32, len(encodings))
	for _, e := range encodings {
		t.zigzag(int64(e))
	}
	t.list(3, kindBinary, len(path))
	for _, name := range path {
		t.str(name)
	}
	t.int32(4, int(c.codec))
	t.int(5, c.values)
	t.int(6, c.plain)
	t.int(7, c.size)
	t.int(9, c.data)
	if c.dict >= 0 {
		t.int(11, c.dict)
	}
	t.group(12, func() {
		t.int(3, c.stats.nulls)
		if c.stats.min != nil && c.stats.max != nil {
			t.text(5, string(c.stats.max))
			t.text(6, string(c.stats.min))
			t.field(7, kindTrue) // both are exact
			t.field(8, kindTrue)
		}
	})
}

// keyValues returns the metadata that holds the logical types.
func (w *Writer) keyValues() (pairs [][2]string) {
	for _, c := range w.columns {
		if c.Logical != "" {
			pairs = append(pairs, [2]string{typeKey + c.Name, c.Logical})
		}
		if c.Details != "" {
			pairs = append(pairs, [2]string{detailsKey + c.Name, c.Details})
		}
		if c.Declared != "" {
			pairs = append(pairs, [2]string{declaredKey + c.Name, c.Declared})
		}
	}
	return pairs
}
