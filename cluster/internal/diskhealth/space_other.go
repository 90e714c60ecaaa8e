//go:build !linux && !darwin && !freebsd && !windows

package diskhealth

// FreeSpace returns -1, because this system does not tell.
func FreeSpace(string) int64 { return -1 }
