// Package sqltest tests what SQL does, on whole engines and clusters. It is one package because
// each package of tests links the engine again.
//
// # Where a new test goes
//
// Statements with fixed answers need no Go. Add them to a script in testdata/suite, which runs on
// all kinds of engines; TestSuite describes the format. Other tests go into a file with the prefix
// of their subject:
//
//	suite_       the runners of the scripts in testdata, and the fuzzer of statements
//	query_       SELECT, its plans and the plan cache
//	function_    expressions, and each entry of the table of functions (testdata/calls.txt)
//	type_        types and conversions; a new type takes a row of sampleTypes
//	file_        queries, loads and exports of files
//	schema_      tables, views, macros, constraints and the catalogue
//	change_      INSERT, UPDATE, DELETE and keys
//	concurrent_  statements that run at the same time
//	storage_     directories, their formats, damage, retention and backups
//	cluster_     distributed plans, their traffic, and nodes that fail or are older
//
// A test of the Go API belongs in package engine, a comparison with another evaluator in package
// oracles, and a test of the memory budget in package memory. Package enginetest has the helpers
// that these share. A function that a test registers is visible to all tests of its package.
//
// # Running some tests
//
// In this folder, where -seed chooses other random plans and faults, and -rounds asks for more:
//
//	go test -run 'ValuesKeepTheirType/duckdb/UUID'
//	go test -run 'EveryDistributed|AStageOutlives' -seed 7 -rounds 50
package sqltest
