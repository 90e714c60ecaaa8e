// Package timetravel has what SQL and package cluster share about the earlier versions of tables.
//
// A table with the option history keeps each [Version] for a period. The versions of a name, oldest
// first, are its [Timeline], and a [Point] chooses one of them. A timeline may have gaps, and
// versions of several tables, because tables are dropped, replaced and renamed.
//
//	v, err := snapshot.Versions("orders").Find(timetravel.Point{Version: "12"})
//	t, _, err := snapshot.TableAt(ctx, v)
package timetravel
