// Package govalue converts between Go values and SQL values. Arguments, writers, Go functions and
// Scan all use it, so they agree. docs/go-values.md has the rules for users.
//
// A Go type is analyzed once (gotype.go). [TypeOf] returns its SQL type, [Fields] the fields of a
// struct, and [Match] pairs these with columns or members.
//
// From Go, a value is first copied into a [Datum], which loses nothing, and can wait or travel
// until its target is known: a time.Duration is an INTERVAL or its nanoseconds, and a field takes
// the name of its member. A [Target] converts single values for a column. To Go, a [Source]
// assigns the single values of a column.
//
// An [Encoder] and a [Decoder] do the same for one field of a whole slice. For the common pairs of
// a Go type and an SQL type they choose a loop without reflection or allocations. If that meets a
// value that it cannot convert, the rows go through the Target or Source, which alone has the rules
// and the errors.
//
//	enc, err := govalue.NewEncoder(field, "price", priceType, govalue.Options{})
//	err = enc.Encode(&prices, govalue.SliceOf(sales))
//
// A [Batcher] uses Encoders for rows that come one by one. A [Constant] gives many rows a value that
// was decoded once.
//
// A panic in a method of the program, such as Value or Scan, is an error.
package govalue
