// Package upgrade tests upgrades with the programs of earlier releases. It has only tests,
// which skip unless they are given these programs:
//
//	make upgrade
//	go test ./engine/internal/systest/upgrade -from /path/to/old/eau2sh
//
// Three nodes of the old release start on loopback, while a client of each inserts rows. Those that
// work with new ones also get transactions and a table with a history, and are replaced one by one.
// Earlier ones must refuse a new node, and are all stopped for the upgrade. Before and after each
// step, every node makes and changes tables as the coordinator, and all nodes must give the same
// known answers to the old and the new shell. An INSERT may fail only while a node restarts. Each
// acknowledged row must be there exactly once. Old and new coordinators also copy, load, update and
// vacuum tables of several chunks.
//
// Each old release also stores the expressions of testdata/expressions.txt as views, macros, CHECKs
// and defaults, in all its dialects. The new one must give the same values, in that directory and
// in its backup, unless the file cites a correction. Corrections name a release by its commit, so
// the program must be called eau2sh-COMMIT.
package upgrade
