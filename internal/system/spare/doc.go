// Package spare keeps large buffers for reuse, until they have been idle for a whole cycle of the
// garbage collector.
//
// A sync.Pool keeps one for each core on which a goroutine has run, so two workers on 64 cores may
// leave 64. A [List] has only as many as were in use at one time:
//
//	var buffers spare.List[[]byte]
//	b := buffers.Get()
//	defer buffers.Put(b)
package spare
