// Command appbench times the applications of docs/examples beside plain Go programs for one
// machine. It is the suite apps/cpu of `make bench`, and also runs alone, without DuckDB:
//
//	go run ./internal/tools/appbench -n 3000000 -only kmeans
//
// Each application runs as one node, and as three processes on loopback, with the default flags and
// no directory. All must print what the plain program prints. A figure is the CPU time of a process
// from its start to its end, of three the greatest. The three sides take turns, and the least of
// -runs runs counts. The files are in the page cache.
//
//	wordcount  the 100 most frequent of 3 n words, drawn from 500,000 by Zipf's law
//	linus      seven degrees in n commits, with the projects and users of the full set in proportion
//	kmeans     20 rounds with 16 centroids, on n / 2 points of four dimensions
//
// The plain programs have one thread, read through a buffer, and allocate nothing for a row. They
// know their input: its SoR has no blanks and no missing values, and its ids count from 0, so that
// a set is a bitmap. They run in a child process of this command, which does not link the engine.
package main
