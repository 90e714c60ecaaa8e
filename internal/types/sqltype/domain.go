package sqltype

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Domain says which values of its Base a type was declared to have: integers of some width, texts
// up to a Length, the labels of an enum. Clients and TYPEOF show it, and casts and strict tables
// check it. Other tables take any value, so no operator may rely on it. Only an enum changes how
// values are compared.
type Domain uint8

// The domains. Their names are stored, and not their numbers: see Definition.Declared.
const (
	NoDomain Domain = iota
	TinyInt
	UTinyInt
	SmallInt
	USmallInt
	Integer
	UInteger
	UBigInt
	HugeInt
	UHugeInt
	ObjectID
	Real
	OtherNumeric // a DECIMAL(Length, 0), or one without a precision, whose column is no DECIMAL
	Literal      // FLOATs that were written as digits: see LiteralOf
	Quotient     // FLOATs that approximate a numeric of PostgreSQL; only queries have it
	Varchar
	Char
	Identifier
	Inet
	Cidr
	JSONB
	TimestampS
	TimestampMS
	TimestampNS
	FromGo        // see GoTime; only queries have it
	PartitionDate // see Kind.AsPartition
	PartitionTimestamp
	Enum
	domains
)

// In returns t in a domain without a length or labels.
func (t Type) In(d Domain) Type {
	t.Domain, t.Length, t.enum = d, 0, ""
	return t
}

// AsPartition returns k for a column whose values are in the names of directories. Older releases
// have such times as text, so they, and their copies in tables, can be compared with any text.
func (k Kind) AsPartition() Kind {
	switch {
	case k.Of == column.Date:
		k.Domain = PartitionDate
	case k.Of == column.Timestamp && !k.IsInstant():
		k.Domain = PartitionTimestamp
	}
	return k
}

// IsPartitionTime reports whether k is a time that has come from AsPartition.
func (k Kind) IsPartitionTime() bool {
	return k.Domain == PartitionDate || k.Domain == PartitionTimestamp
}

// InDomainOf returns k in the domain of o. A nested kind gets the domains of the parts of o, if
// both have the same Base.
func (k Kind) InDomainOf(o Kind) Kind {
	if k.IsNested() && k.Is(o) {
		return o
	}
	k.Domain, k.Length, k.enum = o.Domain, o.Length, o.enum
	return k
}

// IsQuotient reports whether t is in the domain Quotient.
func (t Type) IsQuotient() bool { return t.Domain == Quotient }

// without returns k without the domain d, also in its parts.
func (k Kind) without(d Domain) Kind {
	if k.Domain == d {
		return k.Base()
	}
	k.Shape = mapShapeDomains(k.Shape, func(name string) string {
		if name == byDomain[d].Declared {
			return ""
		}
		return name
	})
	return k
}

// Base returns k without its domain, and without those of its parts.
func (k Kind) Base() Kind {
	k.Domain, k.Length, k.enum = NoDomain, 0, ""
	if k.Shape != "" {
		k.Shape = mapShapeDomains(k.Shape, func(string) string { return "" })
	}
	return k
}

// Base returns t without its domain, and without those of its parts.
func (t Type) Base() Type { return Type{t.Storage, t.Kind.Base()} }

// Base returns s with the Base of each type.
func (s Schema) Base() Schema {
	if !slices.ContainsFunc(s.Kinds, Kind.HasDomains) {
		return s
	}
	base := Schema{Columns: s.Columns}
	for i, k := range s.Kinds {
		base.Kinds.Set(i, k.Base())
	}
	return base
}

// InDomainsOf returns s with the domains of the columns of o.
func (s Schema) InDomainsOf(o Schema) Schema {
	if slices.Equal(s.Kinds, o.Kinds) {
		return s
	}
	in := Schema{Columns: s.Columns}
	for i, f := range s.Columns {
		in.Kinds.Set(i, NewType(f.Type, s.Kinds.At(i).Base().InDomainOf(o.Kinds.At(i))).Kind)
	}
	return in
}

// HasDomains reports whether k is more than its Base.
func (k Kind) HasDomains() bool { return k != k.Base() }

// fits reports whether a type can be in d. Wide numbers have several forms.
func (d Domain) fits(t Type) bool {
	if byDomain[d].Exact {
		isNumeric := d == OtherNumeric && t.Storage == column.Float && t.Scale == 0
		return isNumeric || t.Storage == column.Int || t.Of == column.LongDigits
	}
	return d == NoDomain || t.Storage == byDomain[d].Storage && t.Of == byDomain[d].Of && t.Shape == byDomain[d].Shape
}

// inCommonDomain returns t in the narrowest domain that has the values of a and of b.
func (t Type) inCommonDomain(a, b Type) Type {
	t = t.In(NoDomain)
	if a.IsPartitionTime() || b.IsPartitionTime() { // older releases make text of both
		t.Kind = t.AsPartition()
	} else if common := CommonDomain(a, b); common.Domain.fits(t) {
		t.Domain, t.Length, t.enum = common.Domain, common.Length, common.enum
	}
	return t
}

// CommonDomain returns a type in the narrowest domain that has the values of a and of b. It does
// not look at their parts.
func CommonDomain(a, b Type) Type {
	if a.Storage < b.Storage {
		a, b = b, a
	}
	if a.Domain == Literal && b.Domain == Literal {
		return LiteralOf(a.AsDecimal().With(b.AsDecimal()))
	}
	if a.Domain == b.Domain && a.enum == b.enum {
		if a.Length != b.Length && a.Domain != OtherNumeric {
			return a.In(a.Domain)
		}
		a.Length = max(a.Length, b.Length)
		return a
	}
	x, y := a.Definition(), b.Definition()
	switch {
	case b.Storage == column.Bool:
		return a
	case x.Bits == 0 || y.Bits == 0:
		return Type{Storage: column.String}
	case x.Unsigned == y.Unsigned:
		return IntegerOf(max(x.Bits, y.Bits), x.Unsigned).Type
	case x.Unsigned:
		x, y = y, x
	}
	if both := IntegerOf(max(x.Bits, y.Bits+1), false); both.Bits > 0 {
		return both.Type
	}
	return Type{Storage: column.Float}
}

// Holds reports whether the domain of an INT has a number.
func (k Kind) Holds(n int64) bool {
	d := byDomain[k.Domain]
	least, greatest, _ := d.Range()
	return n >= least && n <= greatest && (n >= 0 || !d.Unsigned)
}

// domainMark follows the type of a part in a shape. After it comes the name of the domain in
// quotes.
const domainMark = '~'

// mapShapeDomains returns a shape with other names of domains. An empty name removes one.
func mapShapeDomains(shape string, f func(name string) string) string {
	if strings.IndexByte(shape, domainMark) < 0 {
		return shape
	}
	b := make([]byte, 0, len(shape))
	for i := 0; i < len(shape); i++ {
		if shape[i] != '"' {
			b = append(b, shape[i])
			continue
		}
		quoted, err := strconv.QuotedPrefix(shape[i:])
		if err != nil {
			return shape
		}
		if i > 0 && shape[i-1] == domainMark {
			name, _ := strconv.Unquote(quoted)
			b = appendDomain(b[:len(b)-1], f(name))
		} else {
			b = append(b, quoted...)
		}
		i += len(quoted) - 1
	}
	return string(b)
}

func appendDomain(b []byte, name string) []byte {
	if name == "" {
		return b
	}
	return strconv.AppendQuote(append(b, domainMark), name)
}

// domainName returns the name of the domain of k itself, with the labels of an enum.
func (k Kind) domainName() string {
	name := byDomain[k.Domain].Declared
	switch {
	case k.Domain == Enum:
		return k.enum
	case k.Length == 0 || k.Domain == Literal:
		return name
	case k.Domain == OtherNumeric:
		return name + "(" + strconv.Itoa(int(k.Length)) + ",0)"
	}
	return name + "(" + strconv.Itoa(int(k.Length)) + ")"
}

// inNamedDomain is the inverse of domainName. It returns t unless that can be in the domain.
func (t Type) inNamedDomain(name string) Type {
	in := t.In(NoDomain)
	if names.Type.Has(name) {
		in.Domain, in.enum = Enum, name
	} else if name, size, _ := strings.Cut(strings.TrimSuffix(name, widensMark), "("); name != "" {
		in.Domain = Domain(max(0, slices.IndexFunc(byDomain[:], func(d *Definition) bool { return d.Declared == name })))
		if size != "" {
			length, _ := strconv.ParseUint(strings.TrimSuffix(strings.TrimSuffix(size, ")"), ",0"), 10, 32)
			in.Length = uint32(length)
		}
	}
	if in.Domain == NoDomain || !in.Domain.fits(t) {
		return t
	}
	return in
}

// DeclaredName returns the Declaration.Name that has the domains of k.
func (k Kind) DeclaredName() string {
	k = k.MapEnums(func(name string) Type { return EnumOf(name, nil) }).without(FromGo).without(Quotient)
	if k.Domain == NoDomain && k.HasDomains() {
		return k.Shape
	}
	return k.domainName()
}

// AsDeclared is the inverse of DeclaredName. The enums of its result have no labels.
func (t Type) AsDeclared(name string) Type {
	if t.IsNested() && t.Is(shaped(name)) {
		return shaped(name)
	}
	return t.inNamedDomain(name)
}

// EncodeDomains is EncodeForParts with the domains.
func (t Type) EncodeDomains() string {
	if !t.HasDomains() {
		return t.EncodeForParts()
	}
	return t.inShape()
}

// Outside returns a value, or a part of a nested one, that is outside its domain, and its type. ok
// is false if there is none.
func (t *Tree) Outside(s string) (part string, of Type, ok bool) {
	return t.outside(s, func(Type) bool { return true })
}

// outside is Outside for the scalars whose type counts.
func (t *Tree) outside(s string, counts func(Type) bool) (part string, of Type, ok bool) {
	switch {
	case !t.IsNested() && !counts(t.Type):
		return "", Type{}, false
	case t.Domain == Enum:
		_, isLabel := t.at[s]
		return s, t.Type, !isLabel
	case t.Domain == Varchar || t.Domain == Char:
		return s, t.Type, t.Length > 0 && utf8.RuneCountInString(s) > int(t.Length)
	case t.Storage == column.Int:
		n, err := strconv.ParseInt(s, 10, 64)
		return s, t.Type, err == nil && !t.Holds(n)
	case !t.IsNested() || t.IsAnyJSON():
		return "", Type{}, false
	}
	for key, value := range jsontext.Members(s) {
		inner := t.Inner
		if key != "" {
			if i := t.Index(jsontext.Text(key)); i >= 0 {
				inner = t.Parts[i]
			} else if part, of, ok = t.Key.outside(jsontext.Text(key), counts); ok {
				break
			}
		}
		if value == "null" {
			continue
		}
		if part, of, ok = inner.outside(jsontext.Text(value), counts); ok {
			break
		}
	}
	return part, of, ok
}
