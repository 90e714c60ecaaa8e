// Package postgres lets ATTACH read the tables of a PostgreSQL database. Import it for that effect:
//
//	import _ "github.com/eau2db/eau2/engine/postgres"
//
//	ATTACH 'postgres://reader@db.example.com/shop' AS shop
//	ATTACH 'host=db.example.com dbname=shop' AS shop (TYPE postgres)
//
// A statement has one connection, on which its scans take turns, and one read-only transaction,
// which locks the tables before it takes its snapshot.
// Rows come in the binary format of COPY, and are decoded by several goroutines.
package postgres
