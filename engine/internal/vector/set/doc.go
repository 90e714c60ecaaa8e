// Package set has sets of INTs of any size: the argument of IN ?, and the values that are collected
// from a column.
//
// A [Set] has one of two forms. The dense form is a bit for each number between two bounds, which
// is the fastest to read and to fill. The sparse form is a roaring bitmap, for few numbers that lie
// far apart. A Set changes its form by itself: it is dense as long as that takes no more than some
// bytes for each member. Serialized, both forms are a 64-bit roaring bitmap in its portable form,
// where negative numbers are taken as unsigned. [InPieces] makes a dense form that skips wide gaps.
//
// A scan looks numbers up in a [Table] and collects them in a [Collector], and need not know which
// form a set has.
package set
