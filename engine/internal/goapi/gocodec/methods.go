package gocodec

import (
	"cmp"
	"encoding"
	"hash"
	"reflect"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/codec"
)

// methods are those with which a type encodes itself. They take a pointer to it.
type methods struct {
	both      reflect.Type
	marshal   func(any) ([]byte, error)
	unmarshal func(any, []byte) error
}

type binaryCoder interface {
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

type gobCoder interface {
	GobEncode() ([]byte, error)
	GobDecode([]byte) error
}

var (
	binaryMethods = &methods{
		reflect.TypeFor[binaryCoder](),
		func(v any) ([]byte, error) { return v.(binaryCoder).MarshalBinary() },
		func(v any, b []byte) error { return v.(binaryCoder).UnmarshalBinary(b) },
	}
	gobMethods = &methods{
		reflect.TypeFor[gobCoder](),
		func(v any) ([]byte, error) { return v.(gobCoder).GobEncode() },
		func(v any, b []byte) error { return v.(gobCoder).GobDecode(b) },
	}
)

// methodsOf returns the methods for a site, or nil. If a type has both pairs, the whole value uses
// MarshalBinary, and a part of it GobEncode.
func methodsOf(s site) *methods {
	switch p := reflect.PointerTo(s.typ); {
	case s.hiddenBy != "" && p.Implements(reflect.TypeFor[hash.Hash]()): // many cannot decode into a zero value
	case !s.isPart && p.Implements(binaryMethods.both):
		return binaryMethods
	case p.Implements(gobMethods.both):
		return gobMethods
	case p.Implements(binaryMethods.both):
		return binaryMethods
	}
	return nil
}

// embeddedIn returns the embedded field from which a type may have inherited m.
func (m *methods) embeddedIn(t reflect.Type) (_ reflect.StructField, found bool) {
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if f.Anonymous && (f.Type.Implements(m.both) || reflect.PointerTo(f.Type).Implements(m.both)) {
				return f, true
			}
		}
	}
	return reflect.StructField{}, false
}

// byMethods returns the coder of a type that encodes itself. A part that is zero needs no call.
func (all compiler) byMethods(s site, m *methods) coder {
	own := coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			v := reflect.NewAt(s.typ, p)
			calls := !s.isPart || !v.Elem().IsZero()
			e.b = codec.AppendFlag(e.b, calls)
			if calls {
				b, err := m.marshal(v.Interface())
				e.count(len(b))
				e.b, e.err = append(e.b, b...), cmp.Or(e.err, err)
			}
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			if !d.Flag() {
				return
			}
			v, b := reflect.NewAt(s.typ, p), slices.Clone(d.Bytes())
			if d.Err != nil {
				return
			}
			v.Elem().SetZero() // a target that lies within another is decoded twice
			if f, ok := m.embeddedIn(s.typ); ok && f.Type.Kind() == reflect.Pointer {
				valueAt(f.Type, unsafe.Add(p, f.Offset)).Set(reflect.New(f.Type.Elem()))
			}
			if err := m.unmarshal(v.Interface(), b); err != nil {
				d.Fail(err)
			}
		},
	}
	if embedded, ok := m.embeddedIn(s.typ); ok {
		return all.withFields(s, own, embedded)
	}
	return own
}

// withFields returns the coder of a struct whose methods may be those of an embedded field, such as
// a time.Time, and then ignore the other fields. Reflection cannot tell, so the fields are sent
// too, and fill in what the methods have left zero.
func (all compiler) withFields(s site, own coder, embedded reflect.StructField) coder {
	fields, structure := all.fields(s), all.structure(s)
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			v := valueAt(embedded.Type, unsafe.Add(p, embedded.Offset))
			if v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer && v.IsNil() { // a call would lack its receiver
				e.b = codec.AppendFlag(e.b, false)
			} else {
				own.encode(e, p)
			}
			structure.encode(e, p)
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			sent := reflect.New(s.typ).UnsafePointer()
			own.decode(d, p)
			structure.decode(d, sent)
			for _, f := range fields {
				if v := valueAt(f.typ, unsafe.Add(p, f.offset)); v.IsZero() || f.typ == timeType {
					v.Set(valueAt(f.typ, unsafe.Add(sent, f.offset)))
				}
			}
		},
	}
}
