package govalue

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Field is a field of a Go struct that stands for a column or a member.
type Field struct {
	Name   string // the name in the tag db or json, or else GoName
	GoName string
	Type   reflect.Type
	Hidden bool // the field has the tag json:"-", and counts only where a column has its name

	tagged   bool // Name comes from the tag db
	readOnly bool // that tag has the option readonly
	goType   func() *goType
	index    []int
	offset   uintptr // the position in the struct, unless the field is indirect
	indirect bool    // the field is in a struct that is embedded by a pointer
}

// Fields returns the exported fields of a struct or a pointer to one, and those of the structs that
// it embeds. The tag db:"-" leaves a field out. The caller must not change the slice.
func Fields(t reflect.Type) []Field { return goTypeOf(t).pointee().fields }

// Whole returns a Field that stands for a value of type t itself.
func Whole(t reflect.Type) Field { return Field{Type: t, goType: lazyGoType(t)} }

// NeedsCast reports whether f is a plain string, number or bool that a column of the type to takes
// by the rules of CAST, and not as it is. own is the type in which f then travels.
func (f Field) NeedsCast(to sqltype.Type) (own sqltype.Type, needs bool) {
	g := f.goType().pointee()
	if g.class == nullableClass {
		g = g.elem()
	}
	own, to = scalarTypes[g.class], to.Seen()
	isText := to.IsOnly(column.String)
	switch {
	case g.valuer:
	case g.class == stringClass:
		keepsText := isText || to.Sub == sqltype.Blob || to.IsAnyJSON()
		needs = !keepsText
	case g.marshaler:
	case g.class == boolClass:
		needs = isText || to.Storage == column.Int || to.Storage == column.Float
	case g.class == intClass, g.class == uintClass:
		needs = isText || to.Storage == column.Bool
		if isText && g.class == uintClass && g.Type.Bits() == 64 {
			own = digitsType // an INT holds only half of them
		}
	case g.Type.Kind() == reflect.Float64:
		needs = isText || to.Storage == column.Bool || to.Storage == column.Int
	}
	return own, needs
}

func findFields(t reflect.Type) (fields []Field) {
	for _, sf := range reflect.VisibleFields(t) {
		isOwnTime := classOf(sf.Type) == timeClass && t.NumField() > 1 // else t only wraps a time
		if !sf.IsExported() || isFlattened(sf) && !isOwnTime {
			continue
		}
		db, json := tagName(sf, "db"), tagName(sf, "json")
		f := Field{GoName: sf.Name, Type: sf.Type, tagged: db != "", goType: lazyGoType(sf.Type), index: sf.Index}
		f.readOnly = slices.Contains(strings.Split(sf.Tag.Get("db"), ",")[1:], "readonly")
		if json == "-" {
			json, f.Hidden = "", !f.tagged
		}
		f.Name = cmp.Or(db, json, sf.Name)
		if db != "-" && f.locate(t) {
			fields = append(fields, f)
		}
	}
	return fields
}

// locate finds the place of f in the struct t. It returns false if f is within a field that is left
// out.
func (f *Field) locate(t reflect.Type) bool {
	for i := 1; i < len(f.index); i++ {
		outer := t.FieldByIndex(f.index[:i])
		if tagName(outer, "db") == "-" {
			return false
		}
		f.offset += outer.Offset
		f.indirect = f.indirect || outer.Type.Kind() == reflect.Pointer
	}
	f.offset += t.FieldByIndex(f.index).Offset
	return true
}

// isFlattened reports whether f is embedded, and only its own fields count, if it has any.
func isFlattened(f reflect.StructField) bool {
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isValue := t.Kind() != reflect.Struct && classOf(t) != anyClass && classOf(t) != otherClass
	return f.Anonymous && !isValue
}

func tagName(f reflect.StructField, key string) string {
	name, _, _ := strings.Cut(f.Tag.Get(key), ",")
	return name
}

// get returns f in v. The result is not valid if a nil pointer is on the way.
func (f *Field) get(v reflect.Value) reflect.Value {
	for _, i := range f.index {
		for v.Kind() == reflect.Pointer {
			v = v.Elem()
		}
		if !v.IsValid() {
			break
		}
		v = v.Field(i)
	}
	return v
}

// settable returns f in v, and allocates the structs on the way.
func (f *Field) settable(v reflect.Value) reflect.Value {
	for _, i := range f.index {
		for ; v.Kind() == reflect.Pointer; v = v.Elem() {
			if v.IsNil() { // Set would refuse an embedded type that is not exported
				*pointerTo[unsafe.Pointer](v) = reflect.New(v.Type().Elem()).UnsafePointer()
			}
		}
		v = v.Field(i)
	}
	return v
}

// Match returns the index of the field for each name of a column or member, or -1. A field is known
// by its tag db. Without one, it is known by its own name, and then by its tag json. Case and
// underscores count only where several fields would match.
func Match(fields []Field, names []string) []int {
	found, takenBy := make([]int, len(names)), make([]string, len(fields))
	contested := false
	for i, name := range names {
		at := findField(fields, name)
		found[i] = at
		if at >= 0 {
			contested = contested || takenBy[at] != "" && takenBy[at] != name
			takenBy[at] = name
		}
	}
	for i := 0; contested && i < len(names); i++ { // the tag of one field may be the name of another
		if at := slices.IndexFunc(fields, func(f Field) bool { return f.Name == names[i] }); at >= 0 {
			found[i] = at
		}
	}
	return found
}

func findField(fields []Field, name string) int {
	best, bestRank := -1, 0
	for i := range fields {
		if rank := fields[i].rank(name); rank > bestRank {
			best, bestRank = i, rank
		}
	}
	return best
}

// rank says how well f matches a name: the higher the better, and 0 for not at all.
func (f *Field) rank(name string) int {
	switch {
	case f.Name == name && (f.tagged || f.GoName == name):
		return 4
	case !f.tagged && names.Alike(f.GoName, name):
		return 3
	case f.Name == name:
		return 2
	case names.Alike(f.Name, name):
		return 1
	}
	return 0
}

// matchCache has the result of Match for each pair of a Go struct and a STRUCT.
type matchCache map[matchKey][]int

type matchKey struct {
	first *Field
	tree  *sqltype.Tree
}

// match returns the index of the field for each member of t.
func (c *matchCache) match(fields []Field, t *sqltype.Tree) []int {
	key := matchKey{unsafe.SliceData(fields), t}
	found, ok := (*c)[key]
	if !ok {
		if *c == nil {
			*c = matchCache{}
		}
		found = Match(fields, t.Names)
		(*c)[key] = found
	}
	return found
}
