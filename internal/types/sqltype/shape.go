package sqltype

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
)

// A shape is the encoded type of a nested value, such as STRUCT("sku" STRING, "qty" INT)[]. Being a
// string, it keeps kinds comparable, and needs no table that would grow with every statement.
const (
	anyShape     = "JSON"
	unknownShape = "NULL"
)

// Limits of shapes.
const (
	MaxDepth   = 64  // the deepest nesting of lists, structs and maps
	MaxMembers = 200 // an inferred struct with more members becomes a map
)

var (
	// AnyJSON is the type of a JSON value whose shape is not known. Its strings have their quotes.
	AnyJSON = shaped(anyShape)
	// Unknown is the type of the elements of [], and of a member that has only been null.
	Unknown = shaped(unknownShape)
)

func shaped(shape string) Type { return Type{column.String, Kind{Of: column.Nested, Shape: shape}} }

// Member is a member of a struct.
type Member struct {
	Name string
	Type Type
}

// ListOf returns the type of lists, whose values are JSON arrays.
func ListOf(elem Type) Type { return shaped(elem.inShape() + "[]") }

// MapOf returns the type of maps, whose values are JSON objects. A key is written as its text.
func MapOf(key, value Type) Type {
	return shaped("MAP(" + key.inShape() + ", " + value.inShape() + ")")
}

// StructOf returns the type of structs, whose values are JSON objects. A value may have its members
// in any order, and one that it lacks is NULL.
func StructOf(members ...Member) Type {
	b := []byte("STRUCT(")
	for i, m := range members {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = append(append(strconv.AppendQuote(b, m.Name), ' '), m.Type.inShape()...)
	}
	return shaped(string(append(b, ')')))
}

func (t Type) inShape() string {
	base := t.In(NoDomain)
	if t.IsHuge() {
		base = t.In(HugeInt)
	}
	if t != base {
		return string(appendDomain([]byte(base.inShape()), t.domainName()))
	}
	if t.Of == column.JSON {
		return anyShape
	}
	if t.IsNested() {
		return t.Shape
	}
	if t.Sub != NoSubtype {
		return t.Encode() + subtypeMark + strconv.Itoa(int(t.Sub))
	}
	return t.Encode() + t.wideMark()
}

// subtypeMark precedes the number of the Subtype of a part. See wide.go for the other details.
const subtypeMark = "!"

// coarseShape returns k, which is nested, without the subtypes of its parts.
func (k Kind) coarseShape() Kind {
	if !strings.Contains(k.Shape, subtypeMark) {
		return k
	}
	return k.mapParts(Type.Coarse).Kind
}

// mapParts returns a list, a map or a struct with f of the type of each part.
func (k Kind) mapParts(f func(Type) Type) Type {
	switch {
	case k.IsList():
		return ListOf(f(k.Elem()))
	case k.IsMap():
		return MapOf(f(k.KeyType()), f(k.Elem()))
	}
	members := k.Members()
	for i := range members {
		members[i].Type = f(members[i].Type)
	}
	return StructOf(members...)
}

// ZipParts returns t with f in place of each part that has a counterpart in o, as a cast matches
// them. It descends where both are lists, maps or structs.
func (t Type) ZipParts(o Type, f func(own, other Type) Type) Type {
	switch {
	case t.IsList() && o.IsList():
		return ListOf(t.Elem().ZipParts(o.Elem(), f))
	case t.IsMap() && o.IsMap():
		return MapOf(t.KeyType().ZipParts(o.KeyType(), f), t.Elem().ZipParts(o.Elem(), f))
	case !t.IsStruct() || !o.IsStruct():
		return f(t, o)
	}
	members, others := t.Members(), NewTree(o)
	byPosition := NewTree(t).IsRowFor(others)
	for i, m := range members {
		at := others.Find(m.Name)
		if byPosition {
			at = i
		}
		if at >= 0 && at < len(others.Parts) {
			members[i].Type = m.Type.ZipParts(others.Parts[at].Type, f)
		}
	}
	return StructOf(members...)
}

// HasScalar reports whether f holds for t, or for one of its parts if it has any.
func (t Type) HasScalar(f func(Type) bool) bool {
	switch {
	case t.IsList():
		return t.Elem().HasScalar(f)
	case t.IsMap():
		return t.KeyType().HasScalar(f) || t.Elem().HasScalar(f)
	case t.IsStruct():
		return slices.ContainsFunc(t.Members(), func(m Member) bool { return m.Type.HasScalar(f) })
	}
	return f(t)
}

// HasPart reports whether a part of the nested values may have a subtype.
func (k Kind) HasPart(s Subtype) bool {
	return strings.Contains(k.Shape, subtypeMark+strconv.Itoa(int(s)))
}

// IsNested reports whether the values are JSON text: lists, structs, maps or AnyJSON.
func (k Kind) IsNested() bool { return k.Of == column.Nested }

// IsList reports whether the values are lists.
func (k Kind) IsList() bool { return strings.HasSuffix(k.Shape, "[]") }

// IsStruct reports whether the values are structs.
func (k Kind) IsStruct() bool { return !k.IsList() && strings.HasPrefix(k.Shape, "STRUCT(") }

// IsMap reports whether the values are maps.
func (k Kind) IsMap() bool { return !k.IsList() && strings.HasPrefix(k.Shape, "MAP(") }

// Elem returns the type of the elements of a list or of the values of a map, and else AnyJSON.
func (k Kind) Elem() Type {
	switch {
	case k.IsList():
		return partType(strings.TrimSuffix(k.Shape, "[]"))
	case k.IsMap():
		return partType(k.parts()[1])
	}
	return AnyJSON
}

// KeyType returns the type of the keys of a map, and else STRING.
func (k Kind) KeyType() Type {
	if k.IsMap() {
		return partType(k.parts()[0])
	}
	return Type{Storage: column.String}
}

// Members returns the members of a struct, and else nil.
func (k Kind) Members() (members []Member) {
	if !k.IsStruct() {
		return nil
	}
	for _, part := range k.parts() {
		quoted, _ := strconv.QuotedPrefix(part)
		name, _ := strconv.Unquote(quoted)
		members = append(members, Member{name, partType(strings.TrimPrefix(part[len(quoted):], " "))})
	}
	return members
}

// parts returns what stands between the commas of the parentheses of a struct or map.
func (k Kind) parts() (parts []string) {
	_, s, _ := strings.Cut(strings.TrimSuffix(k.Shape, ")"), "(")
	start, depth := 0, 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '"':
			quoted, _ := strconv.QuotedPrefix(s[i:])
			i += max(len(quoted)-1, 0)
		case '(':
			depth++
		case ')':
			depth--
		case ',':
			if depth == 0 {
				parts, start = append(parts, s[start:i]), i+1
				if strings.HasPrefix(s[start:], " ") {
					start++
				}
			}
		}
	}
	if s != "" {
		parts = append(parts, s[start:])
	}
	return parts
}

// Depth returns the number of lists, structs and maps within each other.
func (k Kind) Depth() (depth int) {
	for _, m := range k.Members() {
		depth = max(depth, m.Type.Depth())
	}
	switch {
	case k.IsList() || k.IsMap():
		return 1 + k.Elem().Depth()
	case k.IsStruct():
		return 1 + depth
	}
	return 0
}

// Merge returns the type of a part of nested values that have it as a or as b. The JSON text of
// both is valid in it, so no value needs a conversion. Types that do not mix give AnyJSON.
func Merge(a, b Type) Type {
	switch {
	case a == b || b == Unknown:
		return a
	case a == Unknown:
		return b
	case a.Domain != NoDomain || b.Domain != NoDomain:
		return Merge(a.In(NoDomain), b.In(NoDomain)).inCommonDomain(a, b)
	case a.IsList() && b.IsList():
		return ListOf(Merge(a.Elem(), b.Elem()))
	case a.IsStruct() && b.IsStruct():
		return mergeStructs(a.Members(), b.Members())
	case a.IsMap() && b.IsMap():
		return MapOf(Merge(a.KeyType(), b.KeyType()), Merge(a.Elem(), b.Elem()))
	case a.IsStruct() && b.IsMap():
		return Merge(asMap(a.Members()), b)
	case a.IsMap() && b.IsStruct():
		return Merge(a, asMap(b.Members()))
	case a.Of.IsTime() && b.Of.IsTime():
		return a.With(b)
	case a.Sub != b.Sub && !a.IsNested() && !b.IsNested():
		return Merge(a.Coarse(), b.Coarse())
	case a.IsNested() || b.IsNested() || a.Storage == column.Bool || b.Storage == column.Bool:
	case a.Storage == column.String && b.Storage == column.String:
		if a.Of == column.NoKind || b.Of == column.NoKind {
			return Type{Storage: column.String}
		}
		return a.With(b)
	case a.Of == column.LongDigits && b.Storage != column.String, b.Of == column.LongDigits && a.Storage != column.String:
		return Kind{Of: column.LongDigits, Point: '.'}.Type()
	case a.Storage != column.String && b.Storage != column.String:
		return a.With(b)
	}
	return AnyJSON
}

func mergeStructs(all, others []Member) Type {
	at := make(map[string]int, len(all))
	for i, m := range all {
		at[m.Name] = i
	}
	own := len(all)
	for _, m := range others {
		if i, ok := at[m.Name]; ok {
			all[i].Type = Merge(all[i].Type, m.Type)
		} else {
			all = append(all, m)
		}
	}
	if len(all) > max(MaxMembers, own, len(others)) {
		return asMap(all)
	}
	return StructOf(all...)
}

func asMap(members []Member) Type {
	value := Unknown
	for _, m := range members {
		value = Merge(value, m.Type)
	}
	return MapOf(Type{Storage: column.String}, value)
}
