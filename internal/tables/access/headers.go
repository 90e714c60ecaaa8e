package access

// What tells the credentials of a user from a token of the node, in the header authorization.
const (
	Basic      = "Basic "     // begins a header with a name and a password (RFC 7617)
	UserBearer = "eau2-user." // begins the bearer token that a user gets for these
)
