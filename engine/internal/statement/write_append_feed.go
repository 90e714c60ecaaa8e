package statement

import (
	"context"
	"io"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Feed passes the batches of an appender to its statement. It is for one goroutine.
type Feed interface {
	// Add takes a batch, whose memory is in use until FeedDepth further ones have been added.
	Add(b *vector.Batch) error
	// Commit completes the statement.
	Commit() (*Result, error)
	// Close releases all. The context of the Feed must have ended.
	Close() error
}

// FeedDepth is the number of batches by which an appender can be ahead of its statement.
const FeedDepth = 8

// NewFeed returns a Feed for some columns of a table. If its statement would block others, it
// spools the rows, and runs only during Commit.
func NewFeed(ctx context.Context, to Destination, into AppendColumns, blocks bool) Feed {
	into.Yields = !blocks
	run := func(next NextRows) (*Result, error) { return to.Append(ctx, into, next) }
	if !blocks {
		return &streamingFeed{run: run, batches: make(chan *vector.Batch, FeedDepth-1), ended: make(chan struct{})}
	}
	return &spoolingFeed{run: run, Queue: spool.Queue{Space: to.TempSpace(), Types: sqltype.FieldTypes(into.Columns)}}
}

type spoolingFeed struct {
	spool.Queue
	run func(NextRows) (*Result, error)
}

func (f *spoolingFeed) Commit() (*Result, error) {
	return f.run(func(context.Context) (*vector.Batch, error) { return f.Next() })
}

// streamingFeed runs its statement in another goroutine, from the first batch on.
type streamingFeed struct {
	run     func(NextRows) (*Result, error)
	batches chan *vector.Batch // closed by Commit alone
	started sync.Once
	running sync.WaitGroup

	ended  chan struct{}
	result *Result // set before ended is closed
	err    error   // likewise
}

func (f *streamingFeed) start() {
	task.Go(&f.running, func() (err error) {
		f.result, err = f.run(f.next)
		return err
	}, func(err error) {
		f.err = err
		close(f.ended)
	})
}

func (f *streamingFeed) next(ctx context.Context) (*vector.Batch, error) {
	select {
	case b, ok := <-f.batches:
		if !ok {
			return nil, io.EOF
		}
		return b, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (f *streamingFeed) Add(b *vector.Batch) error {
	f.started.Do(f.start)
	select {
	case f.batches <- b:
		return nil
	case <-f.ended:
		return f.err
	}
}

func (f *streamingFeed) Commit() (*Result, error) {
	f.started.Do(f.start)
	close(f.batches)
	<-f.ended
	return f.result, f.err
}

func (f *streamingFeed) Close() error {
	f.running.Wait()
	return nil
}
