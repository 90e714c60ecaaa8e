//go:build !(amd64 || arm64) || purego

package stringhash

import "unsafe"

func prefetch(unsafe.Pointer, int, int) {}
