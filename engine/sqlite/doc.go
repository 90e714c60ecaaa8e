// Package sqlite lets ATTACH read the tables of a SQLite file. Import it for that effect:
//
//	import _ "github.com/eau2db/eau2/engine/sqlite"
//
//	ATTACH 'shop.db' AS shop
//
// It links SQLite itself, translated to Go, so locks, the write-ahead log and views are SQLite's
// own. Each statement opens the file for reading, and has one transaction.
//
// A column of SQLite can have values of any type. Its declared type decides that of the engine,
// and values that do not fit become NULL with a warning. Where the declared type says too little,
// the values decide.
package sqlite
