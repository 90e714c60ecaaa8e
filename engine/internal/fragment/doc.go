// Package fragment splits a plan into the part that the coordinator runs and the fragments that it
// pushes down to the data nodes, and encodes these.
//
// [Split] takes an optimised plan and finds the part that can run where the chunks are: a Scan with
// its filters and projections. The part may end with a partial aggregate or DISTINCT
// (plan.Partial), the candidates of a top-k (plan.Top), or a LIMIT. In the resulting plan it is the
// input of a plan.Remote:
//
//	Project                       Project
//	  Aggregate                     Merge
//	    Filter             =>         Remote
//	      Scan t                        Partial
//	                                      Filter
//	                                        Scan t
//
// The fragment names all chunks of the scan, and each node reads a part of them. The choice of the
// part is not in the plan. So all parts and the Merge see the same statistics, from which an
// aggregate chooses the layout of its groups. Every part can be retried on any node that has its
// chunks, and returns the same rows.
//
// A fragment may have joins above its Scan. The rows of their other sides are part of the fragment
// (plan.Broadcast): the coordinator computes them, before the fragment leaves. So a fragment has
// one Scan, or two below a join of which both sides are shuffled.
//
// While a node runs a release without logical types, fragments have only what is known to give the
// same there: see Options.Basic.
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
// If it would cost too much to merge partial aggregates, the whole aggregate is part of the
// fragment, above a plan.Shuffle. Each node then gets all rows of its groups, from all nodes that
// have chunks.
//
// Go functions that are closures and tables without an id cannot go to another node: Encode returns
// [ErrNotPortable], and [Split] keeps them outside fragments. Go functions that the program has
// registered are encoded as their name, after a hash that identifies the build.
package fragment
