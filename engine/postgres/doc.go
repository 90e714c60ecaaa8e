// Package postgres lets ATTACH read the tables of a PostgreSQL database. Import it for that effect:
//
//	import _ "github.com/eau2db/eau2/engine/postgres"
//
//	ATTACH 'postgres://reader@db.example.com/shop' AS shop
//	ATTACH 'host=db.example.com dbname=shop' AS shop (TYPE postgres)
//
// A statement has one read-only transaction that describes the tables and exports its snapshot.
// Scans import that on other connections, because a COPY that ends early costs its connection.
// Rows come in the binary format of COPY, and are decoded by several goroutines.
package postgres
