// Package join implements plan.Join: a hash join if there are equality keys, a range join for
// inequalities, also among the rows of a key, and otherwise a nested-loop join.
//
// A [Join] belongs to a node of a plan. It materializes its build side in memory, and probes it
// with the rows of the other side. First, each worker gives its batches of the build side to Build.
// When all workers are done, Finish must be called. Then each worker pushes the batches of the
// probe side into its own [Prober], which passes on the rows that it finds. At the end, Read
// returns the build rows that are part of the result because they had a match, or because they had
// none.
//
// A Prober copies no values (late materialization). Its batches refer to the rows of both sides by
// their numbers (see [vector.Batch.Join]), and the operators above load the columns that they need.
//
// The keys become numbers: indexes of an array if their ranges are small, ranks in a bitmap if they
// are larger, and otherwise words in a hash table. The keys of the build side also become a runtime
// filter on the scans of the probe side, which drops rows early and skips whole chunks. Many build
// rows are first partitioned by ranges of these numbers, so that all workers fill the index. Strings
// get their numbers only in Finish: the count of rows then says how large their table must be, and
// whether the codes of a dictionary are worth keeping.
//
// A range join sorts the build rows of each key by one inequality, and finds those that satisfy the
// others by running minima and segment trees (range_index.go). For a band in a second dimension,
// strips of these rows are sorted once more (range_strips.go). A LIKE is searched by the range of
// its pattern's prefix. ASOF JOIN is a range join with the interval from each right row to the
// next. If its left side is small, a semi join first drops the right rows that are nearest to none
// of the left ones.
package join
