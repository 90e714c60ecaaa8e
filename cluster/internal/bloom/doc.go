// Package bloom finds the chunks and the rows that may have a key, without reading them.
//
// A filter is made from a hash for each row. A key of several columns adds one after the other to
// its hash, which begins as 0. Values that are equal in SQL have the same hash, in every layout and
// on every processor. The hash and the bits that it sets are part of the format of a directory.
//
//	hashes := make([]uint64, a.N)
//	bloom.AddArray(hashes, a, 1)
//	f := bloom.New(hashes)
//	rows := f.Rows([]uint64{bloom.Add(0, column.IntValue(7), 1)})
//
// Like an array, a filter has a small form for files and a fast one for the cache. Package storage
// writes a [Stored] filter beside each array that [LooksLikeIDs]. A [Filter] also has a 16-bit
// fingerprint of each row, so a hit unpacks a few rows and not the chunk. Both include deleted
// rows, so they serve all versions of a table and are never updated. Scans use them through
// key_search.go in packages exec and cluster.
package bloom
