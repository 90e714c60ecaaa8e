package pgtype

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Set sets a row of v to the Value of data, and is faster for the usual ones. A string is valid as
// long as that of Value.
func (d *Decoder) Set(v *vector.Vec, row int, data []byte) error {
	ok, s, err := false, view(data), error(nil)
	d.HasExcess = false
	switch oid := d.typ.OID; {
	case data == nil:
	case oid == Text:
		v.Str[row], ok = s, isClean(s)
	case d.binary && oid == Bool && len(s) == 1:
		v.Bool[row], ok = s[0] != 0, true
	case d.binary && oid == Int8 && len(s) == 8:
		v.Int[row], ok = int64(be.Uint64(data)), true
	case d.binary && oid == Float8 && len(s) == 8:
		x := math.Float64frombits(be.Uint64(data))
		v.Float[row], ok = x, x-x == 0
	case d.binary && oid == Date && len(s) == 4:
		v.Str[row], ok = d.finiteInstant(int64(int32(be.Uint32(data))))
	case d.binary && oid == Timestamp && len(s) == 8:
		v.Str[row], ok = d.finiteInstant(int64(be.Uint64(data)))
	case d.binary:
	case oid == Date || oid == Timestamp:
		v.Str[row], ok = s, isPlain(s, oid)
	}
	if !ok {
		var x column.Value
		if x, err = d.Value(data); err == nil {
			v.Set(row, d.forColumn(x, v.Type))
		}
	}
	return err
}

// forColumn returns x for a column of the type t. A STRING column takes the digits of a numeric.
func (d *Decoder) forColumn(x column.Value, t column.Type) column.Value {
	if x.Valid && x.Type == column.Float && t == column.String && x.Str == "" {
		d.buf = appendPlain(d.buf[:0], x.Float+0) // no -0
		return column.StringValue(view(d.buf))
	}
	if t == column.Float {
		return d.rounded(x)
	}
	return x
}
