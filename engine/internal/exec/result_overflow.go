package exec

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// overflow has the rows of a Stream that wait for their reader on disk. A sort or a join keeps its
// memory until its last row. If other queries wait for that, it runs to its end without its reader.
type overflow struct {
	rows   *spool.Spool // nil until the first batch
	writer *spool.Writer
	blocks int  // those of whole batches
	sent   int  // blocks that the reader has got
	isFull bool // it takes no more rows

	space         *spool.Space
	most, counted int64 // bytes: the limit, and what is counted in space.Unread
}

// A result may be endless, and then its overflow releases nothing.
const (
	maxOverflow     = 2 // times the memory of its statement
	overflowDivisor = 8 // all overflows together get 1/8 of the temporary files
)

// errWanted says that the query should not wait for its reader, because others want its memory.
var errWanted = errors.New("exec: the memory of the query is wanted")

func (o *overflow) hasRows() bool { return o.sent < o.blocks }

// close leaves an empty overflow.
func (o *overflow) close() {
	if o.rows != nil {
		o.rows.Close()
		o.space.Unread.Add(-o.counted)
	}
	*o = overflow{}
}

// add writes rows of a query. After an error, the rows before are still there.
func (o *overflow) add(q *query, fields []column.Field, b *vector.Batch) error {
	if o.rows == nil {
		rows, err := q.opt.Space.New(fields, 1)
		if err != nil {
			return err
		}
		o.rows, o.writer = rows, rows.Writer(0) // writes each batch at once
		o.space, o.most = q.opt.Space, maxOverflow*q.job.Used()
	}
	err := o.writer.Add(b, make([]uint8, b.Len()))
	if err == nil {
		o.blocks = o.rows.Blocks(0)
	}
	size := o.rows.Size()
	all := o.space.Unread.Add(size - o.counted)
	o.counted, o.isFull = size, size > o.most || all > o.space.Limit/overflowDivisor
	return err
}

// canOverflow reports whether an overflow is possible, and would release the memory of operators.
func (c *chanSink) canOverflow() bool {
	o := &c.q.opt
	if !o.MayStall || o.Space == nil || c.overflow.isFull {
		return false
	}
	if o.Space.Unread.Load() >= o.Space.Limit/overflowDivisor {
		return false
	}
	return len(c.fields) > 0 && optimize.HoldsRows(c.q.result)
}

// pushOverflow is push by way of the disk. Without room there, it waits for the reader after all.
func (c *chanSink) pushOverflow(b *vector.Batch) error {
	o, ctx := &c.overflow, c.q.ctx
	failed := o.add(c.q, c.fields, b)
	o.isFull = o.isFull || failed != nil
	if err := c.sendOverflow(ctx, o.isFull); err != nil || failed == nil {
		return err
	}
	return c.send(ctx, b, false)
}

// awaitReader is called before each part of n, such as a partition of a sort that has spilled. If
// the last has released its memory, the next begins only when the reader needs it. Until then n and
// its inputs have no vectors, so others may have the memory that is reserved for these.
func (c *chanSink) awaitReader(n plan.Node) error {
	if c.overflow.rows == nil {
		return nil
	}
	q := c.q
	unused := min(q.rowBytes(n), q.rowBytes(q.result)) * int64(q.rows)
	if q.job.Used()-unused > c.memory.limit/reserveDivisor {
		return nil
	}
	q.opt.Memory.Shrink(unused)
	err := c.sendOverflow(q.ctx, true)
	c.overflow.close()
	if err == nil {
		err = q.opt.Memory.Grow(unused, queryColumns)
	}
	if err != nil {
		q.cancel(err) // or an operator above n would spill, and go on without the reservation
	}
	return err
}

// sendOverflow hands rows from the disk to the reader: all, or only while that has none.
func (c *chanSink) sendOverflow(ctx context.Context, all bool) error {
	for o := &c.overflow; o.hasRows() && (all || len(c.ch) == 0); {
		err := o.rows.ReadBlock(0, o.sent, func(b *vector.Batch) error { return c.send(ctx, b, false) })
		if err != nil {
			o.blocks = o.sent // some rows of the block may have gone out
			return err
		}
		o.sent++
	}
	return nil
}
