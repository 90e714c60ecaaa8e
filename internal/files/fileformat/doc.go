// Package fileformat has the one table of file formats: their names, extensions and magic bytes.
// Readers, COPY, directories and the shell all ask it, so they agree on what a file is. The table
// also has formats that eau2 cannot read, so that an error can name them.
//
//	fileformat.OfName("logs/a.csv.gz") // CSV
//	fileformat.OfContent(start)        // Parquet, if start begins with PAR1
//
// # Adding a format
//
// The class of its entry in table.go says where the code goes:
//
//   - Columnar: a file in engine/internal/files/format with a Reader and a Writer, named in
//     formats.
//   - Text: a Writer there, and a parser in sor, chosen in byName.
//   - Compression: a case in unpack of sor.
//   - Archive: a list of its members for sor/input_archive.go, as in input_archive_zip.go.
//   - Workbook: a package that a blank import registers, as engine/xlsx is. sor/sheet_workbook.go
//     recognizes the file.
//   - Report: a mode of the same name in cmd/eau2sh/render.go.
//   - Unsupported: none. The entry has the error and its advice.
//
// A table format such as Delta has an entry in lakehouse.go, and its code in
// engine/internal/files/lakehouse.
package fileformat
