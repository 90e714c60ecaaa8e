// Package window implements plan.Window: it computes window functions.
//
// A [Window] materializes its input, with references into the chunks. Finish sorts only the numbers
// of the rows, and writes each result to the position of its row. Read then returns the input with
// the new columns.
//
//   - keys.go turns the partition of a row into 32 bits, and its position in the order into 64.
//     Keys that need more are replaced by their ranks first, as are strings (keys_string.go).
//   - sort.go sorts these by radix. top.go first drops rows that cannot be among the first, and
//     ties.go sorts peers.
//   - Workers take whole partitions, or overlapping parts of a large one (section.go, run.go), with
//     the totals of the rows before and after them (carry.go). frame.go finds the rows that each
//     row sees.
//   - rank.go has the ranking functions. navigation.go finds the row whose value LAG and the like
//     return.
//   - slide.go aggregates sliding frames in constant time for each row, and never subtracts, so
//     that sums of FLOATs lose no digits. aggregate.go uses it for the common aggregates, and
//     states.go for all others, by their aggregate.State. moving.go has quantiles, MODE and
//     DISTINCT, which add and remove values in the trees of tree.go, as MAD does (deviation.go).
//     LIST keeps only its frames, and makes the lists when they are read (list.go).
//
// A [Pipeline] computes ROW_NUMBER, LAG and the like without a sort, and keeps only a few batches.
//
// [Stream] is for partitions that do not fit in memory. It reads sorted rows from disk, with a
// cursor for each bound of a frame (cursor.go).
package window
