// Package cluster stores tables and key-value pairs, in memory or in a directory. A [Node] works
// alone or as one of the nodes of a cluster.
//
// This package is low-level. Programs use its tables through package engine.
//
// # Tables
//
// A [Table] has columns and a list of chunks, and each chunk has an array for every column. A table
// also has an id, so that renaming it changes one small file. A [Writer] writes the chunks of a new
// table, from several goroutines and in any order. [Writer.Commit] publishes the whole table at
// once.
//
// Stored rows never change. [Node.Append] adds rows to a table: its Writer makes a segment,
// which is stored like a table of its own, but has no name. The table's content is the rows that it
// was made of, and then those of its segments, in the order in which these were made. A Table is
// one version of that, and stays as it is while others append. It has one dictionary for each
// column, so it merges those of the segments when they are first needed (see the type
// tableVersion). The table as it was made and its segments are the pieces of a version.
//
//	n, err := cluster.Open(ctx, cluster.Options{Dir: "data"})
//	w, err := n.Create(ctx, "commits")
//	err = w.Write(ctx, 0, arrays) // and further chunks
//	t, err := w.Commit(ctx, fields, dicts)
//	a, err := t.Column(ctx, 0, 2) // of chunk 0, column 2
//	err = t.Release()
//
// Release a Table when you are done with it. Its files stay mapped until every holder has released
// it, even if it is dropped meanwhile.
//
// # Transactions
//
// A [Tx] deletes rows, alters tables, and groups these with the other changes. It travels in a
// context:
//
//	tx := n.Begin()
//	defer tx.Rollback()
//	ctx = tx.Context(ctx)
//	err = tx.Lock(ctx, "commits")
//	t, err := n.Table(ctx, "commits") // find rows in t.WithRowIDs(), and add them to a RowSet
//	err = tx.Delete(ctx, t, &rows)
//	w, err := n.Append(ctx, "commits") // within tx, too
//	err = tx.Commit(ctx)
//
// Commit appends one record to the commit log. From then on the log has the state of the table: its
// name, its [Schema], and a list of chunks of pieces, each with a deletion vector. Columns have
// ids, so a piece may lack a column or have a dropped one. A Table hides all this: it has only live
// rows and present columns (see the type layout).
//
// A Table copies the live rows of a chunk when they are read, and caches them after several reads.
// So no operator needs a mask, and a deleted row cannot raise an error. Counts stay exact, and
// minima and maxima become bounds. The small chunks that a Tx writes stay in memory and are merged,
// so a thousand INSERTs make one file.
//
// An append with nothing to record is plain: it stays a segment, and comes after the list. A commit
// adopts the rows of those in its snapshot, so rows that it has not seen stay (segment_origin.go).
// A node does not merge segments across the snapshot of its open transactions. A running append
// follows its table to one that replaces it with the same definition, and else fails with
// ErrReplaced. To make changes of the definition wait for it, call [Node.ShareSchema]. The types
// and CHECKs of a strict table are checked before the segment gets its entry (writer_checks.go).
//
// The log takes the appends that have a version, loaded files or reads to record, and on a node
// alone those of transactions. They need no write lock either (tx_deferred.go): each builds its
// record on the latest state, under the short commit lock of its table. If that is lost with the
// leader, and another commit comes first, the append takes it again.
//
// Any other transaction locks each name that it changes, and then moves its snapshot forward,
// unless a table that it has read was written since (tx_snapshot.go). The appended rows that it
// misses are the table's tail, which its commit carries over (tx_tail.go). The write locks only
// prevent retries: Commit applies the three rules of tx_conflict.go. For these, a record says what
// it does to each table (tx_effect.go). One that does not say, as from an older node, counts as a
// change. Pieces that leave the catalogue are unlinked at once, and stay mapped for the snapshots
// that have them.
//
// Compaction rewrites chunks of the list in their places, without the lock. Its commit carries over
// the deletions since then, and leaves the version as it is. [Node.Vacuum] rewrites them all.
//
// A chunk is due for compaction if a quarter of it is deleted (once a sixteenth of the table is),
// if a third of its file is dead, or if it is in a run of small chunks (log_compaction.go).
//
// # Patches
//
// An update of few rows deletes and appends them. For many, [Tx.Patch] writes a piece with only the
// columns that change. Each of its chunks is a patch: the log lists it with a chunk of the table,
// and it replaces these columns there. The other columns are neither read nor written.
//
// A patch has all rows that were live in its chunk, and a deletion vector of its own. So a read
// merges nothing: it takes an array and its statistics from the last patch with the column, or else
// from the chunk. A patch leaves the list when later ones have all its columns. Its piece is
// committed, repaired and retained like any other, and earlier states stay valid. A patch has the
// homes of its chunk, which its manifest names (storage.Bases). Until repair has brought the two
// together, a reader fetches it. All nodes are its homes if protocol 8 wrote it.
//
// Replaced values stay in their files until the chunk is rewritten: by Vacuum, or by compaction
// once they are a third of its bytes. The further copies of a patch on all nodes count, too.
// Columns that would reach that at once get no patch. A compaction starts again if one of its
// chunks has got a patch meanwhile.
//
// # Sort keys
//
// A table whose Schema has ClusterBy is in the log, and consists of runs in the order of arrival.
// A run is a piece that the [Rewriter] has sorted, as its manifest says. Only compaction reads that
// mark: queries trust the statistics. compaction_sort_runs.go chooses the runs for compaction, for
// Vacuum, and for the commit of a transaction that adds many rows. Background sorts have their own
// goroutine.
//
// Segments are never sorted, because their rows have numbers. When enough have come, the leader
// adopts them by a commit that keeps the table's version, and then sorts the chunks of the list
// without the lock. Deletions cannot be carried over, so after one it sorts again with the lock. A
// transaction that has read the table without some of the sorted rows can no longer change it.
//
// # History
//
// A table whose Schema has a History has no segments, so the log orders all its changes. Its
// state has the earlier versions as reverse deltas (see the type storage.History). The proposer of
// a commit adds one, with its time (history_commit.go). Compaction and Vacuum add none. The pieces
// and patches of all versions are live, so they are repaired like any other. No piece belongs to
// two tables.
//
// When compaction merges small chunks, the earlier versions move to the merged one, with deletion
// vectors for the rows that they lack (history_merge.go). It also merges small chunks that only
// earlier versions have (history_compaction.go). Other rewrites leave their inputs to the history.
// Compaction also thins the versions of a busy table (storage.History.Surplus). The record lists
// those that go, so all nodes keep the same.
//
// The last version with a definition records the ids of the objects that this names, and their
// definitions (history_objects.go). Package statement finds them again by these ids. The version
// also records the views and foreign keys that its end took away (history_dependents.go).
//
// If such a table is dropped or replaced, it keeps its id and its versions. It loses its rows and
// columns, and gets a hidden name that no list of tables has. Each version records its name, so
// [Snapshot.Versions] finds the predecessors of a table without links. [Tx.Restore] commits the
// chunks of a version again, and [Node.ExpireVersions] removes old ones.
//
// # Loaded files
//
// The state of a table also has the files that LOAD … WITH (once) has added to it (package loaded).
// A record has only those that come or go, and so has the reverse delta of a history.
//
// # The log in a cluster
//
// One node and many commit the same records (log_commit.go). With peers, package cluster/replicate
// orders them, and each node installs the resulting states (log_install.go). A transaction takes
// its locks at the leader (tx_write_lock.go). Pieces that leave the log are retained for the
// queries of other nodes, which name a revision of the table (table_revisions.go).
//
// A transaction writes many rows as a load does: straight to their homes, and from several nodes
// (see Several nodes). They stay prepared there until its record names them, and other nodes can
// read them before that (tx_shared.go). Only small pieces wait on its own node for the commit
// (piece_sink.go, piece_pending.go). For Vacuum and compaction, a [Rewriter] does the same.
//
// A node numbers the rows that it appends, and a commit adopts ranges of these numbers. So a late
// or merged segment shows exactly the rows that the log lacks. A commit copies the small segments
// that it adopts, so that their node can merge them and remove their files without a majority. The
// leader runs compaction and retention. A transaction gets the segments of a majority, and an
// append warns if a majority may lack it (segment_quorum.go).
//
// Not every change goes by the log: entries (see The catalogue) need no majority.
// catalogue_route.go decides:
//
//	operation  table    alone    majority  no log   no majority   full disks
//	add        any      entries  entries   entries  entries       entries
//	drop       private  entries  entries   entries  provisional*  entries*
//	drop       shared   entries  log       entries  provisional*  entries*
//	drop       logged   log      log       entries  provisional*  entries*
//	rename     logged   log      log       entries  provisional*  provisional*
//	rename     other    entries  entries   entries  provisional*  provisional*
//	replace    logged   entries  log       entries  provisional*  provisional*
//	replace    other    entries  entries   entries  provisional*  provisional*
//	change     any      log      log       rewrite  refused       refused
//	several    any      log      log       refused  refused       refused
//
// A star means that it is refused for types, sequences and schemas. A table for which
// storage.NeedsLog holds has no provisional changes. A transaction that has taken a write lock
// counts as a change; only if it cannot use the log does it matter what it has done.
// Entries override what the log says of their table (log_override.go). A provisional change waits
// for a majority to confirm it (catalogue_provisional.go). There is no log in a [Mesh] whose
// program lacks package cluster/replicate (tx_legacy.go).
//
// A change that depends on other tables has a guard (tx_guard.go), which is checked just before the
// commit, by either route. So a new table in a schema, or with an owner, asks the leader for
// lockGuarding before it gets its entry. Without a majority it goes on unordered.
//
// A commit that a majority has acknowledged is undone only by a statement that has seen it, or by
// [Node.Forget]. A node that may miss such commits warns; see [Node.CheckStale].
//
// # Locks
//
// A goroutine takes locks from the top of this table to its bottom. Those with a subject are the
// kinds of package cluster/internal/locks. A node alone manages all of them.
//
//	lock               word              of       managed by  held
//	RecoveringSegment  segment recovery  piece    each node   while its late rows are copied
//	Recovering         recovery          table    one member  likewise
//	Rewriting          rewrite           table    leader      by Vacuum; by compaction in the log
//	Superseding        replace           name     each node   shared by appending transactions; by a Replacement
//	Deferring          insert            name     each node   shared by appending transactions; by a new definition
//	Changing           change            name     each node   by its transactions; by Drop and Rename on all nodes
//	Replacing          write             name     leader      by a transaction or a Replacement: the write lock
//	Compacting         merge             name     each node   by its merges; by a Replacement on all nodes
//	Schema             schema            name     each node   shared by its appends; by a new definition on all nodes
//	Appending          append            name     each node   to publish a segment; to stop appends on all nodes
//	Committing         commit            name     leader      while a record is built and committed: the commit lock
//	Name               name              name     one member  while the name is given or freed
//	Guarding           catalogue         cluster  leader      from the check of a Guard to the commit
//	Node.commits                                              while a new table, segment or name is announced
//	Naming             catch-up          name     leader      to catch up with a table; of "", to confirm changes
//	Storing            store             piece    each node   shared while it is received; while it is copied
//	Node.change                                               while the catalogue changes, on disk and in memory
//	Node.mu                                                   for the catalogue and the tables in memory
//	Tx.mu, retention.mu                                       for the fields of their structs
//
// Without a majority, one member or this node manages Replacing. Without a log, a change takes it
// and Compacting on all nodes. Locks on all nodes are taken in the order of the members. Tests
// check the order of the kinds, which has three exceptions:
//
//   - A transaction locks tables as its statements come, and gives up after deadlockTimeout,
//     unless it has locked only temporary tables.
//   - On a node alone it waits for Compacting last. A merge takes no other named lock.
//   - Without a log it takes its own node's Committing before Appending. Its write lock on all
//     nodes keeps out those who take them in the other order.
//
// Node.acquire records each named lock under its word, for the work in the context of the caller
// (package activity). The manager records nothing. The lock_timeout of that work ends the waits for
// the kinds from Rewriting to Committing, which all come before a commit.
//
// A storage.Directory has its own locks, which come after Node.change: that of the log, of the
// reserve, and of the Directory. Package replicate holds its group.mu while it writes the log.
// Other mutexes guard only their own structs.
//
// # Values and keys
//
// Everything in the [Store] is a value under a [Key], which is a name and a home node. The names of
// a table's values contain the id of the table:
//
//	table/ID/manifest       columns, chunks, rows and statistics: what a query plans with
//	table/ID/dict/COLUMN    a dictionary that the chunks of a column share
//	table/ID/CHUNK/COLUMN   an array
//
// A manifest contains the keys of values, not their positions in files. So another node can store
// some values of the same table in other files.
//
// # Memory and directory
//
// Without [Options].Dir the node stores everything in memory. Package cluster/internal/storage
// implements both backends, and describes the files of a directory. A node with [Options].ReadOnly
// only reads them, and another process may use the directory meanwhile.
//
// Files are mapped into memory, and a value is checked when it is first read. Most arrays and
// dictionaries are packed, and a cache has those that were unpacked last. [Table.Cursor] unpacks
// only the rows that a scan needs. A [RangeReader] unpacks a chunk a few rows at a time, if it is
// too large for the cache.
//
// # Several nodes
//
// [Node.Join] makes a node a member of a cluster. The node reaches the others through a [Network]:
// package cluster/peers connects nodes in several processes, and a [Mesh] connects nodes in one
// process.
//
//	n, err := cluster.Open(ctx, cluster.Options{Dir: "data", Replicas: 2})
//	err = n.Join(ctx, peers.Join(peers.Options{Server: s, Gossip: gossip.Options{…}}))
//
// On each node a table goes through these states:
//
//	        values arrive            entry arrives                entry: dropped
//	none ───────────────▶ prepared ───────────────▶ in the catalogue ───────────▶ dropped
//	  │                       │ no entry                         ▲
//	  │                       ▼ will come                        │
//	  │                     none                                 │
//	  └──────────────────────────────────────────────────────────┘
//	        entry arrives first, or this node stores no chunk
//
// A Writer sends each chunk to its homes, the nodes that store its replicas. They are chosen from
// the live members by rendezvous hashing with bounded loads (see the type placement), so that all
// members get about the same share. There are Options.Replicas homes for each chunk. If a table was
// made for one node, that node is a home of all chunks, and its id is the second half of the
// table's id. Every member gets the manifest and the dictionaries.
//
// Commit has two phases, which the loading node coordinates. First all members store what they have
// got: they sync and rename the files, without an entry in the catalogue. The table is now
// prepared. Then Commit announces the entry, and each live member stores it durably before it
// acknowledges. So a table is on all nodes or on none. If a node is lost before the announcement,
// the load fails and the other nodes remove what they have: at once if the stream breaks or the
// coordinator tells them to. Otherwise they ask the coordinator every minute, and retain the table
// until it says that no entry will come, even if they are restarted meanwhile. If the announcement
// fails, the coordinator announces a tombstone.
//
// Several nodes can load a table together. [Writer.Share] opens the streams to all members, so that
// they expect the table. With its result, other members write chunks through [Node.Part], over
// streams of their own to the same homes. Each part must use other chunk numbers. [Part.Finish]
// returns what the manifest must say about the chunks, for [Writer.Add]. Then comes Commit. If a
// part fails at a home, or has not finished at the time of the commit, that home refuses the
// commit. If the stream of the coordinator breaks, the members remove all chunks of the table,
// whichever node sent them. The stream of a part may arrive before that of the coordinator, and
// waits for it. A [Scratch] buffers chunks that cannot be written yet.
//
// A node gets values that it does not have from other nodes: manifests and dictionaries when a
// table is first used, arrays one at a time, with a bounded cache. [Table.Holders] returns the
// nodes that have each chunk, so that queries can run there. It asks the nodes, because the
// placement only says where chunks should be, and chunks move when nodes join or leave.
//
// A value that does not belong to a table is written at its home, which replicates it. It is read
// there, or from a replica if the home cannot be reached. GetAndWait waits at the home, and ends
// with an error if the home is no longer a member. Lost replicas are restored by the home, or by
// another node with a replica if the home is gone (see repairer.values). List asks all members for
// their keys. Package engine/app also changes the values of a lost home, through [LocalValues].
//
// # The catalogue
//
// The catalogue is a set of entries, one for each table that ever existed. [Merge] merges two
// entries with the same id:
//
//   - If one of them is a tombstone, the table is dropped permanently, and nothing else of the
//     entry remains.
//   - Otherwise the name with the greater version (Named) wins. Renaming a table gives it a name
//     with a new version.
//   - The other fields are immutable. If they differ anyway, the greater ones win, so that all
//     nodes agree.
//
// A version is a [Stamp]: a Lamport counter and the node that counted. Merging is idempotent,
// commutative and associative, so the catalogue is a CRDT: entries may come in any order and more
// than once. Ids are never used again. Tombstones are small, and are retained for ever, because a
// node that was away for a year must not bring a table back.
//
// A segment has an entry that names the id of its table. So nodes can append without asking each
// other, and all of them find the same rows in the same order once they have the same entries. If a
// table is dropped, its segments are obsolete, even if an entry comes later. Such entries are
// removed, and need no tombstones (see [Entries.Over]).
//
// Compaction merges small segments in the background. A node merges only those that it has made,
// which follow each other among its own. The entry of the merged segment says which ones it
// replaces, so one write does it all. It comes where the last of them was. Rows that other nodes
// appended meanwhile may change places with them. A merge has a limit of rows and of bytes, and
// takes its memory from the budget. Appends that outrun it stall. The old segments are retained for
// the queries of other nodes, until no member uses them (see the type retention).
//
// After a full disk, or from an old copy of its directory, a node may lack segments that it has
// made, and use their counts again. So a merged segment or a replacement makes a segment obsolete
// only if it has the numbers of all its rows (see the type storage.Origin). A node merges segments
// of its earlier processes only after it has asked all others for their entries.
//
// A table can replace another one: its entry names the old table, which is dropped with that. So
// one write does both, and at any time one of the two has the name. If the new table is made from
// the rows of the old one, a [Replacement] adds what others append meanwhile. A view is a table
// without rows whose entry has the text of a query. Package engine runs the query in its place. A
// [Snapshot] opens views and tables that are consistent with each other.
//
// In a cluster, a node that is out of reach may append to the old table before or after that. So
// the old table is not dropped, but superseded: it loses its name and its values, and its entry
// lists the segments that the replacement has seen, which are obsolete. Other segments are late.
// Their rows are copied to the table NAME@recovered, by the node that made them as soon as it hears
// of the supersession, or if it is away, by one other at its next repair. The superseded table is
// dropped when all nodes have said that they have no late segments, usually before Commit returns.
//
// Two nodes that do not see each other can give two tables the same name. The names of tables
// follow from the set of entries alone. Among live entries with the same name, the one that has it
// from the log keeps it, or else that with the smallest (Made, ID). The others are called
// NAME@MAKER, or NAME@ID if that is taken. If the table with the name goes, the others get theirs
// permanently (see Node.pinRenamed). Nodes that see each other lock a name before they assign it
// (see Node.lock).
//
// # Repair
//
// Half a minute after the last node joined or left, and after a new table, each node copies the
// chunks that it should have but lacks. Then it removes its surplus chunks, which it has but should
// not have (see the type repairer). Each node decides by the members that it sees. While the
// network is partitioned, nodes may see different members for a long time. A node removes a chunk
// in three steps:
//
//  1. It withdraws the chunk. From now on it does not confirm to other nodes that it has the chunk.
//     Queries still read it.
//  2. It asks all homes of the chunk whether they have it. A home confirms if it has stored the
//     chunk durably, has not withdrawn it, and knows of no damage in its files of the table.
//  3. If all homes confirm, the node removes the chunk. Otherwise it ends the withdrawal, and asks
//     again later.
//
// So there are always as many replicas as there should be, whatever the nodes see of each other and
// however long answers take. Proof: of all removals of a chunk, take the one with the last
// withdrawal. Its homes confirmed after that withdrawal, and had not withdrawn the chunk then. To
// remove the chunk later, a home would have had to withdraw it later still, but there was no later
// withdrawal. So all of these homes have the chunk. If some of them are lost permanently, the chunk
// is copied again from the others. Nothing is lost while fewer nodes than Replicas are lost. A home
// never removes its chunks, and if there are no more members than Replicas, all of them are homes
// of everything.
//
// A node that gets an entry without its values stores the manifest at once, and copies the chunks
// with a single replica (repair_missed.go). replica_lost_rows.go gives up the chunks that no node
// has.
//
// A node whose disk is full or broken keeps working. New tables avoid it, and it buffers changes of
// the catalogue in memory until it can write them (see the type suspects).
//
// A node that finds its files of a table damaged thereby withdraws all chunks in them. It
// quarantines the files when other nodes have each of the chunks, and copies them again.
//
// A crash ends a withdrawal, which was only in memory. The chunk is then either there or gone: a
// pack of which some values stay is written to a temporary file, synced, and renamed over the old
// pack. Those who hold the table keep the old pack mapped, and its space is freed when the last of
// them has released the table. If a query was planned before the removal, the node answers that the
// chunk has moved, and the query asks again which nodes have it.
//
// # Sick nodes
//
// A node observes each write to its disk (node_disk.go). If these are late for some seconds, it
// tells the others, and they treat it as lost: requests to it fail, its locks end, and repair
// replaces it. So no wait for another node needs a time limit of its own, and a hanging disk has no
// failure modes but those of a partition. The node refuses new writes, and its queries warn. It
// returns when a probe is quick again.
//
// A leader whose disk has returned an error hands over, because it runs compaction and retention.
// Repair leaves out a node that keeps restarting (repair_members.go). A node whose directory
// refuses further changes (see "Guarantees") stays sick until it is restarted.
//
// Nodes ask each other for the time when the members change, and when they need it (node_clock.go).
// A commit has the time on which a majority of the voters agrees, and whatever expires uses
// [Node.MajorityTime].
//
// # Protocols
//
// Nodes work together if their versions of the [Protocol] overlap. This release speaks version 11,
// and works with 10, that of the last release. What a new version adds is listed in
// protocol_features.go, and used only when no member lacks it.
//
// A cluster of an earlier release is upgraded through protocol 10, or with all nodes stopped. If
// it has no log yet, that starts when all nodes are up at once.
//
// # Guarantees
//
// When a Commit, Drop, Rename, Put or Delete returns nil, the change is durable: it outlives a
// crash of the machine. If one of them returns an error, or the process dies before it returns, the
// change has happened or it has not. A table is there as a whole or not at all, and other tables
// are unaffected. This follows from the order of writing, which package storage describes.
//
// A load that fails removes what it wrote. If it cannot, the next Open does. If an error leaves
// open whether a change has taken effect on disk, the directory refuses further changes until it is
// opened again.
//
// Damage is found when the data is read. The error is [ErrCorrupt], in an [Error] that names the
// table, chunk, column and file. The other tables stay readable. If the entry of a table is
// damaged, the table has its id as its name until it is renamed or dropped ([Table.Damage]). The
// same happens to two tables with the same name. If eau2.node is damaged, its copy is used.
//
// Open does not touch a directory that contains other files but neither eau2.node nor its copy
// ([ErrForeign]), or one of a newer version ([ErrVersion]). In a directory of eau2 it leaves files
// alone whose names are not listed above. Links and pipes with such names count as damaged files:
// they are never followed or waited for.
//
// # Source files
//
// The first word of a file's name says what it is about:
//
//	node_        a node, its background work and its health
//	network_     members and the requests between them
//	protocol_    what nodes of other releases understand
//	catalogue_   the names of tables, and changes of them by gossip
//	table_       a table, its versions and its pieces
//	cursor_      reading some rows of a chunk
//	key_         finding rows by Bloom filters
//	values_      how typed and nested values are stored
//	writer_      writing the chunks of a table
//	piece_       the parts of which a table consists
//	segment_     appends
//	tx_          transactions
//	log_         the commit log
//	history_     earlier versions of tables
//	compaction_  rewriting and sorting chunks
//	replica_     where chunks are stored
//	repair_      restoring replicas
//	kv_          key-value pairs
package cluster
