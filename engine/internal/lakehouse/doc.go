// Package lakehouse reads tables that are directories of Parquet files with metadata, on a disk or
// on S3. It never writes.
//
// Each table format makes a [Snapshot]: columns with field ids, and manifests of files with
// constants, bounds and deletes. A query selects files by these bounds, before any is opened. All
// deletes of a file then become one bitmap, and a format.Reader returns the live rows.
//
// The package has Delta, after PROTOCOL.md in github.com/delta-io/delta. Package engine/iceberg
// adds Iceberg. Other formats are refused, because their directories also hold deleted rows. Every
// path from metadata must pass [Below] or [InSameStore].
//
//	snapshot, warnings, err := lakehouse.Find(ctx, objstore.Parse("s3://bucket/sales"), options)
//	files, err := snapshot.Select(ctx, nil) // if snapshot is not nil
//	in, err := files.Open()
//	r, size, err := files.Reader(ctx, in, "", memory)
package lakehouse
