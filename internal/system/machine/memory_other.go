//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package machine

// installed returns 0, because there is no way to ask this system.
func installed() int64 { return 0 }
