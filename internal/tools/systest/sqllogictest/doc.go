// Command sqllogictest runs the tests that SQLite collected to compare databases, through the
// runner of github.com/dolthub/sqllogictest. Its repository has the files, in the folder test.
//
//	go run . test/select1.test test/random
//
// It writes how many queries of each argument pass, and why the others fail, with an example for
// each reason. The tests count eau2 as MySQL, whose dialect it has.
//
// The program collects the rows of a test's INSERTs, and makes its tables before the next query.
package main
