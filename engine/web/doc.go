// Package web lets statements read and write files at https://, http:// and s3:// URLs. A program
// imports it for this side effect:
//
//	import _ "github.com/eau2db/eau2/engine/web"
//
// Statements can then make requests with the credentials of the process, as they can read its
// files. See docs/remote.md. It also has the REST catalogues of Iceberg, for ATTACH; reading their
// tables needs engine/iceberg.
package web
