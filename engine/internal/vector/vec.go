package vector

import (
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
)

// Size is the largest number of rows in a vector.
const Size = 2048

// Vec is a vector: the values of one column for some rows. Only the slice of its Type is set,
// except that a STRING vector may have Code and Dict instead of Str, or be Nested. The
// value of a NULL row is zero (code 0, empty string). In results of functions it is undefined, so
// check Null first.
type Vec struct {
	Type  column.Type
	Const bool   // all rows have the same value; it is in every slot
	Null  []bool // Null[i] is true if row i is NULL; nil if no row is

	Bool  []bool
	Int   []int64
	Float []float64
	Str   []string
	Code  []uint32
	Dict  *column.Dict // may be nil; else the values are Dict.Value(Code[i])
	Times *Times       // may be nil; else the INTs stand for strings: see Batch.Native

	Nested Nested // see IsNested
	// Digits has all digits of the numbers that Float or Int holds only the nearest value of, and ""
	// for other rows. It is nil if there are none. Only the vectors of a statement's result have it.
	Digits []string
	// Scales is nil, or has the display scale of each NUMERIC. Only results have them.
	Scales []int64

	// Lost has the rows whose values a function could not convert, for a warning.
	Lost []int32
	// Rounded has the rows in which a cast for a column has rounded or cut a part of a nested value.
	Rounded []int32

	// Tolerant says that a function may make a row NULL in place of an error. Reset keeps it.
	Tolerant bool

	// Borrowed means that the strings may be substrings of a larger text, such as that of a Transient
	// array or of a partition of a spill. A few of them would keep all of it from being freed, so
	// whoever keeps some must copy them.
	Borrowed bool

	Stop   func() error // copied from the batch for which a function computes this vector
	Losses *loss.Tally  // likewise, for what is lost in a result, and not in an argument

	room *Room // memory for strings
	// made is the number of bytes that functions allocated for the strings. The strings may be
	// substrings of them.
	made int

	nulls []bool // memory for Null between uses
	text  []byte // block for the strings made with Tail and SetTail
	extra int    // space beyond minTail that a block needs, because a string has outgrown one

	recycles bool         // blocks come from the pool
	pooled   []*textBlock // blocks taken since the last Reset
	owned    bool         // see Own
}

// VecBytes is the memory of a vector without its values. It matters for short batches of many
// columns.
const VecBytes = int64(unsafe.Sizeof(Vec{}))

// Make returns a vector of n zero values.
func Make(t column.Type, n int) *Vec {
	v := &Vec{}
	v.Reset(t, n)
	return v
}

// Reset makes v a vector of type t with n rows of undefined values and no nulls, keeping its
// memory.
func (v *Vec) Reset(t column.Type, n int) {
	v.Type, v.Const, v.Dict, v.Null, v.made, v.Borrowed = t, false, nil, nil, 0, false
	v.Code, v.Lost, v.Times, v.Digits, v.Scales = v.Code[:0], v.Lost[:0], nil, nil, nil
	v.Nested.Array, v.Nested.Formatted, v.owned, v.Rounded = nil, nil, false, nil
	if len(v.pooled) > 0 { // strings in these blocks may still be in use
		v.recycles, v.pooled = false, nil
	}
	switch t {
	case column.Bool:
		v.Bool = resize(v.Bool, n)
	case column.Int:
		v.Int = resize(v.Int, n)
	case column.Float:
		v.Float = resize(v.Float, n)
	case column.String:
		v.Str = resize(v.Str, n)
	}
}

// resize returns n values. Only a slice that is used again gets room to grow: a new one may be kept
// as it is.
func resize[T any](s []T, n int) []T {
	switch {
	case cap(s) >= n:
		return s[:n]
	case cap(s) == 0:
		return column.MakeHuge[T](n)
	}
	return column.MakeHuge[T](max(n, min(2*n, Size)))[:n]
}

// Len returns the number of rows.
func (v *Vec) Len() int {
	switch v.Type {
	case column.Bool:
		return len(v.Bool)
	case column.Int:
		return len(v.Int)
	case column.Float:
		return len(v.Float)
	}
	if v.Dict != nil {
		return len(v.Code)
	}
	if v.IsNested() {
		return len(v.Nested.Rows)
	}
	return len(v.Str)
}

// IsNull reports whether row i is NULL.
func (v *Vec) IsNull(i int) bool { return v.Null != nil && v.Null[i] }

// SetNull makes row i NULL.
func (v *Vec) SetNull(i int) {
	v.Nulls()[i] = true
}

// Lose makes row i NULL because its value cannot be converted.
func (v *Vec) Lose(i int) {
	v.SetNull(i)
	v.Lost = append(v.Lost, int32(i))
}

// Nulls returns Null, which the caller may change. If no row is NULL, it is made first, with all
// values false.
func (v *Vec) Nulls() []bool {
	if v.Null == nil {
		v.nulls = resize(v.nulls, v.Len())
		clear(v.nulls)
		v.Null = v.nulls
	}
	return v.Null
}

// AddNulls makes every row NULL that is NULL in src, the Null of another vector.
func (v *Vec) AddNulls(src []bool) {
	if src == nil {
		return
	}
	if v.Null == nil {
		v.nulls = resize(v.nulls, len(src))
		copy(v.nulls, src)
		v.Null = v.nulls
		return
	}
	null := BoolBytes(v.Null)[:len(src)]
	kernel.Fill(null, null, src, 1)
}

// Strings returns the values of a STRING vector, looked up in the dictionary if it has one. The
// strings may point into the memory of a chunk: clone a string to keep it after the query.
func (v *Vec) Strings() []string {
	if v.IsNested() && len(v.Str) != v.Len() {
		v.Str = resize(v.Str, v.Len())
		v.formatTo(v)
	}
	if v.Dict == nil {
		return v.Str
	}
	if len(v.Str) == len(v.Code) {
		return v.Str
	}
	v.Str = resize(v.Str, len(v.Code))
	if v.Dict.Len() > 1<<16 { // Strings would take long to make them all
		for i, c := range v.Code {
			v.Str[i] = v.Dict.Value(c)
		}
	} else {
		strs := v.Dict.Strings()
		for i, c := range v.Code {
			v.Str[i] = strs[c]
		}
	}
	if v.Null != nil {
		for i, null := range v.Null {
			if null {
				v.Str[i] = ""
			}
		}
	}
	return v.Str
}

// Text returns row i of a STRING vector. Unlike Strings it fills no memory that the garbage
// collector scans.
func (v *Vec) Text(i int) string {
	if v.Dict != nil {
		return v.Dict.Value(v.Code[i])
	}
	if v.IsNested() {
		return v.Strings()[i]
	}
	return v.Str[i]
}

// TextLen returns the total length of the strings that are not in a dictionary.
func (v *Vec) TextLen() (n int64) {
	if v.Type != column.String || v.Dict != nil {
		return 0
	}
	for _, s := range v.Str {
		n += int64(len(s))
		if v.Const {
			break
		}
	}
	return n
}

// SetDict makes v a STRING vector of n codes into d, to be filled in by the caller.
func (v *Vec) SetDict(d *column.Dict, n int) {
	v.Type, v.Const, v.Null, v.Dict, v.made, v.Borrowed = column.String, false, nil, d, 0, false
	v.Code, v.Str, v.Times, v.Digits = resize(v.Code, n), v.Str[:0], nil, nil
	v.Nested.Array, v.Lost = nil, v.Lost[:0]
}

// Value returns row i. It is slow: use it in tests and where speed does not count.
func (v *Vec) Value(i int) column.Value {
	if v.IsNull(i) {
		return column.Null(v.Type)
	}
	switch v.Type {
	case column.Bool:
		return column.BoolValue(v.Bool[i])
	case column.Int:
		return column.Value{Type: column.Int, Valid: true, Int: v.Int[i], Str: v.DigitsAt(i)}
	case column.Float:
		return column.Value{Type: column.Float, Valid: true, Float: v.Float[i], Str: v.DigitsAt(i)}
	}
	return column.StringValue(v.Text(i))
}

// Set sets row i to x, which must be of the vector's type. v must not be in dictionary form.
func (v *Vec) Set(i int, x column.Value) {
	if !x.Valid {
		v.SetNull(i)
	}
	switch v.Type {
	case column.Bool:
		v.Bool[i] = x.Int != 0
	case column.Int:
		v.Int[i] = x.Int
	case column.Float:
		v.Float[i] = x.Float
	case column.String:
		v.Str[i] = x.Str
	}
}

// Fill makes v a constant vector of n rows with the value x.
func (v *Vec) Fill(x column.Value, n int) {
	v.Reset(x.Type, n)
	v.Const = true
	switch x.Type {
	case column.Bool:
		fill(v.Bool, x.Int != 0)
	case column.Int:
		fill(v.Int, x.Int)
	case column.Float:
		fill(v.Float, x.Float)
	case column.String:
		fill(v.Str, x.Str)
	}
	if !x.Valid {
		v.nulls = resize(v.nulls, n)
		fill(v.nulls, true)
		v.Null = v.nulls
	}
}

func fill[T any](s []T, x T) {
	for i := range s {
		s[i] = x
	}
}

// Gather makes v the rows sel of src.
func (v *Vec) Gather(src *Vec, sel []int32) {
	if src.Dict != nil {
		v.SetDict(src.Dict, len(sel))
		kernel.Gather(v.Code, src.Code, sel)
	} else if src.IsNested() {
		v.Reset(column.String, 0)
		v.Nested = Nested{src.Nested.Array, resize(v.Nested.Rows, len(sel)), src.Nested.Formatted}
		kernel.Gather(v.Nested.Rows, src.Nested.Rows, sel)
	} else {
		v.Reset(src.Type, len(sel))
		switch src.Type {
		case column.Bool:
			kernel.Gather(v.Bool, src.Bool, sel)
		case column.Int:
			kernel.Gather(v.Int, src.Int, sel)
		case column.Float:
			kernel.Gather(v.Float, src.Float, sel)
		case column.String:
			kernel.Gather(v.Str, src.Str, sel)
		}
	}
	v.Const = src.Const
	sharesBlocks := src.made > 0 && v.hasPlainStrings() && src.isSparse(sel) // with the other rows
	v.Borrowed = src.Borrowed || sharesBlocks
	if src.Times != nil {
		v.Times = src.Times.gather(sel)
	}
	if src.Digits != nil {
		v.Digits = make([]string, len(sel))
		kernel.Gather(v.Digits, src.Digits, sel)
	}
	if src.Scales != nil {
		v.Scales = make([]int64, len(sel))
		kernel.Gather(v.Scales, src.Scales, sel)
	}
	if src.Null != nil {
		v.nulls = resize(v.nulls, len(sel))
		kernel.Gather(v.nulls, src.Null, sel)
		v.Null = v.nulls
	}
}

// Clone returns a copy that shares no slice with v (strings and the dictionary are shared).
func (v *Vec) Clone() *Vec {
	w := &Vec{Type: v.Type, Const: v.Const, Dict: v.Dict, Borrowed: v.Borrowed}
	w.Null, w.Digits = append([]bool(nil), v.Null...), append([]string(nil), v.Digits...)
	w.Scales = append([]int64(nil), v.Scales...)
	if v.Times != nil {
		w.Times = v.Times.withCodes(v.Times.Codes) // codes never change
	}
	switch {
	case v.Type == column.Bool:
		w.Bool = append([]bool{}, v.Bool...)
	case v.Type == column.Int:
		w.Int = append([]int64{}, v.Int...)
	case v.Type == column.Float:
		w.Float = append([]float64{}, v.Float...)
	case v.Dict != nil:
		w.Code = append([]uint32{}, v.Code...)
	case v.IsNested():
		w.Nested = Nested{v.Nested.Array, append([]int32{}, v.Nested.Rows...), v.Nested.Formatted}
	default:
		w.Str = append([]string{}, v.Str...)
	}
	return w
}

// FirstText returns how many of some strings, from the first on, have at most the given number of
// bytes in total; at least one, if there is any.
func FirstText(text []string, most int) int {
	for i, s := range text {
		if most -= len(s); most < 0 {
			return max(i, 1)
		}
	}
	return len(text)
}

// Slice makes v the rows lo to hi of src. They share memory, so v is valid until src changes.
func (v *Vec) Slice(src *Vec, lo, hi int) {
	*v = Vec{Type: src.Type, Const: src.Const, Dict: src.Dict, Borrowed: src.Borrowed}
	if src.Null != nil {
		v.Null = src.Null[lo:hi]
	}
	if src.Times != nil {
		v.Times = src.Times.slice(lo, hi)
	}
	if src.Digits != nil {
		v.Digits = src.Digits[lo:hi]
	}
	if src.Scales != nil {
		v.Scales = src.Scales[lo:hi]
	}
	switch {
	case src.Type == column.Bool:
		v.Bool = src.Bool[lo:hi]
	case src.Type == column.Int:
		v.Int = src.Int[lo:hi]
	case src.Type == column.Float:
		v.Float = src.Float[lo:hi]
	case src.Dict != nil:
		v.Code = src.Code[lo:hi]
	case src.IsNested():
		v.Nested = Nested{src.Nested.Array, src.Nested.Rows[lo:hi], src.Nested.Formatted}
	default:
		v.Str = src.Str[lo:hi]
	}
}

// CopyTo copies v to the rows of dst from at on.
func CopyTo(dst *Vec, at int, v *Vec) {
	switch dst.Type {
	case column.Bool:
		copy(dst.Bool[at:], v.Bool)
	case column.Int:
		copy(dst.Int[at:], v.Int)
	case column.Float:
		copy(dst.Float[at:], v.Float)
	default:
		copy(dst.Str[at:], v.Strings())
	}
	if v.Null != nil {
		copy(dst.Nulls()[at:], v.Null)
	}
}
