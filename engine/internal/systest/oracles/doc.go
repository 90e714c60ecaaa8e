// Package oracles compares the answers of the engine with answers that are found in another way: by
// an evaluator that takes one row at a time (naive_test.go), by the definition of an operator, by
// another plan, or by an earlier release (record_test.go). Most queries are random: -seed chooses
// others, and -queries asks for more.
//
// # The record of answers
//
// TestValuesBehaveAsRecorded runs 7,000 random queries on times, decimals and other types, or every
// tenth with -short. It compares their rows, warnings, errors and types with those of release
// 376bff11. The first 700 also run in the dialects duckdb, postgres and mysql, each against a
// record of release 7a2b02c6.
//
// A failure prints the query and its outcome. If that outcome is the better one, add the line that
// the test prints to testdata/record_accepted.txt, or to the file of its dialect, below its reason.
// -record-only N runs one query, and -record-out FILE writes the full outcomes instead of comparing
// their digests. record_test.go has further flags.
//
// Only the old release may write the record. The test uses the exported API alone, so it compiles
// there:
//
//	oracles=$PWD/engine/internal/systest/oracles old=$PWD/../old
//	mkdir -p $old/engine/record $old/internal/tools && git archive 376bff11 | tar -x -C $old
//	cp -r internal/tools/testsize $old/internal/tools
//	cp $oracles/record*_test.go $old/engine/record
//	go -C $old test -c -o old.test ./engine/record
//	$old/old.test -record-only 123 -record-out old.txt   # what that release answers
//	(cd $oracles && $old/old.test -update)               # after a change of the generator
//
// A change of the generator changes the queries, so the accepted differences must then be listed
// again.
package oracles
