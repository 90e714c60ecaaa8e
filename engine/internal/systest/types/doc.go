// Package types tests that a value keeps its type, its text and its order wherever it goes. The
// test is a matrix of dialects, types and routes, such as CASE, a list or a cluster. A new type
// takes a row of sampleTypes.
//
//	go test ./engine/internal/systest/types -run /duckdb/UUID
package types
