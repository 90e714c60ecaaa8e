package readoptions

import "context"

// Table says how to read an Iceberg or Delta table. The zero value reads the current snapshot, and
// also accepts plain files.
type Table struct {
	Format   string // "Iceberg" or "Delta", if it must be that
	Snapshot string // the id of a snapshot, a branch, a tag, or a version of Delta
	Time     string // a timestamp at which the snapshot was the current one
	Metadata string // the name or the number of a metadata file of Iceberg
	// MovedPaths looks for files that are outside of the table's location in its directories data
	// and metadata.
	MovedPaths bool
}

type tableKey struct{}

// WithTable returns a context in which a table that is looked up by its name is read as o says.
func WithTable(ctx context.Context, o Table) context.Context {
	return context.WithValue(ctx, tableKey{}, o)
}

// TableOf returns what WithTable has added to ctx, or the zero value.
func TableOf(ctx context.Context) Table {
	o, _ := ctx.Value(tableKey{}).(Table)
	return o
}
