//go:build !(amd64 || arm64) || purego

package kernel

const hasAssembly = false

// Without assembly, blocks returns 0 and none of these is called.

const noAssembly = "kernel: no assembly"

func affineBlocks(variant int, n int, dst *byte, src *byte, by uint64, add uint64) { panic(noAssembly) }

func shiftBlocks(variant int, n int, dst *byte, src *byte, by uint64, add uint64) { panic(noAssembly) }

func narrowBlocks(variant int, n int, dst *byte, src *byte) { panic(noAssembly) }

func floatsBlocks(variant int, n int, dst *byte, src *byte) { panic(noAssembly) }

func operatorBlocks(variant int, n int, dst *byte, a *byte, b *byte) (failed uint64) {
	panic(noAssembly)
}

func spreadBlocks(variant int, n int, dst *byte, steps *byte) { panic(noAssembly) }

func mulInt8Blocks(variant int, n int, dst *byte, a *byte, b *byte) { panic(noAssembly) }

func productsBlocks(variant int, n int, a *byte, b *byte, sums *byte) { panic(noAssembly) }

func logExpBlocks(variant int, n int, dst *byte, src *byte) { panic(noAssembly) }

func roundBlocks(variant int, n int, dst *byte, src *byte, by uint64) { panic(noAssembly) }

func unitsBlocks(variant int, n int, dst *byte, src *byte, by uint64, limit uint64) (failed uint64) {
	panic(noAssembly)
}

func divideBlocks(variant int, n int, dst *byte, src *byte, base int64, first int64, inverse uint64) {
	panic(noAssembly)
}

func sumBlocks(variant int, n int, src *byte, lanes *byte) { panic(noAssembly) }

func sumFloatBlocks(variant int, n int, src *byte, sums *byte, lost *byte) { panic(noAssembly) }

func scatterSumsBlocks(variant int, n int, dst *byte, off *byte, a *byte, b *byte, c *byte, d *byte) {
	panic(noAssembly)
}

func minMaxBlocks(variant int, n int, src *byte, least *byte, most *byte) { panic(noAssembly) }

func fallsBlocks(variant int, n int, src *byte) (found uint64) { panic(noAssembly) }

func withinBlocks(variant int, n int, m *byte, src *byte, lo uint64, span uint64, flip uint64) {
	panic(noAssembly)
}

func withinFloatsBlocks(variant int, n int, m *byte, src *byte, lo uint64, hi uint64, flip uint64) {
	panic(noAssembly)
}

func lookupBlocks(variant int, n int, m *byte, src *byte, set *byte) { panic(noAssembly) }

func rowsBlocks(variant int, n int, dst *byte, m *byte, places *byte) (count int) { panic(noAssembly) }

func betweenBlocks(variant int, n int, dst *byte, src *byte, pairs *byte, lo uint64, hi uint64) (kept int, below int) {
	panic(noAssembly)
}

func masksBlocks(variant int, n int, m *byte, src *byte, open uint64, closing uint64) {
	panic(noAssembly)
}

func sorBlocks(variant int, n int, dst *byte, src *byte, room int, first uint64) (length int, slots int, lines int, bad uint64, special uint64) {
	panic(noAssembly)
}

func csvBlocks(variant int, n int, dst *byte, src *byte, room int, first uint64, delimiter uint64) (length int,
	slots int, lines int, bad uint64, special uint64) {
	panic(noAssembly)
}

func numbersBlocks(variant int, n int, dst *byte, m *byte, text *byte, bounds *byte, stride int) {
	panic(noAssembly)
}

func fillBlocks(variant int, n int, dst *byte, src *byte, null *byte, value *byte) { panic(noAssembly) }

func memberBlocks(variant int, n int, m *byte, src *byte, set *byte, base uint64, last uint64) {
	panic(noAssembly)
}

func hexBlocks(variant int, n int, dst *byte, src *byte, digits *byte) { panic(noAssembly) }

func utf8Blocks(variant int, n int, src *byte, tables *byte) (failed uint64) { panic(noAssembly) }

func candidatesBlocks(variant int, n int, m *byte, first *byte, middle *byte, last *byte, a uint64, b uint64, c uint64) {
	panic(noAssembly)
}

func snappyBlocks(n int, first *byte, dst *byte, dstEnd *byte, src *byte, tables *byte, notes *byte, left int, reach int) (written int, read int) {
	panic(noAssembly)
}

func concatBlocks(variant int, n int, dst *byte, off *byte, src *byte, start *byte, end *byte, at int) {
	panic(noAssembly)
}

func unpackBlocks(variant int, n int, dst *byte, src *byte, table *byte, size int, mask uint64, base uint64) {
	panic(noAssembly)
}

func unpackScaledBlocks(variant int, n int, dst *byte, src *byte, table *byte, size int, mask uint64, base uint64, scale *byte) {
	panic(noAssembly)
}

func runsBlocks(variant int, n int, dst *byte, src *byte, begins *byte, ranks *byte) {
	panic(noAssembly)
}

func expandBlocks(variant int, n int, dst *byte, src *byte, spread *byte, flip uint64) {
	panic(noAssembly)
}

func prefixSumsBlocks(variant int, n int, dst *byte) { panic(noAssembly) }

func countSoRBlocks(variant int, n int, src *byte, phases *byte, pairs *byte) (length int, lines int) {
	panic(noAssembly)
}

func countCSVBlocks(variant int, n int, src *byte, phases *byte, pairs *byte, delimiter uint64, first uint64,
	last uint64, distance int) (length int, lines int) {
	panic(noAssembly)
}
