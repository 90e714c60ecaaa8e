// Package exec runs plans with vectorised, morsel-driven operators on several workers.
//
// # How a plan runs
//
// A plan is cut into pipelines. A pipeline starts at a source: the chunks of a Scan, literal rows,
// or the result of a pipeline breaker. The source is cut into morsels. Workers take the morsels in
// order, turn each into [vector.Batch]es of up to vector.Size rows, pass them through the streaming
// operators (Filter, Project) and push them into a [sink]. The sinks that materialize their rows
// are the breakers: an aggregate, a sort, a window, a limit. When all workers are done, the result
// of the breaker is the source of the next pipeline. The last sink hands batches to the reader of
// the [Stream], in the order of the rows.
//
// Every batch has Seq, the sequence number of its morsel. The sinks that need the order of the rows
// restore it by Seq: the stream, LIMIT, and ORDER BY for rows with equal keys.
//
// Morsels are smaller where each row is much work, as before a nested loop or UNNEST. Before a
// breaker, the workers spread over the row groups of a file (scan_groups.go). A recursion runs one
// plan in each round. It keeps the workers of streaming operators, and the build sides and rows
// that do not change (loop.go).
//
// A join whose key has failed goes on without that row. The query then runs a check, which raises
// the error unless other joins drop the row (join_check.go).
//
// # Workers and batches
//
// A plan has as many workers as the budget has room for (workers.go). Each needs its vectors, the
// buffers of its source, and those of an operator that spills. If a query with more than two
// workers lacks memory before its first row, it may run again with two.
//
// Batches are smaller in plans with many expressions, and are processed in parts if functions make
// long strings. A batch only refers to its strings and lists, so a sink that copies rows takes it
// in parts of up to [Memory.BatchBytes]. If single rows are too large for all workers, those with
// later morsels wait (pipeline_admit.go).
//
// # Scans
//
// A chunk that is not cached is read through a cursor, into buffers that are reused. That of a
// directory unpacks ranges of some thousand rows, which stay in the processor's cache, and shorter
// ones if the budget demands it (scan_cursor.go). The columns of the filter come first, beginning
// with the cheapest conditions and the threshold of a top-k (scan_stages.go). Equality and IN look
// at strings while they are compressed. Later columns are read only for the rows that are left, if
// these are few. The reader of a text file gets the same stages (read_filter.go).
//
// ORDER BY with LIMIT begins with the chunks whose statistics promise the first rows, so most rows
// are never read. It sorts only its keys and the ids of the rows, and fetches the other columns at
// the end (fetch.go). That depends on what a node has cached, so it is no part of the plan, and
// EXPLAIN ANALYZE counts it as the sort.
//
// # Fragments
//
// A fragment runs like any plan, but [Options] limit its scans to some chunks, and give it the rows
// of earlier stages. Its rows can have the Seq that they would have in a run over all chunks. The
// coordinator needs it to restore the order, and a partial aggregate needs it to know the positions
// of its rows.
//
// # Rules
//
// A worker owns its batches, its evaluators and its sinkWorker, so the inner loops share and lock
// nothing. A sink copies what it retains, or refers to its arrays. So only some sinks get arrays
// that are Reused (see [lending]), and they must copy each string that is Borrowed to keep it.
// The strings that leave a partition of a spill are Borrowed, since its memory is released next.
// Every loop over batches checks the context, so that a query ends within a few milliseconds after
// it was cancelled. An operator reserves from the [Memory] budget before it allocates memory that
// grows with the data. If that is refused, a sort, aggregate, join or window spills to disk
// (spill.go).
//
// # Spilling
//
// An operator that is refused memory has emitted no row yet. It does the first of these that it
// can:
//
//  1. It goes on, and writes only what it has no room for (spill_overflow.go). An aggregate writes
//     blocks of groups, and the rows whose strings it has not seen yet. A join writes its build
//     side.
//  2. If it needs only a few times its memory, it runs in passes (spill_passes.go). Each pass scans
//     cheap inputs again, and takes the rows of some partitions. A costly probe side is read once,
//     and only the rows of the later passes are written.
//  3. It writes its input to a temporary file in up to 128 partitions, and runs for one after the
//     other. For that it restarts, which is possible because tables never change. So does an
//     operator whose input is refused memory.
//
// The first two keep most of the budget while they emit rows, so their sink must need little, or be
// able to spill. Rows are partitioned by the hashes of their keys, by ranges of dense keys, or for
// a sort by splitters from a sample. A partition that is still too large is split again. A join
// without keys cuts one side into blocks, and probes each with all of the other side.
//
// An aggregate by a key by which its table is clustered needs no disk (aggregate_ranges.go).
//
// If the order of the result is visible (order.go), the rows of a window or join are numbered
// first, and the results are sorted by these numbers. An aggregate with a group that is too large
// hands DISTINCT, MODE and quantiles to operators that can spill (optimize/spill.go).
//
// # Several queries
//
// Package schedule decides which workers compute, and which queries wait for memory. So a worker
// may wait whenever it checks its context, and in [Memory.Grow]. A query that has more than an
// eighth of the budget leaves the last eighth to others, and what others have does not count
// against it (memory_grow.go). A result whose reader holds up other queries goes to disk
// (result_overflow.go). A plan that has passed on no row restarts if others need its memory, or have
// filled the disk (restart.go).
package exec
