package parquet

import (
	"hash/crc32"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/spare"
)

// pageBytes is the size of plain bytes or strings after which a page ends. It then fits in the
// processor's cache.
const pageBytes = 256 << 10

// encoder makes the pages of a column chunk, from one vector after the other. Its buffers are used
// again for another chunk of the same physical type.
type encoder struct {
	chunk  columnChunk // metadata, with offsets relative to the first page
	leaf   *leaf
	pages  []byte // the finished pages
	isJSON bool   // the strings should be JSON, and have been so far
	stored int    // the next pages that are not worth compressing

	expected  int // rows of a full chunk
	dictBytes int // the largest dictionary of strings; 0 is maxDictBytes

	zstdLevel int

	// Of the current page. Numbers have only one.
	levels  pageLevels
	codes   []uint32
	ints    []int64
	floats  []float64
	plain   []byte
	numbers int // how many 64-bit numbers end the page's body

	dict    stringDict
	isPlain bool // further strings do not go to dict
	bounds  stringBounds
	units   unitBounds

	*workspace // scratch for the current stripe
}

// workspace is the memory that an encoder needs only while it runs.
type workspace struct {
	body, packed       []byte
	strings            []string
	table, numberCodes []uint32
	words              [][2]uint64
}

var (
	encoders   [fixedArrays + 1]spare.List[encoder] // a list for each physical type
	workspaces spare.List[workspace]
)

// newEncoder returns an encoder for a chunk of a leaf.
func newEncoder(l *leaf, c codec) *encoder {
	e := encoders[l.kind].Get()
	e.leaf, e.chunk = l, columnChunk{codec: c, kind: l.kind, dict: -1}
	return e
}

// release gives the buffers of a finished encoder to a later one.
func (e *encoder) release() {
	kind := e.leaf.kind
	*e = encoder{
		pages: e.pages[:0], levels: e.levels, dict: e.dict,
		codes: e.codes[:0], ints: e.ints[:0], floats: e.floats[:0], plain: e.plain[:0],
	}
	encoders[kind].Put(e)
}

// add adds the values of a leaf, which have these levels.
func (e *encoder) add(t Typed, at entries) {
	e.levels.add(at, t.N, uint8(e.leaf.def))
	switch e.chunk.kind {
	case fixedArrays:
		e.addFixed(t)
	case byteArrays:
		e.addStrings(t.Vec)
	case boolean:
		e.plain = appendPresent(e.plain, vector.BoolBytes(t.Bool), t.Null)
	case floats, doubles:
		e.floats = appendPresent(reserve(e.floats, e.expected), t.Float, t.Null)
	default:
		e.ints = appendPresent(reserve(e.ints, e.expected), t.Int, t.Null)
	}
	if len(e.plain) >= pageBytes && e.chunk.kind != boolean {
		e.writePlainPage()
	}
}

// finish writes the last page, and completes e.chunk.
func (e *encoder) finish() {
	switch e.chunk.kind {
	case fixedArrays:
		e.finishFixed()
	case byteArrays:
		e.finishStrings()
	case boolean:
		e.finishBools()
	case floats, doubles:
		e.finishFloats()
	default:
		e.finishInts()
	}
	e.chunk.size = int64(len(e.pages))
}

// reserve makes room for n values once there are many. Growing step by step would leave as much
// garbage as a row group has bytes.
func reserve[T any](values []T, n int) []T {
	if len(values) < vector.Size || cap(values) >= n {
		return values
	}
	return append(make([]T, 0, n+padding), values...)
}

// appendPresent appends the values that are not null, which may be nil.
func appendPresent[T any](dst, values []T, null []bool) []T {
	n := len(dst)
	dst = resize(dst, n+len(values))
	if null == nil {
		copy(dst[n:], values)
		return dst
	}
	for i, isNull := range vector.BoolBytes(null[:len(values)]) {
		dst[n] = values[i]
		n += 1 - int(isNull) // a branch would often be mispredicted
	}
	return dst[:n]
}

// beginPage starts the body of a data page with its levels.
func (e *encoder) beginPage() { e.body = e.levels.appendTo(e.body[:0], e.leaf) }

// endPage writes the current page, whose body is complete.
func (e *encoder) endPage(as encoding) {
	e.writePage(dataPage, as, e.levels.n, e.body)
	e.chunk.values += int64(e.levels.n)
	e.chunk.stats.nulls += int64(e.levels.nulls(uint8(e.leaf.def)))
	e.levels.reset()
}

// writePlainPage writes a page with e.plain, unless it would have no entries.
func (e *encoder) writePlainPage() {
	if e.levels.n > 0 {
		e.beginPage()
		e.body, e.plain = append(e.body, e.plain...), e.plain[:0]
		e.endPage(plain)
	}
}

// writeDictionaryPages writes a dictionary of n values, and one page with codes.
func (e *encoder) writeDictionaryPages(dict []byte, n int, codes []uint32) {
	e.writePage(dictionaryPage, plain, n, dict)
	e.chunk.dict, e.chunk.data = 0, int64(len(e.pages))
	width := max(bitsOf(n-1), 1)
	e.beginPage()
	e.body = appendPacked(append(e.body, byte(width)), codes, width)
	e.stored = 0
	e.endPage(rleDictionary)
	e.stored = 0
}

// compress sets e.packed to a page. After one of which snappy saves hardly anything, as with
// hashes, some are stored as they are. They are also faster to read.
func (e *encoder) compress(body []byte) {
	const storedPages, leastSaving = 7, 16
	if e.stored > 0 {
		e.packed, e.stored = appendStored(e.packed[:0], body), e.stored-1
		return
	}
	if e.numbersPackWell(body) {
		e.packed = packNumbers(e.packed, body, e.numbers)
		return
	}
	e.packed = e.chunk.codec.pack(e.packed, body, e.zstdLevel)
	if e.chunk.codec == snappyCodec && len(body)-len(e.packed) < len(body)/leastSaving {
		e.stored = storedPages
	}
}

// numbersPackWell reports whether packNumbers makes the end of a page about as small as snappy.
func (e *encoder) numbersPackWell(body []byte) bool {
	const sampled = 1 << 12
	if e.chunk.codec != snappyCodec || e.numbers < 8*sampled {
		return false
	}
	sample := body[len(body)-8*sampled:]
	e.packed = snappyCodec.pack(e.packed, sample, 0)
	return len(packNumbers(e.packed, sample, sampled)) <= len(e.packed)+len(e.packed)/16
}

// writePage compresses body, and writes it after its header.
func (e *encoder) writePage(kind pageKind, as encoding, values int, body []byte) {
	e.compress(body)
	t := thriftWriter{b: e.pages}
	t.begin()
	t.int32(1, int(kind))
	t.int32(2, len(body))
	t.int32(3, len(e.packed))
	t.int32(4, int(int32(crc32.ChecksumIEEE(e.packed))))
	id := 5
	if kind == dictionaryPage {
		id = 7
	}
	t.group(id, func() {
		t.int32(1, values)
		t.int32(2, int(as))
		if kind == dataPage {
			t.int32(3, int(rle))
			t.int32(4, int(rle))
		}
	})
	t.end()
	e.chunk.plain += int64(len(t.b)-len(e.pages)) + int64(len(body))
	e.pages = append(grow(t.b, len(e.packed)), e.packed...)
}
