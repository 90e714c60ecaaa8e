package objstore

import (
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/internal/task"
)

// Prefetch begins with initialRequests at a time, and each response allows one more, up to
// maxRequests. A burst of new connections would overflow the backlog of a small server.
const initialRequests, maxRequests = 6, 32

// footerBytes is how much of the end of a columnar file its reader asks for first.
const footerBytes = 64 << 10

// Prefetch fetches in parallel what it takes to open files that were found: all of a small file,
// and both ends of a large one. It ignores local paths. An error recurs when the file is read.
func Prefetch(paths []string) {
	var g task.Group
	var failed atomic.Bool
	var spare atomic.Int64
	spare.Store(maxRequests - initialRequests)
	slots := semaphore.NewWeighted(maxRequests)
	slots.TryAcquire(spare.Load())
	for _, path := range paths {
		found, ctx := lookUp(path)
		if found == nil || found[0].cache == nil || failed.Load() || slots.Acquire(ctx, 1) != nil {
			break
		}
		g.Go(func() error {
			defer slots.Release(1)
			r := reader{Object: found[0]}
			for _, part := range ends(r.Object) {
				at, n := part[0], part[1]
				if r.cache.get(r.key, make([]byte, 1), at) || !r.cache.hasRoom(n) {
					continue
				}
				b, err := r.fetch(ctx, r.cache, at, n)
				if err != nil {
					failed.Store(true)
					return err
				}
				r.cache.put(r.key, at, b)
			}
			if spare.Add(-1) >= 0 {
				slots.Release(1)
			}
			return nil
		})
	}
	_ = g.Wait()
}

// ends returns the offsets and lengths of the parts that are read when a file is opened.
func ends(o Object) [][2]int64 {
	switch {
	case o.Size == 0:
		return nil
	case o.Size <= smallFile:
		return [][2]int64{{0, o.Size}}
	case IsColumnar(o.Address):
		return [][2]int64{{0, minFetch}, {o.Size - footerBytes, footerBytes}}
	}
	return [][2]int64{{0, minFetch}, {o.Size - 1, 1}} // whether the last line has a line break
}
