package column

import (
	"unsafe"

	"github.com/eau2db/eau2/internal/types/times"
)

// Layout says how the values of an Array are encoded in memory. An Array has the narrowest layout
// that holds its values.
type Layout uint8

// The layouts of the four types.
const (
	Bits     Layout = iota // BOOL: one bit per row, least significant first
	Int8                   // INT in int8; also STRING, see Array.HasNumbers
	Int16                  // the same in int16
	Int32                  // the same in int32
	Int64                  // the same in int64
	Float64                // FLOAT
	Code8                  // STRING: uint8 codes into Dict
	Code16                 // STRING: uint16 codes into Dict
	Code32                 // STRING: uint32 codes into Dict
	Plain                  // STRING: Off and Data
	List                   // STRING: JSON arrays, as Off and Children; see Layout.IsNested
	Struct                 // STRING: JSON objects, as Names and Children
	Map                    // STRING: JSON objects, as Off and Children
	Leaf                   // a child without values, which are a column of their own in its table
	UUIDs                  // STRING: 16 bytes of Data for each row; a table returns it only to the engine
	Decimals               // STRING: the digits of numbers, as Scale and Children
)

// Array is one column of one chunk: N values of one type, in the memory layout of the Arrow array
// of the same kind. Unless it is Reused, it never changes, so any number of goroutines may use it.
// Layout says which one of the value slices is set. The value of a NULL row is zero (code 0 in a
// dictionary layout, which is always a valid code; an empty string in Plain; a clear bit in Bits).
type Array struct {
	Type   Type
	Layout Layout
	N      int
	Valid  []byte // validity bitmap: bit i%8 of byte i/8 is set unless row i is NULL; nil without NULLs

	Bits []byte
	I8   []int8
	I16  []int16
	I32  []int32
	I64  []int64
	F64  []float64
	C8   []uint8
	C16  []uint16
	C32  []uint32
	Off  []int32 // N+1 offsets into Data, or into the rows of Children
	Data []byte

	Dict  *Dict // set for the Code layouts; has at least one string
	Stats Stats

	Forms []int8 // each row's form code, if the values are times in several forms

	// These are for nested arrays and their children, which a table returns only to the engine.
	Children []*Array
	Names    []string
	Scale    uint8        // digits after the point of Decimals
	Padded   bool         // Decimals have Scale digits after the point, also if these are zeros
	Lengths  *times.Scale // writes Decimals as times of day or intervals; nil for digits
	JSON     bool         // the strings of this child are JSON texts, and not the contents of JSON strings
	// Spelling is nil, or has strings for the rows that are not written as a Formatter would write
	// them on its own, such as 1.50 or {"b": 1}. Its other rows are NULL. See Gap.
	Spelling *Array

	// Transient means that the array was decoded for its readers, and that no table owns its memory.
	// Whoever retains some of its values must account for them, or copy them.
	Transient bool
	// Reused means that a Cursor will overwrite the values, the validity and the plain strings, so
	// whoever retains any must copy them. It implies Transient. A Dict is never overwritten.
	Reused bool
	// OtherDicts means that a Cursor returns much of its scan with other dictionaries.
	OtherDicts bool
}

// Stats describes the values of an Array. Min and Max are NULL if there is no value, and may be
// NULL if the strings of a STRING column are long.
type Stats struct {
	Rows, Nulls int64
	Min, Max    Value
	Loose       bool  // Min and Max are bounds, and need not occur
	Distinct    int64 // estimate of the distinct values, 0 when not known
	// Time is the form of all values of a STRING column, if the Array has numbers in their place.
	Time TimeForm
	// Times describes the dates and times in a STRING column, for the engine: see
	// Builder.FindTimes.
	Times *times.Notes
}

// IsNull reports whether row i is NULL.
func (a *Array) IsNull(i int) bool {
	return a.Valid != nil && a.Valid[i>>3]&(1<<(i&7)) == 0
}

// Value returns row i. It is slow: use it in tests and where speed does not count.
func (a *Array) Value(i int) Value {
	if a.IsNull(i) {
		return Null(a.Type)
	}
	switch a.Layout {
	case Bits:
		return BoolValue(a.Bits[i>>3]&(1<<(i&7)) != 0)
	case Int8, Int16, Int32, Int64:
		if a.Type == String {
			return StringValue(string(a.appendText(nil, &times.Writer{}, i)))
		}
		return IntValue(a.int(i))
	case Float64:
		return FloatValue(a.F64[i])
	case Code8:
		return StringValue(a.Dict.Value(uint32(a.C8[i])))
	case Code16:
		return StringValue(a.Dict.Value(uint32(a.C16[i])))
	case Code32:
		return StringValue(a.Dict.Value(a.C32[i]))
	case UUIDs:
		return StringValue(uuidText(&uuidsIn(a.Data)[i]))
	case List, Struct, Map, Decimals:
		return StringValue(string(NewFormatter(a).Append(nil, i)))
	}
	return StringValue(string(a.Data[a.Off[i]:a.Off[i+1]]))
}

// text returns data[lo:hi] as a string that shares its memory.
func text(data []byte, lo, hi int32) string {
	if lo == hi {
		return ""
	}
	return unsafe.String(&data[lo], int(hi-lo))
}

// Budget limits memory. Any number of goroutines may use it.
type Budget interface {
	// Grow reserves n bytes for the purpose named by what, or returns an error that says why it
	// cannot.
	Grow(n int64, what string) error
	// Shrink releases n bytes.
	Shrink(n int64)
}
