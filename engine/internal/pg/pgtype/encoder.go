package pgtype

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/function/jsonb"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

var be = binary.BigEndian

// Encoder writes the values of a result in the types that Declared gives. It is for one goroutine.
type Encoder struct {
	columns []writer
	losses  loss.Tally
}

// NewEncoder returns an Encoder. As in a Bind message, binary is empty if all columns are text, or
// has one format for all of them, or one for each.
func NewEncoder(s sqltype.Schema, binary []bool) *Encoder {
	e := &Encoder{columns: make([]writer, len(s.Columns))}
	for i, f := range s.Columns {
		e.columns[i] = newWriter(s.Type(i), len(binary) > 0 && binary[min(i, len(binary)-1)], reporter{f.Name, &e.losses})
		w := &e.columns[i]
		w.oid, _, _ = Declared(w.typ)
		if w.elem != nil {
			t, _ := ByOID(w.oid)
			w.elem.oid = t.Elem
		}
	}
	return e
}

// InZone makes e write the text of a timestamptz in a zone, and returns it.
func (e *Encoder) InZone(name string) *Encoder {
	zone := times.SessionZone(name)
	for i := range e.columns {
		for w := &e.columns[i]; w != nil; w = w.elem {
			w.zone = zone
		}
	}
	return e
}

// AppendRows appends a DataRow message for each row of b from lo up to hi. It stops early after a
// row that makes dst longer than limit, and returns the next row.
func (e *Encoder) AppendRows(dst []byte, b *vector.Batch, lo, hi, limit int) (_ []byte, next int, _ error) {
	if err := e.Check(b); err != nil {
		return dst, lo, err
	}
	for lo < hi {
		at := len(dst)
		dst = e.AppendTuple(append(dst, 'D', 0, 0, 0, 0), b, lo)
		if len(dst)-at > math.MaxInt32 {
			return dst[:at], lo, sqlstate.New(sqlstate.ProgramLimitExceeded,
				"a row is too long for PostgreSQL's protocol: the limit is 2 GiB")
		}
		be.PutUint32(dst[at+1:], uint32(len(dst)-at-1))
		lo++
		if len(dst) > limit {
			break
		}
	}
	return dst, lo, nil
}

// Check returns an error if b has a whole number that its binary type does not hold.
func (e *Encoder) Check(b *vector.Batch) error {
	for i := range e.columns {
		if w := &e.columns[i]; w.oid == Int8 && w.binary && b.Col(i).FirstDigits() != "" {
			return sqlstate.New(sqlstate.NumericValueOutOfRange,
				"INT overflow: column "+w.name+" has "+b.Col(i).FirstDigits()+"; a cast to text keeps all digits")
		} else if w.binary && (w.oid == Int4 || w.oid == Int2 || w.oid == Oid) {
			if err := w.checkWidth(b.Col(i)); err != nil {
				return err
			}
		}
	}
	return nil
}

// holds reports whether the integer type of w has the value n.
func (w *writer) holds(n int64) bool {
	switch w.oid {
	case Int2:
		return n == int64(int16(n))
	case Int4:
		return n == int64(int32(n))
	case Oid:
		return n == int64(uint32(n))
	}
	return true
}

// checkWidth returns an error if v has a value beyond the integer type of w.
func (w *writer) checkWidth(v *vector.Vec) error {
	for row := range v.Len() {
		if n := v.Int[row]; !v.IsNull(row) && !w.holds(n) {
			return sqlstate.New(sqlstate.NumericValueOutOfRange,
				"column "+w.name+" has "+strconv.FormatInt(n, 10)+", which is beyond its type; a cast to bigint holds it")
		}
	}
	return nil
}

// AppendTuple appends the number of columns, and each value of a row after its length. That is the
// body of a DataRow, and a row of a binary COPY. b must have passed Check.
func (e *Encoder) AppendTuple(dst []byte, b *vector.Batch, row int) []byte {
	dst = be.AppendUint16(dst, uint16(len(e.columns)))
	for i := range e.columns {
		at, ok := len(dst), false
		if dst, ok = e.columns[i].value(append(dst, 0xff, 0xff, 0xff, 0xff), e.column(b, i), row); ok {
			be.PutUint32(dst[at:], uint32(len(dst)-at-4))
		}
	}
	return dst
}

// AppendValue appends one value of a column, without its length. For NULL it appends nothing, and
// ok is false.
func (e *Encoder) AppendValue(dst []byte, b *vector.Batch, col, row int) (_ []byte, ok bool) {
	return e.columns[col].value(dst, e.column(b, col), row)
}

// column returns a column of b. That of dates or timestamps may have their numbers.
func (e *Encoder) column(b *vector.Batch, i int) *vector.Vec {
	if oid := e.columns[i].oid; oid == Date || oid == Timestamp || oid == Timestamptz {
		return b.Native(i)
	}
	return b.Col(i)
}

// Warnings returns those about the values since its last call.
func (e *Encoder) Warnings() []string { return e.losses.Warnings() }

// reporter counts the values of a column or parameter that are not passed on as they are.
type reporter struct {
	name   string
	losses *loss.Tally
}

func (r reporter) lose(effect, example, advice string) {
	r.losses.Add(effect, loss.Loss{Column: r.name, Effect: effect, Example: quote(example), Advice: advice, Rows: 1})
}

// quote returns the beginning of any bytes in a form that a message can have.
func quote(s string) string { return string(appendClean(nil, times.Quote(s))) }

// writer writes the values of one column, or the elements of its lists.
type writer struct {
	reporter
	oid    OID
	binary bool
	typ    sqltype.Type
	reader times.Reader
	clock  times.Writer
	zone   *times.Zone // the zone of a timestamptz; nil for UTC
	zoned  times.Form  // the form of the last timestamptz

	elem    *writer     // only an array has it
	one     *vector.Vec // an element
	scratch []byte
	normal  jsonb.Writer
	fetched byte // keeps the loads of prefetch
}

func newWriter(t sqltype.Type, binary bool, r reporter) writer {
	w := writer{reporter: r, binary: binary, typ: t, zoned: times.Full}
	w.zoned.Tail = "+00"
	if w.oid, _ = Of(t); t.IsList() && w.oid != JSON {
		elem := newWriter(t.Elem(), binary, r)
		w.elem, w.one = &elem, &vector.Vec{}
	}
	return w
}

func (w *writer) value(dst []byte, v *vector.Vec, row int) (_ []byte, ok bool) {
	if row%ahead == 0 && v.Dict != nil {
		w.prefetch(v, row)
	}
	if v.IsNull(row) {
		return dst, false
	}
	switch w.oid {
	case Bool:
		forms := "ft"
		if w.binary {
			forms = "\x00\x01"
		}
		if v.Bool[row] {
			return append(dst, forms[1]), true
		}
		return append(dst, forms[0]), true
	case Int8, Int4, Int2, Oid:
		switch {
		case !w.binary:
		case w.oid != Int8 && !w.holds(v.Int[row]): // Check does not read the elements of arrays
			return w.null(dst, strconv.FormatInt(v.Int[row], 10))
		case w.oid == Int2:
			return be.AppendUint16(dst, uint16(v.Int[row])), true
		case w.oid != Int8:
			return be.AppendUint32(dst, uint32(v.Int[row])), true
		default:
			return be.AppendUint64(dst, uint64(v.Int[row])), true
		}
		if digits := v.DigitsAt(row); digits != "" {
			return append(dst, digits...), true
		}
		return strconv.AppendInt(dst, v.Int[row], 10), true
	case Float8:
		if digits := v.DigitsAt(row); digits != "" {
			w.lose("the nearest double was sent for", digits, "a cast to numeric keeps all digits")
		}
		if w.binary {
			return be.AppendUint64(dst, math.Float64bits(v.Float[row])), true
		}
		return appendFloat(dst, v.Float[row]), true
	case Numeric:
		if !w.binary {
			return w.decimal(dst, v, row)
		}
		if w.scratch, ok = w.decimal(w.scratch[:0], v, row); !ok {
			return dst, false
		}
		return appendNumeric(dst, view(w.scratch)), true
	case Text, Varchar, Bpchar, Name:
		return w.text(dst, v.Text(row)), true
	case JSON, JSONB:
		if w.oid == JSONB && w.binary {
			dst = append(dst, 1) // the version
		}
		if s := v.Text(row); !json.Valid(bytesOf(s)) {
			w.lose("JSON was made of", s, asText)
			return jsontext.AppendNested(dst, s), true
		} else if w.oid == JSONB {
			w.scratch = w.normal.Append(w.scratch[:0], jsontext.Trim(s))
			return w.text(dst, view(w.scratch)), true
		}
		return w.text(dst, v.Text(row)), true
	case Date, Timestamp, Timestamptz:
		if v.Times != nil {
			return w.scaledInstant(dst, v, row)
		}
		return w.instant(dst, v.Text(row))
	case Float4:
		return w.float4(dst, v.Float[row]), true
	case Bytea:
		return w.bytea(dst, v.Text(row)), true
	case UUID:
		return w.uuid(dst, v.Text(row))
	case Time:
		return w.timeOfDay(dst, v.Text(row))
	case Interval:
		return w.interval(dst, v.Text(row))
	}
	return w.array(dst, v.Text(row))
}

const ahead = 128

// prefetch reads the next strings of a dictionary in short loops, so that cache misses overlap.
func (w *writer) prefetch(v *vector.Vec, row int) {
	var next [ahead]string
	for i := row; i < min(row+ahead, len(v.Code)); i++ {
		if !v.IsNull(i) {
			next[i-row] = v.Text(i)
		}
	}
	for _, s := range &next {
		if s != "" {
			w.fetched = s[0]
		}
	}
}

const asText = "a cast to text shows what is stored"

// null reports a text that is not a value of the column's type.
func (w *writer) null(dst []byte, s string) ([]byte, bool) {
	w.lose("NULL was sent for", s, asText)
	return dst, false
}

func (w *writer) text(dst []byte, s string) []byte {
	if isClean(s) {
		return append(dst, s...)
	}
	w.lose("NUL or invalid UTF-8 was replaced in", s, "the function hex shows the bytes")
	return appendClean(dst, s)
}

const highBits = 0x8080808080808080

// word returns the first 8 bytes of s.
func word(s string) uint64 { return binary.LittleEndian.Uint64(bytesOf(s)) }

// isClean reports whether s is UTF-8 without NUL, as all text of PostgreSQL is.
func isClean(s string) bool {
	for ; len(s) >= 8; s = s[min(8, len(s)-8):] { // the last word overlaps
		if x := word(s); (x|(x-highBits>>7))&highBits != 0 {
			break
		} else if len(s) == 8 {
			return true
		}
	}
	for i := range len(s) {
		if s[i]-1 >= 0x7f {
			return utf8.ValidString(s[i:]) && strings.IndexByte(s[i:], 0) < 0
		}
	}
	return true
}

func appendClean(dst []byte, s string) []byte {
	for _, r := range s {
		if r == 0 {
			r = utf8.RuneError
		}
		dst = utf8.AppendRune(dst, r)
	}
	return dst
}

// view and bytesOf convert without a copy.
func view(b []byte) string    { return unsafe.String(unsafe.SliceData(b), len(b)) }
func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// array appends a list as an array of one dimension.
func (w *writer) array(dst []byte, list string) (_ []byte, ok bool) {
	at, n, nulls := len(dst), uint32(0), false
	if w.binary { // dimensions, whether there are NULLs, the type, the length, the first index
		dst = append(be.AppendUint32(append(dst, 0, 0, 0, 1, 0, 0, 0, 0), uint32(w.elem.oid)), 0, 0, 0, 0, 0, 0, 0, 1)
	} else {
		dst = append(dst, '{')
	}
	c := jsontext.NewCursor(list)
	for _, part := c.Next(); part != ""; _, part = c.Next() {
		w.one.Reset(w.elem.typ.Storage, 1)
		if !nested.SetExact(w.one, 0, part, &w.elem.typ) {
			w.null(nil, part)
		}
		n++
		if w.binary {
			start := len(dst)
			if dst, ok = w.elem.value(append(dst, 0xff, 0xff, 0xff, 0xff), w.one, 0); ok {
				be.PutUint32(dst[start:], uint32(len(dst)-start-4))
			}
			nulls = nulls || !ok
			continue
		}
		if n > 1 {
			dst = append(dst, ',')
		}
		if w.scratch, ok = w.elem.value(w.scratch[:0], w.one, 0); ok {
			dst = appendElement(dst, view(w.scratch))
		} else {
			dst = append(dst, "NULL"...)
		}
	}
	switch {
	case !c.Complete() || jsontext.First(list) != '[':
		return w.null(dst[:at], list)
	case !w.binary:
		return append(dst, '}'), true
	case n == 0:
		dst[at+3] = 0
		return dst[:at+12], true
	case nulls:
		dst[at+7] = 1
	}
	be.PutUint32(dst[at+12:], n)
	return dst, true
}

const blanks = " \t\n\r\v\f"

// appendElement appends the text of an element of an array, in quotes if it needs them.
func appendElement(dst []byte, s string) []byte {
	if s != "" && !strings.ContainsAny(s, `{},"\`+blanks) && !strings.EqualFold(s, "null") {
		return append(dst, s...)
	}
	dst = append(dst, '"')
	for i := range len(s) {
		if s[i] == '"' || s[i] == '\\' {
			dst = append(dst, '\\')
		}
		dst = append(dst, s[i])
	}
	return append(dst, '"')
}
