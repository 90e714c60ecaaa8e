package govalue

import (
	"reflect"
	"slices"
	"sync"
	"unsafe"
)

// Constant is a decoded value of a field that many rows have. The rows either share it, or get a
// copy each. It is for one goroutine.
type Constant struct {
	field *Field
	value reflect.Value
}

// Constant takes over the field of the first row, which d has decoded from a value other than NULL.
// It returns nil if the value cannot be copied.
func (d *Decoder) Constant(rows Slice) *Constant {
	value := d.field.get(rows.row(0))
	c := &Constant{field: &d.field, value: shallowCopy(value)}
	if !(cloner{}).deepen(c.value) {
		return nil
	}
	return c
}

// Share sets the field of all rows to the value itself.
func (c *Constant) Share(rows Slice) {
	values := rows.values()
	for i := range rows.n {
		c.field.settable(values.Index(i)).Set(c.value)
	}
}

// Copy sets the field of row i to a new copy.
func (c *Constant) Copy(rows Slice, i int) {
	field := c.field.settable(rows.row(i))
	field.Set(c.value)
	cloner{}.deepen(field)
}

// MayChange is false if the value is immutable, or if its field is declared to be only read.
func (c *Constant) MayChange() bool { return !c.field.readOnly && !isFlat(c.value.Type()) }

func shallowCopy(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// cloner makes deep copies of decoded values.
type cloner struct {
	// isForeign says that a method of the program has made the value. Then all references but slices
	// may lead to global variables, which have an identity, and which other goroutines may change.
	isForeign bool
}

// deepen replaces all mutable memory that v refers to by copies. It reports false if it cannot.
func (c cloner) deepen(v reflect.Value) bool {
	if isFlat(v.Type()) {
		return true
	}
	g := goTypeOf(v.Type())
	c.isForeign = c.isForeign || g.unmarshaler || g.scanner && g.class != nullableClass
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		return c.deepenFields(v)
	case kind == reflect.Array:
		return c.deepenElements(v)
	case v.IsNil():
		return true
	case kind == reflect.Slice:
		elements := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(elements, v)
		v.Set(elements)
		return c.deepenElements(v)
	case c.isForeign:
		return false
	case kind == reflect.Pointer:
		v.Set(shallowCopy(v.Elem()).Addr())
		return c.deepen(v.Elem())
	case kind == reflect.Interface:
		content := shallowCopy(v.Elem())
		ok := c.deepen(content)
		v.Set(content)
		return ok
	case kind == reflect.Map:
		return c.deepenMap(v)
	}
	return false
}

func (c cloner) deepenFields(v reflect.Value) bool {
	for i := range v.NumField() {
		f := v.Field(i) // Set would refuse one that is not exported
		if !c.deepen(reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem()) {
			return false
		}
	}
	return true
}

func (c cloner) deepenElements(v reflect.Value) bool {
	if isFlat(v.Type().Elem()) {
		return true
	}
	for i := range v.Len() {
		if !c.deepen(v.Index(i)) {
			return false
		}
	}
	return true
}

func (c cloner) deepenMap(v reflect.Value) bool {
	t := v.Type()
	entries, key, value := reflect.MakeMapWithSize(t, v.Len()), reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
	for entry := v.MapRange(); entry.Next(); {
		key.SetIterKey(entry)
		value.SetIterValue(entry)
		if !c.deepen(key) || !c.deepen(value) {
			return false
		}
		entries.SetMapIndex(key, value)
	}
	v.Set(entries)
	return true
}

var flatStructs sync.Map // holds the results of isFlat, by reflect.Type

// isFlat reports whether the values of t refer to no mutable memory.
func isFlat(t reflect.Type) bool {
	switch kind := t.Kind(); kind {
	case reflect.Array:
		return isFlat(t.Elem())
	case reflect.Struct:
		flat, ok := flatStructs.Load(t)
		if !ok {
			refers := func(f reflect.StructField) bool { return !isFlat(f.Type) }
			flat = classOf(t) == timeClass || !slices.ContainsFunc(slices.Collect(t.Fields()), refers)
			flatStructs.Store(t, flat)
		}
		return flat.(bool)
	default:
		return kind <= reflect.Complex128 || kind == reflect.String
	}
}
