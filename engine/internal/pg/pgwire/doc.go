// Package pgwire serves version 3.0 of PostgreSQL's protocol. It has the messages, the login,
// prepared statements and portals. Admission is in package server, values are in package pgtype,
// and everything about SQL is in the engine.
//
// A [Server] runs one goroutine for each connection, which reads a message and appends the answer
// to a buffer. The buffer is sent at Sync, at Flush, after an error, and when it is full. Every
// statement runs in a portal, also those of simple queries and cursors. Portals and settings end
// with the transaction in which they began, unless that commits: see rollback.go.
package pgwire
