// Package contract declares what the engine expects of a table, wherever its rows are: in a
// cluster, in a file, or in the memory of a query.
//
// Every table is a [Table]. What a table is, such as a view or a sample, is in its [Traits]. What
// only some tables can do has an interface in table.go, and each implementation declares it:
//
//	var _ contract.LeafTable = (*Table)(nil)
//
// A table that wraps another gets its traits with the other methods of Table, and so must correct
// those that it changes. Unless it embeds the concrete type, it has none of the optional behaviour.
package contract
