// Package server has what all client protocols share: logins, admission control, the limits of
// users, the query log, and the classes of errors. It knows no transport.
//
// A node has one [Server]. A protocol makes a [Conn] for each connection, and runs a statement so:
//
//	ctx, end, err := conn.Admit(ctx, len(request))
//	st, release, err := conn.Parse(ctx, text, args)
//	result, err := conn.Run(ctx, st, text, args)
//
// It sends the rows, closes the result, and calls release and end. [ClassOf] tells which of its
// own codes an error gets. BEGIN needs [Conn.NewTransaction] first.
//
// For a user, the protocol checks the password with [Server.Verifier], and calls [Conn.LogIn].
// Admit then looks up the role again for each statement. Work that bypasses Run needs [Conn.Log].
package server
