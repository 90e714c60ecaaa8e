// Package history tests that concurrent writers keep the promises of docs/changes.md.
// `make history` runs it for MINUTES (2), half on one node and half on three, and prints the seed:
//
//	make history MINUTES=60 SEED=7 NODES=5
//	go test ./engine/internal/systest/history -v -nodes 3 -mixes alter,vacuum -program /opt/eau2sh
//
// A run is a series of rounds. Each starts processes of eau2sh serve with empty directories, lets
// sessions run one mix of statements over PostgreSQL's protocol, may inject faults, and
// reads all tables in the end. The seed decides what each session tries, but not how the sessions
// interleave. mixes_test.go lists the mixes, and faults_test.go the faults. Those of an operator
// are in mistakes_test.go, and disputes_test.go has DDL on both sides of a partition. Sick nodes
// are in sickness_test.go, clocks_test.go and restarts_test.go.
//
// The model is the list-append of Elle (Kingsbury and Alvaro, VLDB 2020). Each row has a key and a
// list. An INSERT makes a row whose list has one element, UPDATE and upserts append one, and no
// element is written twice. The other values of a row follow from its key and their column. Each
// read is of a whole table, so it shows which writes it has seen, and in which order. Statements
// such as ALTER, VACUUM and CREATE OR REPLACE must change no list, and nor must a mistake with its
// RESTORE, or a DROP with its UNDROP. A backup counts as one read, whether it is opened or restored
// into the cluster. A query with AT counts as a read at the time of its version. An
// INSERT … SELECT stores the last element that it has read in its rows.
//
// The files without _test are the checker, which knows nothing but the history:
//
//   - check.go: rows have the right values and no key twice, and no other tables exist;
//   - snapshot.go: a read has all that was acknowledged before it, nothing that was not committed,
//     and is of one moment;
//   - order.go: all reads agree on the order of a list, and the dependencies have no cycle;
//   - guarantees.go: which of these rules a disturbed cluster must keep for an operation;
//   - kinds.go: appends, changes and definitions wait for each other as the manual says;
//   - appends.go: a change has the appends that gave no warning, and no write skew with an INSERT;
//   - failures.go: the manual allows each error;
//   - conflicts.go: a rule and an overlapping operation explain each conflict.
//
// The checker asks no more than the manual promises. An append may count as after a change
// that has missed it, and READ COMMITTED may miss anything that runs beside it. In a cluster, those
// that only read may see concurrent changes in different orders. After a fault, or if a node was
// too slow, a cluster is disturbed until the end of the round. Its queries may then be stale, any
// conflict or wait is excused, and what a replacement has missed may be in table@recovered or
// table@node. Its changes stay strictly serializable. One that begins by locking a table may miss
// only those earlier appends to it that have warned.
//
// # Jobs
//
// Among many changes, one always explains a conflict. So each job (jobs_test.go) has a table that
// others only append to. There is a mix for each, and the mix jobs has all:
//
//	report     CREATE TABLE AS in a transaction; it also runs in the mix retention
//	rotation   RENAME and CREATE in a transaction, which may copy the old table to an archive
//	migration  UPDATE and ALTER in a transaction
//	archiving  a copy to an archive, and DELETE or TRUNCATE
//	waits      a transaction stays open while another statement arrives (waits_test.go)
//
// Each acknowledged row must end in exactly one table. A rotated table that was copied counts as
// dropped, unless there were Go writers or faults. Strict tables, histories, LOAD once, Go writers,
// BEGIN and the isolation level vary independently (appenders_test.go).
//
// # Rivals
//
// In the mix rivals, pairs of sessions run DDL at the same time, at any nodes and with or without
// BEGIN (rivals_test.go). One puts an object into a schema that the other drops or renames, or
// gives a role an object or a privilege while the other drops it, or both give an index one name.
// Their answers, and what exists afterwards, must be those of a serial order, unless the cluster is
// disturbed.
//
// # Large writes
//
// In the mix large, sessions also make tables of several chunks: by CREATE TABLE AS in a
// transaction, by INSERT … SELECT under a key, or by LOAD. They update and vacuum these, violate
// their keys, and roll back (large_writes_test.go). Each table has one writer, so the sums over its
// rows must be those of a known version (large_tables_test.go). A kill waits for such a write.
//
// In the end the tables are dropped, and none of their pieces may stay on any disk. Those of a
// killed coordinator stay for a minute, so the first pass restarts the nodes instead of waiting.
//
//	make history MINUTES=60 NODES=3 MIXES=large
//
// # Findings
//
// A finding ends the run, unless it has -keep-going. It prints the seed, the operations involved,
// and a folder with history.txt and the directories and logs of the nodes. Since the seed does not
// fix the timing, repeat the mix of the finding for some time:
//
//	go test ./engine/internal/systest/history -v -run TestHistory \
//		-nodes 3 -mixes alter -minutes 5 -seed 7
//
// Most findings have their usual names, such as lost write, dirty read or dependency cycle. The
// others are:
//
//   - fractured read, torn snapshot: a read has a part of a transaction, or has a row but lacks one
//     that was acknowledged before that was sent;
//   - missed append: a change lacks a row that was acknowledged before it without a warning;
//   - needless conflict: no rule of the manual explains a conflict;
//   - missing wait: a statement began and ended while one that it must wait for was open;
//   - needless wait: a statement that need not wait ended only after a transaction which stayed
//     open for it, for half the time of -within;
//   - wrong tables: a table is missing, or there is another one;
//   - leftover piece: a file of a large write stays although no table has it;
//   - overruled commit: DDL at a node without a majority has destroyed a row, a renamed table, or
//     something that a table depends on;
//   - wrong privilege: a role can read a table after a REVOKE, or cannot after a GRANT;
//   - missing warning: such DDL, or a query at a node that has started alone, gave no warning;
//   - no serial order: a dropped schema has an object, a dropped role has an object or a privilege,
//     or two indexes of a table have one name;
//   - stalled writes, sick leader: the others do not write, or do not lead, while the disk of one
//     node is full or hangs;
//   - hidden sickness: SHOW NODES does not list a node as sick, or one whose disk hangs is ready or
//     answers without a warning;
//   - early expiry, wrong version: after a wrong clock, a fresh row is gone, or AT (TIMESTAMP)
//     fails or reads another version;
//   - forbidden error: any error but a conflict, a table or column that was changed meanwhile, or
//     the effect of a fault. Neither a plain INSERT nor a query may need a majority;
//   - node failure: a node panics, ends by itself, or does not start, leave or end when it should;
//     or in the end it stays sick, cannot commit, or does not agree with the others.
//
// # Faults
//
// FAULTS, or -faults, is all, none, mistakes, sick, or a list such as kill,cut:
//
//	kill           SIGKILL and a new start; a single node has only this fault
//	kill-majority  the same for more than half of the nodes
//	pause          SIGSTOP and SIGCONT
//	cut            packets between some nodes and the others are dropped, one way or both
//	link           the same between just two nodes, both ways
//	join, leave    an empty node joins, or a node runs LEAVE CLUSTER
//
// The faults of the group sick are:
//
//	disk           the disk of a node is full
//	start-full     a node starts on a full disk
//	hang           no fsync or fdatasync of a node returns
//	clock          a node restarts with a clock that is a minute to six weeks off, either way
//	flap           a node is killed and started three to six times
//	restart        all are killed, and start in any order; each takes appends before the next starts
//	restart-full   the same, and the first has acknowledged appends while its disk was full
//	restart-image  the same, and the first starts from a copy that lacks its latest appends
//
// While a full or hanging disk is the only fault, the other nodes must insert, update and lead
// within the time of -resume. Its default is 20s, for a busy machine; eau2 promises 10s. These
// checks, and those of clocks and restarts, have tables of their own beside those of the sessions.
//
// No fault needs a hook in the program. The test leaves out those whose means are missing, and says
// so. cut and full disks need Linux namespaces, unshare, nsenter and ip. hang needs seccomp and
// Linux 5.7. clock runs a copy of the program with another constant in time.Now, and needs amd64.
//
// The mistakes of an operator check that a commit which a majority has acknowledged is undone only
// by a statement that has seen it, or by a FORGET that warns of it:
//
//	old-image        a node starts from an earlier copy of its directory
//	empty-disk       a node joins again with its name, its address and an empty directory
//	forget           a node changes tables alone, is forgotten, and starts again; it must end
//	forget-majority  the same for more than half of the nodes
//	lose             a node is lost with the only copy of a row; the other rows must stay readable
//	leave-degraded   LEAVE CLUSTER while another node is down; the rest must still commit
//	split-ddl        one node drops, renames or replaces what the others fill or refer to
//
// No mistake excuses a lost write. So before each, the sessions wait until the nodes agree and all
// chunks have their replicas.
//
// In the first pass over the mixes, only a few rounds have one short fault, and of the group sick
// only disk. After it, or at once with -faults, about two rounds in three have two to four episodes
// of faults, which prefer the leader. A fault lasts for up to 12 seconds, or rarely 45 in runs of
// ten minutes or more. A clock stays wrong until retention has run, which can take a minute.
package history
