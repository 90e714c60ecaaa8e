package load

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/task"
)

// background stores the chunks of a Writer while that gets further rows. The first error ends the
// work on all, and so does the end of a context with which somebody waits for them.
type background struct {
	team    *task.Team
	memory  *exec.Memory
	bytes   atomic.Int64  // reserved for chunks
	running chan struct{} // has an element for each chunk
	all     sync.WaitGroup

	ctx    context.Context // nil until the first chunk
	cancel context.CancelCauseFunc
}

func newBackground(threads int, memory *exec.Memory) *background {
	// The columns of a chunk keep several threads busy, and each further chunk takes memory.
	return &background{team: task.NewTeam(threads), memory: memory, running: make(chan struct{}, 2+threads/4)}
}

// reserve takes memory for a chunk, and reports whether the budget can spare it. If not at once,
// it first waits for the earlier chunks.
func (b *background) reserve(ctx context.Context, bytes int64) bool {
	share := b.memory.Limit() / 8
	try := func() bool {
		all := b.bytes.Load() + bytes
		return all <= share && b.memory.GrowLeaving(bytes, 2*all, "a new table") == nil // the query needs some, too
	}
	ok := try() || b.wait(ctx) == nil && try()
	if ok {
		b.bytes.Add(bytes)
	}
	return ok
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

// await waits until a chunk that was started closes a channel.
func (b *background) await(ctx context.Context, closed <-chan struct{}) error {
	defer b.cancelWith(ctx)()
	return receive(b.ctx, closed)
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

// receive waits until a channel is closed, or ctx ends.
func receive(ctx context.Context, closed <-chan struct{}) error {
	select {
	case <-closed:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
