// Package share restricts a bound plan to one of several shares of its rows, for DataFrame.Share.
//
// Each share is planned by itself, perhaps in another process, and yet all must divide the rows in
// the same way. So [Plan] decides by the operators alone, and never by statistics, chunks, caches
// or what reads the share. It takes the first of these ways that is right:
//
//   - An operator that treats each row by itself passes the division on to its input. A source
//     gives a range of its rows.
//   - Groups, and windows with partitions, are divided by a hash of their keys.
//   - Other rows are divided by a hash of the columns that are the same in every run.
//   - Rows that may differ from run to run, such as those of RAND or of a LIMIT without an order,
//     are all in share 0. repeat.go tells which these are.
package share
