package fileformat

import (
	"path"
	"strings"
)

// TableFormat is a lakehouse format: a table stored as a directory of Parquet files, with metadata
// that says which of them count. The others have deleted rows, or rows that were never committed.
type TableFormat struct {
	Name, What string
	// Metadata is the name of the directory with the metadata, and Mark a pattern for names of files
	// that are only in such a directory.
	Metadata, Mark string
}

// The table formats that eau2 reads.
var (
	Delta   = &TableFormat{"Delta", "a Delta table", "_delta_log", "[0-9_]*"}
	Iceberg = &TableFormat{"Iceberg", "an Iceberg table", "metadata", "*.metadata.json*"}
)

// TableFormats has them all. Delta is first, as a table may also have metadata for other readers.
var TableFormats = []*TableFormat{
	Delta,
	Iceberg,
	{"Hudi", "a Hudi table", ".hoodie", "hoodie.properties"},
}

// TableWith returns the format of the table whose metadata a file is, or nil. Its path has slashes.
func TableWith(file string) *TableFormat {
	folder, name := path.Split(file)
	for _, t := range TableFormats {
		if ok, _ := path.Match(t.Mark, name); ok && strings.HasSuffix("/"+folder, "/"+t.Metadata+"/") {
			return t
		}
	}
	return nil
}
