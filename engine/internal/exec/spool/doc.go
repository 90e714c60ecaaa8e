// Package spool stores the rows that operators spill to disk.
//
// A [File] has blocks: frames of column.AppendRows, with narrow columns and a checksum, as they
// travel between nodes. Codes are written as such, since their dictionaries stay in memory. A
// [Spool] is a File whose blocks belong to numbered partitions, and each worker adds rows with its
// own [Writer].
//
// An [FS] stores a whole table in temporary files, and a [Queue] the rows of an appender.
package spool
