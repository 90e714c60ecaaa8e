package pgtype

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var errDimensions = sqlstate.New(sqlstate.FeatureNotSupported,
	"arrays of several dimensions are not supported: send JSON")

// addElement adds an element to the list in d.buf.
func (d *Decoder) addElement(data []byte) error {
	d.elem.KeepsExcess = d.KeepsExcess
	v, err := d.elem.Value(data)
	d.HasExcess = d.HasExcess || d.elem.HasExcess
	if len(d.buf) > 1 {
		d.buf = append(d.buf, ',')
	}
	switch {
	case !v.Valid:
		d.buf = append(d.buf, "null"...)
	case v.Type != column.String || d.elem.engine.IsNested():
		d.buf = d.rounded(v).Append(d.buf)
	case d.typ.Elem == Bytea:
		d.buf = jsontext.AppendString(d.buf, sqltype.BlobText(v.Str))
	default:
		d.buf = jsontext.AppendString(d.buf, v.Str)
	}
	return err
}

// textArray reads an array such as {a,"b c",NULL}.
func (d *Decoder) textArray(text string) (column.Value, error) {
	s := trim(text)
	if bounds, rest, ok := strings.Cut(s, "]="); ok && bounds != "" && bounds[0] == '[' {
		s = rest // a list always begins at 1
	}
	if len(s) < 2 || s[0] != '{' || s[len(s)-1] != '}' {
		return d.invalid(text)
	}
	d.buf = append(d.buf[:0], '[')
	elem := make([]byte, 0, 32)
	for s = strings.TrimLeft(s[1:], blanks); s != "}"; {
		if s[0] == '{' {
			return column.Value{}, errDimensions
		}
		quoted, escaped := s[0] == '"', false
		elem = elem[:0]
		if quoted {
			s = s[1:]
		}
		keep := 0 // blanks after this are no part of the element
		for ; len(s) > 1 && s[0] != '"' && (quoted || s[0] != ',' && s[0] != '{' && s[0] != '}'); s = s[1:] {
			literal := quoted || strings.IndexByte(blanks, s[0]) < 0
			if s[0] == '\\' && len(s) > 2 {
				s, escaped = s[1:], true
			} else if s[0] == '\\' {
				return d.invalid(text)
			}
			elem = append(elem, s[0])
			if literal {
				keep = len(elem)
			}
		}
		data := elem[:keep]
		if quoted && s[0] == '"' {
			s = strings.TrimLeft(s[1:], blanks)
		} else if quoted || keep == 0 {
			return d.invalid(text)
		} else if !escaped && strings.EqualFold(view(data), "null") {
			data = nil
		}
		if s != "}" {
			rest, comma := strings.CutPrefix(s, ",")
			if s = strings.TrimLeft(rest, blanks); !comma || s == "}" {
				return d.invalid(text)
			}
		}
		if err := d.addElement(data); err != nil {
			return column.Value{}, err
		}
	}
	return d.made(append(d.buf, ']'))
}

// binaryArray reads what writer.array writes.
func (d *Decoder) binaryArray(data []byte) (column.Value, error) {
	if len(data) < 12 {
		return d.malformed()
	} else if elem := OID(be.Uint32(data[8:])); elem != d.elem.typ.OID { // such as int4 for int8: see Declared
		if t, ok := Engine(elem); !ok || t != d.elem.engine {
			return d.malformed()
		}
		d.elem = NewDecoder(elem, true, d.name, d.losses)
	}
	n := uint32(0)
	switch dimensions := be.Uint32(data); {
	case dimensions > 1:
		return column.Value{}, errDimensions
	case dimensions == 1 && len(data) >= 20:
		n, data = be.Uint32(data[12:]), data[20:]
	case dimensions == 0:
		data = data[12:]
	}
	for d.buf = append(d.buf[:0], '['); n > 0 && len(data) >= 4; n-- {
		size, elem := int(int32(be.Uint32(data))), []byte(nil)
		if data = data[4:]; size < -1 || size > len(data) {
			return d.malformed()
		} else if size >= 0 {
			elem, data = data[:size], data[size:]
		}
		if err := d.addElement(elem); err != nil {
			return column.Value{}, err
		}
	}
	if n > 0 || len(data) > 0 {
		return d.malformed()
	}
	return d.made(append(d.buf, ']'))
}
