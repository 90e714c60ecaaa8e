// Package pgtype has PostgreSQL's types: their OIDs and names, and their values as text and binary.
//
// Of gives the type that clients see for a column, and an Encoder writes its values as PostgreSQL
// 15 does with the DateStyle ISO. Engine gives the type in which the engine takes values from a
// client, and a Decoder reads them. A value that the other side has no form for becomes NULL, with
// a warning.
package pgtype
