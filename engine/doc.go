// Package engine embeds eau2, a columnar SQL engine, in a Go program: typed tables, SQL over them,
// and DataFrame pipelines.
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
// Any number of goroutines may use an [Engine] and what it returns concurrently, except [Rows],
// which belong to one goroutine. Every blocking call takes a context, and returns within about 100
// ms of its cancellation. Results stream: rows are computed while they are read, and closing them
// early stops the query. Errors of statements are *[Error]: they carry the position in the SQL
// text, and often a hint.
//
// This package links no network code. Package engine/remote serves an Engine to other processes,
// connects to one, and joins several into a cluster; engine/app runs a program on all nodes of a
// cluster. Package engine/driver is for database/sql.
package engine
