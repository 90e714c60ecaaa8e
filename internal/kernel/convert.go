package kernel

// Convert sets dst[i] = D(src[i]) for every i of src.
func Convert[D Integer | float64, S Integer](dst []D, src []S) {
	dst = dst[:len(src)]
	n, from := blocks(len(src)), variantOf[S]()
	switch to := sizeOf[D](); {
	case n == 0:
	case isFloat[D]() && sizeOf[S]() == 8:
		floatsBlocks(width, n, start(dst), start(src))
	case to == 8:
		shiftBlocks(from, n, start(dst), start(src), 0, 0)
		if isFloat[D]() {
			floatsBlocks(width, n, start(dst), start(dst))
		}
	case from&^width == 8|signed || from&^width == 4:
		narrowBlocks(from|to/2*option, n, start(dst), start(src))
	case to == 4:
		affineBlocks(from, n, start(dst), start(src), 1, 0)
	default:
		n = 0
	}
	src = src[n:]
	dst = dst[n:][:len(src)]
	for i, x := range src {
		dst[i] = D(x)
	}
}

// Fill copies src to dst, which may be src, with value in place of the values that are null.
func Fill[T Integer | float64](dst, src []T, null []bool, value T) {
	dst, null = dst[:len(src)], null[:len(src)]
	n := blocks(len(src))
	if n > 0 {
		fillBlocks(width|sizeOf[T](), n, start(dst), start(src), start(null), start([]T{value}))
	}
	either := [2]T{1: value} // a branch would often be mispredicted
	for i := n; i < len(src); i++ {
		either[0] = src[i]
		dst[i] = either[bit64(null[i])]
	}
}

// ExpandBits sets the first values of dst to the bits of a bitmap, or with invert to their
// opposites. It returns their number. The caller sets the others, which are all if there is no
// assembly.
func ExpandBits(dst []bool, bitmap []byte, invert bool) int {
	n := blocks(min(len(dst), 8*len(bitmap)))
	if n > 0 {
		expandBlocks(width, n, start(dst), start(bitmap), start(eightOfEach[:]), bit64(invert))
	}
	return n
}

var eightOfEach = [4]uint64{0, ones, 2 * ones, 3 * ones}
