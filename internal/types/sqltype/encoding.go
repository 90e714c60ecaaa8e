package sqltype

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/times"
)

// String returns the name of the Coarse type in the standard dialect. See also NameIn.
func (t Type) String() string { return t.name(0, func(Type) string { return "" }) }

// name is String, but takes the name that full returns for t or a part, unless that is "".
func (t Type) name(v Vocabulary, full func(Type) string) string {
	switch own := full(t); {
	case own != "":
		return own
	case t.IsList():
		return t.Elem().name(v, full) + "[]"
	case t.IsMap():
		return "MAP(" + t.KeyType().name(v, full) + ", " + t.Elem().name(v, full) + ")"
	case t.IsStruct():
		var parts []string
		for _, m := range t.Members() {
			parts = append(parts, v.quote(m.Name)+" "+m.Type.name(v, full))
		}
		return "STRUCT(" + strings.Join(parts, ", ") + ")"
	case t.IsNested():
		return t.Shape
	case t.Of == column.Decimal && t.AnyScale:
		return "NUMERIC"
	case t.Of == column.Decimal:
		return fmt.Sprintf("DECIMAL(%d, %d)", t.Precision, t.Scale)
	case t.Of != column.NoKind && t.Of != column.JSON:
		return t.Of.String()
	}
	return t.Storage.String()
}

// FullName is String with the subtypes, which have names of their own.
func (t Type) FullName() string { return t.name(0, func(t Type) string { return t.Sub.String() }) }

// DeclaredText is FullName with the domains. quote writes the name of an enum type.
func (t Type) DeclaredText(quote func(name string) string) string {
	return t.name(0, func(t Type) string {
		switch t.Domain {
		case NoDomain, Inet, Cidr, Quotient, PartitionDate, PartitionTimestamp:
			return t.Sub.String()
		case Enum:
			_, name := names.KindOf(t.EnumName())
			return quote(name)
		}
		return strings.ToUpper(t.domainName())
	})
}

var plainName = match.Regexp(`^[\pL_][\pL\pN_]*$`)

// Encode returns the Coarse type of t as text, for plans, manifests, messages and the metadata of
// files. It is the name of the type, followed by # and a number if that leaves something out.
func (t Type) Encode() string {
	t = t.Coarse()
	if t.IsNested() {
		return t.Shape
	}
	if n := int(t.Order) | flag(t.Local)<<8 | flag(t.Of == column.JSON)<<9 | flag(t.Days)<<24 |
		flag(t.Whole)<<14 | flag(t.Units)<<15 | int(t.Point)<<16; n != 0 {
		return t.String() + "#" + strconv.Itoa(n)
	}
	return t.String()
}

func flag(b bool) int {
	if b {
		return 1
	}
	return 0
}

// DecodeType is the inverse of Encode, EncodeFull and EncodeDomains. It checks s, which may come
// from a file.
func DecodeType(s string) (Type, error) {
	t := decodeFull(s)
	encode := Type.EncodeFull
	if t.HasDomains() {
		encode = Type.EncodeDomains
	}
	if !t.valid(MaxDepth) || !t.validDetails() || encode(t) != s {
		return Type{Storage: column.String}, fmt.Errorf("%.100q is not a type that this version knows", s)
	}
	return t, nil
}

// OrEncoded returns the type that the metadata of a file has for a column whose schema says t. It
// returns t if encoded is no type, or one with another storage type.
func (t Type) OrEncoded(encoded string) Type {
	if encoded == "" {
		return t
	}
	if own, err := DecodeType(encoded); err == nil && own.Storage == t.Storage {
		return own
	}
	return t
}

// valid reports whether t is what the functions of this package make of its parts.
func (t Type) valid(depth int) bool {
	switch {
	case t.IsList():
		return depth > 0 && t.Elem().valid(depth-1) && ListOf(t.Elem()) == t
	case t.IsMap():
		return depth > 0 && len(t.parts()) == 2 && t.KeyType().valid(depth-1) && t.Elem().valid(depth-1) && MapOf(t.KeyType(), t.Elem()) == t
	case t.IsStruct():
		members := t.Members()
		for _, m := range members {
			if depth == 0 || !m.Type.valid(depth-1) {
				return false
			}
		}
		return StructOf(members...) == t
	}
	return t.Scale <= t.Precision && (t.Sub == NoSubtype || t.validDetails())
}

// partType decodes a type without looking into its shape. What it does not know is STRING.
func partType(s string) Type {
	if t := shaped(s); t.IsList() || t.IsStruct() || t.IsMap() || t == AnyJSON || t == Unknown {
		return t
	}
	if base, quoted, ok := strings.Cut(s, string(domainMark)); ok {
		name, _ := strconv.Unquote(quoted) // DecodeType notices an error
		return partType(base).inNamedDomain(name)
	}
	if coarse, number, ok := strings.Cut(s, subtypeMark); ok {
		t := partType(coarse)
		if strings.Contains(s, anyWideMark) {
			return t.withWideMark(s[len(coarse):])
		}
		sub, _ := strconv.ParseUint(number, 10, 8) // DecodeType notices an error
		t.Sub = Subtype(sub)
		return t
	}
	name, details, _ := strings.Cut(s, "#")
	n, _ := strconv.Atoi(details)
	t := Type{column.String,
		Kind{Order: times.Order(n), Local: n>>8&1 != 0, Days: n>>24&1 != 0, Whole: n>>14&1 != 0, Units: n>>15&1 != 0, Point: byte(n >> 16)}}
	if n>>9&1 != 0 {
		t.Of = column.JSON
	}
	for storage := column.Bool; storage < column.String; storage++ {
		if name == storage.String() {
			return Type{Storage: storage}
		}
	}
	if strings.HasPrefix(name, "DECIMAL(") {
		t = Decimal(0, 0)
		_, _ = fmt.Sscanf(name, "DECIMAL(%d, %d)", &t.Precision, &t.Scale) // DecodeType notices an error
	}
	for of := column.Date; of < column.Decimal; of++ {
		if name == of.String() {
			t.Of = of
		}
	}
	return t
}

// Byte returns what the releases know of k that have only this byte for a kind.
func (k Kind) Byte() byte {
	switch {
	case k.IsNested():
		return byte(column.JSON)
	case k.Of > column.JSON:
		return 0
	}
	return byte(k.Of) | byte(k.Order&7)<<3
}

// FitsByte reports whether Byte has all of k but its details.
func (k Kind) FitsByte() bool { return OfByte(k.Byte()) == k.Coarse() }

// OfByte is the inverse of Byte. A kind of a later version is text.
func OfByte(b byte) Kind {
	if column.TextKind(b&7) > column.JSON {
		return Kind{}
	}
	return Kind{Of: column.TextKind(b & 7), Order: times.Order(b >> 3 & 7)}
}

// Bytes returns the Byte of each kind, for messages. If some kinds do not fit, a separator and the
// encodings of these follow, a line for each column, and then again for the details. They are
// written in half bytes that OfByte reads as text, so older releases need not know.
func (ks Kinds) Bytes() (b []byte) {
	var lines []byte
	for _, k := range ks {
		b = append(b, k.Byte())
		if !k.FitsByte() {
			lines = append(lines, k.Type().Encode()...)
		}
		lines = append(lines, '\n')
	}
	if slices.ContainsFunc(ks, Kind.HasDetails) {
		for _, k := range ks {
			lines = append(append(lines, k.Details()...), '\n')
		}
	}
	if len(lines) > len(ks) {
		b = append(b, separator)
		for _, c := range lines {
			b = append(b, c>>4<<3|7, c&15<<3|7)
		}
	}
	return b
}

const separator = 0xff

// OfBytes is the inverse of Bytes.
func OfBytes(b []byte) (ks Kinds) {
	b, halves, _ := bytes.Cut(b, []byte{separator})
	lines := make([]byte, len(halves)/2)
	for i := range lines {
		lines[i] = halves[2*i]>>3<<4 | halves[2*i+1]>>3&15
	}
	for i := range b {
		var line []byte
		line, lines, _ = bytes.Cut(lines, []byte{'\n'})
		ks.Set(i, OfByte(b[i]))
		if len(line) == 0 {
			continue
		}
		if t, err := DecodeType(string(line)); err == nil {
			ks.Set(i, t.Kind)
		}
	}
	for i := 0; i < len(b) && len(lines) > 0; i++ {
		var line []byte
		line, lines, _ = bytes.Cut(lines, []byte{'\n'})
		ks.Set(i, ks.At(i).WithDetails(string(line)))
	}
	return ks
}

// Arg returns k, without most details, as a constant argument of a function in a plan: its Byte as
// an INT if that has all of it, and else its encoding as a STRING. It has domains only if
// an enum needs them for its order.
func (k Kind) Arg() column.Value {
	if k.HasEnums() {
		return column.StringValue(k.Type().EncodeDomains())
	}
	k = k.Base()
	if k.HasPart(Blob) {
		return column.StringValue(k.Shape)
	}
	if strings.Contains(k.Shape, numericMark) {
		return column.StringValue(k.Base().Shape)
	}
	if k.FitsByte() {
		return column.IntValue(int64(k.Byte()))
	}
	return column.StringValue(k.Type().Encode())
}

// OfArg is the inverse of Arg.
func OfArg(v column.Value) Kind {
	if v.Type != column.String {
		return OfByte(byte(v.Int))
	}
	t, _ := DecodeType(strings.Clone(v.Str))
	return t.Kind
}
