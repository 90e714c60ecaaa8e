// Package storage stores the tables, catalogue entries and key-value pairs of one node, in memory
// or in a directory. It never talks to other nodes: package cluster builds the catalogue,
// replication and repair on it.
//
// A [Backend] is [NewMemory] or a [Directory]. A [Sink] writes the chunks of a table, and commits
// them with a [Manifest], which lists columns, chunks and statistics. The table exists once its
// [Entry] is stored. [Values] read its arrays and dictionaries, which never change.
//
//	d, err := storage.OpenDirectory(vfs.OS, "data", cache)
//	s := d.NewTable(id, false)
//	err = s.Write(0, arrays) // and further chunks
//	v, err := s.Commit(manifest, dicts)
//	err = d.PutEntry(storage.Entry{ID: id, Name: "commits"})
//	a, err := v.Array(ctx, 0, 2) // of chunk 0, column 2
//	err = v.Close()
//
// Package cluster exports Entry, Entries, Stamp, Key, Error and Scratch as aliases. An exported
// method of theirs would be public API, so helpers such as [HasValues] are functions.
//
// The last columns of a manifest may be leaves: parts of its nested columns, which package cluster
// derives and hides. They are stored, replicated, repaired and cached like all others. A nested
// array has a column.Leaf in the place of each.
//
// # Files of a directory
//
// ID is the id of a table:
//
//	eau2.node       text: the version of the format, and the ids of the node and its cluster
//	eau2.node.copy  a copy, for when eau2.node is damaged
//	eau2.members    the other nodes that this one has seen, to find them again
//	eau2.dropped    tombstones: ids of dropped tables, once there are many
//	eau2.log        the commit log, while tables are in it or it is replicated
//	eau2.log.*      logs that were replaced by that of another node; nothing reads them
//	eau2.reserve    space for dropping tables and deleting rows on a full disk
//	eau2.lock       locked while a process uses the directory; contains the id of the process
//	ID-N.pack       values of a table, about 256 MB each: arrays, filters, dictionaries, manifest
//	ID.table        the table's entry in the catalogue, with its name
//	HASH.value      a value that does not belong to a table, named after the hash of its key
//	*.tmp           files that are being written, and scratch
//
// [OpenReadOnly] only reads these files, and another process may use the directory meanwhile.
//
// # Packs
//
// A pack contains values, an index of their keys and lengths, and a trailer with the position of
// the index:
//
//	0            64·k                                64·n          size-32
//	┌───────────┬───────────┬────────┬──────────────┬─────────────┬─────────┐
//	│ array 0/0 │ array 0/1 │   …    │ manifest     │ index       │ trailer │
//	└───────────┴───────────┴────────┴──────────────┴─────────────┴─────────┘
//	 each begins at a multiple of 64, after a padding of zeros
//
// Values, indexes and entries are frames of package column, with a version and a checksum. Only the
// padding, which must be zero, and the text in the lock file have no checksum. Packs are mapped
// into memory. A value is checked when it is first read. Most arrays and dictionaries are packed
// (see column.AppendPaged). Others are used in place.
//
// Scans read packed arrays with a [ColumnReader], which reuses its buffers. For a few rows it
// checks only their pages. Otherwise it reads the column's next arrays ahead, and checks the whole
// array: again after a minute, after it has left the page cache, and once its file was written to
// (directory_page_cache.go).
//
// An array that is read again and again is unpacked whole for the [Cache] (cache_admission.go). It
// stays there until its memory is needed, and its mapped pages are released. A statement that no
// other follows (engine.Once) caches only dictionaries. Other nodes are sent unpacked columns.
//
// A new table gets copies of the frames of cached strings that it has unchanged (cache_frames.go).
// Its packs are synced while they are written, so that a commit waits only for their ends.
//
// A segment has an entry, too. If a node without a cluster makes a small segment, its only pack
// contains the entry twice, so that one file and two syncs are enough. An entry in a file of its
// own overrides the one in the pack.
//
// # Bloom filters
//
// The sink of a directory derives a Bloom filter from each array of scattered ids
// (filter_writer.go), so loads, patches, compaction and repair all store them. Arrays with codes
// get theirs at the commit, which brings the dictionaries. Only the index of a pack names a filter,
// and no other node sees it. A probe checks only the page that it reads, and a damaged page
// excludes nothing. The directory gets [FilterFormat] before its first filter.
//
// # The commit log
//
// Packs never change, so deleted rows, altered columns and transactions are records in a log. Its
// [State] has the name, the schema and the chunks of each table that it has changed, and overrides
// their entries. A record has only what a commit changes, and no rows.
//
// The file has two halves with the same bytes: a snapshot of the state, further records, and zeros.
// A commit writes its record into both, and syncs once. So a record that is bad in one half is
// damaged. One that is bad in both is an error if another follows. If it is the last, a crash may
// have torn it before it was acknowledged, so it is left out with a warning. When the file is full,
// one with a new snapshot replaces it. Its last bytes are kept for commits that only drop tables,
// so that these work on a full disk.
//
// A [ReplicatedLog] is the same file. Its records are batches of Raft's entries, of which the
// committed ones make the State. The commit index is synced only before a file goes because of it.
//
// A directory has [LogFormat] while it has a log. Unless that is replicated, it goes when its last
// table does.
//
// # Formats
//
// A release opens the directories of all earlier formats. Each format added:
//
//	2      appended rows; times stored as numbers
//	3      the file of tombstones
//	4      kinds, such as DATE; before, times are recognized by the bounds of each chunk
//	5      compressed columns
//	6      pages within large columns
//	7      decimals, intervals, and the shapes of lists and structs
//	8      the commit log
//	9, 10  the children of lists, structs and maps; 10 has a commit log
//	11     a commit log that can be replicated; strict tables and comments, which are in the log
//	12     tagged fields; UUIDs in 16 bytes; column.Decimals; patches
//	13     Bloom filters in packs, which earlier releases would take for damage
//
// # Tagged fields
//
// Manifests and records grow by fields, each with a tag that says whether a release may ignore it.
// The directory gets [TaggedFormat] before its first field, and then records if there is a log.
// A replicated log has its terms in a field, so the first write to it raises the format, too.
//
// Fields hold the details of a type, such as the precision of a wide DECIMAL or its declared name.
// schema_type_details.go also reads the form that these had in earlier formats.
//
// # Order of writing
//
// A change is durable when its method returns nil, and after a crash a table is complete or absent:
//
//   - Every new file is written under a temporary name, synced, and renamed. Then the directory is
//     synced.
//   - A table's entry is written after its packs, or in its only pack. When the table is dropped,
//     the entry is removed first.
//   - The entry of a table that supersedes another one contains the new entry of that, which is
//     written second. OpenDirectory writes it if the node died in between.
//   - OpenDirectory syncs the directory before it removes packs without an entry, because the
//     removal of the entry may not be durable yet. In a cluster it keeps them until the node has
//     joined.
//   - An empty log comes before the node file with LogFormat, and that before the first record. At
//     the end the node file changes first, and then the log is removed.
//   - Pieces come before the record that lists them. Entries and packs go after the record that
//     makes them obsolete. The log remembers a drop until the entry is gone.
//   - A tombstone loses its own file after eau2.dropped has its id durably. [OpenReadOnly] lists the
//     files before it reads eau2.dropped, and starts again if one is gone.
//   - OpenDirectory repairs and syncs the log before it removes anything because of it.
package storage
