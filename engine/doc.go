// Package engine embeds eau2, a columnar SQL engine, in a Go program: typed tables, SQL over them,
// and DataFrame pipelines.
//
//	eng, err := engine.Open(ctx, engine.Options{}) // in memory; the zero Options works
//	defer eng.Close()
//	_, err = eng.Load(ctx, "commits", "commits.csv", engine.LoadOptions{})
//	rows, err := eng.Query(ctx,
//		"SELECT author, COUNT(*) n FROM commits WHERE project = ? GROUP BY author", 42)
//	defer rows.Close()
//	for rows.Next() {
//		err := rows.Scan(&author, &n)
//	}
//	err = rows.Err()
//
// # The names that a program needs
//
// The package is large, but most programs use only these twenty names:
//
//   - To open and close an engine: [Open], [Options] and [Engine.Close].
//   - To run SQL: [Engine.Query] for rows, [Engine.QueryRow] for one row, and [Engine.Exec] for
//     none.
//   - To read a result: [Collect] makes a slice of structs. [Rows.Next], [Rows.Scan], [Rows.Err]
//     and [Rows.Close] read one row at a time, and [Rows.Write] writes CSV, Parquet and the like.
//   - To add rows: [Engine.Load] with [LoadOptions] from a file, and [Engine.Create] or
//     [Engine.Append] from Go values.
//   - To change several things at once: [Engine.Begin].
//   - To call Go from SQL: [RegisterFunc1].
//   - To run untrusted SQL: [ReadOnly].
//   - To report a mistake in a statement: [Error].
//
// Most other names build a [DataFrame], a pipeline of Go calls that [Engine.Table] begins, or run
// Go code on its rows. A few, such as [Splitter] and [Conn], are for programs like the shell.
//
// # Rules
//
// Any number of goroutines may use an [Engine] and what it returns concurrently, except [Rows],
// which belong to one goroutine. Every blocking call takes a context, and returns within about 100
// ms of its cancellation. Results stream: rows are computed while they are read, and closing them
// early stops the query. Errors of statements are *[Error]: they carry the position in the SQL
// text, and often a hint.
//
// # Other packages
//
// This package links no network code. Package engine/remote serves an Engine to other processes,
// connects to one, and joins several into a cluster; engine/app runs a program on all nodes of a
// cluster. Package engine/driver is for database/sql. Packages cluster, column and sor are the
// low-level parts of the engine, which a program need not import.
package engine
