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
//	r, size, err := files.Reader(ctx, in, "", memory, limits)
//
// # Requests
//
// On S3, a [Finder] opens files by their sizes in a listing or in the metadata, without a HEAD. Each
// of these steps has up to 64 requests in flight, and waits only for the one above it:
//
//	Iceberg                                     Delta
//	the listing of the metadata                 the listing of the log
//	the metadata file with the highest number   the checkpoint and the commits, unless cached
//	the manifest list                           footers and deletion vectors
//	manifests, also of deletes
//	footers and delete files
//
// The hint of an Iceberg table is read beside the second and third step, which are repeated if it
// names another version.
//
// # Limits
//
// A statement reads up to 1,048,576 entries of Iceberg manifests, with 1 GB. A metadata file has up
// to 128 MB and 4,194,304 values, a block of Avro 16 MB, and a deletion vector 256 MB. The bitmaps
// of deleted rows and up to 32 MB of Delta logs are cached outside the memory budget.
//
// # Tables of other projects
//
// The test tables of other projects, as of August 2026, were compared with the rows that these
// expect, or else with those of PyIceberg 0.11, deltalake 1.5 or PyArrow:
//
//	repository                       tables  right  refused  damaged or incomplete  different
//	duckdb/duckdb-iceberg                40     38        1                      1          0
//	delta-io/delta, delta-kernel-rs     296    221       36                     37          2
//
// Of the two that differ, one expects partition timestamps in the time zone of its writer. The log
// of the other counts no NULLs in a column that its files lack, so IS NULL finds none.
package lakehouse
