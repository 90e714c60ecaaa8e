// Package bloom finds the rows of a chunk that may have a key, without reading the chunk.
//
// A [Filter] is made from a hash for each row. A key of several columns adds one after the other to
// its hash, which begins as 0. Values that are equal in SQL have the same hash. Hashes differ
// between processes, so neither they nor filters can be stored or sent.
//
//	hashes := make([]uint64, a.N)
//	bloom.AddArray(hashes, a, 1)
//	f := bloom.New(hashes)
//	rows := f.Rows([]uint64{bloom.Add(0, column.IntValue(7), 1)})
//
// A scan whose filter lists the values of a key asks the Filter of each chunk (key_search.go in
// packages exec and cluster). Beside the Bloom filter is a 16-bit fingerprint of each row, so a hit
// unpacks a few rows and not the chunk. A Filter includes deleted rows, so it serves all versions
// of a table and is never updated. Each node builds its own in memory, when a scan first needs
// them.
package bloom
