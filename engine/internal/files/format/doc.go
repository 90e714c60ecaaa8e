// Package format writes rows in file formats, and reads the columnar ones (Parquet and Arrow). Each
// format has a file in this package, and a line in the list formats. COPY and the public Rows.Write
// find a format by its name or by the extension of a file name, which package fileformat knows.
//
// Several nodes can encode one file: each makes parts with the usual Writer ([Format.CopyPart]),
// and a [Joiner] adds what is around and between these.
package format
