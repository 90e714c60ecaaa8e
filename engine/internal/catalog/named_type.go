package catalog

import (
	"strings"

	"github.com/eau2db/eau2/column"
)

// NamedType is another name for a type. That of CREATE DOMAIN may have a default and constraints,
// which include those of the domains in its Base.
type NamedType struct {
	Base    Expr   // CAST(NULL AS type), so that a Rewriter finds the names in it
	Default string `json:",omitempty"` // in the form that a column has
	NotNull bool   `json:",omitempty"`
	Checks  []Expr `json:",omitempty"` // conditions on the column DomainValue

	Inherited int `json:",omitempty"` // how many of the first Checks come from Base
}

// DomainValue is what the conditions of a domain call a value.
const DomainValue = "value"

// Expr is an expression with the name of its dialect.
type Expr struct{ Dialect, Text string }

// namedTypeMark makes the text invalid JSON. Older nodes would otherwise take it for an enum, and
// replace it at ALTER TYPE.
const namedTypeMark = "type "

// Encode implements Definition.
func (t NamedType) Encode() (string, []column.Field) {
	text, columns := encode(t)
	return namedTypeMark + text, columns
}

// IsNamedType reports whether the text of a type is that of a NamedType, and not of an Enum.
func IsNamedType(text string) bool { return strings.HasPrefix(text, namedTypeMark) }

// DecodeNamedType undoes Encode. ok is false for other texts, such as that of an Enum.
func DecodeNamedType(text string) (t NamedType, ok bool) {
	if !IsNamedType(text) {
		return t, false
	}
	return decode[NamedType](text[len(namedTypeMark):])
}

// DecodeType returns the Enum or NamedType of a text.
func DecodeType(text string) Definition {
	if t, ok := DecodeNamedType(text); ok {
		return t
	}
	e, _ := DecodeEnum(text)
	return e
}

// TypeText returns the encoded type with a stored name, or "".
func (c Catalog) TypeText(name string) string { return c.store.Text(name) }

func (m mapper) namedType(text string) string {
	t, ok := DecodeNamedType(text)
	if !ok {
		return text
	}
	m.text(TypeDefinition, "", t.Base.Dialect, &t.Base.Text)
	m.text(TypeDefinition, "", "", &t.Default)
	for i, c := range t.Checks {
		m.text(TypeDefinition, "", c.Dialect, &t.Checks[i].Text)
	}
	text, _ = t.Encode()
	return text
}
