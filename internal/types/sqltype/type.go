package sqltype

import (
	"cmp"
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// Type is the logical type of a column or an expression: how its values are stored, and what they
// mean. Two types are equal in all respects if they are ==; predicates.go has the other questions.
type Type struct {
	Storage column.Type
	Kind
}

// NewType returns a Type. It drops a kind that the storage type cannot have.
func NewType(storage column.Type, k Kind) Type {
	t := Type{storage, k}.In(NoDomain)
	if t.Kind.Type().Storage != storage {
		t.Kind = Kind{}
	}
	if k.Domain != NoDomain && k.Domain.fits(t) {
		t.Kind = t.InDomainOf(k)
	}
	return t
}

// Decimal returns the type DECIMAL(precision, scale).
func Decimal(precision, scale int) Type {
	return Kind{Of: column.Decimal, Precision: uint8(precision), Scale: uint8(scale)}.Type()
}

// Numeric is the DECIMAL without a fixed scale.
var Numeric = Kind{Of: column.Decimal, AnyScale: true}.Type()

// Seen returns the type that queries and programs see in a column of the type t.
func (t Type) Seen() Type {
	switch t.SeenAs {
	case column.Float:
		return Kind{Of: column.Decimal, Precision: t.Precision, Scale: t.Scale, AnyScale: t.AnyScale}.Type()
	case column.Int:
		return intIn(cmp.Or(t.Domain, HugeInt))
	}
	return t
}

// With returns the type of a column that has values of both types, which are both strings or both
// not. A DECIMAL stays one beside whole numbers and other DECIMALs.
func (t Type) With(o Type) Type {
	if t.Domain != NoDomain || o.Domain != NoDomain {
		return t.In(NoDomain).With(o.In(NoDomain)).inCommonDomain(t, o)
	}
	if t.Storage < o.Storage {
		t, o = o, t
	}
	switch {
	case t.Storage == column.String:
		return Type{column.String, t.Kind.With(o.Kind)}
	case t.Sub == Float32 && o.Sub == Float32:
		return t
	case t.Of == column.Decimal && o.Storage < column.Float:
		return t.With(Decimal(19, 0))
	case t.Of == column.Decimal && o.Of == column.Decimal && (t.AnyScale || o.AnyScale):
		return Numeric
	case t.Of == column.Decimal && o.Of == column.Decimal:
		scale := max(t.Scale, o.Scale)
		return Decimal(int(max(t.Precision-t.Scale, o.Precision-o.Scale)+scale), int(scale))
	}
	return Type{Storage: t.Storage}
}

// Convert returns v as a value of a column of type t. Digits and amounts take numbers, too. A
// DECIMAL takes its digits as a string, an INT a whole FLOAT, and a DATE a number such as 20240115.
func (t Type) Convert(v column.Value) (column.Value, error) {
	switch {
	case t.StoresDigits():
		return t.digitsOf(v)
	case t.Of == column.LongDigits && v.Type == column.Float && v.Str != "":
		return column.StringValue(v.Str), nil
	case t.Of == column.Decimal && v.Valid && v.Type == column.String:
		if x, err := strconv.ParseFloat(v.Str, 64); err == nil {
			return column.CheckedFloat(x)
		}
	case t.Storage == column.Int && v.Valid && v.Type == column.Float && v.Float == math.Trunc(v.Float) && math.Abs(v.Float) < 1<<53:
		return column.IntValue(int64(v.Float)), nil
	case t.Of.IsTime() && v.Valid && v.Type == column.Int && v.Int >= 1e7 && v.Int < 1e8:
		if day, ok := times.Parse(v.String(), 0); ok {
			return column.StringValue(string(times.Date.Append(nil, day))), nil
		}
	case t.Sub == UUID && v.Valid && v.Type == column.String:
		v.Str, _ = UsualUUID(v.Str)
	case !t.Of.IsNumber() || !v.Valid:
	case v.Type == column.Int:
		return column.StringValue(v.String()), nil
	case v.Type == column.Float && t.Of == column.Amount:
		return column.StringValue(t.amountOf(v.Float)), nil
	case v.Type == column.Float && t.Of == column.LongDigits && (t.Point != 0 || v.Float == math.Trunc(v.Float)):
		return column.StringValue(strconv.FormatFloat(v.Float, 'f', -1, 64)), nil
	}
	return v.As(t.Storage)
}

// Schema has the names and logical types of columns. The storage types are in the Fields that
// programs see, so the kinds are beside them.
type Schema struct {
	Columns []column.Field
	Kinds   Kinds
}

// Type returns the type of column i.
func (s Schema) Type(i int) Type { return Type{s.Columns[i].Type, s.Kinds.At(i)} }

// Add appends a column.
func (s *Schema) Add(name string, t Type) {
	s.Kinds.Set(len(s.Columns), t.Kind)
	s.Columns = append(s.Columns, column.Field{Name: name, Type: t.Storage})
}
