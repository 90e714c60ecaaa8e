package backup

import (
	"cmp"
	"context"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/task"
)

// pipeline encodes a few arrays at a time, and meanwhile stores many of their files. Arrays take
// memory and requests in their order, so one may wait for an earlier one while it holds them.
type pipeline struct {
	ctx    context.Context // ends with the first error
	cancel context.CancelFunc
	jobs   *task.Group

	encoding sync.WaitGroup // the jobs that still need their arrays
	encoders chan struct{}  // has an element for each of them
	admitted chan struct{}  // is closed when all jobs so far have room for their files

	arrays   room // that are being encoded
	files    room // that are being stored
	previous room // arrays of the previous backup that are being compared
	release  func()
}

// room is a number of bytes that goroutines share.
type room struct {
	*semaphore.Weighted
	limit int64
}

func newRoom(limit int64) room { return room{semaphore.NewWeighted(limit), limit} }

// take waits for some bytes, or for all if there are fewer.
func (r room) take(ctx context.Context, bytes int64) (release func(), _ error) {
	bytes = min(bytes, r.limit)
	return func() { r.Release(bytes) }, r.Acquire(ctx, bytes)
}

// largeFileBytes is a size that few files of columns exceed.
const largeFileBytes = 8 << 20

func newPipeline(ctx context.Context, requests int) *pipeline {
	p := &pipeline{encoders: make(chan struct{}, parallelFiles), admitted: make(chan struct{})}
	close(p.admitted)
	ctx, p.cancel = context.WithCancel(ctx)
	p.jobs, p.ctx = task.WithContext(ctx)
	p.jobs.SetLimit(requests)
	var bytes int64
	bytes, p.release = reserveTransfer(ctx, int64(requests)*largeFileBytes)
	p.arrays, p.files = newRoom(partBytes(ctx)), newRoom(bytes)
	p.previous = newRoom(min(partBytes(ctx), maxTransferBytes/partCopies))
	return p
}

// add calls encode for an array of some bytes, and then store, in a new goroutine.
func (p *pipeline) add(bytes int64, encode func() ([]byte, error), store func(content []byte) error) error {
	releaseArray, err := p.arrays.take(p.ctx, bytes)
	if err != nil {
		return err
	}
	exec.AwaitCollector() // each array leaves several times its size as garbage
	p.encoders <- struct{}{}
	p.encoding.Add(1)
	turn, admitted := p.admitted, make(chan struct{})
	p.admitted = admitted
	p.jobs.Go(func() error {
		var content []byte
		err := task.Run(func() (err error) {
			content, err = encode()
			return err
		})
		<-turn
		releaseFile, refusal := p.files.take(p.ctx, int64(len(content)))
		close(admitted)
		releaseArray()
		<-p.encoders
		p.encoding.Done()
		if refusal == nil {
			defer releaseFile()
		}
		if err := cmp.Or(err, refusal); err != nil {
			return err
		}
		return store(content)
	})
	return nil
}

// wait ends p, and returns the first error.
func (p *pipeline) wait() error {
	defer p.release()
	defer p.cancel()
	return p.jobs.Wait()
}
