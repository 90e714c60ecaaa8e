package govalue

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var (
	textType   = sqltype.Type{Storage: column.String}
	digitsType = sqltype.Kind{Of: column.LongDigits}.Type()
)

// scalarTypes has the SQL type of each class without parts.
var scalarTypes = map[class]sqltype.Type{
	boolClass:      {Storage: column.Bool},
	intClass:       {Storage: column.Int},
	uintClass:      {Storage: column.Int},
	floatClass:     {Storage: column.Float},
	stringClass:    textType,
	bytesClass:     sqltype.Blob.Type(),
	byteArrayClass: sqltype.Blob.Type(),
	timeClass:      sqltype.GoTime.Type(),
	durationClass:  sqltype.Interval.Type(),
	anyClass:       sqltype.AnyJSON,
	jsonClass:      sqltype.AnyJSON,
	bigIntClass:    digitsType,
	bigRatClass:    sqltype.Kind{Of: column.LongDigits, Point: '.'}.Type(),
}

// TypeOf returns an SQL type that holds all values of a Go type. A driver.Valuer has the type of
// what its zero value returns. Where a recursive type repeats, it is JSON.
func TypeOf(t reflect.Type) (sqltype.Type, error) { return goTypeOf(t).sqlType(nil) }

// sqlType is TypeOf for a part of the outer types.
func (g *goType) sqlType(outer []*goType) (sqltype.Type, error) {
	switch {
	case slices.Contains(outer, g):
		return sqltype.AnyJSON, nil
	case len(outer) > sqltype.MaxDepth:
		return sqltype.Type{}, errTooDeep
	case g.isUUID():
		return sqltype.UUID.Type(), nil
	case g.valuer:
		return g.valuerType(append(outer, g))
	case g.marshaler && (g.class == otherClass || g.class == byteArrayClass):
		return textType, nil
	case g.class == uintClass && g.Type.Bits() == 64:
		return digitsType.In(sqltype.UBigInt), nil
	case g.Type.Kind() == reflect.Float32:
		return sqltype.Float32.Type(), nil
	case g.class == pointerClass, g.class == nullableClass:
		return g.elem().sqlType(append(outer, g))
	case g.isNested():
		return g.nestedType(append(outer, g))
	}
	if t, ok := scalarTypes[g.class]; ok {
		return t, nil
	}
	return sqltype.Type{}, fmt.Errorf("a %s has no SQL type", g)
}

func (g *goType) valuerType(outer []*goType) (sqltype.Type, error) {
	t := g.pointee().Type
	if x, err := callValue(reflect.New(t)); x != nil && err == nil {
		return goTypeOf(reflect.TypeOf(x)).sqlType(outer)
	}
	if t.Kind() == reflect.Struct && t.NumField() > 0 {
		if _, nullable := t.FieldByName("Valid"); nullable {
			if first, err := goTypeOf(t.Field(0).Type).sqlType(outer); err == nil && !first.IsNested() {
				return first, nil
			}
		}
	}
	return textType, nil
}

func (g *goType) nestedType(outer []*goType) (sqltype.Type, error) {
	if g.class == structClass {
		members := make([]sqltype.Member, len(g.members))
		for i, f := range g.members {
			t, err := f.goType().sqlType(outer)
			if err != nil {
				return t, fmt.Errorf("field %s: %w", f.GoName, err)
			}
			members[i] = sqltype.Member{Name: f.Name, Type: t}
		}
		return sqltype.StructOf(members...), nil
	}
	elem, err := g.elem().sqlType(outer)
	if err != nil || g.class == listClass {
		return sqltype.ListOf(elem), err
	}
	key, err := goTypeOf(g.Type.Key()).sqlType(outer)
	if key.IsNested() {
		key = textType
	}
	return sqltype.MapOf(key, elem), err
}
