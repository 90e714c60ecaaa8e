package govalue

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Encode returns d for a message. A nil d has no bytes.
func (d *Datum) Encode() []byte {
	if d == nil {
		return nil
	}
	return d.append(nil, map[*Field]int{})
}

// append numbers the types of structs, so that their fields are written only once.
func (d *Datum) append(b []byte, structs map[*Field]int) []byte {
	b = codec.AppendFlag(append(b, byte(d.form)), d.hasText)
	if d.hasText {
		b = codec.AppendText(b, d.text)
	}
	if d.form == timeForm {
		b = binary.AppendVarint(binary.AppendUvarint(b, uint64(d.nanos)), int64(d.offset))
	}
	if !d.isNested() {
		return appendValue(b, d.value)
	}
	b = binary.AppendUvarint(b, uint64(len(d.parts)))
	if d.form == structForm && len(d.parts) > 0 {
		number := structs[&d.fields[0]]
		b = binary.AppendUvarint(b, uint64(number))
		if number == 0 {
			structs[&d.fields[0]] = len(structs) + 1
			for _, f := range d.fields {
				b = codec.AppendFlag(codec.AppendText(codec.AppendText(b, f.Name), f.GoName), f.tagged)
			}
		}
	}
	for i := range d.parts {
		b = d.parts[i].append(b, structs)
	}
	return b
}

func appendValue(b []byte, v column.Value) []byte {
	b = codec.AppendFlag(append(b, byte(v.Type)), v.Valid)
	switch {
	case !v.Valid:
		return b
	case v.Type == column.String:
		return codec.AppendText(b, v.Str)
	case v.Type == column.Float:
		return binary.LittleEndian.AppendUint64(b, math.Float64bits(v.Float))
	}
	return binary.AppendVarint(b, v.Int)
}

// DecodeDatum is the inverse of Encode. It checks b.
func DecodeDatum(b []byte) (*Datum, error) {
	if len(b) == 0 {
		return nil, nil
	}
	const leastBytes = 3 // the size of the smallest Datum
	d, r := new(Datum), datumReader{Reader: codec.Reader{B: b}, partsLeft: len(b) / leastBytes}
	r.datum(d, 0)
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("decode a Go value: %w", err)
	}
	return d, nil
}

type datumReader struct {
	codec.Reader
	structs   [][]Field
	partsLeft int // the further parts that the message can have
}

// formStorage has the type of the value of each form without parts, but the plain one.
var formStorage = [forms]column.Type{
	float32Form: column.Float, durationForm: column.Int, timeForm: column.Int,
	digitsForm: column.String, bytesForm: column.String, uuidForm: column.String, jsonForm: column.String,
}

func (r *datumReader) datum(d *Datum, depth int) {
	d.form, d.hasText = form(r.Count(int(forms)-1)), r.Flag()
	if d.hasText {
		d.text = r.Text()
	}
	if d.form == timeForm {
		d.nanos, d.offset = int32(r.Count(1e9-1)), int32(r.Varint())
	}
	if d.isNested() {
		r.parts(d, depth+1)
		return
	}
	d.value = r.value()
	fits := d.form == plainForm || d.value.Valid && d.value.Type == formStorage[d.form]
	if !fits || d.form == uuidForm && len(d.value.Str) != sqltype.UUIDBytes {
		r.Failf("a value does not fit its form")
	}
}

func (r *datumReader) parts(d *Datum, depth int) {
	if depth > sqltype.MaxDepth {
		r.Fail(errTooDeep)
		return
	}
	d.parts = make([]Datum, r.Count(r.partsLeft))
	r.partsLeft -= len(d.parts)
	if d.form == structForm && len(d.parts) > 0 {
		d.fields = r.fields(len(d.parts))
	}
	for i := range d.parts {
		r.datum(&d.parts[i], depth)
	}
}

func (r *datumReader) fields(n int) []Field {
	if number := r.Count(len(r.structs)); number > 0 {
		if len(r.structs[number-1]) != n {
			r.Failf("a struct does not fit its fields")
		}
		return r.structs[number-1]
	}
	fields := make([]Field, n)
	for i := range fields {
		fields[i] = Field{Name: r.Text(), GoName: r.Text(), tagged: r.Flag()}
	}
	r.structs = append(r.structs, fields)
	return fields
}

func (r *datumReader) value() column.Value {
	switch t := column.Type(r.Count(int(column.String))); {
	case !r.Flag():
		return column.Null(t)
	case t == column.Bool:
		return column.BoolValue(r.Varint() != 0)
	case t == column.Int:
		return column.IntValue(r.Varint())
	case t == column.String:
		return column.StringValue(r.Text())
	}
	v, err := column.CheckedFloat(math.Float64frombits(r.Uint64()))
	if err != nil {
		r.Fail(err)
	}
	return v
}
