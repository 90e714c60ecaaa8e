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
// nothing. A sink copies what it retains, or refers to its arrays. So only aggregates and top-ks
// get arrays that are Reused, and they must copy each string that is Borrowed before they keep it.
// Every loop over batches checks the context, so that a query ends within a few milliseconds after
// it was cancelled. An operator reserves from the [Memory] budget before it allocates memory that
// grows with the data. If that is refused, a sort, aggregate, join or window spills to disk
// (spill.go).
package exec
