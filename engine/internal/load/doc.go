// Package load makes tables from files, from the lines of text files, and from rows.
//
// Begin with [Loader.Load]. It reads a file on one node, or deals a large text to all nodes
// (ranges.go). A [Writer] takes rows, or lets the nodes that compute them write them
// (part_rows.go). parts.go describes how several nodes write one table. Each write has a [Target].
//
// # Threads
//
// A Writer only assigns the batches of a query to chunks (writer_query.go). The columns of several
// chunks are then built and compressed side by side, by a task.Team. Chunks take turns with a
// column's dictionary, so the rows, their chunks and their codes do not depend on the threads.
// Chunks on their way take up to an eighth of the budget. If one needs more, the Writer copies its
// rows at once. A chunk ends at a share of the budget (writer_size.go), so that the query keeps the
// memory that it needs.
//
// # Appends
//
// Each chunk that is added to a table passes package conform. Small INSERTs that
// wait for one table at the same time form a group commit (group_commit.go): they share one
// segment, and succeed or fail together.
//
// # Updates
//
// An [Updater] takes the ids of rows and their new values in some columns. It merges these with the
// old values into patches, on all threads, or appends the whole rows if a chunk has few of them.
// In a cluster, a [SharedUpdate] gives each node the rows of some chunks and an Updater. Its
// patches and its appended rows are parts of two pieces, which the coordinator commits.
//
// # Several nodes
//
// Every node that writes a part has its own codes for strings, since asking for each would cost a
// round trip for every few rows. Dictionaries begin as copies of those of the source table, so
// nobody hashes or sorts their strings again. The node that scans rows also writes them, unless
// less than a quarter of each chunk remains: then they first move to equal ranges of the table's
// order.
package load
