package sqltype

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// IsHuge reports whether k is that of an INT whose values may pass 64 bits, as a HUGEINT's do.
func (k Kind) IsHuge() bool {
	d := byDomain[k.Domain]
	return k.Of == column.NoKind && d.Exact && d.Bits > 0
}

// IsWide reports whether k is that of numbers that their storage type may not hold.
func (k Kind) IsWide() bool {
	if k.Of == column.Decimal {
		return k.AnyScale || k.Precision > floatDigits
	}
	return k.IsHuge()
}

// HasWideParts reports whether k, or the kind of any part of its values, IsWide.
func (k Kind) HasWideParts() bool {
	if k.IsList() || k.IsMap() {
		return k.Elem().HasWideParts() || k.KeyType().HasWideParts()
	}
	return k.IsWide() || slices.ContainsFunc(k.Members(), func(m Member) bool { return m.Type.HasWideParts() })
}

// intDigits is the number of digits that every INT holds.
const intDigits = 18

// AsNumber returns the DECIMAL or the integer that t was declared as, if t is another form of its
// values: LONG_DIGITS, or the INT of a DECIMAL. It does the same for the parts of a nested type.
// Numbers of more than 38 digits keep their form.
func (t Type) AsNumber() Type {
	precision := int(t.Precision)
	if t.Domain == OtherNumeric {
		precision = int(t.Length)
	}
	switch {
	case t.IsNested():
		if strings.Contains(t.Shape, column.LongDigits.String()) || strings.Contains(t.Shape, `"numeric(`) {
			return t.mapParts(Type.AsNumber)
		}
	case t.Of != column.LongDigits && t.Domain != OtherNumeric, precision > decimal.MaxDigits, t.Domain == UHugeInt:
	case t.Domain == UBigInt || t.Domain == HugeInt:
		return intIn(t.Domain)
	case t.Storage == column.Int && precision > intDigits: // only its values have made it an INT
		return Decimal(precision, 0)
	case precision > 0:
		return Decimal(precision, int(t.Scale)).InDomainOf(t.Kind).Type()
	}
	return t
}

// The marks that follow the type of a wide part in a shape, in place of a Subtype. So the Base of a
// nested type tells which of its parts keep all digits.
const (
	hugeMark    = subtypeMark + "wh"
	numericMark = subtypeMark + "wn"
	digitsMark  = subtypeMark + "w%d.%d" // takes the precision and the scale of LONG_DIGITS
	anyWideMark = subtypeMark + "w"
)

// wideMark returns the mark of a part of the type t, or "".
func (t Type) wideMark() string {
	switch {
	case t.IsHuge():
		return hugeMark
	case t.Of == column.Decimal && t.AnyScale:
		return numericMark
	case t.Of == column.LongDigits && t.Precision > 0:
		return fmt.Sprintf(digitsMark, t.Precision, t.Scale)
	}
	return ""
}

// withWideMark is the inverse of wideMark.
func (t Type) withWideMark(mark string) Type {
	switch mark {
	case hugeMark:
		return intIn(HugeInt)
	case numericMark:
		return Numeric
	}
	_, _ = fmt.Sscanf(mark, digitsMark, &t.Precision, &t.Scale) // DecodeType notices an error
	return t
}
