// Package icebergtest writes the metadata of Iceberg tables for tests and benchmarks, with the
// deletes and the faults that PyIceberg does not write. The caller writes the Parquet files.
//
//	t := icebergtest.Table{Dir: dir, Fields: icebergtest.Fields("id long", "name string")}
//	err := t.Commit(icebergtest.File{Name: "a.parquet"})
package icebergtest
