// Package loaded has the record of the files that LOAD … WITH (once) has added to a table. The
// record is a part of the table's state in the commit log, where each commit has only its changes:
//
//	next := files
//	next.Set("/inbox/1.sor", loaded.File{Rows: 10})
//	b := loaded.AppendChanges(nil, files, next)
//	next = loaded.ReadChanges(&codec.Reader{B: b}, files)
package loaded
