// Package oracles compares the answers of the engine with answers that are found in another way: by
// an evaluator that takes one row at a time (naive_test.go), by the definition of an operator, or
// by another plan. Most queries are random: -seed chooses others, and -queries asks for more.
package oracles
