//go:build darwin || freebsd || netbsd || openbsd || dragonfly

package machine

import "golang.org/x/sys/unix"

// installed returns the memory of the machine in bytes, or 0 if it is not known.
func installed() int64 {
	for _, name := range []string{"hw.memsize", "hw.physmem64", "hw.physmem"} { // macOS; NetBSD, OpenBSD; others
		if n, err := unix.SysctlUint64(name); err == nil {
			return int64(n)
		}
	}
	return 0
}
