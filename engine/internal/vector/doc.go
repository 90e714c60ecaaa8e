// Package vector holds the rows that flow between operators. A [Vec] has up to [Size] values of one
// column in a wide form that is easy to index. A [Batch] is a set of rows. Its columns are computed
// vectors, or columns of a chunk that are loaded when an operator asks for them.
//
// Chunks stay encoded ([column.Array]: narrow integers, dictionary codes, bitmaps). An operator
// that can work on the encoded form gets it from [Batch.Array]. All others call [Batch.Col] and get
// int64, float64, bool or strings. Strings that come from a dictionary stay codes until somebody
// calls [Vec.Strings]. Likewise, the dates and timestamps in the result of a plan stay numbers
// until somebody calls Col: writers get the numbers from [Batch.Native]. And lists,
// structs and maps stay children for those who call [Batch.Nested].
//
// Batches and vectors belong to one worker, which reuses them for the next rows. An operator that
// keeps rows must copy them.
package vector
