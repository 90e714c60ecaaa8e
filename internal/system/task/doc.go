// Package task runs the work of statements, loads and requests. A panic in it is the error of this
// work and not the end of the process. So is a memory fault, which comes from reading a mapped
// file if the disk fails or the file has become shorter, and a function of the user's program that
// ends its goroutine.
//
// All goroutines of such work are started by a [Group], which has the methods of an
// errgroup.Group, or by [Go]. Work in the caller's goroutine is wrapped in [Run]. A stack overflow
// cannot be recovered, so recursions over untrusted input need a limit. A [Team] shares a number
// of threads among nested loops.
//
//	g, ctx := task.WithContext(ctx)
//	g.Go(func() error { return read(ctx, part) })
//	err := g.Wait()
package task
