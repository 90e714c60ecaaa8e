// Package engine embeds eau2, a columnar SQL engine, in a Go program, without cgo.
//
//	eng, err := engine.Open(ctx, engine.Options{Dialect: "duckdb"}) // in memory, on all cores
//	defer eng.Close()
//	type total struct {
//		Product string
//		Units   int
//	}
//	totals, err := engine.Collect[total](eng.Query(ctx,
//		"SELECT product, SUM(units) AS units FROM 'orders.csv' GROUP BY product"))
//
// A [DataFrame] builds the same query from Go calls:
//
//	sold := engine.FromFile(eng, "orders.csv").
//		GroupBy("product").Agg(engine.Sum(engine.Col("units")).As("units"))
//	totals, err = engine.Collect[total](sold.Collect(ctx))
//
// Most programs need only these names:
//
//   - Run SQL: [Engine.Query], [Engine.QueryRow], [Engine.Exec]; [ReadOnly] if it is untrusted.
//   - Start a DataFrame: [FromTable], [FromFile], [FromFS], [FromReader], [FromSQL],
//     [FromStructs], [FromArrow].
//   - Read [Rows]: [Collect] or [Stream] for structs, [Rows.Scan], [Rows.Arrow], [Rows.Write].
//   - Add rows: [Engine.Load] from a file, an [Appender] from structs.
//   - Isolate work: [Engine.Begin] for a transaction, [NewSession] for settings of its own.
//   - Call Go from SQL: [RegisterFunc], [RegisterTableFunc], [RegisterAggregate].
//
// Goroutines may share everything but Rows. Rows are computed while they are read, and closing them
// stops the query. A call returns within about 100 ms of the end of its context. The error of a
// statement is an *[Error], with its position and often a hint.
//
// This package links no network code. Package engine/remote has clients, servers and clusters, and
// engine/driver serves database/sql. The guide is docs/embedding.md.
package engine
