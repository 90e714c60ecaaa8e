// Package readoptions has the options for reading files that only SQL statements give, most of them
// under the names that DuckDB has for them. The parser sets them, and they travel within
// sor.Options to the code that reads text, Parquet and Arrow.
package readoptions
