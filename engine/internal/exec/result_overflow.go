package exec

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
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
}

// maxOverflow limits an overflow, as a multiple of the memory budget. A result may be endless.
const maxOverflow = 4

// errWanted says that the query should not wait for its reader, because others want its memory.
var errWanted = errors.New("exec: the memory of the query is wanted")

func (o *overflow) hasRows() bool { return o.sent < o.blocks }

func (o *overflow) close() {
	if o.rows != nil {
		o.rows.Close()
	}
}

func (o *overflow) add(space *spool.Space, fields []column.Field, b *vector.Batch) error {
	if o.rows == nil {
		rows, err := space.New(fields, 1)
		if err != nil {
			return err
		}
		o.rows, o.writer = rows, rows.Writer(0) // writes each batch at once
	}
	if err := o.writer.Add(b, make([]uint8, b.Len())); err != nil {
		return err
	}
	o.blocks = o.rows.Blocks(0)
	return nil
}

// canOverflow reports whether an overflow is possible, and would release the memory of operators.
func (c *chanSink) canOverflow() bool {
	o := &c.q.opt
	if !o.MayStall || o.Space == nil || c.overflow.isFull {
		return false
	}
	return len(c.fields) > 0 && optimize.HoldsRows(c.q.result)
}

// pushOverflow is push by way of the disk. Without room there, it waits for the reader after all.
func (c *chanSink) pushOverflow(b *vector.Batch) error {
	o, ctx := &c.overflow, c.q.ctx
	failed := o.add(c.q.opt.Space, c.fields, b)
	o.isFull = failed != nil || o.rows.Size()/maxOverflow > c.memory.limit
	if err := c.sendOverflow(ctx, o.isFull); err != nil || failed == nil {
		return err
	}
	return c.send(ctx, b, false)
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
