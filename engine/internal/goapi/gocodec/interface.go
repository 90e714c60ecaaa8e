package gocodec

import (
	"fmt"
	"reflect"
	"sync"
	"unsafe"
)

// typelinks lists the unnamed composite types of the executable, among them a pointer type for each
// named type. The runtime promises to keep it for other packages; see go.dev/issue/67401. No
// exported function finds a type, unless the program has registered it.
//
//go:linkname typelinks reflect.typelinks
func typelinks() (sections []unsafe.Pointer, offsets [][]int32)

// linkedTypes returns the types of the executable and their indexes, which all its processes share.
// The first type is nil.
var linkedTypes = sync.OnceValues(func() ([]reflect.Type, map[reflect.Type]int) {
	types, indexes := []reflect.Type{nil}, map[reflect.Type]int{}
	add := func(t reflect.Type) {
		indexes[t] = len(types)
		types = append(types, t)
	}
	descriptor := reflect.TypeOf(reflect.TypeFor[int]()).Elem()
	sections, offsets := typelinks()
	for _, offset := range offsets[0] { // the other sections are those of plugins
		t := reflect.NewAt(descriptor, unsafe.Add(sections[0], offset)).Interface().(reflect.Type)
		add(t)
		if t.Kind() == reflect.Pointer {
			add(t.Elem())
		}
	}
	return types, indexes
})

// dynamic returns the coder of an interface, which writes the index of a type and then its value.
func dynamic(s site) coder {
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			v := valueAt(s.typ, p).Elem()
			if !v.IsValid() {
				e.count(0)
				return
			}
			_, indexes := linkedTypes()
			c, index := coderOf(s.part(v.Type())), indexes[v.Type()]
			switch {
			case e.refuses(s.part(v.Type())):
				e.err = ErrRefused
			case c.staysBehind, index == 0 && s.hiddenBy != "":
				e.count(0)
			case index == 0:
				e.err = fmt.Errorf("other nodes do not know the type %s, which is not part of the executable", v.Type())
			default:
				addressable := reflect.New(v.Type())
				addressable.Elem().Set(v)
				e.count(index)
				e.nested(c, addressable.UnsafePointer())
			}
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			types, _ := linkedTypes()
			switch t := types[d.Count(len(types)-1)]; {
			case t == nil:
			case !t.Implements(s.typ):
				d.Failf("a %s is used as a %s", t, s.typ)
			default:
				v := reflect.New(t)
				d.nested(coderOf(s.part(t)), v.UnsafePointer())
				valueAt(s.typ, p).Set(v.Elem())
			}
		},
	}
}
