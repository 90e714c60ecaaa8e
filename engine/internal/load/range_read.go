package load

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/sor"
)

// readLocal reads the first range. Its chunks go into the table unchanged.
func (l *rangeLoad) readLocal(ctx context.Context, r *fileRange) error {
	o := l.o
	o.From, o.Len = r.From, r.Len
	o.Progress = func(p sor.Progress) { l.advance(r, p) }
	var chunks atomic.Int64
	report, _, err := l.in.Read(ctx, o, func(c sor.Chunk) error {
		if chunks.Add(1) == 1 {
			copy(l.dicts, c.Dicts)
		}
		return l.w.Write(ctx, c.Seq, c.Arrays)
	})
	if row := (*sor.RowError)(nil); errors.As(err, &row) {
		l.fail(r, row)
		return nil
	}
	if err != nil {
		return err
	}
	for _, d := range l.dicts {
		if d != nil {
			d.Ask(nil) // the read has released its memory
		}
	}
	l.done(r, report)
	if err = l.report(ctx, 0, &partResult{Chunks: int(chunks.Load())}); err == nil {
		close(l.all[0].merged)
	}
	return err
}

// advance stores how much of a range has been read, and reports the progress of the load.
func (l *rangeLoad) advance(r *fileRange, p sor.Progress) {
	r.bytes.Store(p.Bytes)
	r.rows.Store(p.Rows)
	l.progressMu.Lock()
	defer l.progressMu.Unlock()
	l.progress()
}

// readRemote asks a worker to read its range.
func (l *rangeLoad) readRemote(ctx context.Context, r *fileRange) error {
	q := l.request
	q.Index, q.Slice = r.index, r.Slice
	return l.receive(ctx, r.index, r.node, kindRange, q, func(n partNote) error {
		if n.Progress != nil {
			l.advance(r, *n.Progress)
		}
		switch {
		case n.Read == nil:
		case n.Read.Wider:
			return sor.ErrWider
		case n.Read.Failed != nil:
			l.fail(r, &sor.RowError{Problem: *n.Read.Failed})
		case n.Read.Report == nil:
			return cluster.ErrGarbled
		default:
			l.done(r, n.Read.Report)
		}
		return nil
	})
}
