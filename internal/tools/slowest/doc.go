// Command slowest runs go test, and then lists the twenty slowest tests:
//
//	go run ./internal/tools/slowest go test -short ./...
//
// Like go test without -v, it prints a line for each package, and the output of the tests that have
// failed or never ended.
package main
