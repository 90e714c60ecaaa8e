// Package release has the numbers of releases. docs/compatibility.md gives each its commit, its
// formats and its protocol.
package release

const (
	// Number is that of the release which this source is, or will become.
	Number = "0.13"
	// Previous is the last release before it, whose nodes work with those of this one.
	Previous = "0.12"
	// Oldest is the first release whose nodes still do.
	Oldest = "0.12"
)
