// Package memory tests that statements stay within the budget of an engine, and give the same
// answers when they spill. A test that measures the heap of the process must not call t.Parallel.
//
// process_test.go measures the resident memory and the CPU time of eau2sh instead, for the
// statements and rows of process_cases_test.go. It needs Linux. Each kind of statement and each file
// format runs with 1, 2, 16 and 64 threads and budgets of 32 to 100 MB, on about 200 MB of narrow
// rows, long texts or large lists. It must succeed within 1.25 times the budget plus 128 MiB beside
// mapped files, and give the same answer as with two threads, in at most three times the CPU time
// plus 0.3 s. With -short it runs three cases on half the data, and does not compare CPU time.
//
//	go test -v -timeout 1h -run AProcess -seed 7                          # other budgets and inputs
//	go test -v -run AProcess/texts/load_parquet/64 -program /path/eau2sh  # one case, another program
package memory
