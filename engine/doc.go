// Package engine is eau2 inside a program: typed, read-only tables, SQL over them, and pipelines in
// Go.
//
//	eng, err := engine.Open(ctx, engine.Options{}) // in memory; the zero Options works
//	defer eng.Close()
//	_, err = eng.Load(ctx, "commits", "commits.sor", engine.LoadOptions{})
//	rows, err := eng.Query(ctx,
//		"SELECT author, COUNT(*) n FROM commits WHERE project = ? GROUP BY author", 42)
//	defer rows.Close()
//	for rows.Next() {
//		err := rows.Scan(&author, &n)
//	}
//	err = rows.Err()
//
// [Engine.QueryRow], [Engine.Exec] and [Collect] are shorter where one row, no row, or a slice of
// structs is wanted. [Engine.Table] begins a pipeline of Go calls over a table, a [DataFrame].
//
// Any number of goroutines may use an [Engine] and what it returns, except [Rows], which belong to
// one. Every call that can wait takes a context, and ends within about 100 ms of its end. Results
// stream: rows are computed while they are read, and closing them early stops the query. Errors of
// statements are *[Error]: they know the place in the text, and often what was meant.
//
// This package links no network. Package engine/remote serves an Engine to other processes,
// connects to one, and joins several to a cluster; engine/app runs a program on all nodes of a
// cluster. Package engine/driver is for database/sql.
package engine
