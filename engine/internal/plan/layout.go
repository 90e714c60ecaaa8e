package plan

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// ChunkRange is a chunk and the bounds of a column in it.
type ChunkRange struct {
	Chunk    int
	From, To int64
	Covers   bool // the bounds are known to hold for all rows, of which none is NULL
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
	return Memoize(scan, "ranges", col, scan.ranges)
}

func (n *Scan) ranges(col int) []ChunkRange {
	cache := SummariesFor(n.Table, n.Table.Chunks())
	if cache == nil || n.Chunks != nil {
		return n.sortRanges(col)
	}
	return summary.Whole(cache, n.summaryKey("ranges", col), func() []ChunkRange { return n.sortRanges(col) })
}

func (n *Scan) sortRanges(col int) []ChunkRange {
	chunks := n.ChunkList()
	ranges := make([]ChunkRange, 0, len(chunks))
	for _, chunk := range chunks {
		if s := n.Stats(chunk, col); s.Min.Valid && s.Nulls <= s.Rows/10 {
			covers := s.Nulls == 0 && s.Max.Valid && s.Rows == int64(n.Table.ChunkRows(chunk))
			ranges = append(ranges, ChunkRange{chunk, s.Min.Int, s.Max.Int, covers})
		}
	}
	sorting.Sort(ranges, func(a, b ChunkRange) int { return cmp.Compare(a.From, b.From) })
	others := len(chunks) - len(ranges)
	for i := 2; i < len(ranges); i++ {
		if ranges[i-2].To >= ranges[i].From {
			others++
		}
	}
	if len(ranges) < 3 || others > len(chunks)/10 {
		return nil
	}
	return ranges
}
