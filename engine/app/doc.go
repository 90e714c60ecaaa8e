// Package app runs programs on all nodes of a cluster at the same time.
//
// Write an [Application], and give it to [Main] in the main function of your program. [Run] and
// [RunLocal] run it without a command line. The application gets a [Node], with an engine whose
// tables all nodes share, a [Store] for values and DataFrames, and barriers.
//
// # How nodes agree
//
// No node is in charge. The nodes agree on who takes part in two steps, because each sees the
// others at a different moment. The node with the lowest id proposes, and the others acknowledge
// when they also see all nodes. If the proposer dies in between, the others ask each other whether
// any node has begun.
//
// Each node records that it has reached a barrier, ended, failed, or lost another node. The others
// follow these events with requests that stay open. When a node dies, these break, and all know
// long before gossip is sure. A node reports what it has heard before what follows from that, so a
// later error is never taken for the first.
//
// The first living node prepares the store before Run begins, and tidies it at the end (prepare.go).
//
// Nodes also leave in two steps: when all have ended, and when all know that. So the end of a node
// is never taken for its death.
package app
