package schemacodec

var (
	// Encode returns the bytes of a *cluster.Schema, with its tagged fields.
	Encode func(schema any) []byte
	// Decode reads these into a *cluster.Schema. The error wraps column.ErrCorrupt, or
	// column.ErrVersion for a required field that is unknown.
	Decode func(b []byte, schema any) error
)
