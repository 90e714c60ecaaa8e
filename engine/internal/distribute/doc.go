// Package distribute runs plans on the nodes that have the data. As the coordinator of a query, it
// runs the stages that package fragment chooses. As a worker, it runs its part of each.
//
// Begin with [Runner], which stands for this node. [Runner.Options] lets exec distribute a plan.
// A stage is one request to each node that takes part (query_stage.go is the coordinator's side,
// and stage.go the worker's). Its rows are routed to partitions (route.go), and stay on the node as
// blocks (output.go) until a later stage reads them (input.go). When that begins, the nodes push
// small partitions to their readers (push.go), and these pull the large ones. If a node fails, all
// stages start again on the others (query.go).
//
// The rows of a plan.Remote stream to the coordinator instead, and the part of a node that fails is
// retried on other replicas (units.go and fragments.go).
//
// An output lives as long as its request, so a coordinator that dies leaves nothing behind. Outputs
// of a few kilobytes travel in the reply and the next request instead. The coordinator has the
// whole last output before it returns a row, so a restart loses or repeats none.
//
// Rows travel in the narrow layouts of storage, and are read in place. Strings travel as codes if
// they come from the dictionary of a table, and with a dictionary for each block if they come from
// another one. On a slow link, their numbers are bit-packed for the way (batches_packed.go), and
// package wire compresses the rest.
//
// # Late nodes
//
// All chunks are assigned before a stage, so a short one takes one request to each node, and the
// same replicas stay warm. Three mechanisms keep one node from holding up the others:
//
//   - The coordinator remembers which nodes have been slow (speeds.go). They get fewer chunks, and
//     narrower ranges of keys or hashes. Sampled ranges and the chunks of files stay equal.
//   - When half of the parts have ended and a grace time is over, late parts hand the chunks that
//     they have not begun to idle replicas (scheduler.go). These run the stage again for them. The
//     stage must not depend on where a chunk is read: see fragment.Stage.Movable.
//   - If a node stops answering pings, a repeatable query starts again without it, provided that
//     others have its chunks (silence.go). Later queries avoid it until it answers.
//
// # Larger clusters
//
// No more than eight nodes have been measured, so these figures are estimates. A request takes
// about 0.06 ms of CPU time on each side (BenchmarkFetch in cluster/peers). With N nodes, a stage
// costs its coordinator N requests, and a large exchange costs each node 2 × (N − 1).
//
// With 64 nodes that is 4 ms and 8 ms, so a query of six stages takes at least 75 ms. It gains half
// of what 64 nodes could only if it takes one node five seconds. A table needs several chunks for
// each node to spread evenly, which is some 50 million rows.
//
// A thousand nodes need more than this design has:
//
//   - An exchange is a million requests. It would need two levels, and the coordinator a tree.
//   - A node accepts 1,000 connections, of which 250 have the cheap requests. A sort has at most
//     128 ranges.
//   - One failure restarts all stages. Single parts would have to be retried, from replicated
//     outputs.
//   - A coordinator asks all nodes which chunks they have, and a change of the catalogue waits for
//     all.
//   - Each node has the manifest and the dictionaries of every table that it reads. For 10¹² rows a
//     manifest lists 7.6 million chunks, so it would have to be sharded.
package distribute
