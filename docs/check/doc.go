// Package check has the tests that keep the manual true.
//
// Its tests read the pages and run what stands in them:
//
//   - a "sh" block of README.md and of the pages is typed into a shell, line by line, in a copy of
//     the tree; what follows a line that starts with "$ " is its output, where "…" stands for
//     anything;
//   - those of cluster.md and operations.md, and all others that start nodes, are typed in a
//     directory of their own, where the nodes are left running, at other ports;
//   - the "python" blocks of python.md run as one program, and the "text" block after one is its
//     output. That test is skipped unless python3, or the program that EAU2_PYTHON names, has the
//     packages of the page;
//   - a "sql" block is run by eau2sh over the files of docs/examples, and the "text" block after it
//     is its output. Each block is a new session over the tables of the blocks before it, in the
//     dialect duckdb if the page has the line "<!-- dialect: duckdb -->";
//   - a "go" block must occur in a program of docs/examples, but a block that is a whole program
//     becomes main.go;
//   - the signatures in functions.md are those of the function table, and each has an example;
//   - each link leads to a file, and to a heading if it has an anchor.
//
// The files of api list what programs and users may rely on: the exported names of all packages
// that can be imported, flags, dot commands, output modes and functions. A test fails if one is
// gone or has another type. A type may be renamed or moved, also to an internal package, if its
// old name stays as an alias with the same fields and methods.
//
// After a change of the output, `go test ./docs/check -update` writes the new one into the pages
// with SQL, the signatures into functions.md, and what is new into api: read the diff.
package check
