// Package history tests that concurrent writers keep the promises of docs/changes.md.
// `make history` runs it for MINUTES (2), half on one node and half on three, and prints the seed:
//
//	make history MINUTES=60 SEED=7 NODES=5
//	go test ./internal/tools/systest/history -v -nodes 3 -mixes alter,vacuum -program /usr/bin/eau2sh
//
// A run is a series of rounds. Each starts processes of eau2sh serve with empty directories, lets
// sessions run one mix of statements over PostgreSQL's protocol, may inject faults, and
// reads all tables in the end. The seed decides what each session tries, but not how the sessions
// interleave. mixes_test.go lists the mixes, and faults_test.go the faults. Those of an operator
// are in mistakes_test.go, and disputes_test.go has DDL on both sides of a partition.
//
// The model is the list-append of Elle (Kingsbury and Alvaro, VLDB 2020). Each row has a key and a
// list. An INSERT makes a row whose list has one element, UPDATE and upserts append one, and no
// element is written twice. The other values of a row follow from its key and their column. Each
// read is of a whole table, so it shows which writes it has seen, and in which order. Statements
// such as ALTER, VACUUM and CREATE OR REPLACE must change no list. A backup counts as one read.
//
// The files without _test are the checker, which knows nothing but the history:
//
//   - check.go: rows have the right values and no key twice, and no other tables exist;
//   - snapshot.go: a read has all that was acknowledged before it, nothing that was not committed,
//     and is of one moment;
//   - order.go: all reads agree on the order of a list, and the dependencies have no cycle;
//   - guarantees.go: which of these rules a disturbed cluster must keep for an operation;
//   - failures.go: the manual allows each error.
//
// The checker asks no more than the manual promises. A plain INSERT may count as after a change
// that has missed it, and READ COMMITTED may miss anything that runs beside it. In a cluster, those
// that only read may see concurrent changes in different orders. After a fault, or if a node was
// too slow, a cluster is disturbed until the end of the round. Its queries may then be stale,
// anything may miss plain INSERTs, and what a replacement has missed may be in table@recovered or
// table@node. Its changes stay strictly serializable.
package history
