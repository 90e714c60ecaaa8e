// Package errno recognizes the errors of the system by their names in POSIX. On Windows, package
// syscall has constants such as ENOSPC too, but no call returns them.
//
//	if errno.Is(err, syscall.ENOSPC) { … }
package errno
