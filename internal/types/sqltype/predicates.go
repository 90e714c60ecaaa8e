package sqltype

import "github.com/eau2db/eau2/column"

// Other packages ask these predicates, and compare no type with a constant: a field that a Kind
// gains would silently change such a comparison. No domain counts in them.

// Is reports whether t and o have the same Base.
func (t Type) Is(o Type) bool { return t.Storage == o.Storage && t.Kind.Is(o.Kind) }

// Is reports whether k and o have the same Base.
func (k Kind) Is(o Kind) bool { return k.Of == o.Of && k.Base() == o.Base() }

// IsPlain reports whether the values mean no more than their storage type says.
func (k Kind) IsPlain() bool { return k.Is(Kind{}) }

// IsOnly reports whether t is a storage type with a plain kind.
func (t Type) IsOnly(storage column.Type) bool { return t.Storage == storage && t.IsPlain() }

// IsZero reports whether t is the zero Type, where that stands for none.
func (t Type) IsZero() bool { return t == Type{} }

// IsAnyJSON reports whether k is the kind of AnyJSON.
func (k Kind) IsAnyJSON() bool { return k.Shape == anyShape }

// IsUnknown reports whether k is the kind of Unknown.
func (k Kind) IsUnknown() bool { return k.Shape == unknownShape }
