// Package clients tests that the usual clients for Go work with eau2: the Flight SQL drivers of
// arrow-go and ADBC, and libraries and migration tools on database/sql. It is a module of its own,
// so that eau2 does not depend on them.
//
// One test compares random queries with a PostgreSQL whose collation is C:
//
//	EAU2_POSTGRES='host=… dbname=…' go test -v -run BesidePostgres -queries 20000 -seed 2
package clients
