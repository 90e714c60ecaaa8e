package gocodec

import (
	"cmp"
	"math"
	"math/bits"
	"reflect"
	"slices"
	"unsafe"
)

// target is a map, or what a pointer points to.
type target struct {
	address unsafe.Pointer
	typ     reflect.Type // the type of the map or pointer
	coder   *coder       // nil for a map
}

// refer writes the number of a target, or 0 for nil. It reports whether the target is new.
func (e *encoder) refer(t target) (isNew bool) {
	if t.address == nil {
		e.count(0)
		return false
	}
	e.reserve(1)
	number := e.slotOf(t)
	isNew = *number == 0
	if isNew {
		e.targets = append(e.targets, t)
		*number = uint32(len(e.targets))
	}
	e.count(int(*number))
	return isNew
}

// slotOf returns the slot of a target in e.numbers. A Go map would double the time for a value with
// many pointers.
func (e *encoder) slotOf(t target) *uint32 {
	const fibonacci = 0x9e3779b97f4a7c15
	for i := uint64(uintptr(t.address)) * fibonacci >> 32; ; i++ {
		slot := &e.numbers[i&uint64(len(e.numbers)-1)]
		if *slot == 0 || e.targets[*slot-1].address == t.address && e.targets[*slot-1].typ == t.typ {
			return slot
		}
	}
}

// reserve makes room for n more targets.
func (e *encoder) reserve(n int) {
	slots := 2 * (len(e.targets) + n)
	if slots <= len(e.numbers) {
		return
	}
	e.numbers = make([]uint32, 1<<bits.Len(uint(slots)))
	e.targets = slices.Grow(e.targets, len(e.numbers)/2-len(e.targets))
	for i, t := range e.targets {
		*e.slotOf(t) = uint32(i + 1)
	}
}

// resolve reads a number of refer, and sets the pointer or map at p, unless its target is new.
func (d *decoder) resolve(t reflect.Type, p unsafe.Pointer) (isNew bool) {
	switch i := d.Count(len(d.targets)+1) - 1; {
	case i < 0:
	case i == len(d.targets):
		if i == cap(d.targets) {
			d.targets = slices.Grow(d.targets, i) // append would grow in small steps
		}
		return true
	case d.targets[i].typ != t:
		d.Failf("a %s is used as a %s", d.targets[i].typ, t)
	default:
		*(*unsafe.Pointer)(p) = d.targets[i].address
	}
	return false
}

// pointer writes only a reference. The target follows later, so a long list needs no deep stack.
func (all compiler) pointer(s site) coder {
	t := s.typ
	s.typ = t.Elem()
	elem := all.compile(s)
	if elem.staysBehind {
		return leftBehind
	}
	return coder{
		encode: func(e *encoder, p unsafe.Pointer) { e.refer(target{*(*unsafe.Pointer)(p), t, elem}) },
		decode: func(d *decoder, p unsafe.Pointer) {
			if !d.resolve(t, p) {
				return
			}
			var address unsafe.Pointer
			if d.addresses != nil {
				address = d.addresses[len(d.targets)]
			} else {
				address = reflect.New(s.typ).UnsafePointer()
			}
			d.targets = append(d.targets, target{address, t, elem})
			*(*unsafe.Pointer)(p) = address
		},
	}
}

// appendTargets writes the rest of a message after the value.
func (e *encoder) appendTargets() {
	var last reflect.Type
	severalTypes := false
	for i := 0; i < len(e.targets) && e.err == nil; i++ {
		if t := e.targets[i]; t.coder != nil {
			t.coder.encode(e, t.address)
			severalTypes = severalTypes || last != nil && last != t.typ
			last = t.typ
		}
	}
	if severalTypes { // no value lies within another of its own type
		e.appendLayout()
	}
	e.count(0)
}

func (d *decoder) readTargets() {
	for i := 0; i < len(d.targets) && d.Err == nil; i++ {
		if t := d.targets[i]; t.coder != nil {
			t.coder.decode(d, t.address)
		}
	}
}

// appendLayout lists the targets that lie within others, as the root of a list.List does. It writes
// the number of each, the index of the outermost one, and the offset in that.
func (e *encoder) appendLayout() {
	type extent struct {
		start uintptr
		typ   reflect.Type
		index int
	}
	extents := make([]extent, 0, len(e.targets))
	for i, t := range e.targets {
		if t.coder != nil && t.typ.Elem().Size() > 0 {
			extents = append(extents, extent{uintptr(t.address), t.typ.Elem(), i})
		}
	}
	slices.SortFunc(extents, func(a, b extent) int {
		if a.start != b.start || a.typ == b.typ {
			return cmp.Compare(a.start, b.start)
		} else if contains(a.typ, 0, b.typ) {
			return -1
		}
		return 1
	})
	var outer extent
	for i, x := range extents {
		if i == 0 || x.start-outer.start >= outer.typ.Size() {
			outer = x
		} else if contains(outer.typ, x.start-outer.start, x.typ) {
			e.count(x.index + 1)
			e.count(outer.index)
			e.count(int(x.start - outer.start))
		}
	}
}

// readLayout returns new memory for all targets if some lie within others, and otherwise nil.
func (d *decoder) readLayout() []unsafe.Pointer {
	number := d.Count(len(d.targets))
	if number == 0 {
		return nil
	}
	addresses := make([]unsafe.Pointer, len(d.targets))
	for i, t := range d.targets {
		if t.coder != nil {
			addresses[i] = reflect.New(t.typ.Elem()).UnsafePointer()
		}
	}
	for ; number > 0; number = d.Count(len(d.targets)) {
		index, offset := d.Count(len(d.targets)-1), uintptr(d.Count(math.MaxInt))
		inner, outer := d.targets[number-1], d.targets[index]
		if inner.coder == nil || outer.coder == nil || !contains(outer.typ.Elem(), offset, inner.typ.Elem()) {
			d.Failf("a %s does not point into a %s", inner.typ, outer.typ)
			return nil
		}
		addresses[number-1] = unsafe.Add(addresses[index], offset)
	}
	return addresses
}

// contains reports whether the memory of a type has a value of another at an offset.
func contains(outer reflect.Type, offset uintptr, inner reflect.Type) bool {
	switch {
	case offset >= outer.Size():
	case outer == inner:
		return offset == 0
	case outer.Kind() == reflect.Array:
		return contains(outer.Elem(), offset%outer.Elem().Size(), inner)
	case outer.Kind() == reflect.Struct:
		for f := range outer.Fields() {
			if offset >= f.Offset && contains(f.Type, offset-f.Offset, inner) {
				return true
			}
		}
	}
	return false
}
