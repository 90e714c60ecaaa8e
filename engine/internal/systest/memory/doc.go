// Package memory tests that statements stay within the budget of an engine, and give the same
// answers when they spill. A test that measures the heap of the process must not call t.Parallel.
//
// process_test.go measures the resident memory and the CPU time of eau2sh instead, for the
// statements and rows of process_cases_test.go. Its flag -program names another eau2sh.
package memory
