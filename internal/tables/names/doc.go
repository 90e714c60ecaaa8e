// Package names says how the names of schemas and their objects are kept in a flat catalogue.
//
// A table of the schema public is stored under its own name. Any other has its schema and a
// separator before it, which is a dot and a control character. So locks, gossip and backups need
// not know of schemas, and a name with a plain dot is never split:
//
//	stored := names.Join("sales", "orders")
//	names.Show(stored) // sales.orders
//
// A name as a statement has written it has the same form, but may also have the schema public.
// Without a schema it is looked up in the search path.
//
// Macros, sequences, types, roles and the schemas themselves are stored as views, whose names begin
// with their [Kind]. Lists of tables leave these out.
package names
