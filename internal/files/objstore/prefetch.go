package objstore

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/internal/system/task"
)

// Prefetch begins with initialRequests at a time, and each response allows one more, up to
// maxRequests. A burst of new connections would overflow the backlog of a small server.
const initialRequests, maxRequests = 6, 32

// footerBytes is how much of the end of a columnar file its reader asks for first.
const footerBytes = 64 << 10

// Prefetch fetches in parallel what it takes to open files that were found: all of a small file,
// and both ends of a large one. It ignores local paths. An error recurs when the file is read.
func Prefetch(paths []string) {
	var failed atomic.Bool
	inParallel(paths, func(ctx context.Context, o Object) {
		for _, part := range ends(o) {
			if !failed.Load() && fetchPart(ctx, o, part[0], part[1]) != nil {
				failed.Store(true)
			}
		}
	})
}

// The most that a Window holds.
const (
	WindowFiles = 256
	WindowBytes = extentMemory
)

// Window holds the next files of a statement that reads them one by one. It is for one goroutine.
type Window struct{ held []Object }

// Move evicts the files of w from the cache, and is Prefetch for the whole of others, as far as
// they fit. The error of one file does not stop the rest.
func (w *Window) Move(paths []string) {
	for _, o := range w.held {
		o.cache.evict(o.key)
	}
	w.held = nil
	room := int64(WindowBytes)
	for _, path := range paths[:min(len(paths), WindowFiles)] {
		found := Found(path)
		if found == nil || found[0].cache == nil || found[0].Size > room {
			break
		}
		room -= found[0].Size
		w.held = append(w.held, found[0])
	}
	inParallel(paths[:len(w.held)], func(ctx context.Context, o Object) {
		_ = fetchPart(ctx, o, 0, o.Size) // the error recurs when the file is read
	})
}

// fetchPart puts n bytes of a file into its cache, if that lacks them and has room.
func fetchPart(ctx context.Context, o Object, at, n int64) error {
	if n == 0 || o.cache.get(o.key, make([]byte, 1), at) || !o.cache.hasRoom(n) {
		return nil
	}
	r := reader{Object: o}
	b, err := r.fetch(ctx, o.cache, at, n)
	if err == nil {
		o.cache.put(o.key, at, b)
	}
	return err
}

// inParallel calls fetch for files that were found, up to the first local one, and waits.
func inParallel(paths []string, fetch func(context.Context, Object)) {
	var g task.Group
	var spare atomic.Int64
	spare.Store(maxRequests - initialRequests)
	slots := semaphore.NewWeighted(maxRequests)
	slots.TryAcquire(spare.Load())
	for _, path := range paths {
		found, ctx := lookUp(path)
		if found == nil || found[0].cache == nil || slots.Acquire(ctx, 1) != nil {
			break
		}
		g.Go(func() error {
			defer slots.Release(1)
			fetch(ctx, found[0])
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
