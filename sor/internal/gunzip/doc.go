// Package gunzip decompresses gzip (RFC 1952) and its DEFLATE streams (RFC 1951).
//
// One thread must decompress a whole file, so it limits the speed of a query. This decoder looks
// ahead in its input and may write past a match, which makes it faster than those that read a byte
// at a time. Its errors are those of klauspost/compress/gzip.
package gunzip
