// Package clients tests that the usual Flight SQL clients for Go work with eau2: arrow-go's driver
// for database/sql and the one of ADBC. It is a module of its own, so that eau2 does not depend on
// them.
package clients
