package govalue

import (
	"database/sql"
	"database/sql/driver"
	"encoding"
	"encoding/json"
	"math/big"
	"reflect"
	"slices"
	"sync"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// class says how the values of a Go type are converted, apart from their methods. database/sql
// knows those from boolClass to anyClass, and those from listClass on are nested.
type class uint8

const (
	otherClass class = iota // only methods can convert it
	boolClass
	intClass
	uintClass
	floatClass
	stringClass
	bytesClass
	timeClass
	anyClass
	byteArrayClass
	jsonClass
	durationClass
	bigIntClass
	bigRatClass
	valueClass // a column.Value or engine.Value
	pointerClass
	nullableClass // sql.Null and its like: a value, and the field Valid
	listClass
	mapClass
	structClass
)

// goType is what the conversions know of a Go type.
type goType struct {
	Type  reflect.Type // embedded, its MethodByName would make the linker keep all exported methods
	class class
	// elem returns the type within a pointer, nullable, list or map. It is lazy, for recursive types.
	elem    func() *goType
	fields  []Field
	members []Field // the fields that are not Hidden

	valuer, scanner        bool
	marshaler, unmarshaler bool // the type has MarshalText, or UnmarshalText
}

func (g *goType) String() string { return g.Type.String() }

var goTypes sync.Map // holds *goType, by reflect.Type

func goTypeOf(t reflect.Type) *goType {
	if known, ok := goTypes.Load(t); ok {
		return known.(*goType)
	}
	known, _ := goTypes.LoadOrStore(t, analyze(t))
	return known.(*goType)
}

func lazyGoType(t reflect.Type) func() *goType {
	return sync.OnceValue(func() *goType { return goTypeOf(t) })
}

func analyze(t reflect.Type) *goType {
	g := &goType{Type: t, class: classOf(t)}
	switch g.class {
	case pointerClass, listClass, mapClass:
		g.elem = lazyGoType(t.Elem())
	case nullableClass:
		g.elem = lazyGoType(t.Field(0).Type)
	case structClass:
		g.fields = findFields(t)
		g.members = slices.DeleteFunc(slices.Clone(g.fields), func(f Field) bool { return f.Hidden })
		if len(g.fields) == 0 {
			g.class = otherClass
		}
	}
	pointer, valuer := reflect.PointerTo(t), reflect.TypeFor[driver.Valuer]()
	switch g.class {
	case anyClass, nullableClass:
	case pointerClass:
		g.valuer = t.Implements(valuer) && !t.Elem().Implements(valuer)
	case otherClass:
		g.valuer = pointer.Implements(valuer)
	default:
		g.valuer = t.Implements(valuer)
	}
	g.scanner = pointer.Implements(reflect.TypeFor[sql.Scanner]())
	if !slices.Contains([]class{stringClass, timeClass, bigIntClass, bigRatClass}, g.class) {
		g.marshaler = pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
		g.unmarshaler = pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	}
	return g
}

func classOf(t reflect.Type) class {
	switch k := t.Kind(); {
	case t == reflect.TypeFor[time.Duration]():
		return durationClass
	case t == reflect.TypeFor[json.RawMessage]():
		return jsonClass
	case k == reflect.Bool:
		return boolClass
	case k >= reflect.Int && k <= reflect.Int64:
		return intClass
	case k >= reflect.Uint && k <= reflect.Uintptr:
		return uintClass
	case k == reflect.Float32, k == reflect.Float64:
		return floatClass
	case k == reflect.String:
		return stringClass
	case k == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return bytesClass
	case k == reflect.Array && t.Elem().Kind() == reflect.Uint8:
		return byteArrayClass
	case k == reflect.Slice, k == reflect.Array:
		return listClass
	case k == reflect.Map:
		return mapClass
	case k == reflect.Pointer:
		return pointerClass
	case k == reflect.Interface:
		return anyClass
	case k == reflect.Struct:
		return classOfStruct(t)
	}
	return otherClass
}

func classOfStruct(t reflect.Type) class {
	switch {
	case t.ConvertibleTo(reflect.TypeFor[time.Time]()):
		return timeClass
	case t.ConvertibleTo(reflect.TypeFor[big.Int]()):
		return bigIntClass
	case t.ConvertibleTo(reflect.TypeFor[big.Rat]()):
		return bigRatClass
	case t.ConvertibleTo(reflect.TypeFor[column.Value]()):
		return valueClass
	case t.PkgPath() == "database/sql" && hasValidField(t):
		return nullableClass
	}
	return structClass
}

// hasValidField reports whether t is a struct of a value and the field Valid.
func hasValidField(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t.NumField() == 2 && t.Field(1).Name == "Valid"
}

func (g *goType) isNested() bool { return g.class >= listClass }

// isUUID reports whether the values are the bytes of UUIDs. The methods of a type with another
// name may mean something else by them.
func (g *goType) isUUID() bool {
	hasMethods := g.valuer || g.scanner || g.marshaler
	return g.class == byteArrayClass && g.Type.Len() == sqltype.UUIDBytes && (g.Type.Name() == "UUID" || !hasMethods)
}

// pointee returns the type behind all pointers.
func (g *goType) pointee() *goType {
	for i := 0; g.class == pointerClass && i < sqltype.MaxDepth; i++ {
		g = g.elem()
	}
	return g
}

// IsStruct reports whether t is a struct whose fields are converted one by one, unlike those of a
// time.Time, a driver.Valuer or a sql.Scanner.
func IsStruct(t reflect.Type) bool {
	g := goTypeOf(t)
	return g.class == structClass && !g.valuer && !g.scanner
}

// TakesNull reports whether a NULL can be assigned to a value of type t.
func TakesNull(t reflect.Type) bool {
	g := goTypeOf(t)
	return g.scanner || g.class == valueClass || g.canBeNil()
}

func (g *goType) canBeNil() bool {
	switch g.Type.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		return true
	}
	return false
}

// addressable returns v, or a copy if it has no address.
func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// pointerTo returns the address of v, whose underlying type must be that of T.
func pointerTo[T any](v reflect.Value) *T { return (*T)(unsafe.Pointer(addressable(v).UnsafeAddr())) }
