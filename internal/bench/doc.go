// Command bench compares eau2 with DuckDB on one machine. It runs the group-by and join queries of
// the h2o.ai database benchmark, simple scans, questions about times and the queries of TPC-H, and
// loads tables from text.
//
//	go run . -n 10000000                      everything, with ten million rows
//	go run . -n 1000000 -only '^q'            the group-by queries; '^j' are the joins
//	go run . -only '^null'                    groupings, scans and joins; one value in seven is NULL
//	go run . -only '^(window|recursion)'      window functions and WITH RECURSIVE
//	go run . -only beyond -beyond 100000000   a hundred million rows with 1 GB of memory
//	go run . -only '^(small|sizes)'           what a service asks, and the bytes on disk
//	GODEBUG=cpu.avx512f=off go run .          eau2 with AVX2, on a processor that has AVX-512
//	go run . -only '^tpch' -scale 0.1         TPC-H with a tenth of a gigabyte
//	go run . -only '^tpch' -parameters 7      TPC-H with other parameters than the usual ones
//	go run . -only q6 -systems eau2 -cpuprofile cpu.prof
//	go run . -results FILE                    also writes the output to that file
//
// # How it measures
//
// All systems run in this process with the same number of threads. Each query runs on all of them
// in turn, so that a machine that slows down slows down all. After one run to warm up, the median
// of -runs runs counts. Before the measurement the answers are compared. They must have the same
// rows, with floating-point numbers equal to 1e-9 of their size. Results that are too big to keep
// are compared by the number of rows and by sums over each column.
//
// Until Go first collects garbage after a load, eau2's queries allocate pages that are new to the
// process. In a virtual machine that can double the time of one with much garbage, such as tpch9.
//
// Each system makes its whole result in its own columnar form, which nobody reads. eau2 streams the
// result in chunks, and is asked for each column. DuckDB keeps it, which is its cheapest way: its
// Arrow interface and CREATE TABLE AS took longer. The ratio is the better time of DuckDB, in
// memory or in a file, divided by that of eau2.
//
// A load is measured from text on disk (in the page cache) to a table that can be queried. For a
// directory or a file, the measurement ends when the table is on stable storage. eau2 reads SoR,
// and once CSV, whose types it finds itself. DuckDB reads the same CSV, with given types. GB/s
// refer to the text that each system reads.
//
// # Parquet
//
//	go run . -only '^parquet'
//
// Both systems read the same file in place. DuckDB has written it, and it is in the page cache.
// eau2 keeps the columns that it has read, so it is measured twice: with a new engine for each run,
// and with one that has read them before.
//
// # TPC-H
//
// The program in ../systest/tpch makes the data. Both systems get dates as strings, in which eau2
// finds the dates, and decimals as floating-point numbers. So the times say nothing about DuckDB
// with its own types, and are no results in the sense of the TPC. With the usual parameters and
// scale 1 the answers are those of the specification.
//
// # Many nodes
//
//	go run . -nodes 4                         what four nodes cost, compared with one
//	go run . -nodes 4 -results ../../docs/bench/CLUSTER.md
//
// The nodes are processes of eau2sh serve on loopback of this machine, so they cannot be faster
// than one. The figure is the processor time of all of them together: the mean of -runs runs.
// Loads come from a client, whose time is included. Answers are compared as above. Each node has a
// thread for each core, so the nodes also take the caches from each other.
//
// The first run makes the data in ./data. It is the same for the same -n.
package main
