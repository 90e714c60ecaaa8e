package govalue

import (
	"reflect"
	"unsafe"
)

// Slice is a slice of Go values of any one type: structs, pointers to structs, or single values.
type Slice struct {
	cells
	elem reflect.Type
}

// SliceOf returns rows as a Slice. Coders that use it must have a Field of T, or its Whole.
func SliceOf[T any](rows []T) Slice {
	elem := reflect.TypeFor[T]()
	return Slice{cells{first: unsafe.Pointer(unsafe.SliceData(rows)), stride: elem.Size(), n: len(rows)}, elem}
}

// values returns s for reflection.
func (s Slice) values() reflect.Value { return reflect.SliceAt(s.elem, s.first, s.n) }

// row returns row i for reflection. Unlike values, it allocates nothing.
func (s Slice) row(i int) reflect.Value {
	return reflect.NewAt(s.elem, unsafe.Add(s.first, uintptr(i)*s.stride)).Elem()
}

// field returns f of each row. ok is false if there is none, or if a pointer leads to it.
func (s Slice) field(f *Field) (_ cells, ok bool) {
	behindPointer := f.indirect || f.index != nil && s.elem.Kind() == reflect.Pointer
	if s.n == 0 || behindPointer {
		return cells{}, false
	}
	return s.shifted(f.offset), true
}

// cells are n values of one type at equal distances in memory.
type cells struct {
	first  unsafe.Pointer
	stride uintptr
	n      int
}

// newCells returns n new zero values of type t.
func newCells(t reflect.Type, n int) cells {
	return cells{reflect.MakeSlice(reflect.SliceOf(t), n, n).UnsafePointer(), t.Size(), n}
}

// shifted returns the field at an offset of each cell.
func (c cells) shifted(offset uintptr) cells {
	c.first = unsafe.Add(c.first, offset)
	return c
}

// cell returns cell i, whose underlying type must be that of T.
func cell[T any](c cells, i int) *T { return (*T)(unsafe.Add(c.first, uintptr(i)*c.stride)) }

type integer interface {
	int | int8 | int16 | int32 | int64 | uint | uint8 | uint16 | uint32 | uint64
}
