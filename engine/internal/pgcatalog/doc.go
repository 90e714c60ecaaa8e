// Package pgcatalog has pg_catalog and information_schema of PostgreSQL 15 as virtual tables, and
// the functions that read them.
package pgcatalog
