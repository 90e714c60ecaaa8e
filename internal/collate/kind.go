package collate

import (
	"database/sql/driver"
	"encoding/binary"
	"reflect"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/times"
)

// Kind is what is known of the texts of a column or an expression. The zero Kind is plain text, and
// that of all other types.
type Kind struct {
	Of    column.TextKind
	Order times.Order // of day and month in 01/02/2024
}

// The kinds of ISO times, and of nested JSON.
var (
	Date      = Kind{Of: column.Date}
	Timestamp = Kind{Of: column.Timestamp}
	JSON      = Kind{Of: column.JSON}
)

// Collation returns the kind by which values are compared and computed with. JSON is text there.
func (k Kind) Collation() Kind {
	if k.Of == column.JSON {
		return Kind{}
	}
	return k
}

// Unclear reports whether the values are dates whose order of day and month is not known.
func (k Kind) Unclear() bool { return k.Order&times.Unclear == times.Unclear }

// Shown returns the kind that users see. Unclear dates and JSON are text.
func (k Kind) Shown() column.TextKind {
	if k.Unclear() {
		return column.NoKind
	}
	return k.Collation().Of
}

// Time returns the instant of a value. ok is false if it is no time.
func (k Kind) Time(s string) (t times.Time, ok bool) { return times.Parse(s, k.Order) }

// NumberType returns the type that digits have in calculations.
func (k Kind) NumberType() column.Type {
	if k.Of == column.LongDigits {
		return column.Float
	}
	return column.Int
}

// With returns the kind of a column that has values of both kinds. It is JSON only if both are.
func (k Kind) With(o Kind) Kind {
	if k != o {
		k, o = k.Collation(), o.Collation()
	}
	if k.Of.IsTime() && o.Of.IsNumber() || k.Of.IsNumber() && o.Of.IsTime() {
		return Kind{}
	}
	return Kind{max(k.Of, o.Of), k.Beside(o).Order | o.Beside(k).Order}
}

// Beside returns the kind in which values of k are read next to values of o. Text takes the kind of
// the other side, and unclear dates take its order.
func (k Kind) Beside(o Kind) Kind {
	switch {
	case k.Of == column.NoKind:
		return Kind{Of: o.Of, Order: o.Order}
	case k.Unclear() && o.Order.Known():
		k.Order = o.Order
	}
	return k
}

// Byte returns k as a byte, for files and messages.
func (k Kind) Byte() byte { return byte(k.Of) | byte(k.Order)<<3 }

// OfByte is the inverse of Byte. A kind of a later version is text.
func OfByte(b byte) Kind {
	if column.TextKind(b&7) > column.JSON {
		return Kind{}
	}
	return Kind{Of: column.TextKind(b & 7), Order: times.Order(b >> 3 & 7)}
}

// AppendKey appends the key of a value to dst.
func (k Kind) AppendKey(dst []byte, s string) []byte {
	if k.Of.IsNumber() {
		return appendNumberKey(dst, s)
	}
	return times.AppendKey(dst, s, k.Order)
}

// appendNumberKey appends the sign of a whole number, the count of its digits, and the digits.
// Other texts come after all numbers.
func appendNumberKey(dst []byte, s string) []byte {
	digits, negative := strings.CutPrefix(strings.Trim(s, " \t"), "-")
	if !negative {
		digits = strings.TrimPrefix(digits, "+")
	}
	if digits == "" || strings.ContainsFunc(digits, func(r rune) bool { return r < '0' || r > '9' }) {
		return append(append(dst, 't'), s...)
	}
	digits = strings.TrimLeft(digits, "0")
	at := len(dst)
	dst = append(binary.BigEndian.AppendUint32(append(dst, 'p'), uint32(len(digits))), digits...)
	if negative && digits != "" {
		dst[at] = 'n'
		for i := at + 1; i < len(dst); i++ {
			dst[i] = ^dst[i]
		}
	}
	return dst
}

// Kinds has the kind of each column. It may be shorter, if the others are plain.
type Kinds []Kind

// At returns the kind of column i.
func (ks Kinds) At(i int) Kind {
	if i < len(ks) {
		return ks[i]
	}
	return Kind{}
}

// Set gives column i a kind. Plain columns take no memory.
func (ks *Kinds) Set(i int, k Kind) {
	if k == ks.At(i) {
		return
	}
	for len(*ks) <= i {
		*ks = append(*ks, Kind{})
	}
	(*ks)[i] = k
}

// OfGo returns the kind of what column.ValueOf makes of a Go value.
func OfGo(v any) Kind {
	switch v := v.(type) {
	case time.Time, *time.Time:
		return Timestamp
	case driver.Valuer:
		if r := reflect.ValueOf(v); r.Kind() != reflect.Pointer || !r.IsNil() {
			if x, _ := v.Value(); reflect.TypeOf(x) == reflect.TypeFor[time.Time]() {
				return Timestamp
			}
		}
	}
	return Kind{}
}

// Bytes returns the Byte of each kind.
func (ks Kinds) Bytes() (b []byte) {
	for _, k := range ks {
		b = append(b, k.Byte())
	}
	return b
}

// OfBytes is the inverse of Bytes.
func OfBytes(b []byte) (ks Kinds) {
	for i := range b {
		ks.Set(i, OfByte(b[i]))
	}
	return ks
}
