// Package access has what all layers know of rights: the owner and the grants of an object, and
// the error of a caller that lacks a right. It decides nothing. Package cluster stores the [Rights]
// with their objects, the transport checks tokens, and package statement checks privileges.
package access

import "errors"

// ErrDenied means that a token or certificate is missing or wrong, or does not allow the request.
var ErrDenied = errors.New("access denied")
