//go:build (amd64 || arm64) && !purego

package stringhash

import "unsafe"

//go:noescape
func prefetch(base unsafe.Pointer, first, second int)
