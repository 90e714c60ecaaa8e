package parquet

import (
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// Writer writes a file. Its row groups have as many rows as a chunk of a table.
type Writer struct {
	w        io.Writer
	codec    codec
	at       int64
	fields   []column.Field
	times    map[int]column.TextKind // see Mark
	builders []*column.Builder
	dicts    []*column.DictBuilder // of the current row group; nil for columns without strings
	groups   []rowGroup
	rows     int64
}

// NewWriter returns a Writer of a file with the given columns.
func NewWriter(w io.Writer, fields []column.Field) *Writer {
	f := &Writer{w: w, fields: fields, codec: snappyCodec, times: map[int]column.TextKind{}}
	f.begin()
	return f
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

// Mark says that an INT column counts the days of dates, or the microseconds of timestamps.
func (w *Writer) Mark(col int, kind column.TextKind) { w.times[col] = kind }

// physical returns the type in which a column is stored.
func (w *Writer) physical(col int) physical {
	if w.times[col] == column.Date {
		return int32s
	}
	return kinds[w.fields[col].Type]
}

// begin begins a row group. It has its own dictionaries.
func (w *Writer) begin() {
	w.builders, w.dicts = make([]*column.Builder, len(w.fields)), make([]*column.DictBuilder, len(w.fields))
	for i, f := range w.fields {
		if f.Type == column.String {
			w.dicts[i] = column.NewDictBuilder(0)
		}
		w.builders[i] = column.NewBuilder(f.Type, w.dicts[i])
	}
}

// Room returns the number of rows that the current row group can take.
func (w *Writer) Room() int { return column.ChunkRows - w.builders[0].Len() }

// Append adds up to Room rows. put must append them to the builder of each column.
func (w *Writer) Append(put func(col int, b *column.Builder)) error {
	full := false
	for i, b := range w.builders {
		put(i, b)
		full = full || b.Full()
	}
	if full {
		return w.flush()
	}
	return nil
}

// Close writes the rest of the rows, and the footer.
func (w *Writer) Close() error {
	if w.builders[0].Len() > 0 {
		if err := w.flush(); err != nil {
			return err
		}
	}
	b := w.footer()
	b = append(binary.LittleEndian.AppendUint32(b, uint32(len(b))), magic...)
	return w.write(b)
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

// flush writes a row group. All columns are encoded at the same time.
func (w *Writer) flush() error {
	g := rowGroup{rows: int64(w.builders[0].Len()), columns: make([]columnChunk, len(w.fields))}
	pages := make([][]byte, len(w.fields))
	var all task.Group
	for i, b := range w.builders {
		all.Go(func() error {
			a := b.Finish()
			if d := w.dicts[i]; d != nil {
				a.Dict = d.Dict()
			}
			g.columns[i].codec, g.columns[i].kind = w.codec, w.physical(i)
			pages[i] = g.columns[i].encode(a)
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	for i := range g.columns {
		c := &g.columns[i]
		at := max(w.at, int64(len(magic)))
		if c.data += at; c.dict >= 0 {
			c.dict += at
		}
		if err := w.write(pages[i]); err != nil {
			return err
		}
	}
	w.groups, w.rows = append(w.groups, g), w.rows+g.rows
	w.begin()
	return nil
}

// encode returns the pages of a column chunk, and describes them in c, with offsets relative to the
// first page. c.dict is -1 if there is no dictionary.
func (c *columnChunk) encode(a *column.Array) []byte {
	s := a.Stats
	c.values, c.dict = int64(a.N), -1
	c.stats = statistics{nulls: s.Nulls, min: c.narrow(plainValue(s.Min)), max: c.narrow(plainValue(s.Max))}
	dict, codes, strings := dictionaryOf(a)
	var b []byte
	if dict != nil {
		c.dict = 0
		b = c.page(b, dictionaryPage, plain, strings, c.narrow(dict))
	}
	c.data = int64(len(b))
	body := appendLevels(nil, a)
	e := plain
	if dict != nil {
		e = rleDictionary
		body = appendCodes(body, codes, strings)
	} else {
		at := len(body)
		body = appendPlain(body, a)
		body = body[:at+len(c.narrow(body[at:]))]
	}
	b = c.page(b, dataPage, e, a.N, body)
	c.size = int64(len(b))
	return b
}

// narrow cuts values of 64 bits to 32, in place, if the column is stored so.
func (c *columnChunk) narrow(values []byte) []byte {
	if c.kind != int32s {
		return values
	}
	for i := range len(values) / 8 {
		copy(values[4*i:], values[8*i:][:4])
	}
	return values[:len(values)/2]
}

var kinds = [...]physical{column.Bool: boolean, column.Int: int64s, column.Float: doubles, column.String: byteArrays}

// page appends a page and its header to b.
func (c *columnChunk) page(b []byte, kind pageKind, e encoding, values int, body []byte) []byte {
	packed := c.codec.pack(body)
	t := thriftWriter{b: b}
	t.begin()
	t.int32(1, int(kind))
	t.int32(2, len(body))
	t.int32(3, len(packed))
	t.int32(4, int(int32(crc32.ChecksumIEEE(packed))))
	id := 5
	if kind == dictionaryPage {
		id = 7
	}
	t.group(id, func() {
		t.int32(1, values)
		t.int32(2, int(e))
		if kind == dataPage {
			t.int32(3, int(rle))
			t.int32(4, int(rle))
		}
	})
	t.end()
	c.plain += int64(len(t.b)-len(b)) + int64(len(body))
	return append(t.b, packed...)
}

// footer returns the FileMetaData.
func (w *Writer) footer() []byte {
	t := &thriftWriter{}
	t.begin()
	t.int32(1, 1)
	t.list(2, kindStruct, 1+len(w.fields))
	t.begin()
	t.text(4, "schema")
	t.int32(5, len(w.fields))
	t.end()
	for i, f := range w.fields {
		t.begin()
		t.int32(1, int(w.physical(i)))
		t.int32(3, optional)
		t.text(4, f.Name)
		switch {
		case w.times[i] == column.Date:
			t.int32(6, 6) // DATE
			t.group(10, func() { t.group(6, func() {}) })
		case w.times[i] == column.Timestamp:
			t.int32(6, 10) // TIMESTAMP_MICROS
			t.group(10, func() {
				t.group(8, func() {
					t.field(1, kindTrue) // in UTC
					t.group(2, func() { t.group(2, func() {}) })
				})
			})
		case f.Type == column.String:
			t.int32(6, 0) // UTF8
			t.group(10, func() { t.group(1, func() {}) })
		}
		t.end()
	}
	t.int(3, w.rows)
	t.list(4, kindStruct, len(w.groups))
	for i := range w.groups {
		t.rowGroup(&w.groups[i], w.fields)
	}
	t.text(6, "eau2")
	t.list(7, kindStruct, len(w.fields)) // the order of values is that of their types
	for range w.fields {
		t.begin()
		t.group(1, func() {})
		t.end()
	}
	t.end()
	return t.b
}

// rowGroup writes a RowGroup.
func (t *thriftWriter) rowGroup(g *rowGroup, fields []column.Field) {
	t.begin()
	t.list(1, kindStruct, len(g.columns))
	size := int64(0)
	for i := range g.columns {
		c := &g.columns[i]
		size += c.plain
		t.begin()
		t.int(2, 0)
		t.group(3, func() { t.columnMeta(c, fields[i].Name) })
		t.end()
	}
	t.int(2, size)
	t.int(3, g.rows)
	t.end()
}

// columnMeta writes the fields of a ColumnMetaData.
func (t *thriftWriter) columnMeta(c *columnChunk, name string) {
	encodings := []encoding{plain, rle}
	if c.dict >= 0 {
		encodings = append(encodings, rleDictionary)
	}
	t.int32(1, int(c.kind))
	t.list(2, kindI32, len(encodings))
	for _, e := range encodings {
		t.zigzag(int64(e))
	}
	t.list(3, kindBinary, 1)
	t.str(name)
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
