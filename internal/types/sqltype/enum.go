package sqltype

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
)

// An enum is text for equality, groups and functions of strings. Only its order is its own: that of
// its labels. A Kind has the stored name of the type, and after it each label in quotes on a line.

// EnumOf returns the enum type with a name of the kind names.Type, and labels.
func EnumOf(name string, labels []string) Type {
	b := []byte(name)
	for _, label := range labels {
		b = strconv.AppendQuote(append(b, '\n'), label)
	}
	return Type{column.String, Kind{Domain: Enum, enum: string(b)}}
}

// IsEnum reports whether the values are those of an enum type.
func (k Kind) IsEnum() bool { return k.Domain == Enum }

// EnumName returns the name of an enum type, and else "".
func (k Kind) EnumName() string {
	name, _, _ := strings.Cut(k.enum, "\n")
	return name
}

// Labels returns the labels of an enum type, in their order.
func (k Kind) Labels() []string {
	labels := strings.Split(k.enum, "\n")[1:]
	for i, quoted := range labels {
		labels[i], _ = strconv.Unquote(quoted)
	}
	return labels
}

// Rank returns the position of a label of an enum type, or -1. For many values, keep a Tree.
func (k Kind) Rank(label string) int {
	before, _, found := strings.Cut(k.enum, "\n"+strconv.Quote(label))
	if !found {
		return -1
	}
	return strings.Count(before, "\n")
}

// appendRankKey appends the key of a text with a Rank. One that is no label comes last.
func appendRankKey(dst []byte, rank int, s string) []byte {
	if rank < 0 {
		return append(append(dst, 't'), s...)
	}
	return append(dst, '0'+byte(rank>>18&63), '0'+byte(rank>>12&63), '0'+byte(rank>>6&63), '0'+byte(rank&63))
}

// MapEnums returns k with each enum replaced by what f returns for its name: an enum, or text.
func (k Kind) MapEnums(f func(name string) Type) Kind {
	if k.IsEnum() {
		return f(k.EnumName()).Kind
	}
	k.Shape = mapShapeDomains(k.Shape, func(domain string) string {
		if !names.Type.Has(domain) {
			return domain
		}
		return f(Kind{enum: domain}.EnumName()).enum
	})
	return k
}

// HasEnums reports whether k or one of its parts is an enum.
func (k Kind) HasEnums() (found bool) {
	k.MapEnums(func(string) Type {
		found = true
		return Type{}
	})
	return found
}

// RenameEnums returns d with the name that f returns for each of its enum types.
func (d Declaration) RenameEnums(f func(name string) string) Declaration {
	if t := (Type{column.String, d.Kind}).AsDeclared(d.Name); t.HasEnums() {
		d.Name = t.MapEnums(func(name string) Type { return EnumOf(f(name), nil) }).DeclaredName()
	}
	return d
}
