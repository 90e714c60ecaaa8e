// Package pgtest runs the installed PostgreSQL for tests and benchmarks: in a temporary directory,
// and on a free port of the loopback address.
package pgtest
