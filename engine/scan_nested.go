package engine

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// assignNested fills a slice, array, map or struct from the JSON text of a value of kind k.
func assignNested(d reflect.Value, text string, k collate.Kind, depth int) error {
	isList := d.Kind() == reflect.Slice || d.Kind() == reflect.Array
	if first := jsontext.First(text); isList && first != '[' || !isList && first != '{' || !jsontext.IsValue(text) {
		return fmt.Errorf("%s %.100s does not fit %s", k.Type(), text, d.Type())
	}
	if depth > collate.MaxDepth {
		return fmt.Errorf("a value is nested more than %d deep", collate.MaxDepth)
	}
	var fields []nested.Field
	switch n := int(jsontext.Len(text)); d.Kind() {
	case reflect.Slice:
		d.Set(reflect.MakeSlice(d.Type(), n, n))
	case reflect.Map:
		d.Set(reflect.MakeMapWithSize(d.Type(), n))
	case reflect.Struct:
		fields = nested.FieldsOf(d.Type())
		d.SetZero()
	case reflect.Array:
		if n != d.Len() {
			return fmt.Errorf("a list of %d elements does not fit %s", n, d.Type())
		}
	}
	i, elem, members := 0, k.Elem(), k.Members()
	for key, part := range jsontext.Members(text) {
		name, t := jsontext.Text(key), elem
		for _, m := range members {
			if m.Name == name {
				t = m.Type
			}
		}
		var err error
		switch i++; d.Kind() {
		case reflect.Map:
			err = assignEntry(d, name, part, k.KeyType(), t, depth)
		case reflect.Struct:
			if index := fieldFor(fields, name); index != nil {
				err = assignPart(d.FieldByIndex(index), part, t, depth)
			}
		default:
			name, err = strconv.Itoa(i), assignPart(d.Index(i-1), part, t, depth)
		}
		if err != nil {
			return fmt.Errorf("[%s]: %w", name, err)
		}
	}
	return nil
}

// assignEntry adds an entry to the map d.
func assignEntry(d reflect.Value, name, part string, keyType, t collate.Type, depth int) (err error) {
	key, value := reflect.New(d.Type().Key()).Elem(), reflect.New(d.Type().Elem()).Elem()
	if key.CanInt() || key.CanUint() || key.CanFloat() || key.Kind() == reflect.Bool {
		err = assignPart(key, name, collate.AnyJSON, depth)
	} else {
		err = assign(key.Addr().Interface(), StringValue(name), keyType.Kind)
	}
	if err == nil {
		err = assignPart(value, part, t, depth)
	}
	if err == nil {
		d.SetMapIndex(key, value)
	}
	return err
}

// assignPart assigns a part of a nested value, which has the type t. In an any, a list is a []any,
// and a struct or map is a map[string]any.
func assignPart(d reflect.Value, part string, t collate.Type, depth int) error {
	if first := jsontext.First(part); first == '[' || first == '{' {
		for d.Kind() == reflect.Pointer {
			d.Set(reflect.New(d.Type().Elem()))
			d = d.Elem()
		}
		switch {
		case d.Kind() == reflect.Interface && d.NumMethod() == 0:
			all := reflect.New(map[byte]reflect.Type{'[': reflect.TypeFor[[]any](), '{': reflect.TypeFor[map[string]any]()}[first]).Elem()
			err := assignNested(all, part, t.Kind, depth+1)
			d.Set(all)
			return err
		case nested.IsGo(d.Type()) && !isScanner(d.Type()):
			return assignNested(d, part, t.Kind, depth+1)
		}
		return assign(d.Addr().Interface(), StringValue(part), t.Kind)
	}
	if t.IsNested() || t.Storage == String { // the text decides
		t.Storage, t.Kind = storageOf(part), collate.NewType(storageOf(part), t.Kind).Kind
		if t.IsNested() {
			t.Kind = collate.Kind{}
		}
	}
	v := vector.Make(t.Storage, 1)
	if !nested.Set(v, 0, part, &t) {
		return fmt.Errorf("%.100s is no %s", part, t)
	}
	return assign(d.Addr().Interface(), Value(v.Value(0)), t.Kind)
}

// storageOf returns the type for a JSON value that is not nested. A whole number that is too large
// for an INT keeps its digits.
func storageOf(part string) Type {
	switch _, err := strconv.ParseInt(part, 10, 64); {
	case part == "true" || part == "false":
		return Bool
	case err == nil:
		return Int
	case !strings.HasPrefix(part, `"`) && strings.ContainsAny(part, ".eE"):
		return Float
	}
	return String
}
