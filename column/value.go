package column

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// Value is one value of one of the four types, or a typed NULL. The zero Value is a NULL of type
// BOOL.
type Value struct {
	Type  Type
	Valid bool    // false: NULL, and the fields below are zero
	Int   int64   // INT; BOOL as 0 or 1
	Float float64 // FLOAT
	Str   string  // STRING; also all digits of a DECIMAL or HUGEINT, if Float or Int does not hold them
}

// Null returns the NULL of type t.
func Null(t Type) Value { return Value{Type: t} }

// BoolValue returns b as a Value.
func BoolValue(b bool) Value {
	v := Value{Type: Bool, Valid: true}
	if b {
		v.Int = 1
	}
	return v
}

// IntValue returns i as a Value.
func IntValue(i int64) Value { return Value{Type: Int, Valid: true, Int: i} }

// FloatValue returns f as a Value.
func FloatValue(f float64) Value { return Value{Type: Float, Valid: true, Float: f} }

// StringValue returns s as a Value.
func StringValue(s string) Value { return Value{Type: String, Valid: true, Str: s} }

// Bool reports whether v is a BOOL that is true.
func (v Value) Bool() bool { return v.Int != 0 }

// MaxString is the greatest length of a STRING value in bytes. The value and what is stored or sent
// with it stay below the 2 GiB that 32-bit offsets reach.
const MaxString = math.MaxInt32 / 2

// CheckString returns an error if a string of n bytes is too long to be a value.
func CheckString(n int) error {
	if n > MaxString {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "a STRING of %d bytes is too long: the limit is 1 GiB", n)
	}
	return nil
}

// Any returns v as bool, int64, float64 or string, or nil for NULL. A HUGEINT beyond int64 is a
// string.
func (v Value) Any() any {
	if !v.Valid {
		return nil
	}
	switch v.Type {
	case Bool:
		return v.Int != 0
	case Int:
		if v.Str == "" {
			return v.Int
		}
	case Float:
		return v.Float
	}
	return v.Str
}

// String returns v as text for people and for output: NULL, true, 42, 2.5, text.
func (v Value) String() string {
	if !v.Valid {
		return "NULL"
	}
	switch v.Type {
	case Bool:
		return strconv.FormatBool(v.Int != 0)
	case Int:
		if v.Str == "" {
			return strconv.FormatInt(v.Int, 10)
		}
	case Float:
		if v.Str == "" {
			return FormatFloat(v.Float)
		}
	}
	return v.Str
}

// Append appends the text that String returns to b.
func (v Value) Append(b []byte) []byte {
	switch {
	case v.Valid && v.Type == Int && v.Str == "":
		return strconv.AppendInt(b, v.Int, 10)
	case v.Valid && v.Type == Float && v.Str == "":
		return AppendFloat(b, v.Float)
	}
	return append(b, v.String()...)
}

// Compare returns a negative number if v is less than w, zero if they are equal, and a positive
// number otherwise. Both must have the same type. NULL is less than everything, false less than
// true; strings compare by bytes.
func (v Value) Compare(w Value) int {
	if !v.Valid || !w.Valid {
		return boolInt(v.Valid) - boolInt(w.Valid)
	}
	if v.Type != String && (v.Str != "" || w.Str != "") {
		a, _, aOK := decimal.Parse(v.String())
		b, _, bOK := decimal.Parse(w.String())
		if aOK && bOK {
			return a.Cmp(b)
		}
	}
	switch v.Type {
	case Bool, Int:
		return cmp.Compare(v.Int, w.Int)
	case Float:
		return cmp.Compare(v.Float, w.Float)
	}
	return strings.Compare(v.Str, w.Str)
}

// FormatFloat returns the shortest text that reads back to the same bits. The text always has a
// point or an exponent.
func FormatFloat(f float64) string { return string(AppendFloat(nil, f)) }

// AppendFloat appends FormatFloat(f) to b.
func AppendFloat(b []byte, f float64) []byte {
	a := math.Abs(f)
	if a != 0 && (a < 1e-5 || a >= 1e17) {
		return strconv.AppendFloat(b, f, 'e', -1, 64)
	}
	// At most one decimal of up to 15 digits reads back to f. So if there is one, no text is shorter.
	if n := uint64(float64(a*1e6) + 0.5); a != 0 && a < 1e9 && float64(n)/1e6 == a {
		if f < 0 {
			b = append(b, '-')
		}
		return appendMillionths(b, n)
	}
	n := len(b)
	b = strconv.AppendFloat(b, f, 'f', -1, 64)
	if bytes.IndexByte(b[n:], '.') < 0 {
		b = append(b, '.', '0')
	}
	return b
}

// appendMillionths appends n / 1000000 with a point, and without trailing zeros.
func appendMillionths(b []byte, n uint64) []byte {
	b = strconv.AppendUint(b, n/1e6, 10)
	fraction := n % 1e6
	pairs := fraction/1e4 | fraction/100%100<<16 | fraction%100<<32
	tens := pairs * 103 >> 10 & 0xf_000f_000f
	digits := tens | (pairs-10*tens)<<8 // a byte for each, the first in the lowest
	length := 1 + (bits.Len64(digits|1)+7)/8
	return binary.LittleEndian.AppendUint64(b, (digits|0x3030_3030_3030)<<8|'.')[:len(b)+length]
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Type is one of the four types of a column.
type Type uint8

// The four types. A missing value of any of them is SQL NULL.
const (
	Bool   Type = iota // true or false; counts as 1 and 0 in arithmetic
	Int                // 64-bit signed integer
	Float              // IEEE 754 binary64, never NaN or infinite in a table
	String             // bytes, expected but not required to be UTF-8
)

// String returns the SQL name of the type.
func (t Type) String() string {
	switch t {
	case Bool:
		return "BOOL"
	case Int:
		return "INT"
	case Float:
		return "FLOAT"
	case String:
		return "STRING"
	}
	return "Type(" + strconv.Itoa(int(t)) + ")"
}

// ParseType returns the type with this SQL name, in upper or lower case.
func ParseType(s string) (Type, error) {
	switch strings.ToUpper(s) {
	case "BOOL", "BOOLEAN":
		return Bool, nil
	case "INT", "INTEGER", "BIGINT":
		return Int, nil
	case "FLOAT", "DOUBLE", "REAL":
		return Float, nil
	case "STRING", "VARCHAR", "TEXT":
		return String, nil
	}
	return 0, sqlstate.Errorf(sqlstate.UndefinedObject, "unknown type %q: the types are BOOL, INT, FLOAT and STRING", s)
}

// Field is the name and the type of one column of a table.
type Field struct {
	Name string
	Type Type
}

// As returns v as a value of a column of type t. It turns an INT into a FLOAT, and NULL into any
// type. Other values must have the type.
func (v Value) As(t Type) (Value, error) {
	switch {
	case !v.Valid:
		return Null(t), nil
	case v.Type == Float && t == Float:
		return CheckedFloat(v.Float)
	case v.Type == t:
		return v, nil
	case v.Type == Int && t == Float:
		return FloatValue(float64(v.Int)), nil
	}
	return Value{}, fmt.Errorf("%s %s is not %s", v.Type, v, t)
}
