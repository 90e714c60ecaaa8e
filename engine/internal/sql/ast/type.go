package ast

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Type is a type as a statement writes it. Its enums have their written names, and no labels.
type Type struct {
	Span
	sqltype.Type
	Named   *sqltype.Definition // what its word means; empty for lists, structs, maps and enums
	Word    string              // the word that names the type, or the elements of a list
	Size    int                 // the n of CHAR(n) or the p of DECIMAL(p, s); 0 if there is no limit
	Unit    int64               // the nanoseconds to which a cast rounds a time; 0 for the usual unit
	Lengths []int               // the lengths of the lists, the innermost first; -1 where none is written
	Enums   []Name              // the enum types in it
}

// IsBareNumeric reports whether t is a NUMERIC without a precision and a scale.
func (t *Type) IsBareNumeric() bool { return t.Named.Exact && t.IsOnly(column.Float) }
