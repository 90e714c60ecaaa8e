package nested

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// An Order compares row i of one array with row j of another, and returns -1, 0 or 1.
type Order func(i, j int32) int

// OrderOf returns the order that the collation keys of two arrays of the type t have. It makes no
// keys, and stops at the first difference. It returns nil unless the arrays consist of lists,
// structs, numbers and plain strings, in the layouts of t.
func OrderOf(t *sqltype.Tree, a, b *column.Array) Order {
	order := orderOfValues(t, a, b)
	if order == nil || a.Valid == nil && b.Valid == nil {
		return order
	}
	return func(i, j int32) int {
		switch nullA, nullB := a.IsNull(int(i)), b.IsNull(int(j)); {
		case nullA && nullB:
			return 0
		case nullA:
			return 1
		case nullB:
			return -1
		}
		return order(i, j)
	}
}

// orderOfValues is OrderOf for rows that are not NULL.
func orderOfValues(t *sqltype.Tree, a, b *column.Array) Order {
	switch {
	case !isComparable(t, a) || !isComparable(t, b):
		return nil
	case t.IsList():
		return orderOfLists(t, a, b)
	case t.IsStruct():
		return orderOfStructs(t, a, b)
	case t.Storage == column.Int:
		return func(i, j int32) int { return cmp.Compare(intAt(a, i), intAt(b, j)) }
	case t.Storage == column.Float:
		return func(i, j int32) int { return cmp.Compare(a.F64[i], b.F64[j]) }
	}
	return func(i, j int32) int { return strings.Compare(a.Text(int(i)), b.Text(int(j))) }
}

// isComparable reports whether orderOfValues can read the root of a.
func isComparable(t *sqltype.Tree, a *column.Array) bool {
	switch {
	case a.JSON || a.Spelling != nil && !hasOneTemplate(a):
		return false
	case t.IsList():
		return a.Layout == column.List
	case t.IsStruct():
		return a.Layout == column.Struct && slices.Equal(a.Names, t.Names)
	case t.Storage == column.Int || t.Storage == column.Float:
		return a.Type == t.Storage
	}
	return t.Type == textType && (a.Layout == column.Plain || a.Dict != nil)
}

// hasOneTemplate reports whether the Spelling of a only puts the same text between all parts.
func hasOneTemplate(a *column.Array) bool {
	s := a.Spelling
	isConstant := s.Dict != nil && s.Dict.Len() == 1 && s.Valid == nil
	return isConstant && a.N > 0 && a.HasGaps(0)
}

func orderOfLists(t *sqltype.Tree, a, b *column.Array) Order {
	elements := OrderOf(t.Inner, a.Children[0], b.Children[0])
	if elements == nil {
		return nil
	}
	return func(i, j int32) int {
		startA, startB := a.Off[i], b.Off[j]
		lenA, lenB := a.Off[i+1]-startA, b.Off[j+1]-startB
		for k := range min(lenA, lenB) {
			if sign := elements(startA+k, startB+k); sign != 0 {
				return sign
			}
		}
		return cmp.Compare(lenA, lenB)
	}
}

func orderOfStructs(t *sqltype.Tree, a, b *column.Array) Order {
	members := make([]Order, len(t.Parts))
	for k, part := range t.Parts {
		if members[k] = OrderOf(part, a.Children[k], b.Children[k]); members[k] == nil {
			return nil
		}
	}
	return func(i, j int32) int {
		for _, member := range members {
			if sign := member(i, j); sign != 0 {
				return sign
			}
		}
		return 0
	}
}

func intAt(a *column.Array, i int32) int64 {
	switch a.Layout {
	case column.Int8:
		return int64(a.I8[i])
	case column.Int16:
		return int64(a.I16[i])
	case column.Int32:
		return int64(a.I32[i])
	}
	return a.I64[i]
}
