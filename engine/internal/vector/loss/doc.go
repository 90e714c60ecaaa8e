// Package loss counts the values that a statement could not convert, and writes its warnings.
//
// An expression that turns a value into NULL, or compares a time or a number by its bytes, adds a
// [Loss] to the [Tally] of its batch, and a reader to that of its context. Batches without one,
// such as the planner's samples, count nothing.
//
// A count is never too high. Tallies are added only if they are about different rows: those of
// workers, of nodes, and of the inputs of a union. If they may be about the same rows, as for two
// expressions over one column, an operator that is retried, or the joins that replace one on an OR,
// the greater one counts, and the warning says "at least".
package loss
