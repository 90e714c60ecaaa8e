// Package iceberg lets statements read Apache Iceberg tables of the versions 1 to 3. A program
// imports it for this side effect:
//
//	import _ "github.com/eau2db/eau2/engine/iceberg"
//
// The package turns a metadata file, a manifest list and its manifests into a snapshot of package
// lakehouse, which reads the data files as it does those of Delta. The source is format/spec.md in
// github.com/apache/iceberg. Tables on S3 also need engine/web. See docs/lakehouse.md.
package iceberg

import "github.com/eau2db/eau2/engine/internal/files/lakehouse"

func init() { lakehouse.ReadIceberg = read }
