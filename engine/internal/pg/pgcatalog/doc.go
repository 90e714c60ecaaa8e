// Package pgcatalog has pg_catalog and information_schema of PostgreSQL 15 as virtual tables, and
// the functions that read them.
//
// A [Catalog] serves one statement, from its snapshot. The binder takes tables and functions from
// it, and then shows it the plan:
//
//	c := pgcatalog.New(ctx, source)
//	t := c.Table("pg_catalog", "pg_attribute")
//	…
//	c.Narrow(plan)
//
// Little is done before it is needed. A virtual table lists its rows when the optimizer counts
// them, and computes a column when it is scanned. A table of the engine is opened only if the
// conditions of the plan admit it, and its definition is cached until it changes.
//
// layouts.go and monitoring.go have the columns of the virtual tables, and rows.go, constraints.go
// and objects.go their values. lists.go has the short lists that take the place of three of them
// outside the dialect postgres, and grants.go the rows of SHOW GRANTS.
package pgcatalog
