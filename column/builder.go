package column

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// ChunkRows is the number of rows at which a chunk is full.
const ChunkRows = 1 << 17

// ChunkText is the number of bytes of plain text at which a chunk is full, far below the 2 GiB
// that 32-bit offsets reach.
const ChunkText = 64 << 20

// ErrTooMuchText is the panic of a Builder whose text is too long for one chunk. Call Finish when
// Full reports true.
var ErrTooMuchText = sqlstate.New(sqlstate.ProgramLimitExceeded, "more than 2 GiB of text in one chunk")

// Builder collects the values of one column and makes Arrays of them in the narrowest layout. Only
// one goroutine may use a Builder at a time. Its buffers are reused from one chunk to the next.
// Rows are added one at a time (Append, AppendInt, …) or a vector at a time (ExtendInts, …) and
// must be of the column's type.
type Builder struct {
	typ   Type
	n     int
	null  []uint64 // bit i is set if row i is NULL; rows beyond its end are not
	brief bool     // Arrays have only the statistics that their layout needs
	lends bool     // see Lend
	lent  []int64  // the memory of narrow numbers or codes that Lend has returned
	whole *Array   // has all rows; may be nil

	bools  []bool
	ints   []int64
	floats []float64
	room   int // the capacity that floats had before an Array took it over

	times       timeRows
	uuids       uuidRows
	plain       bool // STRING values go to off and data, not to codes
	onTrial     bool // plain is provisional until Finish decides: see dictTrial
	codes       []uint32
	measured    struct{ rows, bytes int } // see CodedTextLen
	dictEncoder dictEncoder
	recoder     recoder
	off         []int32
	data        []byte
	reserved    bool // ReserveText has made data for this chunk

	starts, ends []uint32 // scratch for a batch with NULLs
}

// NewBuilder returns a Builder for a column of type t. The strings of a STRING column become codes
// of dict for as long as dict accepts them. If dict is nil, they are stored plain.
func NewBuilder(t Type, dict *DictBuilder) *Builder {
	b := &Builder{typ: t, plain: true, off: []int32{0}}
	if t == String && dict != nil {
		b.dictEncoder = dictEncoder{dict: dict, table: dict.view()}
		b.plain = dict.full.Load()
	}
	return b
}

// Brief makes the Arrays of b have no statistics but the number of NULLs, and bounds of an INT
// column that may be too wide. Call it before the first row.
func (b *Builder) Brief() { b.brief = true }

// Reserve prepares a Builder for n rows in all. It takes no more memory than they need.
func (b *Builder) Reserve(n int) {
	switch {
	case b.typ == Int && cap(b.ints) < n:
		b.ints = append(make([]int64, 0, n), b.ints...)
	case b.typ == Float && cap(b.floats) < n:
		b.floats = append(make([]float64, 0, n), b.floats...)
	}
}

// Expect prepares a Builder for about n rows in all that are like those so far, so that its buffers
// need not grow step by step. Finish then copies neither floats nor text if the estimate was good.
func (b *Builder) Expect(n int) {
	if n <= b.n || b.n == 0 {
		return
	}
	switch {
	case b.typ == Bool:
		b.bools = expect(b.bools, n)
	case b.typ == Int:
		b.ints = expect(b.ints, n)
	case b.typ == Float:
		b.floats = expect(b.floats, n)
	case b.times.on:
		b.times.Numbers, b.times.Codes = expect(b.times.Numbers, n), expect(b.times.Codes, n)
	case !b.plain:
		b.codes = expect(b.codes, n)
	case !b.uuids.on:
		b.off = expect(b.off, n+1)
		if text := min(len(b.data)*n/b.n, ChunkText); text > cap(b.data) {
			b.ReserveText(0, withMargin(text)-len(b.data))
		}
	}
}

// expect returns s with room for about n elements.
func expect[T any](s []T, n int) []T {
	if n <= cap(s) {
		return s
	}
	return append(make([]T, 0, withMargin(n)), s...)
}

// withMargin adds half of what an Array may waste to an estimate.
func withMargin(n int) int { return n + n/32 }

// ReserveText prepares a Builder for n more plain strings with a total length.
func (b *Builder) ReserveText(n, bytes int) {
	b.off = slices.Grow(b.off, n)
	if bytes > cap(b.data)-len(b.data) {
		b.data, b.reserved = append(uninit.Buffer(len(b.data)+max(bytes, len(b.data)/4)), b.data...), true
	}
}

// Type returns the type of the column.
func (b *Builder) Type() Type { return b.typ }

// Len returns the number of rows so far.
func (b *Builder) Len() int { return b.n }

// TextLen returns the number of bytes in the plain strings added so far.
func (b *Builder) TextLen() int { return len(b.data) }

// CodedTextLen returns the number of bytes in the strings that are codes so far. A later string
// that the dictionary does not accept makes them all plain.
func (b *Builder) CodedTextLen() int {
	codes, ok := b.Codes()
	if !ok {
		return 0
	}
	m, off := &b.measured, b.dictEncoder.table.off
	for ; m.rows < len(codes); m.rows++ {
		if !b.isNull(m.rows) {
			m.bytes += int(off[codes[m.rows]+1] - off[codes[m.rows]])
		}
	}
	return m.bytes
}

// Full reports whether the caller should finish the chunk, because it has enough rows or much text.
// Ask after every vector: the text of one chunk must stay below 2 GiB.
func (b *Builder) Full() bool { return b.n >= ChunkRows || len(b.data) >= ChunkText }

// Append adds v, which must be of the column's type.
func (b *Builder) Append(v Value) {
	if !v.Valid {
		b.AppendNull()
		return
	}
	switch b.typ {
	case Bool:
		b.AppendBool(v.Int != 0)
	case Int:
		b.AppendInt(v.Int)
	case Float:
		b.AppendFloat(v.Float)
	case String:
		b.AppendString(v.Str)
	}
}

// AppendNull adds a NULL row.
func (b *Builder) AppendNull() {
	switch b.typ {
	case Bool:
		b.bools = append(b.bools, false)
	case Int:
		b.ints = append(b.ints, 0)
	case Float:
		b.floats = append(b.floats, 0)
	case String:
		b.appendEmpty()
	}
	b.n++
	b.markNull(b.n - 1)
}

// appendEmpty adds the slot of a NULL row to a STRING column.
func (b *Builder) appendEmpty() {
	switch {
	case b.times.on:
		b.times.AddNull()
	case b.uuids.on:
		b.extendUUIDs(1)
	case b.plain:
		b.off = append(b.off, int32(len(b.data)))
	default:
		b.codes = append(b.codes, 0)
	}
}

// AppendBool adds a row to a BOOL column.
func (b *Builder) AppendBool(v bool) { b.bools = append(b.bools, v); b.n++ }

// AppendInt adds a row to an INT column.
func (b *Builder) AppendInt(v int64) { b.ints = append(b.ints, v); b.n++ }

// AppendFloat adds a row to a FLOAT column.
func (b *Builder) AppendFloat(v float64) { b.floats = append(b.floats, v); b.n++ }

// AppendString adds a row to a STRING column.
func (b *Builder) AppendString(s string) {
	if b.uuids.on && b.addsUUID(s) {
		return
	}
	bytes := unsafe.Slice(unsafe.StringData(s), len(s))
	if b.times.on && !b.times.add(bytes) {
		b.timesToStrings()
	}
	b.n++
	if b.times.on {
		return
	}
	b.joinTrial()
	if !b.plain {
		if c, ok := b.dictEncoder.code(bytes); ok {
			b.codes = append(b.codes, c)
			return
		}
		b.toPlain()
	}
	b.data = append(b.data, s...)
	b.off = append(b.off, b.textEnd())
}

// textEnd returns the offset of the end of the text.
func (b *Builder) textEnd() int32 {
	n := int32(len(b.data))
	if int(n) != len(b.data) {
		panic(ErrTooMuchText)
	}
	return n
}

// toPlain turns the codes collected so far into plain strings.
func (b *Builder) toPlain() {
	b.plain = true
	table := b.dictEncoder.finish(false)
	b.off = slices.Grow(b.off[:1], len(b.codes))
	for i, c := range b.codes {
		if !b.isNull(i) {
			b.data = appendDoubling(b.data, table.str(c))
		}
		b.off = append(b.off, b.textEnd())
	}
	b.codes = b.codes[:0]
}

// appendDoubling is append, but doubles a large buffer, too. Growing by a quarter would copy the
// text of a chunk four times.
func appendDoubling[T string | []byte](data []byte, text T) []byte {
	if len(text) > cap(data)-len(data) && len(data) < ChunkText {
		data = append(uninit.Buffer(2*len(data)+len(text)), data...)
	}
	return append(data, text...)
}

// SetNull makes a row NULL that was appended before. Rows are counted from the chunk's first.
func (b *Builder) SetNull(row int) {
	b.markNull(row)
	hasText := b.plain && !b.times.on && !b.uuids.on
	if b.typ == String && hasText && b.off[row] < b.off[row+1] {
		lo, hi := b.off[row], b.off[row+1]
		b.data = slices.Delete(b.data, int(lo), int(hi))
		for i := row + 1; i < len(b.off); i++ {
			b.off[i] -= hi - lo
		}
	}
}

// markNull sets the null bit of a row. Finish zeroes its slot.
func (b *Builder) markNull(row int) {
	for len(b.null) <= row/64 {
		b.null = append(b.null, 0)
	}
	b.null[row/64] |= 1 << (row % 64)
}

func (b *Builder) isNull(row int) bool {
	return row/64 < len(b.null) && b.null[row/64]&(1<<(row%64)) != 0
}

// Truncate drops the rows from n on.
func (b *Builder) Truncate(n int) {
	if n >= b.n {
		return
	}
	switch b.typ {
	case Bool:
		b.bools = b.bools[:n]
	case Int:
		b.ints = b.ints[:n]
	case Float:
		b.floats = b.floats[:n]
	case String:
		switch {
		case b.times.on:
			b.times.Truncate(n)
		case b.uuids.on:
			b.data = b.data[:n*len(uuid{})]
		case b.plain:
			b.off = b.off[:n+1]
			b.data = b.data[:b.off[n]]
		default:
			b.codes = b.codes[:n]
		}
	}
	b.n = n
	b.measured.rows, b.measured.bytes = 0, 0
	if len(b.null)*64 > n {
		b.null = b.null[:(n+63)/64]
		if n%64 != 0 {
			b.null[n/64] &= 1<<(n%64) - 1
		}
	}
}

// reset empties the Builder for the next chunk.
func (b *Builder) reset() {
	b.n, b.null, b.whole, b.reserved, b.onTrial = 0, b.null[:0], nil, false, false
	b.measured.rows, b.measured.bytes = 0, 0
	b.bools, b.ints, b.floats = b.bools[:0], b.ints[:0], b.floats[:0]
	b.codes, b.off, b.data = b.codes[:0], b.off[:1], b.data[:0]
	b.uuids.on = b.uuids.allowed && (!b.uuids.repeat || b.lacksDict())
	b.plain = b.uuids.on || b.lacksDict()
	b.times.reset(b.dictEncoder.dict)
}

// lacksDict reports whether no dictionary takes new strings.
func (b *Builder) lacksDict() bool {
	return b.dictEncoder.dict == nil || b.dictEncoder.dict.full.Load()
}

// FromBools returns a BOOL Array of vals, for tests and small tables. If valid is not nil, row i is
// NULL where valid[i] is false.
func FromBools(vals, valid []bool) *Array {
	b := NewBuilder(Bool, nil)
	copy(b.ExtendBools(len(vals)), vals)
	return b.finishValid(valid)
}

// FromInts is FromBools for an INT Array.
func FromInts(vals []int64, valid []bool) *Array {
	b := NewBuilder(Int, nil)
	copy(b.ExtendInts(len(vals)), vals)
	return b.finishValid(valid)
}

// FromFloats is FromBools for a FLOAT Array.
func FromFloats(vals []float64, valid []bool) *Array {
	b := NewBuilder(Float, nil)
	copy(b.ExtendFloats(len(vals)), vals)
	return b.finishValid(valid)
}

// FromStrings is FromBools for a STRING Array. The Array has its own dictionary, or plain strings
// if a dictionary does not pay off.
func FromStrings(vals []string, valid []bool) *Array {
	dict := NewDictBuilder(0)
	b := NewBuilder(String, dict)
	for i, s := range vals {
		if valid != nil && !valid[i] {
			b.AppendNull()
		} else {
			b.AppendString(s)
		}
	}
	a := b.Finish()
	if a.Layout != Plain {
		a.Dict = dict.Dict()
	}
	return a
}

func (b *Builder) finishValid(valid []bool) *Array {
	for i, v := range valid {
		if !v {
			b.SetNull(i)
		}
	}
	return b.Finish()
}
