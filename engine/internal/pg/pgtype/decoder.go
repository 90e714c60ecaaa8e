package pgtype

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Decode returns the value of a parameter, of the type that Engine gives. nil is NULL. The other
// arguments are those of NewDecoder.
func Decode(oid OID, binary bool, data []byte, name string, losses *loss.Tally) (column.Value, sqltype.Kind, error) {
	return NewDecoder(oid, binary, name, losses).Decode(data)
}

// Decode is Value with the kind, and with a string that stays valid.
func (d *Decoder) Decode(data []byte) (column.Value, sqltype.Kind, error) {
	v, err := d.Value(data)
	v.Str = strings.Clone(v.Str)
	return v, d.engine.Kind, err
}

// Decoder reads values of one type and format. It is for one goroutine.
type Decoder struct {
	reporter
	typ    Type
	engine sqltype.Type
	binary bool
	elem   *Decoder    // only an array has it
	zone   *times.Zone // the zone of a timestamptz without an offset; nil for UTC
	own    *times.Zone // see checkOffset; nil for UTC
	clock  times.Writer
	buf    []byte

	// KeepsExcess makes a time keep what its text has beyond its type: the time of day of a date,
	// or digits beyond microseconds. HasExcess says that the last value has.
	KeepsExcess, HasExcess bool
}

// NewDecoder returns a Decoder. Values that are rounded or become NULL are counted in losses, which
// may be nil, under the name of their column or parameter.
func NewDecoder(oid OID, binary bool, name string, losses *loss.Tally) *Decoder {
	d := &Decoder{reporter: reporter{name, losses}, binary: binary}
	d.engine, _ = Engine(oid)
	if d.typ, _ = ByOID(oid); d.typ.Elem != 0 {
		d.elem = NewDecoder(d.typ.Elem, binary, name, losses)
	}
	return d
}

// InZone makes d read a timestamptz without an offset as a local time in a zone, and returns it.
func (d *Decoder) InZone(name string) *Decoder {
	if d.typ.OID == Timestamptz {
		d.zone = times.SessionZone(name)
	} else if d.typ.OID == Timestamp || d.typ.OID == Time {
		d.own = times.SessionZone(name)
	} else if d.elem != nil {
		d.elem.InZone(name)
	}
	return d
}

// Value returns the value of data, of the type that Engine gives. nil is NULL. A string is valid
// until the next call, and while data does not change.
func (d *Decoder) Value(data []byte) (column.Value, error) {
	d.HasExcess = false
	if data == nil {
		return column.Null(d.engine.Storage), nil
	}
	if d.binary {
		return d.ofBinary(data)
	}
	return d.ofText(view(data))
}

func (d *Decoder) ofText(s string) (column.Value, error) {
	switch d.typ.OID {
	case Bool:
		return d.boolean(trim(s))
	case Int2, Int4, Int8, Oid:
		return d.integer(trim(s))
	case Float4, Float8, Numeric:
		return d.float(trim(s))
	case Date, Timestamp, Timestamptz:
		return d.instant(trim(s))
	case Time:
		return d.timeOfDay(s)
	case Interval:
		if iv, ok := times.ParseInterval(trim(s)); ok {
			return d.made(iv.Append(d.buf[:0]))
		}
		return d.invalid(s)
	case Bytea:
		return d.bytea(s)
	case UUID:
		if id, ok := sqltype.ParseUUID(s); ok {
			return d.made(sqltype.AppendUUID(d.buf[:0], id[:]))
		}
		return d.invalid(s)
	case JSON, JSONB:
		if !json.Valid(bytesOf(s)) {
			return d.invalid(s)
		}
		s = trim(s)
	}
	if !isClean(s) {
		return column.Value{}, sqlstate.New(sqlstate.CharacterNotInRepertoire,
			`invalid byte sequence for encoding "UTF8" in `+quote(s))
	}
	if d.elem != nil {
		return d.textArray(s)
	}
	return column.StringValue(s), nil
}

func trim(s string) string {
	if s != "" && s[0] > ' ' && s[len(s)-1] > ' ' {
		return s
	}
	return strings.Trim(s, blanks)
}

func (d *Decoder) ofBinary(data []byte) (column.Value, error) {
	var n int64 // the value of a type with up to 8 bytes
	if size := int(d.typ.Len); size > 0 && d.typ.OID != Name && len(data) != size {
		return d.malformed()
	} else if size == 8 {
		n = int64(be.Uint64(data))
	} else if size > 0 && size < 8 {
		n, _ = typetext.Units(data)
	}
	switch d.typ.OID {
	case Bool:
		return column.BoolValue(n != 0), nil
	case Int2, Int4, Int8:
		return column.IntValue(n), nil
	case Oid:
		return column.IntValue(int64(uint32(n))), nil
	case Regproc, Regclass, Regtype, Regnamespace, Regrole:
		return d.made(strconv.AppendUint(d.buf[:0], uint64(uint32(n)), 10))
	case Float4: // going through the digits keeps 0.1 at 0.1
		d.buf = strconv.AppendFloat(d.buf[:0], float64(math.Float32frombits(uint32(n))), 'e', -1, 32)
		return d.float(view(d.buf))
	case Float8:
		return d.finite(math.Float64frombits(uint64(n)))
	case Numeric:
		return d.numeric(data)
	case Date:
		return d.binaryInstant(n, math.MaxInt32)
	case Timestamp, Timestamptz:
		return d.binaryInstant(n, math.MaxInt64)
	case Time:
		if n < 0 || n > times.DayMicros {
			return column.Value{}, sqlstate.New(sqlstate.DatetimeFieldOverflow, "time out of range")
		}
		return d.made(times.AppendTimeOfDay(d.buf[:0], n))
	case Interval:
		iv := times.Interval{Micros: int64(be.Uint64(data)), Days: int32(be.Uint32(data[8:])), Months: int32(be.Uint32(data[12:]))}
		return d.made(iv.Append(d.buf[:0]))
	case Bytea:
		return column.StringValue(view(data)), nil
	case UUID:
		return d.made(sqltype.AppendUUID(d.buf[:0], data))
	case JSONB:
		if len(data) == 0 || data[0] != 1 { // the version
			return d.malformed()
		}
		data = data[1:]
	case JSON: // a strict session describes a column as jsonb, and no JSON begins with its version
		data = bytes.TrimPrefix(data, []byte{1})
	case 0:
		return column.Value{}, sqlstate.New(sqlstate.FeatureNotSupported,
			"the type of "+d.name+" is not supported in binary: send it as text")
	}
	if d.elem != nil {
		return d.binaryArray(data)
	}
	return d.ofText(view(data))
}

// made returns a string that was appended to d.buf.
func (d *Decoder) made(text []byte) (column.Value, error) {
	d.buf = text
	return column.StringValue(view(text)), nil
}

func (d *Decoder) invalid(s string) (column.Value, error) {
	code := sqlstate.InvalidTextRepresentation
	if d.typ.Category == 'D' || d.typ.Category == 'T' {
		code = sqlstate.InvalidDatetimeFormat
	}
	return column.Value{}, sqlstate.Errorf(code, "invalid input syntax for type %s: %s", d.typ.SQLName, quote(s))
}

func (d *Decoder) beyond(s string) (column.Value, error) {
	return column.Value{}, sqlstate.Errorf(sqlstate.NumericValueOutOfRange,
		"value %s is out of range for type %s", quote(s), d.typ.SQLName)
}

func (d *Decoder) malformed() (column.Value, error) {
	return column.Value{}, sqlstate.New(sqlstate.InvalidBinaryRepresentation,
		"incorrect binary data format for type "+d.typ.SQLName)
}

// ParseBool reads a word for true or false, or a beginning that only one of them has.
func ParseBool(s string) (value, ok bool) {
	for i, word := range [...]string{"true", "false", "1", "0", "yes", "no", "on", "off"} {
		if s != "" && len(s) <= len(word) && strings.EqualFold(s, word[:len(s)]) && (i < 6 || len(s) > 1) {
			return i%2 == 0, true
		}
	}
	return false, false
}

func (d *Decoder) boolean(s string) (column.Value, error) {
	if value, ok := ParseBool(s); ok {
		return column.BoolValue(value), nil
	}
	return d.invalid(s)
}

// bytea reads \x and pairs of hexadecimal digits, or bytes with the escapes \\ and \ooo.
func (d *Decoder) bytea(s string) (column.Value, error) {
	b := d.buf[:0]
	if digits, ok := strings.CutPrefix(s, `\x`); ok {
		b, err := hex.AppendDecode(b, []byte(strings.Join(strings.Fields(digits), "")))
		if err != nil {
			return d.invalid(s)
		}
		return d.made(b)
	}
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' {
			b = append(b, s[i])
		} else if strings.HasPrefix(s[i:], `\\`) {
			b, i = append(b, '\\'), i+1
		} else if c, err := strconv.ParseUint(s[i+1:min(i+4, len(s))], 8, 8); err == nil && i+4 <= len(s) {
			b, i = append(b, byte(c)), i+3
		} else {
			return d.invalid(s)
		}
	}
	return d.made(b)
}
