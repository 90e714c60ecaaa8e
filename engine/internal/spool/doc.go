// Package spool keeps rows on disk while a query has no memory for them.
//
// A [File] has blocks: frames of column.AppendRows, with narrow columns and a checksum, as they
// travel between nodes. Codes stay codes, because their dictionaries stay in this process. A
// [Spool] is a File whose blocks belong to numbered parts, and each worker adds rows with its own
// [Writer].
//
// An [FS] keeps a whole table in temporary files.
package spool
