// Package spool keeps rows on disk while a query has no memory for them.
//
// A [File] has blocks: frames of column.AppendRows, with narrow columns and a checksum, as they
// travel between nodes. Codes stay codes, because their dictionaries stay in this process. A
// [Spool] is a File whose blocks belong to numbered parts, and each worker adds rows with its own
// [Writer].
//
// A file loses its name as soon as it is open, where the system allows that. So nothing is left of
// it, however the process ends. It is never synced.
package spool
