// Package fileset picks the files that a directory or a pattern stands for. The rule is the same
// for every [Tree]: the disk, an fs.FS, or the keys of a bucket.
//
//	fileset.Files(fileset.Keys{"t/README", "t/a.csv", "t/_temporary/b.csv"}, "t") // t/a.csv
package fileset
