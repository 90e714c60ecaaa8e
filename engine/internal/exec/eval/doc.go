// Package eval evaluates plan expressions on vectors.
//
// Filters produce selections, and use masks, which work on encoded data, where they can. An
// [Evaluator] belongs to one worker. It evaluates one expression for batch after batch, and reuses
// its memory. It uses strings in dictionary form wherever that is cheaper: an expression over a
// single column with a dictionary is computed once for each string of the dictionary, not for each
// row.
package eval
