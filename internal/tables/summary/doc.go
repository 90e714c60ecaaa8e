// Package summary caches what follows from the statistics of many chunks, so that a query need not
// read those of all chunks of a large table.
//
// A version of a table has a [Cache], with summaries for each group of [GroupChunks] consecutive
// chunks and for the whole. A summary is computed when it is first needed, and is never stored or
// sent. The next version inherits those of the groups that have not changed.
//
// The caller says how to summarize some chunks, and how to merge two summaries:
//
//	rows := summary.Fold(cache, summary.Key{Name: "rows"}, chunks, countRows, add)
//
// A small table has a nil Cache, with which the same code reads all chunks. So the result must not
// depend on how the chunks are grouped.
package summary
