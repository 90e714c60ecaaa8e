package engine

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/system/machine"
)

// Type is the type of a column: Bool, Int, Float or String.
type Type = column.Type

// The four types.
const (
	Bool   = column.Bool
	Int    = column.Int
	Float  = column.Float
	String = column.String
)

// Column names and types a column of a table or result.
type Column = column.Field

// Value is one value of one of the four types, or a typed NULL. The zero Value is a NULL of type
// BOOL.
type Value struct {
	Type  Type
	Valid bool    // false: NULL, and the fields below are zero
	Int   int64   // INT; BOOL as 0 or 1
	Float float64 // FLOAT
	Str   string  // STRING; also all digits of a DECIMAL or HUGEINT, if Float or Int is only the nearest
}

// Bool reports whether v is a BOOL that is true.
func (v Value) Bool() bool { return column.Value(v).Bool() }

// Any returns v as nil, bool, int64, float64 or string. A HUGEINT beyond int64 is a string.
func (v Value) Any() any { return column.Value(v).Any() }

// String returns v as text: NULL, true, 42, 2.5, text.
func (v Value) String() string { return column.Value(v).String() }

// Append appends what String returns to b.
func (v Value) Append(b []byte) []byte { return column.Value(v).Append(b) }

// Compare returns -1, 0 or 1 as v sorts before, equal to or after w in ORDER BY. Both have one
// type; NULL comes first.
func (v Value) Compare(w Value) int { return column.Value(v).Compare(column.Value(w)) }

// inner returns a Value or *Set as its internal type, and anything else as it is.
func inner(v any) any {
	switch v := v.(type) {
	case Value:
		return column.Value(v)
	case *Set:
		return (*set.Set)(v)
	}
	return v
}

// BoolValue returns b as a Value.
func BoolValue(b bool) Value { return Value(column.BoolValue(b)) }

// IntValue returns i as a Value.
func IntValue(i int64) Value { return Value(column.IntValue(i)) }

// FloatValue returns f as a Value.
func FloatValue(f float64) Value { return Value(column.FloatValue(f)) }

// StringValue returns s as a Value.
func StringValue(s string) Value { return Value(column.StringValue(s)) }

// NullValue returns the NULL of type t.
func NullValue(t Type) Value { return Value{Type: t} }

// Kind says what the values of a STRING or FLOAT column stand for, and so how they are compared.
type Kind = column.TextKind

// The kinds. See docs/types.md.
const (
	NoKind     = column.NoKind // plain strings, and all other types
	Date       = column.Date
	Timestamp  = column.Timestamp
	Digits     = column.Digits     // integers with leading zeros
	LongDigits = column.LongDigits // integers beyond 64 bits
	TimeOfDay  = column.Time
	Interval   = column.Interval // months, days and microseconds
	Amount     = column.Amount   // numbers such as $1,250.00
	Decimal    = column.Decimal  // FLOATs that are exact to some digits after the point
	Nested     = column.Nested   // lists, structs and maps, as JSON text
)

// ParseSize reads a number of bytes: 512MB (10^6), 4GiB and 4G (2^30), 1e9.
func ParseSize(s string) (int64, error) { return machine.ParseSize(s) }
