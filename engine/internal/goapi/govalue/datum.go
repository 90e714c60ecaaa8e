package govalue

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// form says what a Datum holds. The numbers travel in messages.
type form uint8

const (
	plainForm    form = iota // value is all of it, and may be NULL
	float32Form              // a FLOAT
	durationForm             // an INT of nanoseconds
	timeForm                 // an INT of seconds since 1970, with nanos and offset
	digitsForm               // a STRING with a decimal number
	bytesForm                // a STRING
	uuidForm                 // a STRING of 16 bytes
	jsonForm                 // a STRING
	listForm                 // parts
	mapForm                  // parts: each key before its value, in the order of the keys
	structForm               // parts and fields
	forms
)

// Datum is a copy of a Go value with all that any SQL type may need of it. The zero Datum is NULL.
type Datum struct {
	form    form
	hasText bool
	nanos   int32
	offset  int32 // the offset of a time from UTC, in seconds
	value   column.Value
	text    string // the result of MarshalText, for targets that cannot take the value itself
	parts   []Datum
	fields  []Field
}

func (d *Datum) isNested() bool { return d.form >= listForm }

func (d *Datum) isNull() bool { return !d.value.Valid && !d.isNested() }

// set makes d a value without parts. It keeps their memory.
func (d *Datum) set(f form, v column.Value) {
	d.form, d.value, d.hasText, d.parts = f, v, false, d.parts[:0]
}

// setNested makes d a value with n parts, which the caller must set.
func (d *Datum) setNested(f form, n int) {
	d.set(f, column.Value{})
	d.parts = slices.Grow(d.parts, n)[:n]
}

func (d *Datum) setString(f form, s string) error {
	d.set(f, column.StringValue(s))
	return column.CheckString(len(s))
}

func (d *Datum) setTime(t time.Time) {
	_, offset := t.Zone()
	d.set(timeForm, column.IntValue(t.Unix()))
	d.nanos, d.offset = int32(t.Nanosecond()), int32(offset)
}

// reader copies Go values into Datums.
type reader struct {
	nilAsNull bool
	borrows   bool // the Datum may share bytes with the value, because it is used at once

	// nonFinite counts the NaNs and infinities, which become NULL. If it is nil, they are errors.
	nonFinite *loss.NonFinite
}

func (r reader) readFloat(d *Datum, f form, x float64) error {
	if r.nonFinite != nil && (math.IsNaN(x) || math.IsInf(x, 0)) {
		r.nonFinite.Add(x)
		d.set(plainForm, column.Value{})
		return nil
	}
	v, err := column.CheckedFloat(x)
	d.set(f, v)
	return err
}

func (r reader) readValue(d *Datum, v column.Value) error {
	isNumber := v.Type == column.Int || v.Type == column.Float
	switch {
	case v.Type > column.String:
		return errors.New("a Value of no type")
	case v.Valid && isNumber && v.Str != "":
		return d.setString(digitsForm, v.Str)
	case v.Valid && v.Type == column.Float:
		return r.readFloat(d, plainForm, v.Float)
	}
	d.set(plainForm, v)
	return column.CheckString(len(v.Str))
}

// readAny sets d to x, which is within depth lists, maps and structs.
func (r reader) readAny(d *Datum, x any, depth int) error {
	switch x := x.(type) {
	case nil:
		d.set(plainForm, column.Value{})
	case int:
		d.set(plainForm, column.IntValue(int64(x)))
	case int64:
		d.set(plainForm, column.IntValue(x))
	case time.Time:
		d.setTime(x)
	case float64:
		return r.readFloat(d, plainForm, x)
	case string:
		return d.setString(plainForm, x)
	case column.Value:
		return r.readValue(d, x)
	default:
		return r.read(d, goTypeOf(reflect.TypeOf(x)), reflect.ValueOf(x), depth)
	}
	return nil
}

// read sets d to v, which has the type g. A v that is not valid is NULL.
func (r reader) read(d *Datum, g *goType, v reflect.Value, depth int) error {
	for range sqltype.MaxDepth { // a pointer may point to itself
		switch {
		case !v.IsValid() || r.isNull(g, v):
			return r.readAny(d, nil, depth)
		case g.valuer:
			x, err := callValue(v)
			if err != nil {
				return err
			}
			g, v = dynamic(reflect.ValueOf(x))
		case g.class == anyClass:
			g, v = dynamic(v.Elem())
		case g.class == pointerClass:
			g, v = g.elem(), v.Elem()
		case g.class == nullableClass:
			g, v = g.elem(), v.Field(0)
		case g.marshaler:
			return r.readMarshaler(d, g, v, depth)
		default:
			return r.readByClass(d, g, v, depth)
		}
	}
	return errTooDeep
}

// dynamic returns what an interface holds, with its type.
func dynamic(v reflect.Value) (*goType, reflect.Value) {
	if !v.IsValid() {
		return nil, v
	}
	return goTypeOf(v.Type()), v
}

func (r reader) isNull(g *goType, v reflect.Value) bool {
	switch g.class {
	case pointerClass:
		return v.IsNil()
	case nullableClass:
		return !v.Field(1).Bool()
	}
	nilIsNull := r.nilAsNull && !g.valuer
	return nilIsNull && g.canBeNil() && v.IsNil()
}

// readMarshaler sets d to both a value and its text, or to the one that it has.
func (r reader) readMarshaler(d *Datum, g *goType, v reflect.Value, depth int) error {
	hasValue := false
	if g.class != otherClass {
		r.nonFinite = nil // the text can keep a NaN
		err := r.readByClass(d, g, v, depth)
		if errors.Is(err, errTooDeep) { // else each branch of a cyclic value would be followed
			return err
		}
		hasValue = err == nil
	}
	text, err := callMarshalText(v)
	if hasValue {
		d.text, d.hasText = text, err == nil
		return nil
	}
	return cmp.Or(err, d.setString(plainForm, text))
}

func (r reader) readByClass(d *Datum, g *goType, v reflect.Value, depth int) error {
	switch g.class {
	case boolClass:
		d.set(plainForm, column.BoolValue(v.Bool()))
	case intClass:
		d.set(plainForm, column.IntValue(v.Int()))
	case durationClass:
		d.set(durationForm, column.IntValue(v.Int()))
	case timeClass:
		d.setTime(*pointerTo[time.Time](v))
	case uintClass:
		if v.Uint() > math.MaxInt64 {
			return d.setString(digitsForm, strconv.FormatUint(v.Uint(), 10))
		}
		d.set(plainForm, column.IntValue(int64(v.Uint())))
	case floatClass:
		if v.Kind() == reflect.Float32 {
			return r.readFloat(d, float32Form, v.Float())
		}
		return r.readFloat(d, plainForm, v.Float())
	case stringClass:
		return d.setString(plainForm, v.String())
	case bytesClass:
		return r.readBytes(d, bytesForm, v)
	case jsonClass:
		return r.readBytes(d, jsonForm, v)
	case byteArrayClass:
		if v.Len() == sqltype.UUIDBytes {
			return r.readBytes(d, uuidForm, addressable(v))
		}
		return r.readBytes(d, bytesForm, addressable(v))
	case bigIntClass:
		return d.setBigInt(pointerTo[big.Int](v))
	case bigRatClass:
		return d.setBigRat(pointerTo[big.Rat](v))
	case valueClass:
		return r.readValue(d, *pointerTo[column.Value](v))
	case listClass, mapClass, structClass:
		return r.readNested(d, g, v, depth+1)
	default:
		return fmt.Errorf("a %s has no SQL type", g)
	}
	return nil
}

func (r reader) readBytes(d *Datum, f form, v reflect.Value) error {
	if r.borrows {
		return d.setString(f, view(v.Bytes()))
	}
	return d.setString(f, string(v.Bytes()))
}

// view returns b as a string, which is valid until b changes.
func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func (d *Datum) setBigInt(n *big.Int) error {
	if n.IsInt64() {
		d.set(plainForm, column.IntValue(n.Int64()))
		return nil
	}
	return d.setString(digitsForm, n.String())
}

func (d *Datum) setBigRat(x *big.Rat) error {
	scale, finite := x.FloatPrec()
	if !finite {
		return fmt.Errorf("%.100s has no end as a decimal: round it, as FloatString does", x)
	}
	return d.setString(digitsForm, x.FloatString(scale))
}

func (r reader) readNested(d *Datum, g *goType, v reflect.Value, depth int) error {
	switch {
	case depth > sqltype.MaxDepth:
		return errTooDeep
	case g.class == mapClass:
		return r.readMap(d, g, v, depth)
	case g.class == structClass:
		d.setNested(structForm, len(g.members))
		d.fields = g.members
		for i := range g.members {
			f := &g.members[i]
			if err := r.read(&d.parts[i], f.goType(), f.get(v), depth); err != nil {
				return inPart(f.GoName, err)
			}
		}
		return nil
	}
	d.setNested(listForm, v.Len())
	for i := range d.parts {
		if err := r.read(&d.parts[i], g.elem(), v.Index(i), depth); err != nil {
			return inPart(i+1, err)
		}
	}
	return nil
}

func (r reader) readMap(d *Datum, g *goType, v reflect.Value, depth int) error {
	d.setNested(mapForm, 2*v.Len())
	entries, keyType := d.entries(), goTypeOf(g.Type.Key())
	keys := r
	keys.nonFinite = nil // a key cannot be NULL
	for i, it := 0, v.MapRange(); i < len(entries) && it.Next(); i++ {
		key := &entries[i].key
		if err := keys.read(key, keyType, it.Key(), depth); err != nil {
			return err
		}
		if key.isNested() && key.hasText {
			key.set(plainForm, column.StringValue(key.text))
		}
		if !key.value.Valid || keyType.class == anyClass && key.value.Type != entries[0].key.value.Type {
			return fmt.Errorf("the keys of a %s are not all strings or all numbers", g)
		}
		if err := r.read(&entries[i].value, g.elem(), it.Value(), depth); err != nil {
			return inPart(key.value, err)
		}
	}
	slices.SortFunc(entries, func(a, b entry) int {
		x, y := a.key.value, b.key.value
		return cmp.Or(cmp.Compare(x.Type, y.Type), x.Compare(y), cmp.Compare(a.key.nanos, b.key.nanos))
	})
	return nil
}

type entry struct{ key, value Datum }

// entries returns the parts of a map in pairs.
func (d *Datum) entries() []entry {
	if len(d.parts) < 2 {
		return nil
	}
	return unsafe.Slice((*entry)(unsafe.Pointer(&d.parts[0])), len(d.parts)/2)
}
