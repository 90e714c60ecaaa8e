// Package tpch has the 22 queries of TPC-H, each as SQL and as a DataFrame without SQL text. A test
// of package engine compares their answers, and the benchmark their times.
package tpch
