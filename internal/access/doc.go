// Package access has the error of a caller that lacks a right. The transport, which checks tokens,
// and the server, which checks statements, both return it, and neither imports the other.
package access

import "errors"

// ErrDenied means that a token or certificate is missing or wrong, or does not allow the request.
var ErrDenied = errors.New("access denied")
