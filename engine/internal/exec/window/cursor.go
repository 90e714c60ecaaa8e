package window

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// block is a block of the spool of a stream, while cursors are in it.
type block struct {
	extent
	batches []*vector.Batch // all but the last have vector.Size rows
	cursors int
	bytes   int64
}

// cursor reads the rows of a stream. That is fast as long as each is near the one before.
type cursor struct {
	s  *stream
	in *block
}

// value returns e, a column or a constant, in row i. After an error of the stream it returns NULL.
func (c *cursor) value(e plan.Expr, i int64) column.Value {
	col, ok := e.(*plan.Column)
	if !ok {
		return e.(*plan.Const).Value
	}
	if (c.in == nil || i < c.in.lo || i >= c.in.hi) && !c.move(i) {
		return column.Null(col.T)
	}
	k := uint64(i - c.in.lo)
	return c.in.batches[k/vector.Size].Col(col.Index).Value(int(k % vector.Size))
}

// move goes to the block with row i, and reports whether it could.
func (c *cursor) move(i int64) bool {
	s := c.s
	if s.fail(s.ctx.Err()) {
		return false
	}
	if old := c.in; old != nil {
		if old.cursors--; old.cursors == 0 {
			delete(s.blocks, old.hi)
			s.memory.Shrink(old.bytes)
		}
	}
	ends := s.rows.Ends(0)
	number, _ := slices.BinarySearch(ends, i+1)
	if c.in = s.blocks[ends[number]]; c.in == nil {
		b := &block{extent: extent{ends[number], ends[number]}}
		err := s.rows.ReadBlock(0, number, func(rows *vector.Batch) error {
			b.batches, b.lo, b.bytes = append(b.batches, rows), b.lo-int64(rows.Len()), b.bytes+rows.Bytes()
			return nil
		})
		if s.fail(cmp.Or(err, s.memory.Grow(b.bytes, what))) {
			return false
		}
		c.in, s.blocks[b.hi] = b, b
	}
	c.in.cursors++
	return true
}

// endOf returns the first row after i in which keys differ from those in i, or end.
func (c *cursor) endOf(keys []plan.Expr, i, end int64) int64 {
	if len(keys) == 0 {
		return end
	}
	first := make([]column.Value, 0, 4)
	for _, k := range keys {
		first = append(first, c.value(k, i))
	}
	for i++; i < end && c.s.err == nil; i++ {
		for at, k := range keys {
			if c.value(k, i).Compare(first[at]) != 0 {
				return i
			}
		}
	}
	return end
}

// countingCursor is a cursor that counts the rows in which only is not NULL. All count if only is
// nil.
type countingCursor struct {
	cursor
	only  plan.Expr
	at, n int64 // n rows count before at
}

// step moves by one row, forward if by is 1, and back if it is -1.
func (t *countingCursor) step(by int64) {
	if t.value(t.only, min(t.at, t.at+by)).Valid {
		t.n += by
	}
	t.at += by
}

// before returns how many rows count before row i.
func (t *countingCursor) before(i int64) int64 {
	if t.only == nil {
		return i
	}
	for t.at != i && t.s.err == nil {
		t.step(int64(cmp.Compare(i, t.at)))
	}
	return t.n
}

// nth returns the row that counts and has n such rows before it. There must be one.
func (t *countingCursor) nth(n int64) int64 {
	if t.only == nil {
		return n
	}
	for back := t.n > n+1; back && t.n > n && t.s.err == nil; {
		t.step(-1)
	}
	for t.n <= n && t.s.err == nil {
		t.step(1)
	}
	return t.at - 1
}

// edge finds a bound of the frame of each row, as run.findBounds does.
type edge struct {
	plan.Bound
	unit          plan.FrameUnit
	after         int64 // 1 for the end of the frame
	ahead, behind cursor
	at, group     int64 // the last result, and the number of the peer group that begins there
}

func (e *edge) find() int64 {
	s, by := e.ahead.s, e.Offset+e.after
	if s.i == s.partition.lo {
		e.at, e.group = s.i, 0
	}
	switch {
	case e.Value != nil:
		return e.search()
	case e.unit == plan.ByRows || e.Offset == plan.Unbounded || e.Offset == -plan.Unbounded:
		return min(max(s.i+by, s.partition.lo), s.partition.hi)
	case by == 0 || by == 1:
		return [...]int64{s.peers.lo, s.peers.hi}[by]
	}
	for ; e.group < s.group+by && e.at < s.partition.hi; e.group++ {
		e.at = e.ahead.endOf(s.order, e.at, s.partition.hi)
	}
	return e.at
}

// search is find for a RANGE with an offset.
func (e *edge) search() int64 {
	s := e.ahead.s
	k := s.node.Order[len(s.order)-1]
	if !s.row.value(k.Expr, s.i).Valid {
		return [...]int64{s.peers.lo, s.peers.hi}[e.after]
	}
	limit := s.row.value(e.Value, s.i)
	passed := func(c *cursor, i int64) bool {
		x := c.value(k.Expr, i)
		if !x.Valid {
			return i < s.i
		}
		if !limit.Valid { // a NULL limit lies beyond all values
			return e.Offset > 0
		}
		if order := x.Compare(limit); order != 0 {
			return order < 0 != k.Desc
		}
		return e.after == 1
	}
	for e.at < s.partition.hi && passed(&e.ahead, e.at) {
		e.at++
	}
	for e.at > s.partition.lo && !passed(&e.behind, e.at-1) {
		e.at--
	}
	return e.at
}
