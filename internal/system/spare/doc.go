// Package spare keeps large buffers for reuse, until the next garbage collection.
//
// A sync.Pool keeps one for each core on which a goroutine has run, so two workers on 64 cores may
// leave 64. A [List] has only as many as were in use at one time:
//
//	var buffers spare.List[[]byte]
//	b := buffers.Get()
//	defer buffers.Put(b)
package spare
