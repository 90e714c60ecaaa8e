// Package format writes rows in the formats of files. Each format has a file in this package, and a
// line in the list formats. COPY and the public Rows.Write find a format by its name or by the
// ending of a file's name, which package fileformat knows.
package format
