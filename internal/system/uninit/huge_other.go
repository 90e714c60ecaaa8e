//go:build !linux

package uninit

import "unsafe"

// AdviseHuge does nothing on this system.
func AdviseHuge(unsafe.Pointer, int) {}
