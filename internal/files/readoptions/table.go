package readoptions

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
