// Package source makes tables of the files that queries name.
//
// A statement gets them from its [Files]. A large text file is only a sample of its first rows at
// first, which gives the schema and the estimates. The plan that is bound to it shows which
// partitions and columns the query needs. Then the file is streamed, or these columns are loaded.
// If a later row has other types than the sample, the query is bound again. [Files.Bind] has
// that loop, and state.go the ways of reading a file and the events that rule them out. What is
// done for later statements depends on a columnfile.CachePolicy.
//
// The [Cache] of an engine has the tables of text files and the open Parquet and Arrow files, for
// later statements. In a cluster it also shares large files with the other nodes, as tables whose
// chunks any of them can read. It notices by itself when local files are deleted (stale.go).
//
// # Streams
//
// Only the largest file of a query is streamed: a worker takes each chunk as it is parsed. The
// result is held back until the file has ended, or goes to a file or table that nobody sees before.
// So the query can restart: with times as strings, with the nested types of all rows, with a larger
// sample, or on a loaded table. Each of these happens at most once for a file.
// A filter or a top-k lets the reader leave out the strings of the rows that it will discard
// (stream_filter.go).
//
// Other files are loaded with the columns in use, and so is a file that has been streamed before.
// The rest follow when a query needs them, or when the engine has been idle for half a second, if
// the file is local and fits in memory.
//
// Package sor writes the table of a workbook to a temporary CSV, with the types of the cells as
// notes for inference. A statement that no other follows samples and streams that text (sheet.go),
// and all others load it.
//
// # Shared files
//
// Files have parts that are read independently: the chunks of Parquet and Arrow, and byte ranges of
// text. Text that is compressed or has line breaks within rows is a single part. The coordinator
// sends each node the path and a digest of the versions of the files (shared.go). The node opens
// them below its own directories, and holds the table while that request stays open. Parts are
// assigned by rendezvous hashing with bounded loads, so caches stay warm.
//
// Text has no statistics, so the nodes first survey it: each parses and caches the needed columns
// of its ranges, and all get the statistics of all. The query is then bound to the true types, and
// never restarts. Columns for which the cache has no room are parsed twice.
//
// # Shares
//
// [Files.Share] gives a DataFrame one of several shares of a file, without asking other nodes. That
// of a large text file has the same ranges, with the types of the first rows (division.go).
//
// # Iceberg and Delta
//
// A query is first bound to the schema alone. The filters of that plan choose the files, and it is
// bound again to these (snapshot.go). So bounds from metadata never answer MIN. Other nodes get the
// choice as bitmaps.
package source
