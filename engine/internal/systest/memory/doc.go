// Package memory tests that statements stay within the budget of an engine, and give the same
// answers when they spill. A test that measures the heap of the process must not call t.Parallel.
package memory
