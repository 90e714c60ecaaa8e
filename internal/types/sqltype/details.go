package sqltype

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
)

// The details of a kind are what the first encoding of types lacks. Old clients refuse an encoded
// type that has more, and old directories and files have none. So manifests, messages and files
// hold the coarse type in its original place, and the full encoding apart from it.

// Coarse returns the Base of k without its details.
func (k Kind) Coarse() Kind {
	k = k.Base()
	if k.IsNested() {
		return k.coarseShape()
	}
	if k.Of == column.Decimal && k.AnyScale {
		return Kind{}
	}
	if k.Of != column.Decimal {
		k.Precision, k.Scale = 0, 0
	}
	k.Sub, k.AnyScale, k.SeenAs = NoSubtype, false, 0
	return k
}

// Coarse returns t without its details.
func (t Type) Coarse() Type { return Type{t.Storage, t.Kind.Coarse()} }

// HasDetails reports whether the Base of k is more than its Coarse kind.
func (k Kind) HasDetails() bool { return k.Base() != k.Coarse() }

const detailsFormat = "%d,%d,%d,%t,%d"

// EncodeFull is Encode with the details, which follow a semicolon if there are any.
func (t Type) EncodeFull() string {
	if !t.HasDetails() {
		return t.Encode()
	}
	if t.IsNested() {
		return t.Base().Shape
	}
	return t.Encode() + ";" + fmt.Sprintf(detailsFormat, t.Sub, t.Precision, t.Scale, t.AnyScale, t.SeenAs)
}

// EncodeForParts is Encode with the details that decide how the parts of nested values are read and
// written.
func (t Type) EncodeForParts() string {
	if t.IsNested() || t.Sub == Blob {
		return t.EncodeFull()
	}
	return t.Encode()
}

// decodeFull decodes what EncodeFull returns, without checking it.
func decodeFull(s string) Type {
	if t := partType(s); t.IsNested() || t.Domain != NoDomain {
		return t
	}
	coarse, details, found := strings.Cut(s, ";")
	t := partType(coarse)
	if found {
		_, _ = fmt.Sscanf(details, detailsFormat, &t.Sub, &t.Precision, &t.Scale, &t.AnyScale, &t.SeenAs) // DecodeType notices an error
	}
	if t.AnyScale && t.Storage == column.Float {
		t.Of = column.Decimal
	}
	return t
}

// validDetails reports whether the coarse type of t can have the details of t.
func (t Type) validDetails() bool {
	switch {
	case t.IsNested():
		return true
	case t.Sub != NoSubtype:
		return t.Sub < subtypes && t.Storage == t.Sub.Type().Storage && t.Of == t.Sub.Type().Of && t.Precision == 0 && !t.AnyScale && t.SeenAs == 0
	case t.Of == column.LongDigits:
		return t.SeenAs == 0 || t.SeenAs == column.Int || t.SeenAs == column.Float
	case t.Of == column.Decimal:
		return t.SeenAs == 0
	}
	return !t.HasDetails()
}

// Details returns the full encoding of k if it has details, and else "".
func (k Kind) Details() string {
	if !k.HasDetails() {
		return ""
	}
	return k.Type().EncodeFull()
}

// WithDetails is the inverse of Details: it returns the kind that details encodes if k is its
// Coarse kind, and else k. An older release may have changed the kind, or a later one may have
// written the details.
func (k Kind) WithDetails(details string) Kind {
	if details == "" {
		return k
	}
	if own, err := DecodeType(details); err == nil && own.Kind.Coarse() == k {
		return own.Kind
	}
	return k
}
