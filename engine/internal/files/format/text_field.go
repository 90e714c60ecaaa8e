package format

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"strconv"
	"unicode/utf8"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// textField says how a text format writes the values of a column.
type textField struct {
	typ            column.Type
	prefix, suffix string // around each value
	null           string
	scale          int  // digits after the point, or -1 for as many as a number needs
	onlyFinite     bool // other FLOATs are NULL
	quotesNumbers  bool // numbers and BOOLs pass appendString, too

	appendString func(b []byte, s string) []byte
	quote        string // what it puts around a plain string
	digitsMatter bool   // appendString may tell apart strings that differ only in digits
	nests        bool   // appendString appends compact JSON as it is
}

func newTextField(t column.Type, k sqltype.Kind, style Style, appendString fieldFunc) textField {
	f := textField{typ: t, scale: -1, appendString: appendString}
	if k.Sub == sqltype.Blob {
		f.appendString = func(b []byte, s string) []byte { return appendString(b, style.BlobText(s)) }
	}
	return f
}

// appender appends a row of a vector, which must not be NULL.
type appender func(b []byte, row int) []byte

// appenderOf returns the appender for the form that v has.
func (f *textField) appenderOf(v *vector.Vec) appender {
	if f.quotesNumbers && f.typ != column.String {
		return f.asStrings(f.values(v))
	}
	return f.values(v)
}

func (f *textField) values(v *vector.Vec) appender {
	switch {
	case v.Times != nil:
		return f.times(v)
	case v.Type == column.Bool:
		return func(b []byte, row int) []byte { return strconv.AppendBool(b, v.Bool[row]) }
	case v.Type != column.String:
		return f.numbers(v)
	case f.typ != column.String:
		number := wideNumbers(v)
		return func(b []byte, row int) []byte { return f.appendNumber(b, number(row)) }
	case v.IsNested():
		return f.nested(v)
	case v.Dict != nil:
		return func(b []byte, row int) []byte { return f.appendString(b, v.Dict.Value(v.Code[row])) }
	}
	return func(b []byte, row int) []byte { return f.appendString(b, v.Str[row]) }
}

func (f *textField) numbers(v *vector.Vec) appender {
	return func(b []byte, row int) []byte {
		switch digits := v.DigitsAt(row); {
		case digits != "" && f.scale >= 0:
			return append(b, decimal.WithScale(digits, f.scale)...)
		case digits != "":
			return append(b, digits...)
		case v.Type == column.Int:
			return appendInt(b, v.Int[row])
		}
		x := v.Float[row]
		switch isFinite := x-x == 0; {
		case isFinite && f.scale >= 0:
			return decimal.OfFloat(x).AppendFixed(b, f.scale)
		case !isFinite && f.onlyFinite:
			return append(b, f.null...)
		}
		return column.AppendFloat(b, x)
	}
}

// appendNumber appends a wide decimal, as numbers does with the vector.Vec.SetNumber of it.
func (f *textField) appendNumber(b []byte, n decimal.Number) []byte {
	if f.scale >= 0 {
		return n.AppendFixed(b, f.scale)
	}
	if f.typ == column.Float {
		if x, exact := n.Float64(); exact {
			return column.AppendFloat(b, x)
		}
	}
	return n.Append(b)
}

// appendInt is strconv.AppendInt. It computes up to eight digits in the bytes of a word.
func appendInt(b []byte, n int64) []byte {
	if uint64(n) >= 1e8 {
		return strconv.AppendInt(b, n, 10)
	}
	halves := uint64(n)/10000 | uint64(n)%10000<<32
	hundreds := halves * 10486 >> 20 & 0x7f_0000_007f
	pairs := hundreds | (halves-hundreds*100)<<16
	tens := pairs * 103 >> 10 & 0xf_000f_000f_000f
	digits := tens | (pairs-tens*10)<<8
	zeros := bits.TrailingZeros64(digits|1<<56) / 8
	return binary.LittleEndian.AppendUint64(b, (digits|0x3030303030303030)>>(8*zeros))[:len(b)+8-zeros]
}

func (f *textField) times(v *vector.Vec) appender {
	switch {
	case f.digitsMatter || !f.keepsTexts(v.Times.Scale):
		return f.asStrings(v.AppendTime)
	case f.quote == "":
		return v.AppendTime
	}
	return func(b []byte, row int) []byte { return append(v.AppendTime(append(b, f.quote[0]), row), f.quote[0]) }
}

// keepsTexts reports whether all strings of a scale are plain ones.
func (f *textField) keepsTexts(s *times.Scale) bool {
	texts := slices.Concat(s.Below, s.Above)
	for _, form := range s.Forms {
		texts = append(texts, string(form.Append(nil, times.Time{})))
	}
	changes := func(text string) bool { return string(f.appendString(nil, text)) != f.quote+text+f.quote }
	return !slices.ContainsFunc(texts, changes)
}

func (f *textField) nested(v *vector.Vec) appender {
	formatter := column.NewFormatter(v.Nested.Array)
	text := func(b []byte, row int) []byte { return formatter.Append(b, int(v.Nested.Rows[row])) }
	checked := f.asStrings(text)
	if !f.nests || hasOwnTexts(v.Nested.Array) {
		return checked
	}
	return func(b []byte, row int) []byte {
		if r := text(b, row); utf8.Valid(r[len(b):]) {
			return r
		}
		return checked(b, row)
	}
}

// hasOwnTexts reports whether a part of a nested array may be written otherwise than compact JSON.
func hasOwnTexts(a *column.Array) bool {
	isOwn := a.Spelling != nil || a.JSON || a.Layout == column.Decimals
	return isOwn || slices.ContainsFunc(a.Children, hasOwnTexts)
}

// asStrings returns an appender that passes the texts of another to appendString.
func (f *textField) asStrings(text appender) appender {
	var buf []byte
	return func(b []byte, row int) []byte {
		buf = text(buf[:0], row)
		return f.appendString(b, unsafe.String(unsafe.SliceData(buf), len(buf)))
	}
}
