package gocodec

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"
)

var timeType = reflect.TypeFor[time.Time]()

// standardType returns the coder for a type of the standard library whose fields or methods would
// lose data.
func (all compiler) standardType(s site) (_ coder, ok bool) {
	switch t := s.typ; {
	case t == timeType:
		return all.time(), true
	case t == reflect.TypeFor[*time.Location]():
		return all.location(), true
	case t == reflect.TypeFor[sync.Map]():
		return all.syncMap(s), true
	case t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer["):
		// The fields of an atomic.Pointer[T] begin with a [0]*T, and only the pointer takes space.
		return all.byKind(s.part(t.Field(0).Type.Elem())), true
	}
	return coder{}, false
}

// time keeps the location, of which MarshalBinary has only the offset.
func (all compiler) time() coder {
	location := all.location()
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			t := *(*time.Time)(p)
			e.b = binary.AppendVarint(e.b, t.Unix())
			e.count(t.Nanosecond())
			location.encode(e, unsafe.Pointer(new(t.Location())))
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			t := time.Unix(d.Varint(), int64(d.Count(int(time.Second))))
			var at *time.Location
			location.decode(d, unsafe.Pointer(&at))
			if at == nil {
				d.Failf("a time has no location")
				return
			}
			*(*time.Time)(p) = t.In(at)
		},
	}
}

// location keeps the identity of UTC and Local, on which package time relies.
func (all compiler) location() coder {
	other := all.pointer(site{typ: reflect.TypeFor[*time.Location](), isPart: true})
	known := func() []*time.Location { return []*time.Location{time.UTC, time.Local} }
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			i := slices.Index(known(), *(**time.Location)(p))
			e.count(i + 1)
			if i < 0 {
				other.encode(e, p)
			}
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			if i := d.Count(len(known())) - 1; i >= 0 {
				*(**time.Location)(p) = known()[i]
			} else {
				other.decode(d, p)
			}
		},
	}
}

func (all compiler) syncMap(s site) coder {
	list := all.compile(s.part(reflect.TypeFor[[][2]any]()))
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) {
			var entries [][2]any
			for k, v := range (*sync.Map)(p).Range {
				entries = append(entries, [2]any{k, v})
			}
			list.encode(e, unsafe.Pointer(&entries))
		},
		decode: func(d *decoder, p unsafe.Pointer) {
			var entries [][2]any
			list.decode(d, unsafe.Pointer(&entries))
			for _, entry := range entries {
				(*sync.Map)(p).Store(entry[0], entry[1])
			}
		},
	}
}
