//go:build arm64 && !purego

package kernel

const hasAssembly = true

// These are never called. Member needs a gather, which NEON lacks. Log and Exp must round as
// package math does, which has other steps here. The callers of Snappy have another decoder.
// Counter needs PEXT.

const noNEON = "kernel: no assembly for arm64"

func memberBlocks(variant int, n int, m *byte, src *byte, set *byte, base uint64, last uint64) {
	panic(noNEON)
}

func logExpBlocks(variant int, n int, dst *byte, src *byte) { panic(noNEON) }

func snappyBlocks(n int, first *byte, dst *byte, dstEnd *byte, src *byte, tables *byte, notes *byte, left int, reach int) (written int, read int) {
	panic(noNEON)
}

func countSoRBlocks(variant int, n int, src *byte, phases *byte, pairs *byte) (length int, lines int) {
	panic(noNEON)
}

func countCSVBlocks(variant int, n int, src *byte, phases *byte, pairs *byte, delimiter uint64, first uint64,
	last uint64, distance int) (length int, lines int) {
	panic(noNEON)
}
