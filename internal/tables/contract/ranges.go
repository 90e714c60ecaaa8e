package contract

import "math/bits"

// FitRows returns the length and the size of a range of up to n rows. It is one row, or its size is
// at most limit.
func FitRows(n int, limit int64, size func(n int) int64) (int, int64) {
	for {
		bytes := size(n)
		if bytes <= limit || n <= 1 {
			return n, bytes
		}
		n = 1 << (bits.Len(uint(n-1)) - 1)
	}
}
