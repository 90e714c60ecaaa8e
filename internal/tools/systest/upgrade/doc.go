// Package upgrade tests a rolling upgrade with the programs of earlier releases. It has only tests,
// which skip unless they are given these programs:
//
//	make upgrade
//	go test ./internal/tools/systest/upgrade -from /path/to/old/eau2sh
//
// Three nodes of the old release start on loopback, and are replaced one by one while a client of
// each inserts rows. Before and after each step, every node makes and changes tables as the
// coordinator, and all nodes must give the same known answers to the old and the new shell. An
// INSERT may fail only while a node restarts. Each acknowledged row must be there exactly once.
package upgrade
