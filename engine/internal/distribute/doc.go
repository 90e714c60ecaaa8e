// Package distribute runs plans on the nodes that have the data. As the coordinator of a query, it
// splits fragments off the plan and sends them to the nodes that have replicas of the chunks. As a
// worker, it runs the fragments that coordinators send.
//
// Begin with [Runner], which stands for this node. [Runner.Split] cuts a plan, and [Runner.Options]
// lets exec run the fragments. A fragment travels as bytes, with the numbers of the chunks to read,
// and its rows come back in blocks (units.go is the coordinator's side, and fragments.go the
// worker's). If a node fails, its part is retried on other replicas. Aggregates with very many
// groups are shuffled: each node gets the rows of some of the keys from all other nodes
// (shuffle.go).
package distribute
