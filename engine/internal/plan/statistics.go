package plan

import (
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// ChunkList returns the numbers of the chunks that the scan reads. The caller must not change it.
func (n *Scan) ChunkList() []int {
	if n.Chunks != nil {
		return n.Chunks
	}
	return summary.Chunks(n.Table.Chunks())
}

// Within returns n with only those of its chunks that are among some.
func (n *Scan) Within(chunks []int) *Scan {
	s, all := *n, n.ChunkList()
	s.Chunks = append([]int{}, chunks...)
	slices.Sort(s.Chunks)
	s.Chunks = slices.DeleteFunc(slices.Compact(s.Chunks), func(c int) bool {
		if n.Chunks == nil {
			return c < 0 || c >= len(all)
		}
		_, listed := slices.BinarySearch(all, c)
		return !listed
	})
	return &s
}

// Rows returns the number of rows that the scan reads, before its filter.
func (n *Scan) Rows() int64 { return SumChunks(n.Table, "rows", n.ChunkList(), n.Table.ChunkRows) }

// View returns how column i of the scan is read.
func (n *Scan) View(i int) View {
	if n.Views == nil {
		return View{}
	}
	return n.Views[i]
}

// Stats returns the statistics of column i of the scan in one chunk.
func (n *Scan) Stats(chunk, i int) column.Stats {
	s := n.Table.ChunkStats(chunk, n.Cols[i])
	if n.HidesDigits(i) { // the digits do not have the order of their numbers
		return column.Stats{Rows: s.Rows, Nulls: s.Nulls}
	}
	return n.View(i).stats(s)
}

// Column returns column i of the scan in one chunk. It may be a nested array.
func (n *Scan) Column(ctx context.Context, chunk, i int) (*column.Array, error) {
	a, err := n.Table.Column(task.WithChildren(ctx), chunk, n.Cols[i])
	if err != nil {
		return nil, err
	}
	return n.Viewed(i, a)
}

// Viewed returns an array of the table, or a slice of one, as column i of the scan.
func (n *Scan) Viewed(i int, a *column.Array) (*column.Array, error) { return n.View(i).array(a) }

// Bounds are the limits of an expression's values, from statistics.
type Bounds struct {
	Min, Max column.Value // NULL if unknown; 0 if there are no values
	NonNull  bool         // no value is NULL
}

// BoundsOf returns the bounds of e over the rows of n. It knows those of plain columns of a table,
// and of the numbers of times.
func BoundsOf(n Node, e Expr) Bounds {
	if c, ok := e.(*Cast); ok && c.To == column.Int && c.X.Type() == column.Bool {
		return BoundsOf(n, c.X)
	}
	if args := CallOf(function.Units, e); args != nil {
		b, p := BoundsOf(n, args[0]), math.Pow10(int(ConstAt(e.(*Call), 1).Int))
		b.Min.Float, b.Max.Float = math.RoundToEven(b.Min.Float*p), math.RoundToEven(b.Max.Float*p)
		return b
	}
	if args := CallOf(function.WholeInt, e); args != nil {
		b := BoundsOf(n, args[0])
		if max(-b.Min.Float, b.Max.Float) >= 1<<63 {
			return Bounds{NonNull: b.NonNull}
		}
		if b.Min.Valid {
			b.Min, b.Max = column.IntValue(int64(b.Min.Float)), column.IntValue(int64(b.Max.Float))
		}
		return b
	}
	if c, ok := e.(*Call); ok {
		return BoundsOfScaled(n, c)
	}
	c, ok := e.(*Column)
	if !ok {
		return Bounds{}
	}
	switch n := n.(type) {
	case *Exchange:
		return n.Limits[c.Index]
	case *Scan:
		return n.Bounds(c.Index)
	}
	s := OriginBelowJoins(n, c)
	if s.Input == nil {
		return Bounds{}
	}
	b := BoundsOf(s.Input, s.Expr)
	b.NonNull = b.NonNull && !s.Padded
	return b
}

// Bounds returns the bounds of column i of the scan.
func (n *Scan) Bounds(i int) Bounds { return Memoize(n, "bounds", i, n.boundsOfChunks) }

func (n *Scan) boundsOfChunks(i int) Bounds {
	z := n.ZoneMap(i)
	if z.Incomplete {
		return Bounds{}
	}
	b := Bounds{NonNull: z.Nulls == 0}
	if !z.HasValues() {
		none := column.Value{Type: n.Field(i).Type, Valid: true}
		b.Min, b.Max = none, none
	} else if z.Min.Valid && z.Max.Valid {
		b.Min, b.Max = z.Min, z.Max
	}
	return b
}

// unknownRows is the result of MaxRows if nothing is known.
const unknownRows = int64(1) << 62

// MaxRows returns an upper bound for the number of rows that n returns.
func MaxRows(n Node) int64 {
	switch n := n.(type) {
	case *Scan:
		if t := DeferredOf(n); t != nil {
			return t.Most
		}
		return n.Rows()
	case *Values:
		return int64(len(n.Rows))
	case *Filter, *Project, *Window, *Colocated, *Top, *Remote:
		return MaxRows(n.Inputs()[0])
	case *Merge:
		return MaxRows(n.Aggregate)
	case *Exchange:
		return n.Most
	case *Aggregate:
		return max(1, MaxRows(n.Input))
	case *Sort:
		return limited(MaxRows(n.Input), n.Limit)
	case *Limit:
		return limited(MaxRows(n.Input), n.Limit)
	case *Union:
		rows := int64(0)
		for _, in := range n.Ins {
			rows += min(unknownRows-rows, MaxRows(in))
		}
		return rows
	case *Join:
		return maxJoined(n)
	case *FlatMap:
		if n.Func == nil {
			return MaxJoinRows
		}
	}
	return unknownRows
}

// MaxJoinRows is the largest result of MaxRows for a join. No query runs long enough to see more
// rows, and sums of small INTs over that many still fit one word.
const MaxJoinRows = int64(1) << 48

func maxJoined(n *Join) int64 {
	left := MaxRows(n.Left)
	if n.Kind != Inner {
		return left
	}
	right := MaxRows(n.Right)
	if right > 0 && left > MaxJoinRows/right {
		return MaxJoinRows
	}
	kept := int64(0)
	if n.KeepLeft {
		kept += left
	}
	if n.KeepRight {
		kept += right
	}
	return min(MaxJoinRows, max(left*right, kept))
}

func limited(rows, limit int64) int64 {
	if limit >= 0 {
		return min(rows, limit)
	}
	return rows
}
