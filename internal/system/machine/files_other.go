//go:build !unix

package machine

// OpenFiles returns the number of files and connections that the process may open.
func OpenFiles() int { return 1 << 30 }
