package sqltype

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// Kind is what the values of a column or an expression stand for. The zero Kind adds nothing to the
// storage type.
type Kind struct {
	Of    column.TextKind
	Order times.Order // the order of day and month in 01/02/2024
	Local bool        // a timestamp is the local time of some zone, and not in UTC
	Days  bool        // an interval is a difference of timestamps, and counts days beside numbers
	Point byte        // the decimal separator of amounts: '.' or ',', or 0 if it is not known
	Units bool        // the keys of amounts tell currencies apart
	Whole bool        // amounts are counts such as 1,250, and INTs in calculations

	// Precision and Scale are the number of all digits, and of those after the point: of a DECIMAL,
	// and of LONG_DIGITS that were declared as one. With AnyScale, each value has its own.
	Precision, Scale uint8
	AnyScale         bool
	// SeenAs is FLOAT or INT for a column that stores the digits of such numbers: see Type.Seen.
	SeenAs column.Type

	Sub Subtype

	Domain Domain
	Length uint32 // the most characters or digits in the Domain, or 0
	enum   string // see enum.go

	Shape string // the structure of nested values: see shape.go
}

// The kinds of ISO times, of intervals, and of nested JSON.
var (
	Date      = Kind{Of: column.Date}
	Timestamp = Kind{Of: column.Timestamp}
	TimeOfDay = Kind{Of: column.Time}
	Interval  = Kind{Of: column.Interval}
	JSON      = Kind{Of: column.JSON}
)

// Type returns the type that has k, which is STRING for the zero Kind.
func (k Kind) Type() Type {
	if k.Of == column.Decimal || k.Sub == Float32 {
		return Type{column.Float, k}
	}
	isWhole := k.Domain == OtherNumeric && k.Length > 0
	if k.IsHuge() || isWhole && k.Of == column.NoKind {
		return Type{column.Int, k}
	}
	if k.Of == column.NoKind && k.Domain != NoDomain {
		return Type{byDomain[k.Domain].Storage, k}
	}
	return Type{column.String, k}
}

// Collation returns the kind by which strings are compared. JSON is text there, and a DECIMAL needs
// none. No subtype counts, and a domain only in a part. See enum.go for the order of an enum.
func (k Kind) Collation() Kind {
	k.Sub, k.Domain, k.Length, k.enum = NoSubtype, NoDomain, 0, ""
	if k.Of == column.JSON || k.Of == column.Decimal {
		return Kind{}
	}
	return k
}

// Computed returns the kind of values that are chosen among those of k. JSON without a shape stays
// that only where a column is passed on unchanged.
func (k Kind) Computed() Kind {
	if k.Of == column.JSON {
		return Kind{}
	}
	return k
}

// Unclear reports whether the values are dates whose order of day and month is not known.
func (k Kind) Unclear() bool { return k.Order.Unclear() }

// Shown returns the kind that users see. Unclear dates and JSON are text.
func (k Kind) Shown() column.TextKind {
	if k.Unclear() || k.Of == column.JSON {
		return column.NoKind
	}
	return k.Of
}

// Time returns the instant of a value. ok is false if it is no time.
func (k Kind) Time(s string) (t times.Time, ok bool) { return times.Parse(s, k.Order) }

// NumberType returns the type that digits have in calculations.
func (k Kind) NumberType() column.Type {
	if k.Days || k.Of == column.LongDigits || k.Of == column.Amount && !k.Whole {
		return column.Float
	}
	return column.Int
}

// With returns the collation of a STRING column that has values of both kinds. Text takes the kind
// of the other side, and kinds that do not mix give text. It is JSON only if both are. So it is
// with subtypes, but a BLOB holds any text, and a TIMESTAMPTZ any time.
func (k Kind) With(o Kind) Kind {
	if k.Domain != NoDomain || o.Domain != NoDomain {
		storage := min(k.Type().Storage, o.Type().Storage) // a plain kind does not tell it
		return Type{storage, k}.With(Type{storage, o}).Kind
	}
	if k == o || k.Sub == Blob && o.Collation() == (Kind{}) {
		return k
	}
	if o.Sub == Blob && k.Collation() == (Kind{}) {
		return o
	}
	if k.IsInstant() || o.IsInstant() {
		return k.Collation().With(o.Collation()).WithZoneOf(k, o)
	}
	switch k, o = k.Collation(), o.Collation(); {
	case k.Of == column.NoKind:
		return o
	case o.Of == column.NoKind:
		return k
	case k.IsNested() && o.IsNested():
		return Merge(k.Type(), o.Type()).Kind
	case k.Of.IsTime() && o.Of.IsTime():
		return Kind{Of: max(k.Of, o.Of), Order: k.Beside(o).Order | o.Beside(k).Order, Local: k.Local && o.Local}
	case min(k.Of, o.Of) >= column.Time && max(k.Of, o.Of) == column.Interval:
		return Interval
	case k.Of.IsNumber() && o.Of.IsNumber():
		if k.Point != 0 && o.Point != 0 && k.Point != o.Point {
			return Kind{Of: column.Amount} // no separator fits both
		}
		return Kind{Of: max(k.Of, o.Of), Point: cmp.Or(k.Point, o.Point)}
	}
	return Kind{}
}

// Beside returns the kind in which values of k are read next to values of o. Text takes the kind of
// the other side, and unclear dates take its order.
func (k Kind) Beside(o Kind) Kind {
	switch {
	case k.Of == column.NoKind:
		return o
	case k.Unclear() && o.Order.Known():
		k.Order = o.Order | k.Order&times.ShortYears
	}
	return k
}

// AppendKey appends the key of a value to dst.
func (k Kind) AppendKey(dst []byte, s string) []byte {
	switch {
	case k.IsEnum():
		return appendRankKey(dst, k.Rank(s), s)
	case k.Of == column.Amount:
		return k.appendAmountKey(dst, s)
	case k.Of.IsNumber():
		return appendNumberKey(dst, s)
	case k.Of == column.Time:
		if micros, ok := times.ParseTimeOfDay(s); ok {
			return times.AppendClock(dst, micros)
		}
		return append(dst, s...)
	case k.Of == column.Interval:
		if iv, ok := times.ParseInterval(s); ok {
			return iv.AppendKey(dst)
		}
		return append(append(dst, 't'), s...)
	case k.IsNested(): // callers with many values should keep the Tree
		return NewTree(k.Type()).AppendKey(dst, s)
	case k.Of > column.JSON:
		return append(dst, s...)
	}
	return times.AppendKey(dst, s, k.Order)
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
