package gocodec

import (
	"encoding/binary"
	"reflect"
	"strings"
	"sync"
	"unsafe"

	"github.com/eau2db/eau2/internal/codec"
)

// coder encodes and decodes the values of one type at their addresses. Each value takes at least
// one byte, so the size of a message bounds the lengths in it.
type coder struct {
	encode      func(*encoder, unsafe.Pointer)
	decode      func(*decoder, unsafe.Pointer)
	staysBehind bool // the values are not serialized
	isRaw       bool // the values are the bytes of their memory
}

// site is a type, and where it occurs in the whole value.
type site struct {
	typ      reflect.Type
	isPart   bool   // the site is neither the root value nor what that points to
	hiddenBy string // the package of the nearest unexported field on the way to it, if any
}

func (s site) part(t reflect.Type) site { return site{t, true, s.hiddenBy} }

var coders sync.Map // caches the coder of each site

func coderOf(s site) *coder {
	c, ok := coders.Load(s)
	if !ok {
		c, _ = coders.LoadOrStore(s, compiler{}.compile(s))
	}
	return c.(*coder)
}

// compiler has the coders that are made or being made, since types may be recursive.
type compiler map[site]*coder

func (all compiler) compile(s site) *coder {
	if c := all[s]; c != nil {
		return c
	}
	c := new(coder)
	all[s] = c
	if special, ok := all.standardType(s); ok {
		*c = special
	} else if m := methodsOf(s); m != nil {
		*c = all.byMethods(s, m)
	} else {
		*c = all.byKind(s)
	}
	return c
}

func (all compiler) byKind(s site) coder {
	if isResource(s) {
		return leftBehind
	}
	switch s.typ.Kind() {
	case reflect.Bool:
		return coder{
			encode: func(e *encoder, p unsafe.Pointer) { e.b = codec.AppendFlag(e.b, *(*bool)(p)) },
			decode: func(d *decoder, p unsafe.Pointer) { *(*bool)(p) = d.Flag() },
		}
	case reflect.Int, reflect.Uint, reflect.Uintptr:
		return integer[int]()
	case reflect.Int64, reflect.Uint64:
		return integer[int64]()
	case reflect.Int32, reflect.Uint32:
		return integer[int32]()
	case reflect.String:
		return coder{
			encode: func(e *encoder, p unsafe.Pointer) { e.b = codec.AppendText(e.b, *(*string)(p)) },
			decode: func(d *decoder, p unsafe.Pointer) { *(*string)(p) = d.Text() },
		}
	case reflect.Array:
		return all.array(s)
	case reflect.Slice:
		return all.slice(s)
	case reflect.Struct:
		return all.structure(s)
	case reflect.Map:
		return all.mapOf(s)
	case reflect.Pointer:
		return all.pointer(s)
	case reflect.Interface:
		return dynamic(s)
	}
	return raw(int(s.typ.Size())) // only numbers are left
}

// placeholder is the coder of a type without data.
var placeholder = coder{
	encode: func(e *encoder, _ unsafe.Pointer) { e.b = append(e.b, 0) },
	decode: func(d *decoder, _ unsafe.Pointer) { d.Count(0) },
}

var leftBehind = coder{encode: placeholder.encode, decode: placeholder.decode, staysBehind: true}

// valueAt returns the value at an address. It can be set, even if it is an unexported field.
func valueAt(t reflect.Type, p unsafe.Pointer) reflect.Value { return reflect.NewAt(t, p).Elem() }

func (e *encoder) count(n int) { e.b = binary.AppendUvarint(e.b, uint64(n)) }

func integer[T int | int32 | int64]() coder {
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) { e.b = binary.AppendVarint(e.b, int64(*(*T)(p))) },
		decode: func(d *decoder, p unsafe.Pointer) { *(*T)(p) = T(d.Varint()) },
	}
}

func raw(size int) coder {
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) { e.raw(p, size) },
		decode: func(d *decoder, p unsafe.Pointer) { d.raw(p, size) },
		isRaw:  true,
	}
}

func (e *encoder) raw(p unsafe.Pointer, size int) {
	e.b = append(e.b, unsafe.Slice((*byte)(p), size)...)
}

func (d *decoder) raw(p unsafe.Pointer, size int) {
	if size > len(d.B) {
		d.Failf("the value ends too early")
	}
	d.B = d.B[copy(unsafe.Slice((*byte)(p), size), d.B):]
}

// elements encodes n adjacent values of a size.
func (e *encoder) elements(c *coder, p unsafe.Pointer, n, size int) {
	if c.isRaw {
		e.raw(p, n*size)
		return
	}
	for i := range n {
		e.nested(c, unsafe.Add(p, i*size))
	}
}

func (d *decoder) elements(c *coder, p unsafe.Pointer, n, size int) {
	if c.isRaw {
		d.raw(p, n*size)
		return
	}
	for i := range n {
		d.nested(c, unsafe.Add(p, i*size))
	}
}

func (all compiler) array(s site) coder {
	elem, n, size := all.compile(s.part(s.typ.Elem())), s.typ.Len(), int(s.typ.Elem().Size())
	if elem.staysBehind {
		return leftBehind
	} else if n == 0 {
		return placeholder
	}
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) { e.elements(elem, p, n, size) },
		decode: func(d *decoder, p unsafe.Pointer) { d.elements(elem, p, n, size) },
	}
}

// slice writes 0 for nil, and otherwise the length plus 1.
func (all compiler) slice(s site) coder {
	elem, size := all.compile(s.part(s.typ.Elem())), int(s.typ.Elem().Size())
	if elem.staysBehind {
		return leftBehind
	}
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			v := valueAt(s.typ, p)
			if v.IsNil() {
				e.count(0)
				return
			}
			e.count(v.Len() + 1)
			e.elements(elem, v.UnsafePointer(), v.Len(), size)
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			if n := d.Count(len(d.B)) - 1; n >= 0 {
				v := reflect.MakeSlice(s.typ, n, n)
				d.elements(elem, v.UnsafePointer(), n, size)
				valueAt(s.typ, p).Set(v)
			}
		},
	}
}

// field is a field of a struct that is serialized.
type field struct {
	*coder
	typ    reflect.Type
	offset uintptr
}

func (all compiler) fields(s site) (fields []field) {
	for f := range s.typ.Fields() {
		// A strings.Builder points to itself to detect copies, and sets that pointer again if it is nil.
		if f.Name == "_" || s.typ == reflect.TypeFor[strings.Builder]() && f.Type.Kind() == reflect.Pointer {
			continue
		}
		at := s.part(f.Type)
		if !f.IsExported() {
			at.hiddenBy = f.PkgPath
		}
		if c := all.compile(at); !c.staysBehind {
			fields = append(fields, field{c, f.Type, f.Offset})
		}
	}
	return fields
}

func (all compiler) structure(s site) coder {
	fields := all.fields(s)
	if fields == nil {
		return placeholder
	}
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			for _, f := range fields {
				f.encode(e, unsafe.Add(p, f.offset))
			}
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			for _, f := range fields {
				f.decode(d, unsafe.Add(p, f.offset))
			}
		},
	}
}

// mapOf writes a reference, and after the first one to a map its entries.
func (all compiler) mapOf(s site) coder {
	t := s.typ
	key, elem := all.compile(s.part(t.Key())), all.compile(s.part(t.Elem()))
	if key.staysBehind || elem.staysBehind {
		return leftBehind
	}
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			m := valueAt(t, p)
			if !e.refer(target{address: m.UnsafePointer(), typ: t}) {
				return
			}
			e.count(m.Len())
			if t.Elem().Kind() == reflect.Pointer {
				e.reserve(m.Len())
			}
			k, v := reflect.New(t.Key()), reflect.New(t.Elem())
			for entry := m.MapRange(); entry.Next(); {
				k.Elem().SetIterKey(entry)
				v.Elem().SetIterValue(entry)
				e.nested(key, k.UnsafePointer())
				e.nested(elem, v.UnsafePointer())
			}
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			if !d.resolve(t, p) {
				return
			}
			n := d.Count(len(d.B))
			m, k, v := reflect.MakeMapWithSize(t, n), reflect.New(t.Key()), reflect.New(t.Elem())
			valueAt(t, p).Set(m)
			d.targets = append(d.targets, target{address: m.UnsafePointer(), typ: t})
			for range n {
				k.Elem().SetZero()
				v.Elem().SetZero()
				d.nested(key, k.UnsafePointer())
				d.nested(elem, v.UnsafePointer())
				m.SetMapIndex(k.Elem(), v.Elem())
			}
		},
	}
}
