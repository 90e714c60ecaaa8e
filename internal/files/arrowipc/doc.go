// Package arrowipc writes Arrow IPC streams and files: booleans, integers, doubles, decimals,
// strings, binary strings, times, intervals, lists, structs and maps. It does not compress, and has
// no dictionaries.
//
// The writer of arrow-go links builders and comparisons for every type of Arrow, which add 1.2 MB
// to a program. A test checks that both write the same bytes.
//
//	w := arrowipc.NewFileWriter(file, schema)
//	err := w.Write(record.Columns())
//	…
//	err = w.Close()
package arrowipc
