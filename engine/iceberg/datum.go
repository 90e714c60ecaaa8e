package iceberg

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// datum is a value in the binary single-value serialization, or nil for NULL. Its length tells the
// type that its column had when it was written.
type datum []byte

// maxDecimalBytes is more than 38 digits need.
const maxDecimalBytes = 32

// datumOf returns a partition value as Avro has it.
func datumOf(value any) (datum, error) {
	switch v := value.(type) {
	case nil:
		return nil, nil
	case string:
		return append(datum{}, v...), nil
	case []byte:
		return append(datum{}, v...), nil
	case bool, int32, int64, float32, float64, [sqltype.UUIDBytes]byte:
		return binary.Append(nil, binary.LittleEndian, v)
	}
	return nil, fmt.Errorf("a partition value is a %T", value)
}

// optional returns the datum that b points to, or NULL.
func optional(b *[]byte) datum {
	if b == nil {
		return nil
	} else if *b == nil {
		return datum{}
	}
	return *b
}

func (d datum) integer() (n int64, ok bool) {
	switch len(d) {
	case 4:
		return int64(int32(binary.LittleEndian.Uint32(d))), true
	case 8:
		return int64(binary.LittleEndian.Uint64(d)), true
	}
	return 0, false
}

func (d datum) float() (x float64, ok bool) {
	n, ok := d.integer()
	if len(d) == 4 {
		return float64(math.Float32frombits(uint32(n))), true
	}
	return math.Float64frombits(uint64(n)), ok
}

// product returns n*factor, or NULL if that overflows.
func product(n, factor int64) column.Value {
	return column.Value{Type: column.Int, Int: n * factor, Valid: n*factor/factor == n}
}

// bound returns d for lakehouse.Bounds, or NULL if it has no such value.
func (d datum) bound(f *parquet.Field) column.Value {
	n, isInt := d.integer()
	switch t := f.Type; {
	case d == nil || t.IsNested():
	case f.Unit != 0 && len(d) == 4:
		return product(n, int64(times.Day/f.Unit))
	case f.Unit != 0 || t.Storage == column.Int:
		return column.Value{Type: column.Int, Int: n, Valid: isInt}
	case t.Storage == column.Bool:
		if len(d) == 1 {
			return column.BoolValue(d[0] != 0)
		}
	case t.Of == column.Decimal:
		if units, ok := d.units(); ok {
			return decimalBound(units, t)
		}
	case t.Storage == column.Float:
		x, ok := d.float()
		if v, err := column.CheckedFloat(x); ok && err == nil {
			return v
		}
	case t.Of == column.Time:
		if clock := (typetext.Times{Digits: 6}); isInt && clock.OfOneDay(n) {
			return column.StringValue(string(clock.Clock(nil, n)))
		}
	case t.Sub == sqltype.UUID && len(d) == sqltype.UUIDBytes:
		return column.StringValue(string(sqltype.AppendUUID(nil, d)))
	case t.Sub != sqltype.UUID || sqltype.IsUsualUUID(string(d)):
		return column.StringValue(string(d))
	}
	return column.Value{}
}

// units returns a decimal without its point, if it has up to 15 digits.
func (d datum) units() (n int64, ok bool) {
	if len(d) > 0 {
		n, ok = typetext.Units(d)
	}
	return n, ok && n > -1e15 && n < 1e15
}

func decimalBound(units int64, t sqltype.Type) column.Value {
	x, width := typetext.Decimal(binary.BigEndian.AppendUint64(nil, uint64(units)), int(t.Scale))
	return column.Value{Type: column.Float, Float: x, Valid: width == typetext.Narrow}
}

// constant returns d for the Constants of a lakehouse.File.
func (d datum) constant(f *parquet.Field) (column.Value, error) {
	v := d.bound(f)
	_, isFloat := d.float()
	switch {
	case f.Type.Of == column.Decimal && len(d) > 0 && len(d) <= maxDecimalBytes:
		return column.StringValue(string(typetext.AppendDecimal(nil, d, int(f.Type.Scale)))), nil
	case d == nil, f.Type.Storage == column.Float && isFloat: // NaN is NULL, as in a file
		return v, nil
	case !v.Valid:
		return v, fmt.Errorf("a partition value of the column %s is not of its type", f.Name)
	case f.Unit == times.Day:
		return column.StringValue(string(new(typetext.Times).Date(nil, v.Int))), nil
	case f.Unit == times.Micro:
		return column.StringValue(string((&typetext.Times{Digits: 6}).Timestamp(nil, v.Int))), nil
	case f.Unit == times.Nano:
		return column.StringValue(string((&typetext.Times{Digits: 9}).Timestamp(nil, v.Int))), nil
	}
	return v, nil
}

// shortest returns a number in two's complement without the bytes that only repeat its sign.
func shortest(b []byte) []byte {
	for len(b) > 1 && b[0] == byte(int8(b[1])>>7) {
		b = b[1:]
	}
	return b
}
