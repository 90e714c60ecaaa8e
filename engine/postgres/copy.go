package postgres

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

// The binary format of COPY has a header, rows and a trailer. A row has the number of its fields in
// two bytes, and before each field its length in four, or -1 for NULL.
const (
	header  = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00" // no flags, no extension
	trailer = "\xff\xff"
)

var errMalformed = errors.New("the server's answer is malformed")

// decoder makes arrays of blocks. It is for one goroutine.
type decoder []field

// field decodes one column.
type field struct {
	attribute
	values *pgtype.Decoder
	out    *column.Builder
	losses *loss.Tally

	first, last int64 // the times that the engine has
}

func newDecoder(columns []attribute, cols []int, losses *loss.Tally) decoder {
	d := make(decoder, len(cols))
	for i, col := range cols {
		a := columns[col]
		f := field{attribute: a, values: pgtype.NewDecoder(a.sent.OID, true, a.name, losses), losses: losses}
		if a.unit != 0 {
			f.out = column.NewBuilder(column.Int, nil)
			f.first, f.last = a.unit.Bounds()
		} else {
			f.out = column.NewBuilder(a.typ.Storage, nil)
		}
		f.out.Brief()
		d[i] = f
	}
	return d
}

// decode returns arrays that are valid until its next call.
func (d decoder) decode(data []byte) ([]*column.Array, error) {
	for len(data) > 0 {
		if len(data) < 2 || int(binary.BigEndian.Uint16(data)) != len(d) {
			return nil, errMalformed
		}
		data = data[2:]
		for i := range d {
			if len(data) < 4 {
				return nil, errMalformed
			}
			size := int(int32(binary.BigEndian.Uint32(data)))
			data = data[4:]
			if size == -1 {
				d[i].out.AppendNull()
				continue
			} else if size < 0 || size > len(data) {
				return nil, errMalformed
			}
			if err := d[i].add(data[:size]); err != nil {
				return nil, fmt.Errorf("column %s: %w", d[i].name, err)
			}
			data = data[size:]
		}
	}
	arrays := make([]*column.Array, len(d))
	for i := range d {
		arrays[i] = d[i].out.Lend()
		if d[i].unit != 0 {
			arrays[i] = typetext.TimeArray(arrays[i], d[i].unit)
		}
	}
	return arrays, nil
}

// add decodes a value that is not NULL.
func (f *field) add(data []byte) error {
	switch oid := f.sent.OID; {
	case oid == pgtype.Int8 && len(data) == 8:
		f.out.AppendInt(int64(binary.BigEndian.Uint64(data)))
	case oid == pgtype.Int4 && len(data) == 4:
		f.out.AppendInt(int64(int32(binary.BigEndian.Uint32(data))))
	case oid == pgtype.Bool && len(data) == 1:
		f.out.AppendBool(data[0] != 0)
	case oid == pgtype.Float8 && len(data) == 8 && data[0]&0x7f != 0x7f: // the number is finite
		f.out.AppendFloat(math.Float64frombits(binary.BigEndian.Uint64(data)))
	case f.unit == times.Day && len(data) == 4:
		f.addTime(int64(int32(binary.BigEndian.Uint32(data))), epochDay, math.MaxInt32)
	case f.unit == times.Micro && len(data) == 8:
		f.addTime(int64(binary.BigEndian.Uint64(data)), epochDay*times.DayMicros, math.MaxInt64)
	case oid == pgtype.Text && f.typ.StoresDigits():
		f.addDigits(foreign.View(data))
	case oid == pgtype.Text:
		f.out.AppendString(foreign.View(data))
	default:
		return f.addAny(data)
	}
	return nil
}

const epochDay = 10957 // PostgreSQL counts from 2000-01-01

// addTime adds a time that counts from epoch. The largest and the smallest number are infinite.
func (f *field) addTime(n, epoch, largest int64) {
	switch {
	case n >= f.first-epoch && n <= f.last-epoch:
		f.out.AppendInt(n + epoch)
	case n == largest, n == -largest-1:
		f.out.AppendInt(n)
	default:
		f.addNull(farTime)
	}
}

const farTime = "a time beyond the years 1 BC to 9999"

const keepAsText = "a view in PostgreSQL can cast the column to text"

func (f *field) addAny(data []byte) error {
	v, err := f.values.Value(data)
	switch code := sqlstate.Of(err); {
	case err == nil:
		f.out.Append(v)
	case code == sqlstate.DatetimeFieldOverflow:
		f.addNull(farTime)
	case code == sqlstate.FeatureNotSupported:
		f.addNull("an array of several dimensions")
	default:
		return err
	}
	return nil
}

func (f *field) addDigits(text string) {
	digits, exact, ok := f.typ.Fit(text)
	if !ok {
		f.addNull(times.Quote(text))
		return
	}
	if !exact {
		foreign.Lose(f.losses, f.name, "digits beyond the 38th were rounded in", times.Quote(text), keepAsText)
	}
	f.out.AppendString(digits)
}

func (f *field) addNull(example string) {
	foreign.Lose(f.losses, f.name, "NULL was taken for", example, keepAsText)
	f.out.AppendNull()
}
