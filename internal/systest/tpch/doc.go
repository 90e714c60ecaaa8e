// Command tpch writes the eight tables of the TPC-H benchmark, as github.com/pingcap/go-tpc makes
// them, into a folder: each as SoR for eau2, and as CSV with | between the fields for others.
//
//	go run . -scale 1 FOLDER
//
// Dates are text, and decimals have a point, so that eau2 reads them as STRING and FLOAT. The
// program is a module of its own because go-tpc asks for old versions of other packages.
//
// At scale 1 lineitem has six million rows, and the files are those of the official generator.
// Below 1 the tables have their first rows only, whose keys refer to each other: see scale.go.
package main
