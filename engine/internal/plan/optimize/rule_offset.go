package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// skipOffset returns n without reading the chunks whose rows all lie before its offset.
func skipOffset(n *plan.Limit) *plan.Limit {
	if n.Offset == 0 {
		return n
	}
	in, rows := withoutLeading(n.Input, nil, n.Offset)
	if rows == 0 {
		return n
	}
	return &plan.Limit{Input: in, Limit: n.Limit, Offset: n.Offset - rows}
}

// withoutLeading removes chunks that have only some of the first rows of n, in the order of a key
// unless that is nil. It returns how many rows these were.
func withoutLeading(n plan.Node, by *plan.SortKey, first int64) (plan.Node, int64) {
	switch n := n.(type) {
	case *plan.Project:
		if by != nil {
			by = &plan.SortKey{Expr: substitute(by.Expr, n.Exprs), Desc: by.Desc}
		}
	case *plan.Sort:
		if by != nil || n.Limit >= 0 || len(n.Keys) == 0 {
			return n, 0
		}
		by = &n.Keys[0]
	case *plan.Scan:
		if n.Filter != nil || plan.DeferredOf(n) != nil || n.Table.Chunks() < 2 || by != nil && !plan.IsColumn(by.Expr) {
			return n, 0
		}
		rest := n.Within(chunksAfter(n, by, first))
		return rest, n.Rows() - rest.Rows()
	default:
		return n, 0
	}
	in, rows := withoutLeading(n.Inputs()[0], by, first)
	return n.WithInputs([]plan.Node{in}), rows
}

// chunksAfter returns the chunks that may have other rows than the first ones.
func chunksAfter(n *plan.Scan, by *plan.SortKey, first int64) []int {
	chunks := slices.Clone(n.ChunkList())
	sign, ends := 1, func(chunk int) (begin, end column.Value) {
		return column.IntValue(int64(chunk)), column.IntValue(int64(chunk))
	}
	if by != nil {
		col := by.Expr.(*plan.Column).Index
		if b := n.Bounds(col); !b.NonNull || !b.Min.Valid {
			return chunks
		}
		if by.Desc {
			sign = -1
		}
		ends = func(chunk int) (begin, end column.Value) {
			s := n.Stats(chunk, col)
			if by.Desc {
				return s.Max, s.Min
			}
			return s.Min, s.Max
		}
	}
	begin := func(chunk int) column.Value {
		v, _ := ends(chunk)
		return v
	}
	slices.SortFunc(chunks, func(a, b int) int { return sign * begin(a).Compare(begin(b)) })
	for _, c := range chunks {
		first -= int64(n.Table.ChunkRows(c))
		if first < 0 { // only earlier chunks have rows before the beginning of this one
			return slices.DeleteFunc(chunks, func(other int) bool {
				_, end := ends(other)
				return sign*end.Compare(begin(c)) < 0
			})
		}
	}
	return nil
}
