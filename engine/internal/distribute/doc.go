// Package distribute runs plans on the nodes that have the data. It cuts fragments out of a plan,
// sends them to the nodes that have the chunks, and runs the fragments that other nodes send.
//
// Begin with [Runner], which stands for this node. [Runner.Split] cuts a plan, and [Runner.Options]
// lets exec run the fragments. A fragment travels as bytes, with the numbers of the chunks to read,
// and its rows come back in blocks (units.go asks, and fragments.go answers). If a node fails,
// other nodes that have its chunks run its part again. Aggregates with very many groups are
// shuffled: each node gets the rows of some of the keys from all other nodes (shuffle.go).
package distribute
