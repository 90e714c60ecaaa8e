// Package source makes tables of the files that queries name.
//
// A statement gets them from its [Files]. A large text file is only a sample of its first rows at
// first, which gives the schema and the estimates. The plan that is bound to it shows which
// partitions and columns the query needs. Then the file is streamed, or these columns are loaded.
// If a later row has other types than the sample, the query is bound again. [Files.Bind] has
// that loop, and state.go the ways of reading a file and the events that rule them out. What is
// done for later statements depends on a load.CachePolicy.
//
// The [Cache] of an engine has the tables of text files and the open Parquet and Arrow files, for
// later statements. In a cluster it also shares large files with the other nodes, as tables whose
// chunks any of them can read.
package source
