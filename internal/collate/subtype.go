package collate

import "github.com/eau2db/eau2/column"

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
