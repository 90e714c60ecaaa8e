// Package server has what all client protocols share: admission control, rights, and the classes
// of errors. It knows no transport.
//
// A node has one [Server]. A protocol makes a [Conn] for each connection, and runs a statement so:
//
//	ctx, end, err := conn.Admit(ctx, len(request))
//	st, release, err := conn.Parse(ctx, text, args)
//	result, err := conn.Run(ctx, st, text, args)
//
// It sends the rows, closes the result, and calls release and end. [ClassOf] tells which of its
// own codes an error gets. BEGIN needs [Conn.NewTransaction] first.
package server
