// Package foreign is what the engine knows of the databases that ATTACH names. They are only read.
//
// A [Driver] opens a [Database]. The packages of other systems add theirs to [Drivers] when a
// program imports them; that of eau2's own directories is here. Each statement gets a [Catalog] of
// each database that it uses, which shows all tables as of one moment.
//
// A [Table] is one that the engine can scan, or the location of files. For a system that answers
// SQL, [Scanned] makes a table of a [Scanner]. Its rows stream, and it is asked only for the
// columns and rows that the optimized plan needs. The engine applies all filters again, so a pushed
// condition may let too many rows pass, but never too few.
//
// No error of a driver may repeat its location or the value of an option, which can be secrets.
package foreign
