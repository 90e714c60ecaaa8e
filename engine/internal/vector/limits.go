package vector

import "github.com/eau2db/eau2/internal/sqlstate"

// MaxString is the length of the longest string that a function may return.
const MaxString = 16 << 20

// The errors of results that a vector cannot hold.
var (
	ErrTooLong       = sqlstate.New(sqlstate.ProgramLimitExceeded, "the result would be longer than 16 MiB")
	ErrFloatOverflow = sqlstate.New(sqlstate.NumericValueOutOfRange, "FLOAT overflow")
)

// SetText is SetTail for a string of any length: it checks that, and takes room for the string.
func (v *Vec) SetText(row int, b []byte) error {
	if len(b) > MaxString {
		return ErrTooLong
	}
	v.SetTail(row, b)
	return v.Take(len(b))
}
