package nested

import (
	"cmp"
	"database/sql/driver"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// ValueOf is column.ValueOf with the kind, and also takes slices, arrays, maps and structs, and
// decimals: a big.Int, a big.Rat, and a uint64 beyond INT. inner returns what stands for a value of
// a type that only the caller knows.
func ValueOf(v any, inner func(any) any) (column.Value, collate.Kind, error) {
	if v = inner(v); !IsGo(reflect.TypeOf(v)) {
		x, err := exactNumber(v)
		if x.Type == column.Float {
			return x, collate.Numeric.Kind, nil
		} else if !x.Valid && err == nil {
			x, err = column.ValueOf(v)
		}
		return x, collate.OfGo(v), err
	}
	w := goWriter{inner: inner}
	t, err := w.value(reflect.ValueOf(v), collate.MaxDepth)
	if err != nil || string(w.b) == "null" {
		return column.Null(column.String), t.Kind, err
	}
	return column.StringValue(string(w.b)), t.Kind, column.CheckString(len(w.b))
}

// ListOf returns values as one list. k is the kind of the strings among them.
func ListOf(values []column.Value, k collate.Kind) (column.Value, collate.Kind) {
	b, elem, one := []byte{'['}, collate.Unknown, &vector.Vec{}
	for i, v := range values {
		t := collate.NewType(v.Type, k)
		one.Fill(v, 1)
		if v.Valid {
			elem = collate.Merge(elem, t)
		}
		if i > 0 {
			b = append(b, ',')
		}
		if v.Type == column.Float && v.Str != "" {
			b = v.Append(b)
		} else {
			b = Append(b, one, 0, &t)
		}
	}
	return column.StringValue(string(append(b, ']'))), collate.ListOf(elem).Kind
}

// IsGo reports whether values of a Go type, which may be nil, are lists, maps or structs.
func IsGo(t reflect.Type) bool {
	for range collate.MaxDepth {
		if t == nil || t.Implements(reflect.TypeFor[driver.Valuer]()) {
			return false
		}
		switch t.Kind() {
		case reflect.Slice, reflect.Array:
			return t.Elem().Kind() != reflect.Uint8
		case reflect.Map:
			return true
		case reflect.Struct:
			return !t.ConvertibleTo(reflect.TypeFor[time.Time]()) && !t.ConvertibleTo(reflect.TypeFor[column.Value]()) && len(FieldsOf(t)) > 0
		case reflect.Pointer:
			t = t.Elem()
		default:
			return false
		}
	}
	return false
}

// Field is a field of a Go struct that stands for a member.
type Field struct {
	reflect.StructField
	Member string // from its tag db or json, or its name; "-" leaves it out
}

// FieldsOf returns the exported fields of a struct, and those of the structs that it embeds, except
// by a pointer, which may be nil.
func FieldsOf(t reflect.Type) (fields []Field) {
	for _, f := range reflect.VisibleFields(t) {
		reachable := true
		for i := 1; i < len(f.Index); i++ {
			reachable = reachable && t.FieldByIndex(f.Index[:i]).Type.Kind() != reflect.Pointer
		}
		tag, _, _ := strings.Cut(cmp.Or(f.Tag.Get("db"), f.Tag.Get("json")), ",")
		if f.IsExported() && !f.Anonymous && reachable {
			fields = append(fields, Field{f, cmp.Or(tag, f.Name)})
		}
	}
	return fields
}

// goWriter writes Go values as JSON text.
type goWriter struct {
	b     []byte
	inner func(any) any
}

// value appends v, and returns its type. A nil slice or map is empty.
func (w *goWriter) value(v reflect.Value, depth int) (t collate.Type, err error) {
	if v.Kind() == reflect.Interface && !v.IsNil() {
		v = v.Elem()
	}
	switch {
	case !IsGo(v.Type()):
		return w.leaf(v.Interface())
	case depth == 0:
		return t, fmt.Errorf("a value is nested more than %d deep", collate.MaxDepth)
	case v.Kind() == reflect.Pointer && v.IsNil():
		w.b = append(w.b, "null"...)
		return collate.Unknown, nil
	case v.Kind() == reflect.Pointer:
		return w.value(v.Elem(), depth)
	case v.Kind() == reflect.Struct:
		return w.object(v, depth-1)
	case v.Kind() == reflect.Map:
		return w.entries(v, depth-1)
	}
	t, w.b = collate.Unknown, append(w.b, '[')
	for i := 0; i < v.Len() && err == nil; i++ {
		var elem collate.Type
		w.comma(i)
		elem, err = w.value(v.Index(i), depth-1)
		t = collate.Merge(t, elem)
	}
	w.b = append(w.b, ']')
	return collate.ListOf(t), err
}

func (w *goWriter) comma(i int) {
	if i > 0 {
		w.b = append(w.b, ',')
	}
}

func (w *goWriter) leaf(v any) (collate.Type, error) {
	x, err := column.ValueOf(w.inner(v))
	switch {
	case !x.Valid:
		w.b = append(w.b, "null"...)
		return collate.Unknown, err
	case x.Type == column.String:
		w.b = jsontext.AppendString(w.b, x.Str)
	default:
		w.b = x.Append(w.b)
	}
	return collate.NewType(x.Type, collate.OfGo(v)), err
}

func (w *goWriter) object(v reflect.Value, depth int) (_ collate.Type, err error) {
	var members []collate.Member
	w.b = append(w.b, '{')
	for i, f := range slices.DeleteFunc(FieldsOf(v.Type()), func(f Field) bool { return f.Member == "-" }) {
		w.comma(i)
		w.b, members = append(jsontext.AppendString(w.b, f.Member), ':'), append(members, collate.Member{Name: f.Member})
		if members[i].Type, err = w.value(v.FieldByIndex(f.Index), depth); err != nil {
			return collate.Type{}, err
		}
	}
	w.b = append(w.b, '}')
	return collate.StructOf(members...), nil
}

// entries appends a map in the order of its keys.
func (w *goWriter) entries(v reflect.Value, depth int) (_ collate.Type, err error) {
	type entry struct {
		key   column.Value
		value reflect.Value
	}
	var all []entry
	keyType, valueType := collate.Type{Storage: column.String}, collate.Unknown
	for k, value := range v.Seq2() {
		key, err := column.ValueOf(w.inner(k.Interface()))
		if err != nil || !key.Valid || len(all) > 0 && key.Type != keyType.Storage {
			return collate.Type{}, fmt.Errorf("the keys of a %s are not all strings or all numbers", v.Type())
		}
		all, keyType = append(all, entry{key, value}), collate.NewType(key.Type, collate.OfGo(k.Interface()))
	}
	slices.SortFunc(all, func(a, b entry) int { return a.key.Compare(b.key) })
	w.b = append(w.b, '{')
	for i := 0; i < len(all) && err == nil; i++ {
		var t collate.Type
		w.comma(i)
		w.b = append(jsontext.AppendString(w.b, all[i].key.String()), ':')
		t, err = w.value(all[i].value, depth)
		valueType = collate.Merge(valueType, t)
	}
	w.b = append(w.b, '}')
	return collate.MapOf(keyType, valueType), err
}
