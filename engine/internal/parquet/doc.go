// Package parquet reads and writes [Parquet] files, a column at a time.
//
// A file has row groups, and a row group has a chunk for each column: a dictionary page if strings
// or numbers repeat, and then data pages, each compressed alone. The footer at the end says where
// they are. A [File] reads only the pages that have the wanted rows of a column, so any number of
// goroutines can read different parts of it. It trusts nothing in the file: what does not follow
// the format gives an error that wraps [ErrDamaged].
//
// A [Decoder] makes the arrays for queries, in memory that it reuses: of a whole chunk, or of some
// of its rows. [File.ReadColumn] passes the same values to a column.Builder, for tables.
//
// The levels of a value tell whether it, or a group around it, is NULL (definition), and whether it
// continues a list (repetition). Columns with lists or groups become nested arrays, and their
// leaves are further columns: see [File.Leaves]. Variants become JSON texts.
//
// [Parquet]: https://parquet.apache.org/docs/file-format/
package parquet
