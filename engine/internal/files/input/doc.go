// Package input finds the files that a statement names.
//
// A [Locator] resolves an address to plain files or to the snapshot of an Iceberg or Delta table, and
// [List] returns the files of a pattern one by one. Both give [Files], which can be opened:
//
//	files, err := locator.Files(ctx, nil, "logs/*.csv")
//	in, err := files.Open()
//
// What a client or another node names must be below the [Folders] of this node.
package input
