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
// Small dictionaries are merged into one that grows while chunks are decoded, and whose codes stay
// the same. A larger one remains the dictionary of its row group. A page with rows of several
// chunks is decompressed once for the workers that read it at the same time. Of a large page with
// plain values in Snappy, each chunk or range decompresses only its own blocks (page_index.go).
//
// [File.Limit] cuts the row groups into chunks by their bytes (cut.go). A page that is too large
// for the budget lies in a mapped temporary file.
//
// Statistics are used only as far as they can be trusted. MIN and MAX read a text column unless the
// file says that its bounds are exact, and COUNT reads the files of programs that are known to
// count NULLs wrong. The bounds of strings from pyarrow before 11 and parquet-rs before 5.2 are
// ignored, and so are all bounds from arrow2, which early versions of Polars used. The bounds of
// decimals in byte arrays count only for eau2, DuckDB, parquet-mr, pyarrow from 4 and parquet-rs
// from 14 on.
//
// A [Writer] passes stripes of rows to a goroutine for each column (writer_group.go). That converts
// them to [Typed] values, computes the levels of their leaves (shred.go), and adds them to the
// pages (encode.go). It uses only plain and dictionary encoding, which all programs read.
//
// [Parquet]: https://parquet.apache.org/docs/file-format/
package parquet
