// Package compare checks that nothing has got worse since earlier releases. It gives the same
// generated inputs to their programs and to this build. It has only tests, and those that compare
// skip unless they are given the programs:
//
//	make compare
//	make compare SEED=7 QUERY=123
//	make compare SEED=7 LOAD=123
//	make compare-waits SEED=7 MIX=12
//	make compare-queries QUERIES=500 PROGRAM=bin/eau2sh AGAINST=bfda4836
//	go test ./engine/internal/systest/compare -from /path/to/old/eau2sh -program /path/to/eau2sh
//
// # Verdicts
//
// An input is a finding if the program under test
//
//   - gives an answer that no release gives. If the releases differ, one of them is wrong: the test
//     logs that, and accepts either answer;
//   - fails although a release answers;
//   - takes more than three times the CPU time of the faster release plus 20 ms, in each of four
//     measurements.
//
// Each program is a server with one thread that gets one input at a time, so the CPU time of its
// process is that of the input. Only Linux tells this time. An input is cancelled when it has taken
// too much of it. If no release finishes, the programs are compared on smaller tables. The test
// fails if a twentieth of the inputs get no answer from any release.
//
// # Queries
//
// TestQueries runs on the skewed tables of testdata/tables.sql. The generator knows the domain of
// each column, and some expressions that turn a column into a key. It adds tables and subqueries to
// a query wherever domains fit, as long as its estimate of the rows stays moderate. A query follows
// from the seed and its number, so any change of the generator changes the queries of a seed.
//
// Each query has one right answer. It has no LIMIT and no aggregate that picks among ties, and it
// casts no text that its FROM clause has not limited to numbers. The exception is a check within
// the program under test: with ties, LIMIT n and a bare OFFSET n must give each row once.
//
// # Loads
//
// TestLoads loads generated files into generated tables, with the last release alone. Most loads
// have five rows, of which one has an awkward text (load_values_test.go), or they have usual values
// in an awkward layout (load_files_test.go). So a finding is minimal as it is. A few loads are
// large, for their CPU time. The answer of a load consists of its stored values and its warnings.
// Up to a third of the loads may fail in the release, since many texts are invalid.
//
// The table in load_intended_test.go has the differences that are meant, each with words of its
// line in docs/compatibility.md. All others are findings, and are grouped by the awkward text or
// layout.
//
// # Go functions
//
// TestGoFunctions builds the program in testdata/functions, as the Makefile does for each release.
// Its inputs are callbacks of all kinds that run queries, sleep or compute, and functions that read
// or change constant arguments. For those that wait, elapsed time takes the place of CPU time.
//
// # Waits
//
// TestWaits has verdicts of its own, by the clock. A mix is a list of steps, each with its own
// connection to a server with two threads and a small budget. A step begins when the one before it
// has its answer, or after a pause. Ten seconds after the last has begun, all are cancelled.
//
// A step is a finding if it fails although it fails in no release, or if each release answers it
// and it takes more than 1.5 times as long as in the slower one, plus a second. That must hold in
// three rounds. The programs run one after the other, and a release only while its times can still
// change the verdict. A mix with a step that gets no answer is logged even if it has no finding.
//
// # Two builds
//
// make compare also runs TestSuiteOnTwoBuilds of package sqltest, which has the suite's runner. It
// has random distributed plans, and this build beside a changed copy of its file, and beside the
// last release.
//
// # Other inputs
//
// Another kind of input gets a test of its own, and a line in the Makefile. That test makes a trial
// for each program, which runs the input under a limit of CPU time, and passes the trials to judge.
package compare
