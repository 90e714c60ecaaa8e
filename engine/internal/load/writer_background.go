package load

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/task"
)

// background stores the chunks of a Writer while that gets further rows. The first error ends the
// work on all, and so does the end of a context with which somebody waits for them.
type background struct {
	team    *task.Team
	memory  *exec.Memory
	bytes   atomic.Int64  // reserved for chunks
	enough  int64         // only a single chunk may have more bytes
	ended   chan struct{} // gets an element, unless it has one, after a chunk has ended
	running chan struct{} // has an element for each chunk
	all     sync.WaitGroup

	ctx    context.Context // nil until the first chunk
	cancel context.CancelCauseFunc
}

func newBackground(team *task.Team, memory *exec.Memory) *background {
	// The columns of a chunk keep several threads busy, and each further chunk takes memory.
	threads := team.Threads()
	return &background{
		team: team, memory: memory, enough: int64(threads) * 32 << 20,
		running: make(chan struct{}, 2+threads/4), ended: make(chan struct{}, 1),
	}
}

// reserve takes memory for a chunk, and reports whether the budget can spare it. It first waits for
// as many of the earlier chunks as that needs.
func (b *background) reserve(ctx context.Context, bytes int64) bool {
	for {
		isAlone := len(b.running) == 0
		all := b.bytes.Load() + bytes
		mayGrow := all <= b.memory.Limit()/8 && (isAlone || all <= b.enough)
		if mayGrow && b.memory.GrowLeaving(bytes, 2*all, "a new table") == nil { // the query needs some, too
			b.bytes.Add(bytes)
			return true
		}
		if isAlone || b.await(ctx, b.ended) != nil {
			return false
		}
	}
}

func (b *background) release(bytes int64) {
	b.bytes.Add(-bytes)
	b.memory.Shrink(bytes)
}

// start calls store in another goroutine, and then releases the bytes of its chunk. It waits while
// too many run.
func (b *background) start(ctx context.Context, bytes int64, store func(context.Context) error) error {
	if b.ctx == nil { // ctx may end with the caller's call
		b.ctx, b.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	}
	defer b.cancelWith(ctx)()
	b.running <- struct{}{}
	task.Go(&b.all, func() error { return store(b.ctx) }, func(err error) {
		if err != nil {
			b.cancel(err)
		}
		b.release(bytes)
		<-b.running
		select {
		case b.ended <- struct{}{}:
		default:
		}
	})
	return context.Cause(b.ctx)
}

// cancelWith ends the work if ctx ends before stop is called.
func (b *background) cancelWith(ctx context.Context) (stop func() bool) {
	cancel := func() { b.cancel(context.Cause(ctx)) }
	if ctx.Err() != nil {
		cancel()
	}
	return context.AfterFunc(ctx, cancel)
}

// await waits for a signal from a chunk that was started.
func (b *background) await(ctx context.Context, signal <-chan struct{}) error {
	defer b.cancelWith(ctx)()
	return receive(b.ctx, signal)
}

// wait waits until all chunks are stored.
func (b *background) wait(ctx context.Context) error {
	if b.ctx == nil {
		return nil
	}
	defer b.cancelWith(ctx)()
	b.all.Wait()
	return context.Cause(b.ctx)
}

// stop ends the work on all chunks, and releases their memory.
func (b *background) stop() {
	if b.ctx != nil {
		b.cancel(nil)
		b.all.Wait()
	}
	b.release(b.bytes.Load())
}

// receive waits for a signal, or until ctx ends.
func receive(ctx context.Context, signal <-chan struct{}) error {
	select {
	case <-signal:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
