package schemacodec

import "github.com/eau2db/eau2/internal/tables/loaded"

var (
	// Encode returns the bytes of a *cluster.Schema, with its tagged fields and the loaded files.
	Encode func(schema any, files loaded.Files) []byte
	// Decode reads these into a *cluster.Schema. The error wraps column.ErrCorrupt, or
	// column.ErrVersion for a required field that is unknown.
	Decode func(b []byte, schema any, files *loaded.Files) error
)
