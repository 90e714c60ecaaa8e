// Package schemacodec lets backups encode the definition of a table as manifests and the commit log
// do. That encoding is internal to package cluster, whose storage sets the functions here.
//
//	b := schemacodec.Encode(&schema, files)
//	err := schemacodec.Decode(b, &schema, &files)
package schemacodec
