// Package scram stores and checks passwords as SCRAM-SHA-256 does (RFC 5802 and 7677).
//
// A [Verifier] checks a password, or a client's proof that it knows one. It is not enough to log in
// with, but it lets its holder test guesses. Its text is that of PostgreSQL:
//
//	stored := scram.New("secret").String()
//	v, err := scram.Parse(stored)
//	ok := v.Matches("secret")
package scram
