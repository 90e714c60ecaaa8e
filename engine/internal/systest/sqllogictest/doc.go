// Command sqllogictest runs the tests that SQLite collected to compare databases, through the
// runner of github.com/dolthub/sqllogictest. Its repository has the files, in the folder test.
//
//	go run . test/select1.test test/random
//
// It writes how many queries of each argument pass, and why the others fail, with an example for
// each reason. The tests count eau2 as MySQL, whose dialect it has.
//
// The program collects the rows of a test's INSERTs, and makes its tables before the next query.
//
// All 7,884 queries of select1 to select5 pass, and 3,857,982 of the 3,858,877 in random. Nearly
// all failures select a column that is neither in GROUP BY nor in an aggregate, which eau2 refuses.
// Three expect a quotient to be rounded to four digits.
//
// # The tests of DuckDB
//
// The dialect duckdb was measured with the files in test/sql of DuckDB's repository, at commit
// 044a04a7cd3, by a runner that is not part of eau2. docs/testing.md has the result.
//
// The areas were aggregate, alter, binder, cast, catalog, conjunction, constraints, create, cte,
// delete, filter, function, insert, join, keywords, limit, merge, order, ordinality, parser, pivot,
// prepared, projection, returning, sample, select, setops, subquery, topn, types, update, upsert,
// variables and window. These were left out:
//
//   - bignum, bit, geo, type, uhugeint, union and variant in types;
//   - autocomplete, index, timetz, tokenize and variant in function;
//   - the files of fuzzers, and those that need an extension, data files, includes or concurrent
//     loops;
//   - EXPLAIN and pragmas.
//
// As in DuckDB's runner, values are cast to VARCHAR, floats may differ by 1 %, and order counts
// unless the file sorts. A query in a loop counts once, with its worst outcome. More than 3 seconds
// for a statement, or 12 for a file, is an error.
package main
