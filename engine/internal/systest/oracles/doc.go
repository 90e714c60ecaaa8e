// Package oracles compares the answers of the engine with answers that are found in another way: by
// an evaluator that takes one row at a time (naive_test.go), by the definition of an operator, by
// another plan, or by an earlier release (record_test.go). Most queries are random: -seed chooses
// others, and -queries asks for more.
package oracles
