// Package backup writes and reads incremental backups. Package statement runs the statements.
//
// A [Place] is a directory, or a prefix in a bucket. A [Writer] adds a backup to it, and a [Reader]
// returns the definitions and chunks of one: from a place, from the directory of a BACKUP TO, or
// from the stream of a client.
//
//	p, err := backup.Create(ctx, "s3://bucket/shop")
//	w, err := p.NewWriter(ctx, time.Now(), progress)
//	defer w.Close(ctx)
//	err = w.Add(ctx, "orders", table) // and further objects
//	name, err := w.Commit(ctx)
//
// # Files
//
//	columns/HASH     a column of a chunk or a deletion vector, named by its SHA-256 in hexadecimal
//	index/TIME-SUM   one backup, as in 20240131T020000.000000Z-0123456789abcdef
//	copies/TIME-SUM  the same bytes, written first, and read if the index is damaged
//	order/TIME-SUM   the earlier backups with later times, one a line; only after a wrong clock
//	running/TIME-…   the marker of a Writer (.backup) or of a Prune (.prune)
//
// A file is written atomically, and never changes. An index is written after all its columns are
// durable, and needs no other index. So a backup is complete or absent, and several may be written
// at once. Other files are ignored.
//
// Each backup has its own TIME: else equal ones would have one name, and Prune would take the
// marker of one for that of the other. A Writer writes its marker, and restarts with a later
// time if it then finds another marker or an index with the same.
//
// # Requests
//
// Up to 64 requests to a bucket are in flight, whatever the number of threads, for files that take
// an eighth of the memory budget or 128 MB at most. A Writer encodes the next arrays and tables
// meanwhile. A Reader and [Verify] fetch the files ahead, in the order of the index.
//
// # Pruning
//
// [Place.Prune] durably removes indexes, and then the files that no index names. A Writer may be
// about to name one of these, so each writes its marker before it looks for those of the other:
//
//   - Prune looks before each batch of files, which has a timeout. It stops at the marker of a
//     Writer, at a new index, or if its own marker is gone.
//   - A Writer waits until Prune's marker is gone, or removes it when any batch has timed out.
//   - Prune removes markers that are a day old, so a Writer renews its own. A Writer whose marker
//     is gone does not commit. In a store that lists new files late, Prune misses its own marker
//     and stops, and a Writer does not look for its own.
//
// Release 0.10 writes neither markers nor copies. So while a backup has no copy, Prune removes
// only the columns that a removed index names.
//
// # The index, formats 1 and 2
//
// Numbers are unsigned varints. A text or a list begins with its length.
//
//	"eau2 backup\n"
//	the number of the format
//	the time, in microseconds since 1970
//	a list of warnings, which say what the backup lacks
//	a list of objects, each with
//		its stored name (see package names)
//		its text, which is empty for a table (see package catalog)
//		its schema with the tagged fields and its loaded files, as a text (see package schemacodec)
//		a list of chunks, each with
//			its number of rows
//			for each column of the schema, the size of its file and the 32 bytes of its hash
//				in format 2, the number of the file's deleted rows, and unless that is 0, the size
//				and hash of the deletion vector, and of the file that the live rows would have
//	the SHA-256 of all bytes before it, whose first 8 bytes are the SUM in the name
//
// An index without deletion vectors is written in format 1, and so is that of a stream.
//
// Later formats must keep the first two items and the last, so that this release can tell them from
// damage. A new part of a schema is a tagged field, and needs no new format. An index has hashes
// and no paths, so it cannot name a file outside its place.
//
// # A column
//
// The file has the packed frame of a dictionary as a text, which is empty if there is none, zeros
// up to a multiple of 8 bytes, and the packed frame of the array (see package column). Nested
// values are JSON text.
//
// The bytes depend only on the type and on the values of the live rows. A table's own dictionaries
// would not do: appends change them, and they have the strings of deleted rows. If a release
// encodes differently, its first backup writes all files again.
//
// # A deletion vector
//
// The file has pairs of numbers: rows that stay, and rows that are deleted. Later rows stay.
//
// A Writer never sees deleted rows. It compares an array with the file that the column has in the
// previous backup, and writes a vector if that gives the same bytes, and keeps half of the rows.
// Among equal values it may choose other rows than DELETE did, so each column has its own vector.
package backup
