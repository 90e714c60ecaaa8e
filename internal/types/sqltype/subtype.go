package sqltype

import (
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
)

// Subtype tells types apart whose values are stored, compared and computed with in the same way. It
// matters to casts, to constants beside a value, and to files and clients.
type Subtype uint8

// The subtypes. Their numbers are stored.
const (
	NoSubtype Subtype = iota
	Float32           // a FLOAT that came from 32 bits
	Blob              // a STRING of bytes, which need not be UTF-8
	UUID              // a STRING
	WithZone          // a TIMESTAMP that is an instant, as a TIMESTAMPTZ is
	subtypes
)

// String returns the name of the type that has s.
func (s Subtype) String() string {
	return [subtypes]string{"", "FLOAT32", "BLOB", "UUID", "TIMESTAMPTZ"}[s]
}

// Type returns the type that has s.
func (s Subtype) Type() Type {
	switch s {
	case Float32:
		return Type{column.Float, Kind{Sub: s}}
	case WithZone:
		return Type{column.String, Kind{Of: column.Timestamp, Sub: s}}
	}
	return Type{column.String, Kind{Sub: s}}
}

// ToFloat32 returns the finite number of 32 bits that is nearest to x. fits says that it has the
// value or the shortest digits of x.
func ToFloat32(x float64) (_ float32, fits bool) {
	short := float32(max(-math.MaxFloat32, min(x, math.MaxFloat32)))
	if float64(short) == x {
		return short, true
	}
	again, _ := strconv.ParseFloat(strconv.FormatFloat(float64(short), 'e', -1, 32), 64)
	return short, again == x
}
