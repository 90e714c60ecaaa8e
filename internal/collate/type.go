package collate

import "github.com/eau2db/eau2/column"

// Type is the logical type of a column or an expression: how its values are stored, and what they
// mean. Types can be compared with ==.
type Type struct {
	Storage column.Type
	Kind    // zero unless Storage is column.String
}
