package plan

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
)

// ChunkRange is a chunk and the smallest value that a column has in it.
type ChunkRange struct {
	Chunk int
	From  int64
}

// Ranges returns the chunks that n reads in the order of their values of e, if e is an INT column
// of which each chunk has its own range, as ids and times often have. Otherwise it returns nil. The
// range of a chunk may reach into the next one, and a tenth of the chunks may have any values.
// The caller must not change the result.
func Ranges(n Node, e Expr) []ChunkRange {
	scan, col := ScanOf(n, e)
	if scan == nil || e.Type() != column.Int {
		return nil
	}
	return memoize(scan, "ranges", col, scan.ranges)
}

func (n *Scan) ranges(col int) (ranges []ChunkRange) {
	chunks := n.ChunkList()
	for _, chunk := range chunks {
		if s := n.Stats(chunk, col); s.Min.Valid && s.Nulls <= s.Rows/10 {
			ranges = append(ranges, ChunkRange{chunk, s.Min.Int})
		}
	}
	slices.SortFunc(ranges, func(a, b ChunkRange) int { return cmp.Compare(a.From, b.From) })
	others := len(chunks) - len(ranges)
	for i := 2; i < len(ranges); i++ {
		if n.Stats(ranges[i-2].Chunk, col).Max.Int >= ranges[i].From {
			others++
		}
	}
	if len(ranges) < 3 || others > len(chunks)/10 {
		return nil
	}
	return ranges
}
