package statement

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// kindEncode is an encodeRequest. The response has the bytes of each part between two encodeNotes,
// and ends with a further note.
const kindEncode = "encode"

// bytesBlock is the first byte of the blocks that are no notes.
const bytesBlock = 0

// encodeRequest asks a node to encode its share of the rows of a COPY.
type encodeRequest struct {
	Rows    []byte // the argument for distribute.Runner.ReadShare
	Format  string
	Options format.Options
	Schema  sqltype.Schema
	Quota   exec.Quota

	// Computed has the columns of the plan. See resultPlan for the other fields.
	Computed  []column.Field
	Wide      []bool
	Highs     map[int]int
	Numerics  []int
	StaysWide map[int]bool
}

type encodeNote struct {
	// Before a part:
	Position uint64    `json:",omitempty"`
	Place    partPlace `json:",omitempty"`
	// After a part:
	Part format.Part `json:",omitzero"`
	// After all:
	IsEnd  bool        `json:",omitempty"`
	Losses []loss.Loss `json:",omitempty"`
}

// partPlace says where in the file a part may be. A node does not know whether others have rows
// before its own, so it sends its format.Format.OpeningRows in both forms.
type partPlace int

const (
	anywhere partPlace = iota
	notFirst
	onlyFirst
)

// maxEncodedAhead limits the bytes that a node encodes while the coordinator reads those of others.
const maxEncodedAhead = 256 << 20

// placedBatch is a batch with its position in a result.
type placedBatch struct {
	*vector.Batch
	position uint64
}

// shareEncoder is the worker's side of a sharedExport.
type shareEncoder struct {
	ctx     context.Context
	format  *format.Format
	columns []column.Field
	options format.Options
	memory  *exec.Memory // counts the blocks

	batches chan placedBatch
	head    placedBatch // the next rows; its Batch is nil after the last
	block   []byte      // is not full yet
	blocks  chan []byte
	buffers *exportMemory
}

// serveEncode encodes this node's share of the rows of a COPY.
func (c *Core) serveEncode(ctx context.Context, request []byte, out func([]byte) error) error {
	var q encodeRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	schema := q.Schema
	f, err := format.Named(q.Format)
	if err != nil || !load.HasValidShapes(schema) || !f.HasParts(q.Options) {
		return cluster.ErrGarbled
	}
	ctx, end := c.Runner.JoinShare(ctx, q.Rows)
	defer end()
	g, ctx := task.WithContext(ctx)
	e := &shareEncoder{ctx: ctx, format: f, columns: schema.Columns, options: q.Options}
	e.options.Kinds = schema.Kinds
	e.memory = c.Memory.Of(q.Quota).Capped(q.Quota.Caps).For(ctx)
	e.buffers = limitExport(ctx, e.memory, f, &e.options, q.Quota.Caps.LimitThreads(c.Runner.Threads))
	defer e.buffers.release()
	e.batches = make(chan placedBatch)
	e.blocks = make(chan []byte, min(e.memory.Limit()/8, maxEncodedAhead)/load.BlockBytes)
	p := resultPlan{schema: schema, wide: q.Wide, highs: q.Highs, numerics: q.Numerics, staysWide: q.StaysWide}
	var losses loss.Tally
	g.Go(func() error {
		err := c.Runner.ReadShare(loss.With(ctx, &losses), q.Rows, q.Computed, e.pusher(p))
		if err == nil {
			close(e.batches)
		}
		return err
	})
	g.Go(func() error {
		defer close(e.blocks)
		if err := e.encodeAll(); err != nil {
			return err
		}
		return e.queue(cluster.Encode(encodeNote{IsEnd: true, Losses: losses.Take()}))
	})
	g.Go(func() error { return e.sendBlocks(out) })
	err = g.Wait()
	_ = e.sendBlocks(func([]byte) error { return nil }) // releases the memory of those that are left
	return err
}

// pusher returns the function that takes the rows as p has computed them.
func (e *shareEncoder) pusher(p resultPlan) func(uint64, *vector.Batch) error {
	return func(position uint64, b *vector.Batch) (err error) {
		if p.wide != nil || b.Width() != len(e.columns) {
			b, err = (&wideBatches{&batchList{b}, p}).Next()
		}
		if err != nil || b.Len() == 0 {
			return err
		}
		return sendOn(e.ctx, e.batches, placedBatch{b, position})
	}
}

// encodeAll makes a part of the rows of each position.
func (e *shareEncoder) encodeAll() (err error) {
	e.head, _, err = receiveFrom(e.ctx, e.batches)
	if err == nil && e.head.Batch != nil && e.format.OpeningRows() > 0 {
		err = e.encodeOpening()
	}
	for err == nil && e.head.Batch != nil {
		position := e.head.position
		err = e.encodePart(position, anywhere, func() (*vector.Batch, error) { return e.take(position) })
	}
	return err
}

// take returns the next rows if they have a position, and else nil.
func (e *shareEncoder) take(position uint64) (b *vector.Batch, err error) {
	if e.head.position != position {
		return nil, nil
	}
	b = e.head.Batch
	if e.head, _, err = receiveFrom(e.ctx, e.batches); err != nil {
		return nil, err
	}
	return b, nil
}

// encodeOpening encodes the first batches twice: see partPlace.
func (e *shareEncoder) encodeOpening() error {
	var first batchList
	position := e.head.position
	for rows := 0; rows < e.format.OpeningRows(); {
		b, err := e.take(position)
		if err != nil {
			return err
		} else if b == nil {
			break
		}
		first, rows = append(first, b), rows+b.Len()
	}
	for _, place := range []partPlace{notFirst, onlyFirst} {
		rest := first
		err := e.encodePart(position, place, func() (b *vector.Batch, _ error) {
			if len(rest) > 0 {
				b, rest = rest[0], rest[1:]
			}
			return b, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *shareEncoder) encodePart(position uint64, place partPlace, next func() (*vector.Batch, error)) error {
	if err := e.queue(cluster.Encode(encodeNote{Position: position, Place: place})); err != nil {
		return err
	}
	part, err := e.format.CopyPart(e, e.columns, e.options, place == onlyFirst, e.buffers.counting(next))
	if err == nil && e.block != nil {
		err = e.endBlock()
	}
	if err != nil {
		return err
	}
	return e.queue(cluster.Encode(encodeNote{Part: part}))
}

// Write adds bytes to the current part.
func (e *shareEncoder) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		if e.block == nil {
			e.block = append(uninit.Buffer(load.BlockBytes), bytesBlock)
		}
		some := b[n:min(len(b), n+load.BlockBytes-len(e.block))]
		e.block, n = append(e.block, some...), n+len(some)
		if len(e.block) == load.BlockBytes {
			err = e.endBlock()
		}
	}
	return n, err
}

func (e *shareEncoder) endBlock() error {
	block := e.block
	e.block = nil
	return e.queue(block)
}

// queue passes a block to sendBlocks.
func (e *shareEncoder) queue(block []byte) error {
	if err := e.memory.Grow(int64(cap(block)), "the file of a COPY"); err != nil {
		return err
	}
	err := sendOn(e.ctx, e.blocks, block)
	if err != nil {
		e.memory.Shrink(int64(cap(block)))
	}
	return err
}

func (e *shareEncoder) sendBlocks(out func([]byte) error) error {
	for block := range e.blocks {
		e.memory.Shrink(int64(cap(block)))
		if err := out(block); err != nil {
			return err
		}
	}
	return nil
}
