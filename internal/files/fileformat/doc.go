// Package fileformat has the one table of file formats: their names, extensions and magic bytes.
// Readers, COPY, directories and the shell all ask it, so they agree on what a file is. The table
// also has formats that eau2 cannot read, so that an error can name them.
//
//	fileformat.OfName("logs/a.csv.gz") // CSV
//	fileformat.OfContent(start)        // Parquet, if start begins with PAR1
package fileformat
