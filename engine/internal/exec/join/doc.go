// Package join finds the rows of two inputs that belong together. It is the machinery of plan.Join.
//
// A [Join] belongs to a node of a plan. It keeps the rows of its build side in memory, and looks up
// those of its probe side. First, each worker gives its batches of the build side to Build. When
// all workers are done, Finish must be called. Then each worker pushes the batches of the other
// side into its own [Prober], which passes on the rows that it finds. At the end, Read returns the
// build rows that are part of the result because they had a match, or because they had none.
//
// A Prober copies no values. Its batches refer to the rows of both sides by their numbers (see
// [vector.Batch.Join]), and the operators above load the columns that they need.
package join
