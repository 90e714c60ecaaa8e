// Package fragment cuts a plan into the stages that the nodes of a cluster run, and encodes these.
//
// [Split] walks an optimised plan from its leaves up, while the query runs. Each operator joins the
// pending fragment of its input, if the rows are on the nodes where it needs them. If not, that
// fragment runs as a [Stage], and a plan.Exchange reads its output. So the exact size of a join's
// build side can be known before the planner chooses which rows move. What is left at the end runs
// on the coordinator:
//
//	Sort                      Sort
//	  Aggregate                 Merge
//	    Join           =>         Gather                stage 2
//	      Scan big                  Partial
//	      Scan small                  Join
//	                                    Scan big
//	                                    Broadcast       stage 1
//	                                      Scan small
//
// A fragment names all chunks of its scans, and each node reads a part of them. So all nodes see
// the same statistics, from which the two halves of an aggregate choose the state of its groups.
// If a join's probe side has too few chunks to spread evenly, their replicas share them by key.
// Nodes without a replica then fetch and cache a chunk, too.
//
// A scan whose rows go straight to the coordinator is no stage, but a plan.Remote: its rows stream,
// and each part can be retried on any node that has its chunks. Beside a node that lacks a
// function of the plan, the coordinator reads all chunks itself: see Options.Protocol.
//
// A plan.Deferred, such as a large WITH with several readers, runs first, once for each attempt.
// Its output keeps its partitioning.
//
// # Where operators run
//
//   - The build side of a join runs first. Then it is broadcast, or one side is sent to the rows of
//     the other, or both are partitioned: whatever costs the busiest node least. Every node reads
//     and caches a table of one chunk's size, or of a few chunks if it must be partitioned. A scan
//     in an earlier stage gets the keys for a runtime filter by a broadcast, if that costs less
//     than the rows that it saves.
//   - GROUP BY runs in place if the rows are partitioned by one of its keys. Otherwise the nodes
//     exchange the states of their groups, or the rows if there are nearly as many groups. A small
//     query counts some groups first, because statistics do not tell how keys are correlated.
//   - Dense groups and DISTINCT values go to the coordinator as arrays instead, if merging them
//     there costs less than the further stage. If the arrays of groups are large, each worker
//     merges a range of them. Many groups below a join stay spread.
//   - The rows of a single chunk are grouped on the node that reads it.
//   - A window is partitioned by its PARTITION BY, else by ranges of its order, or else it runs on
//     the coordinator.
//   - For ORDER BY, each node sorts a range that is cut from a sample. With a LIMIT, each keeps its
//     first rows.
//   - UNION ALL runs in place unless its order matters. Recursion runs on the coordinator.
//
// Storage knows no partitioning key. If each chunk has its own range of an INT, as ids and times
// often have, that range belongs to the node that reads the chunk. Build rows are sent there, and
// the large table stays in place. If each key must be on one node, a small stage first moves the
// rows at the edges of the ranges.
//
// One key partitions the rows if it has many values. That is cheaper than all keys, and later
// operators often have that key, too. Dense INTs are cut into equal ranges instead of hashed, so
// that joins and groups still use arrays.
//
// # Skew
//
// A stage reports the rows of each partition. Only if one is far too large, the planner samples the
// keys, and the nodes that made the rows partition them again, by ranges cut from the sample. In
// a join, the many rows of a hot key go to any node, and their matches to all. An aggregate with a
// hot key exchanges the states of its groups instead, and finds its quantiles by selection. A
// window cuts a hot partition into slices: see optimize.SlicedWindow.
//
// # Order
//
// Batches keep the Seq of their morsel through a stage if an operator above needs the order of the
// rows, and readers merge their sources by it. Seq does not order the rows of one morsel that have
// gone to several nodes. So below a sort, a window or an aggregate such as FIRST, the probe rows of
// a join stay on their nodes, or all go to the coordinator.
//
// # Encoding
//
// [Encode] and [Decode] carry fragments and expressions between nodes. A table is encoded as its id
// and name, and a function as its name and the number of the overload. Decode checks a plan as if a
// binder had made it: columns exist in the input, and arguments have the types that functions and
// aggregates take. Invalid bytes cause an error, never a panic, and take memory in proportion to
// their length. So does a function that only newer versions know. What changes only the warnings of
// a plan travels beside these bytes, as [Marks].
//
// Go functions that are closures and tables without an id cannot go to another node: Encode returns
// [ErrNotPortable], and [Split] keeps them outside fragments. Go functions that the program has
// registered are encoded as their name, after a hash that identifies the build.
package fragment
