// Package aggregate holds the aggregate and window functions of SQL, and their states.
//
// To add an aggregate, add a [Func] to [All] whose New returns a [PortableState], which adds rows,
// merges with other states and is serialized between nodes. It then works in GROUP BY, in windows,
// on lists and in a cluster:
//
//	Product = &Func{Name: "PRODUCT", Usage: "PRODUCT([DISTINCT] x)", Doc: "the values multiplied",
//		Args: 1, Types: Types{column.Float: column.Float}, New: newProduct}
//
// The common aggregates have no New: package exec/group computes them on encoded columns. Those
// that a program registers are in package function, since they share names with scalar functions.
package aggregate
