// Package format writes rows in file formats, and reads the columnar ones (Parquet and Arrow). Each
// format has a file in this package, and a line in the list formats. COPY and the public Rows.Write
// find a format by its name or by the extension of a file name, which package fileformat knows.
package format
