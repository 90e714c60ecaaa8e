package govalue

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// assignNested fills a slice, array, map or struct from the JSON text of a value of the type t.
func (s *Source) assignNested(g *goType, d reflect.Value, text string, t *sqltype.Tree, depth int) error {
	opening := byte('{')
	if g.class == listClass {
		opening = '['
	}
	switch {
	case g.canBeNil() && text == "null":
		d.SetZero()
		return nil
	case jsontext.First(text) != opening || !jsontext.IsValue(text):
		return fmt.Errorf("%s %.100s does not fit %s", t.Type, text, g)
	case depth > sqltype.MaxDepth:
		return errTooDeep
	case g.class == listClass:
		return s.assignList(g, d, text, t, depth+1)
	case g.class == mapClass:
		return s.assignMap(g, d, text, t, depth+1)
	}
	return s.assignStruct(g, d, text, t, depth+1)
}

func (s *Source) assignList(g *goType, d reflect.Value, text string, t *sqltype.Tree, depth int) error {
	switch n := int(jsontext.Len(text)); {
	case d.Kind() == reflect.Array && n != d.Len():
		return fmt.Errorf("a list of %d elements does not fit %s", n, g)
	case d.Kind() == reflect.Array:
	case n == 0:
		d.Set(reflect.MakeSlice(g.Type, 0, 0))
	default: // one allocation less than MakeSlice
		d.SetZero()
		d.Grow(n)
		d.SetLen(n)
	}
	elements := jsontext.NewCursor(text)
	for i := range d.Len() {
		_, part := elements.Next()
		if err := s.assignPart(g.elem(), d.Index(i), part, t.Inner, depth); err != nil {
			return inPart(i+1, err)
		}
	}
	return nil
}

// memberType returns the type of a member of t, or of a value of a map.
func memberType(t *sqltype.Tree, name string) *sqltype.Tree {
	if at := t.Index(name); at >= 0 {
		return t.Parts[at]
	}
	return t.Inner
}

func (s *Source) assignMap(g *goType, d reflect.Value, text string, t *sqltype.Tree, depth int) error {
	d.Set(reflect.MakeMapWithSize(g.Type, int(jsontext.Len(text))))
	keyType := goTypeOf(g.Type.Key())
	key, value := reflect.New(g.Type.Key()).Elem(), reflect.New(g.Type.Elem()).Elem()
	for quoted, part := range jsontext.Members(text) {
		name := jsontext.Text(quoted)
		key.SetZero()
		value.SetZero()
		err := s.assignKey(keyType, key, name, t.Key)
		if err == nil {
			err = s.assignPart(g.elem(), value, part, memberType(t, name), depth)
		}
		if err != nil {
			return inPart(name, err)
		}
		d.SetMapIndex(key, value)
	}
	return nil
}

// assignKey assigns the key of a map, which is written as a string whatever its type.
func (s *Source) assignKey(g *goType, d reflect.Value, name string, t *sqltype.Tree) error {
	wantsNumber := g.Type.Kind() <= reflect.Float64 || g.scanner && t.Storage != column.String
	isNumber := jsontext.IsNumber(name) || storageOf(name) <= column.Int
	if wantsNumber && isNumber {
		return s.assignPart(g, d, name, sqltype.AnyTree, 0)
	}
	if t.Sub == sqltype.Blob {
		name = sqltype.BlobOfText(name)
	}
	if err := s.assign(g, d, column.StringValue(name), t); err != nil || d.Comparable() {
		return err
	}
	return fmt.Errorf("this %s cannot be the key of a map", g)
}

// assignStruct passes over the members that have no field.
func (s *Source) assignStruct(g *goType, d reflect.Value, text string, t *sqltype.Tree, depth int) error {
	d.SetZero()
	names, found := t.Names, s.matches.match(g.fields, t)
	if !t.IsStruct() {
		for quoted := range jsontext.Members(text) {
			names = append(names, jsontext.Text(quoted))
		}
		found = Match(g.fields, names)
	}
	members := jsontext.NewCursor(text)
	for i := 0; ; i++ {
		quoted, part := members.Next()
		if part == "" {
			return nil
		}
		name := jsontext.Text(quoted)
		var at int
		if i < len(names) && names[i] == name {
			at = found[i]
		} else if member := t.Index(name); member >= 0 {
			at = found[member]
		} else {
			at = findField(g.fields, name)
		}
		if at < 0 || g.fields[at].indirect && part == "null" {
			continue
		}
		f := &g.fields[at]
		if err := s.assignPart(f.goType(), f.settable(d), part, memberType(t, name), depth); err != nil {
			return inPart(name, err)
		}
	}
}

// assignPart assigns a part of a nested value. In an any, a list is a []any, and a struct or map is
// a map[string]any.
func (s *Source) assignPart(g *goType, d reflect.Value, part string, t *sqltype.Tree, depth int) (err error) {
	first := jsontext.First(part)
	isRaw := t.IsAnyJSON() && g.pointee().class == jsonClass && part != "null"
	if first != '[' && first != '{' && !isRaw {
		return s.assignLeaf(g, d, part, t)
	}
	if g, d, err = allocate(g, d); err != nil {
		return err
	}
	switch {
	case g.class == anyClass && g.Type.NumMethod() == 0:
		generic := reflect.TypeFor[map[string]any]()
		if first == '[' {
			generic = reflect.TypeFor[[]any]()
		}
		all := reflect.New(generic).Elem()
		err := s.assignNested(goTypeOf(generic), all, part, t, depth)
		d.Set(all)
		return err
	case g.class == nullableClass && g.elem().pointee().isNested():
		d.Field(1).SetBool(true)
		return s.assignPart(g.elem(), d.Field(0), part, t, depth)
	case g.isNested() && !g.scanner:
		return s.assignNested(g, d, part, t, depth)
	}
	return s.assign(g, d, column.StringValue(part), t)
}

// The types of leaves whose text decides: by their storage type, and of long whole numbers.
var (
	plainTrees = [...]*sqltype.Tree{
		column.Bool:   treeOf(sqltype.Type{Storage: column.Bool}),
		column.Int:    treeOf(sqltype.Type{Storage: column.Int}),
		column.Float:  treeOf(sqltype.Type{Storage: column.Float}),
		column.String: treeOf(textType),
	}
	digitsTree = treeOf(digitsType)
)

func (s *Source) assignLeaf(g *goType, d reflect.Value, part string, t *sqltype.Tree) error {
	if t.Storage == column.String {
		storage := storageOf(part)
		switch keepsDigits := storage == column.String || g.pointee().class == bigRatClass; {
		case keepsDigits && jsontext.IsNumber(part):
			t = digitsTree
		case storage != column.String || t.IsNested():
			t = plainTrees[storage]
		}
	}
	if s.part == nil {
		s.part = new(vector.Vec)
	}
	s.part.Reset(t.Storage, 1)
	if !nested.SetExact(s.part, 0, part, &t.Type) {
		return fmt.Errorf("%.100s is no %s", part, t.Type)
	}
	v := s.part.Value(0)
	asString := v.Type == column.Int || s.KeepDigits
	if asString && hasDigits(v) && g.class == anyClass {
		v = column.StringValue(v.Str)
	}
	return s.assign(g, d, v, t)
}

// storageOf returns the type for a JSON value that is not nested. A whole number that is too large
// for an INT keeps its digits.
func storageOf(part string) column.Type {
	switch {
	case part == "true" || part == "false":
		return column.Bool
	case part == "null" || strings.HasPrefix(part, `"`):
		return column.String
	case strings.ContainsAny(part, ".eE"):
		return column.Float
	}
	if _, err := strconv.ParseInt(part, 10, 64); err != nil {
		return column.String
	}
	return column.Int
}
