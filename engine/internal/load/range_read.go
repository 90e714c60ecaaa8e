package load

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/sor"
)

// read reads a range: the first one on this node, any other on its own node.
func (l *rangeLoad) read(ctx context.Context, r *fileRange) error {
	if r.index == 0 {
		return l.readLocal(ctx, r)
	}
	if err := l.readRemote(ctx, r); err != nil {
		return fmt.Errorf("node %s: %w", r.node.String(), err)
	}
	return nil
}

// readLocal reads the first range. Its chunks go into the table unchanged.
func (l *rangeLoad) readLocal(ctx context.Context, r *fileRange) error {
	o := l.o
	o.From, o.Len = r.From, r.Len
	o.Progress = func(p sor.Progress) { l.advance(r, p) }
	var chunks atomic.Int64
	report, dicts, err := l.in.Read(ctx, o, func(c sor.Chunk) error {
		chunks.Add(1)
		return l.w.Write(ctx, c.Seq, c.Arrays)
	})
	if row := (*sor.RowError)(nil); errors.As(err, &row) {
		l.fail(r, row)
		return nil
	}
	if err != nil {
		return err
	}
	l.done(r, &rangeRead{Report: report, Chunks: int(chunks.Load())})
	for col, d := range dicts {
		if d != nil {
			l.mergers[col].Add(d)
		}
	}
	close(r.merged)
	return nil
}

// advance stores how much of a range has been read, and reports the progress of the load.
func (l *rangeLoad) advance(r *fileRange, p sor.Progress) {
	r.bytes.Store(p.Bytes)
	r.rows.Store(p.Rows)
	l.progressMu.Lock()
	defer l.progressMu.Unlock()
	l.progress()
}

// readRemote asks a worker to read its range. The response consists of notes, the last of which
// holds a rangeRead; then the dictionaries that this lists; and then what the table must know about
// the chunks.
func (l *rangeLoad) readRemote(ctx context.Context, r *fileRange) error {
	q := l.request
	q.Index, q.Slice = r.index, r.Slice
	var left []int // columns whose dictionaries have not come yet
	var read *rangeRead
	var part []byte
	err := l.loader.Node.Fetch(ctx, r.node, kindRange, cluster.Encode(q), func(block []byte) (err error) {
		switch {
		case read == nil:
			if read, err = l.note(ctx, r, block); err != nil || read == nil || read.Failed != nil {
				return err
			}
			left = read.Dicts
		case len(left) > 0:
			if err := l.merge(r, left[0], block); err != nil {
				return err
			}
			left = left[1:]
		case part == nil && read.Chunks > 0:
			part = block
			return nil
		default:
			return cluster.ErrGarbled
		}
		if len(left) == 0 {
			close(r.merged)
		}
		return nil
	})
	switch {
	case err != nil:
		return err
	case read == nil || len(left) > 0:
		return cluster.ErrGarbled
	case read.Failed != nil || read.Chunks == 0:
		return nil
	case part == nil:
		return cluster.ErrGarbled
	}
	return l.w.Add(part)
}

// note handles a note of a node. After the last note it waits until all earlier ranges have merged
// their dictionaries, and returns what the node has read. Before, it returns nil.
func (l *rangeLoad) note(ctx context.Context, r *fileRange, block []byte) (*rangeRead, error) {
	var n rangeNote
	if err := cluster.Decode(block, &n); err != nil {
		return nil, err
	}
	if n.Progress != nil {
		l.advance(r, *n.Progress)
	}
	if n.Read == nil {
		return nil, nil
	}
	if n.Read.Wider {
		return nil, sor.ErrWider
	}
	if n.Read.Failed != nil {
		l.fail(r, &sor.RowError{Problem: *n.Read.Failed})
		return n.Read, nil
	}
	if n.Read.Report == nil || n.Read.Chunks < 0 {
		return nil, cluster.ErrGarbled
	}
	l.done(r, n.Read)
	before := l.ranges[r.index-1]
	select {
	case <-before.merged:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	r.first, r.codes = before.first+before.chunks, map[int][]uint32{}
	return n.Read, nil
}

// merge adds the dictionary of a column of a range to the table's.
func (l *rangeLoad) merge(r *fileRange, col int, block []byte) error {
	if col < 0 || col >= len(l.mergers) || l.mergers[col] == nil || r.codes[col] != nil {
		return cluster.ErrGarbled
	}
	d, err := column.ReadDict(block)
	if err != nil {
		return err
	}
	r.codes[col] = l.mergers[col].Add(d)
	return nil
}
