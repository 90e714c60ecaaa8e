//go:build !unix

package wire

// openFiles returns the number of files and connections that the process may open.
func openFiles() int { return 1 << 30 }
