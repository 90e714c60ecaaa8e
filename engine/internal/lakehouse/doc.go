// Package lakehouse finds tables that are directories of Parquet files with metadata, on a disk or
// on S3. It replays the log of a Delta table to a Snapshot of its current version, and refuses
// other table formats: their directories also hold deleted rows. It never writes.
//
// The source is the Delta Transaction Log Protocol, PROTOCOL.md in github.com/delta-io/delta.
//
//	snapshot, warnings, err := lakehouse.Find(ctx, objstore.Parse("s3://bucket/sales"))
//	in, err := snapshot.Open() // if snapshot is not nil
//	r, size, err := format.OpenAs(ctx, in, &snapshot.Schema, "", "")
package lakehouse
