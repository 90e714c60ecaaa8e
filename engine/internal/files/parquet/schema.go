package parquet

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/times"
)

// node is a column of a file, or a group of columns.
type node struct {
	element
	leaf     int // number of the column among those with values; -1 for a group
	children []*node

	// def is the definition level of a value, or of an element if the column is repeated. rep is
	// the repetition level of all elements but the first.
	def, rep int

	// width is what the values of a decimal or uint64 need.
	width typetext.Width
	// numbers is the unit in which times are read as INTs, or 0 for their strings.
	numbers times.Unit
	// intervalPart says which of shapes.IntervalLeaves is read, if an interval has numbers.
	intervalPart int
	// word says which units leaf of a decimal is read, if any.
	word shapes.Word
	// digits is the value of a magnitude leaf.
	digits int

	isVariant bool
	bytesAs   bytesForm

	access
	projection
}

// bytesForm says how a stream keeps binary values.
type bytesForm uint8

const (
	quotedBytes bytesForm = iota // JSON strings
	rawBytes                     // unchanged: they are in the encoding of variants
	base64Bytes                  // JSON strings in base64
)

const maxSchemaDepth = 100

// tree returns the columns that the elements of a schema describe.
func tree(schema []element) ([]*node, error) {
	if len(schema) == 0 {
		return nil, damaged("it has no schema")
	}
	at, leaves, deep := 0, 0, false
	var read func(parent *node, depth int) (*node, bool)
	read = func(parent *node, depth int) (*node, bool) {
		deep = depth > maxSchemaDepth
		if at >= len(schema) || deep {
			return nil, false
		}
		n := &node{element: schema[at], leaf: -1}
		at++
		if parent != nil {
			n.def, n.rep = parent.def, parent.rep
			if n.repetition != required {
				n.def++
			}
			if n.repetition == repeated {
				n.rep++
			}
			if !n.group {
				if n.kind > fixedArrays {
					return nil, false
				}
				n.leaf = leaves
				leaves++
			}
		}
		for range n.element.children {
			c, ok := read(n, depth+1)
			if !ok {
				return nil, false
			}
			if c.leaf >= 0 || len(c.children) > 0 { // a file has nothing of a group without fields
				n.children = append(n.children, c)
			}
		}
		return n, true
	}
	root, ok := read(nil, 0)
	if deep {
		return nil, fmt.Errorf("its columns are nested more than %d deep; a list counts twice", maxSchemaDepth)
	}
	if !ok || at < len(schema) {
		return nil, damaged("its schema is not complete")
	}
	return root.children, nil
}

// flat reports whether the column has one value in each row.
func (n *node) flat() bool { return n.leaf >= 0 && n.rep == 0 }

// isNested reports whether the column or leaf is read as a nested array, or as variants.
func (n *node) isNested() bool { return n.take == listed || n.take == 0 && !n.flat() }

// typ returns the type of a column in eau2. Values that are not flat are nested.
func (n *node) typ() column.Type {
	switch {
	case n.take >= lengths:
		return column.Int
	case n.isNested():
		return column.String
	}
	return n.scalar()
}

// scalar returns the type of one value.
func (n *node) scalar() column.Type {
	switch {
	case n.width == typetext.WideDigits:
		return column.String
	case n.width == typetext.WideInt, n.numbers != 0:
		return column.Int
	case n.logical == decimal, n.logical == float16, n.kind == floats, n.kind == doubles:
		return column.Float
	case n.kind == boolean:
		return column.Bool
	case (n.kind == int32s || n.kind == int64s) && !n.temporal():
		return column.Int
	}
	return column.String
}

func (n *node) temporal() bool {
	return n.numbers == 0 && (n.logical == date || n.logical == timeOfDay || n.logical == timestamp)
}
