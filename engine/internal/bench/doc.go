// Command bench compares eau2 with DuckDB on one machine: on a wide table of page views, TPC-H,
// one-shots on files, nested events, the group-by and join queries of the h2o.ai database
// benchmark, scans, windows, times, decimals, loads, small statements and changes, and on a sweep
// of small queries over all operators and functions.
//
// A query has the name suite/mode/query, and -only takes a regular expression for these names.
// suites.go lists the suites and their modes.
//
//	go run . -results FILE                    everything; also writes the report to that file
//	go run . -chart FILE                      the same for a chart of the summary
//	go run . -n 1000000 -scale 0.1            everything at a tenth of the size
//	go run . -only ^pageviews/file/           the page views, from Parquet
//	go run . -only '^tpch/hot/tpch(9|11)$'    two queries
//	go run . -only ^market                    reports on skewed tables, also with UUIDs
//	go run . -only ^hard/                     many different strings, and large units of work
//	go run . -only _large/                    tables that are larger than memory
//	go run . -only ^logs/                     logs that arrive in appends, also beside ClickHouse
//	go run . -only ^lakehouse                 Iceberg and Delta, beside plain Parquet
//	go run . -only ^remote/                   files behind a server as slow as S3, beside Polars
//	go run . -only ^frames                    TPC-H as DataFrames, beside its SQL
//	go run . -only ^clients/                  many clients at once
//	go run . -only ^spill/                    queries with half of the memory that they need
//	go run . -only ^texts/                    the first query on SoR and CSV, also beside Polars
//	go run . -only ^go/                       the Go API, beside duckdb-go
//	go run . -only ^apps/                     word count, Linus and k-means, beside plain Go
//	go run . -only ^tpch -parameters 7        TPC-H with other parameters than the usual ones
//	go run . -only ^beyond -beyond 100000000  a hundred million rows with 1 GB of memory
//	go run . -changes -results FILE           the changes, as the last section of that file
//	go run . -postgres -results FILE          the same for PostgreSQL's protocol
//	go run . -runs 9 -patience 10s            steadier figures
//	go run . -systems eau2 -cpu               processor time of eau2 alone, on a busy machine
//	go run . -systems eau2 -only grouping/hot/q6 -cpuprofile cpu.prof
//	GODEBUG=cpu.avx512f=off go run .          eau2 with AVX2, on a processor that has AVX-512
//
// # Modes
//
//	hot     The tables are loaded, and the query has run before. DuckDB has them in memory and in a
//	        file, and its better time counts. eau2 has them in memory, but the page views and the
//	        marketplace in a directory.
//	disk    Each run has a new engine, which opens eau2's directory or DuckDB's file. A load ends
//	        when its tables are on stable storage.
//	memory  Each run loads into the memory of a new engine.
//	file    Each run has a new engine, which reads the files in place. They are Parquet that DuckDB
//	        has written, except for the events (JSON) and most one-shots (CSV).
//	again   The same with one engine for all runs, which may keep what it has read.
//	write   As hot, but statements also write to eau2's directory or DuckDB's file. In the mean, no
//	        query counts as more than ten times as fast.
//
// The suites tpch_large and pageviews_large have ten times the usual rows, in a directory and in
// DuckDB's file, and the same limit of memory for both. One process runs all queries in turn, and
// the mean of its passes counts. Their modes:
//
//	2GB, 600MB     Five passes with 2 GB, and one with 600 MB.
//	first, second  That pass with 10 GB.
//	file           One pass over Parquet, with 2 GB.
//	cold           Each query has a new process with 2 GB, and nothing in the page cache. Linux only.
//
// # How it measures
//
// Each side runs in a child process, with a thread for each core. A new engine has a new process.
// Neither the start of the process is timed nor that of DuckDB's empty instance; opening eau2 and
// attaching DuckDB's file are. All files are in the page cache, except in the mode cold.
//
// The fastest of -runs runs counts, or of fewer once they have taken -patience. So a slow query
// that is not hot runs only once. Memory is the peak of the resident size during that run, on
// Linux. It includes the program, and for hot queries the tables. The summary divides DuckDB's
// greatest peak in a suite, for which the smaller of its two sides counts, by eau2's.
//
// The first run of a query reads its answer; of a COPY, the file is read back. Both systems must
// give the same rows, with floating-point numbers equal to 1e-9 of their size. Where a LIMIT
// chooses among ties, only their sort key is compared. Results that are too big to keep are
// compared by the number of rows and by sums over each column. A query that fails or differs is
// named in the summary, and the exit status is 1.
//
// In the other runs each system makes its whole result in its own columnar form, which nobody
// reads. eau2 streams it in chunks, and is asked for each column. DuckDB keeps it, which is cheaper
// than CREATE TABLE AS.
//
// # DuckDB at its best
//
// DuckDB has its own types: DATE and DECIMAL in TPC-H, and structs for the events. It gets the
// types of the narrow CSV files that it loads, of which eau2 reads the SoR, or once the CSV without
// types. Where eau2 loads times in other spellings, or with an n/a among them, DuckDB loads their
// instants from Parquet. Three things would make DuckDB 2.0 slower than it need be:
//
//   - Its allocator returns the memory of a large result to the system, and the next run of a join
//     pays for new pages. So hot sides keep their memory.
//   - A median appends to a linked list for each group, at twice the cost of version 1.5. So q6
//     sorts its rows by group first.
//   - A filter on ROW_NUMBER becomes an arg_max, at twice the cost of the max(x, n) of version 1.5.
//     So q8 and window_first_3 call that.
//
// # Data
//
// The first run makes the data in the folder -data, and later ones reuse it. It is the same for the
// same -n and -scale. DuckDB generates TPC-H, and with the scripts in sql/make the page views and
// the orders (0.3 n rows each), the shipments and documents of the suites values and nested (0.2 n)
// and the events, baskets and ledger (0.1 n). DuckDB's databases and the sums of its large answers
// are kept, too, so remove the folder after a change of DuckDB or of a generator. eau2's
// directories are written anew by each run of the program.
//
// The sweep looks for cliffs. Each system computes its tables, of 0.1 n rows at most, with
// sql/sweep/tables.sql. Its queries were written before they were measured, and none is dropped
// for being slow. Joins that take DuckDB quadratic time use only some thousand rows.
//
// The times of TPC-H are no results in the sense of the TPC.
//
// # Reports on a marketplace
//
// The suites market/hot, market_uuid/hot and market/file have the same forty reports, each of 4 to
// 15 tables. They are worded as dashboards, ORMs and language models write them, and none is
// reworded for eau2, which runs them in the dialect duckdb. Their constants keep DuckDB to about
// two seconds on two cores. The targets for the geometric means are 3, 2 and 1.5, in that order.
//
// The suites market_short/hot, market_short_uuid/hot and market_short/file have twelve selective
// reports of 4 to 17 tables. Few rows reach their joins, so fixed costs decide.
//
// DuckDB generates the 18 tables with sql/make/market.sql. The largest has about 0.2 n rows.
// Foreign keys follow Zipf's law, and some are often NULL, or 0 or the empty string for "unknown".
// Columns are correlated, also across tables. Once loaded, six tables get a primary key, which both
// systems enforce. market_uuid has the same rows, with a random UUID for each key.
//
// # Changes
//
// The table has -n rows: an id, a date in order, strings of 8 and of 100,000 values, an integer and
// a DECIMAL. It has a primary key for the upserts, which both systems then enforce. Each run
// gets a new copy of it on disk and a new process, which reads all columns once before the timing
// begins. Both systems run through database/sql. Then they must agree on sums over all columns.
//
// The figures are processor time. DuckDB's includes a CHECKPOINT. eau2 compacts in the background,
// so its time runs until the process has been idle for -patience. A change of one row is the mean
// of 100 statements, each with its own commit, and with one checkpoint for all. Half of the rows of
// an upsert exist, spread over the whole table. The lines that name a key have further columns with
// a random primary key. One search runs before them, and has a line of its own.
//
// A simulated day runs once. It has a statement for every 500 rows: half update a row, a quarter
// delete one, and a quarter insert one. After every 64 comes a larger one, of a range of ids or of
// all rows with one name. The same process then runs the queries. Its memory is what is resident
// after these and a garbage collection. For comparison, a new process has the same rows in a new
// table, in the order of their ids.
//
// # Logs
//
// The suite logs/appended has 3 n log lines of 30 days and 2,000 tenants, the largest of which has
// 9 % of them. They arrive in the order of time, in a thousand appends of Parquet files, or in
// fewer if those would have less than 3,000 lines. Each system gets a new database and 2 GB. eau2's
// table has CLUSTER BY (tenant, ts), and DuckDB's no index. There is no VACUUM: the same process
// begins with the queries once it has been idle for four times -patience.
//
// It runs them in turn, in one pass to warm up and three for each of -runs, whose mean counts. Each
// pass has new constants, which are the same for all systems; -parameters chooses others. The
// answers of all passes are read afterwards.
//
// ClickHouse runs too if Node.js finds npm's package chdb, as through NODE_PATH. Its table has
// ORDER BY (tenant, ts), a Bloom filter index on the trace ids, and no partitions. Its join gets an
// IN for that index. Its queries begin when no merge is running, and its limit of memory is for
// each query. It has a table of its own in the report, and no part in the summary.
//
// # The Go API
//
// The suite go/memory runs in this process, one system after the other. It appends -n structs with
// an integer, a float, one of 1,024 strings and a time, one call each, to a table without a key.
// duckdb-go uses its Appender, Rows.Scan, and a function with a ChunkContextExecutor. Both systems
// run the point query through database/sql, DuckDB with an index that it gets after the other
// cases. Each answer must be the one that Go computes.
//
// The suite apps/cpu is the command internal/tools/appbench, whose doc.go has its method.
//
// # PostgreSQL's protocol
//
// A node and the installed PostgreSQL run in a temporary directory. The table has a tenth of -n
// rows, and a column of each basic type. Of PostgreSQL only the connection's process counts.
//
// The suite attach/postgres reads -n such rows through ATTACH, and compares that with psql by the
// clock. Its answers are compared with PostgreSQL's.
//
// # Many clients
//
// eau2 is a node with a directory, whose clients use PostgreSQL's protocol. DuckDB has its file,
// and a connection for each client in this process. All times are by the clock.
//
// In clients/total, the clients share two passes over all queries of a suite in a random order,
// after one pass to warm up. 200 clients get as many passes as give each a query, and their time is
// scaled to two. A query that fails, or gives another number of rows, counts as failed.
//
// In clients/short, one client scans a column for a new constant every 10 ms, for eight times
// -patience. The others run joins or large aggregates without a pause. With appends, a further
// client inserts 100 rows into the largest table every 50 ms.
//
// In clients/endless, 32 clients do as in clients/total beside a join that never ends: once a small
// one, and once one that holds about a third of the budget. It is a failure if the ratio of their
// times is above 2. At 10 they are stopped. DuckDB does not take part.
//
// In spill/half, a query needs what EXPLAIN ANALYZE shows for its largest operator. It runs in turn
// with half of that as its memory_limit, and without one.
//
// In texts/once, each run is a process. eau2sh is timed from its start to its end, DuckDB without
// its start, and Polars from after its import. The peers read the CSV. Polars runs if $EAU2_PYTHON,
// or else python3, has it; it leaves dates as strings, and its answers are not compared. "At the
// prompt" is the query on SoR with another statement after it.
//
// # Files on S3
//
// In remote/s3, a server on loopback answers each request after 30 ms, and sends 80 MB/s on each
// connection. It serves lineitem and orders of TPC-H: lineitem with DuckDB's small row groups, and
// with the large ones of pyarrow's defaults; orders as CSV, as SoR, as 100 Parquet files, and as an
// Iceberg table of 200 files in ten manifests. Without pyarrow, DuckDB writes the large row groups.
//
// Each run is a process with two threads, timed by the clock: eau2sh from its start to its end,
// and Polars from after its import. Polars is found as for texts/once, and the faster of its two
// engines counts. It reads the CSV in place of SoR, and the data files of the Iceberg table without
// its metadata, for which it would need PyIceberg. The requests and the bytes are those of the
// fastest run. eau2 must give the same answer as from local files, and Polars as many rows.
//
// # Many threads
//
//	go run . -threads 16                 make bench-threads
//	go run . -threads 64 -only ^tpch/hot
//
// These figures estimate on a small machine how eau2 would use a large one. Each query runs in two
// processes: one as usual, and one with that many threads and as great a GOMAXPROCS. Their answers
// must agree. They then take turns for -runs runs, or until -patience ends. The work ratio divides
// the median processor time of the second by that of the first. Of loads, the best runs count.
//
// A further run with many threads is traced. Its serial time is that during which at most one
// goroutine could run or was in a system call, such as a sync. The serial share divides it by the
// processor time. At a share s, no number of cores is more than 1/s times as fast as one (Amdahl's
// law). Threads that take turns on few cores neither wait for memory nor contend for locks as on
// many, so both figures are optimistic.
//
// # Many nodes
//
//	go run . -nodes 8 -scale 3                       eight nodes beside one: make bench-cluster
//	go run . -nodes 8 -scale 3 -only '^(tpch|csv)/'  two suites; nodesuites.go lists them
//
// Here a query has the name suite/query. With -results, the sections of the suites that -only
// leaves out stay in the file, so a report can be made in pieces.
//
// The nodes are processes of eau2sh serve on this Linux machine, with one thread each and two
// replicas. They share its cores and caches, so the figures are processor time. The ceiling, the
// time of a single node divided by that of the busiest of the cluster, is the greatest speed-up on
// separate machines. It hides that a stage waits for the one before it; the sum of the stages'
// longest times, from EXPLAIN ANALYZE, does not. The bytes sent are all traffic in the network
// namespaces that the program enters. Without unshare they are those on loopback, so other programs
// should be quiet. The suite clock pins two nodes to cores 0 and 1 with taskset. The
// suite crowded measures the single node again while the cluster runs the same query. A ceiling
// times that inflation estimates what it would be if each node had a machine of its own.
//
// Each figure is the least of a first run and -runs more, or twenty times as many for a short
// query, in which the single node and the cluster take turns. The first answer must be that of the
// single node. A query is heavy if it takes one node more than 0.5 s at scale 10, or in proportion
// at another scale. TPC-DS, whose data and queries come from DuckDB, and TPC-H in random order have
// 0.3 times -scale. The nodes' directories stay in -data, in nodes_1, nodes_2 and so on: remove
// them after a change of how tables are stored.
//
// With -baseline, one node of an earlier release takes turns with them, in directories of its own.
// The gain is its time divided by that of the cluster's busiest node. Unlike the ceiling, it does
// not grow if a single node becomes slower.
//
// Some suites differ in their method:
//
//   - simple, large, slow and frozen have 0.8 n rows of SoR.
//   - large runs each write -runs times, and counts work in the background until the nodes are
//     idle for -patience. It compares sums over the new table, or DuckDB's over the new file. The
//     client's time has columns of its own, and is no part of the ceiling.
//   - slow stops a node for 45 of every 50 ms, and frozen for a whole query. With fewer cores than
//     nodes, the others are not ten times as fast as the slow one.
//   - latency puts a proxy in front of each node, which delays both directions by at least 1 ms. It
//     compares wall time with a cluster of the baseline, so the machine must be quiet.
//   - gigabit_load and gigabit_tpch give each node a namespace, whose link tc limits to 1 Gbit/s in
//     both directions, as it does the client's. They compare with a cluster of the baseline.
//   - chunks has n / 250 chunks of ten rows, and also compares with a cluster of the baseline.
//
// # Changes on three nodes
//
//	go run . -nodes 3 -only ^changes/
//	go run . -nodes 3 -only '^changes/(insert|load)' -eau2sh OTHER   to compare with another build
//
// This suite always has three nodes, in new directories, and divides their processor time together
// by that of one node. Its cases run once, one after the other, on the table of "Changes" with a
// primary key. If the cluster refuses to enforce the key, both sides only declare it, and the
// report says so. Plain INSERT and LOAD (0.2 n rows) have tables without a key. A small change is
// the mean of 300 at random keys, which go to each node in turn. Work in the background counts
// until the nodes have been idle for -patience. After each case, every node must give the same sums
// over all columns as the single one.
//
// # Tests of answers
//
// The tests of this package compare random queries with DuckDB, SQLite and PostgreSQL 15:
//
//	go test -run Windows -queries 20000
//	go test -run FunctionsAnswer -call-seed 2
//	go test -v -run TypesAnswer -type-seed 2
//	go test -run TypesAnswer/DECIMAL -type-findings found.jsonl   writes each query that differs
//
// TestTypesAnswerAsInDuckDB crosses 41 types with testdata/operators.txt, on values of which many
// are extreme. It counts wrong values, wrong TYPEOFs, errors, and answers that depend on the source
// of the rows. It fails if a share is above its limit, which is set for the default seed. Two
// intended differences have limits of their own: the order and the null of JSON, and the last
// digits of quantiles of wide DECIMALs, which DuckDB computes with doubles.
package main
