package kernel

import (
	"math"

	"golang.org/x/sys/cpu"
)

// Log sets dst to math.Log of src. They may be the same slice.
func Log(dst, src []float64) { logExp(dst, src, width, 0x1p-1022, math.MaxFloat64, math.Log) }

// Exp sets dst to math.Exp of src. They may be the same slice.
func Exp(dst, src []float64) { logExp(dst, src, width|option, -700, 700, math.Exp) }

// logExp leaves the numbers that are not from lo to hi to plain.
func logExp(dst, src []float64, variant int, lo, hi float64, plain func(float64) float64) {
	dst = dst[:len(src)]
	var results [256]float64
	for cpu.X86.HasFMA && blocks(len(src)) > 0 {
		n := min(blocks(len(src)), len(results))
		logExpBlocks(variant, n, start(results[:]), start(src))
		for i, x := range src[:n] {
			if !(x >= lo && x <= hi) {
				results[i] = plain(x)
			}
		}
		copy(dst, results[:n])
		dst, src = dst[n:], src[n:]
	}
	for i, x := range src {
		dst[i] = plain(x)
	}
}
