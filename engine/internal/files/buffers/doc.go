// Package buffers limits the memory for reading Parquet and Arrow files, whatever sizes their
// writers have chosen.
//
// A reader cuts its file into chunks of the bytes that [Limits] allow, and states the [Size] of
// each column, from which a statement derives its number of workers:
//
//	limits := buffers.NewLimits(budget)
//	workers := limits.Workers(threads, size)
//
// A page or a record must be decompressed whole. If it is large, it lies in a mapped temporary
// file, which all workers share (mapped.go).
package buffers
