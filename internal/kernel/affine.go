package kernel

// Integer is the type of an encoded integer or code.
type Integer interface {
	~int8 | ~int16 | ~int32 | ~int64 | ~uint8 | ~uint16 | ~uint32
}

// Affine32 sets dst[i] = src[i]*mult + add, modulo 2^32, for every i of dst.
func Affine32[T Integer](dst []uint32, src []T, mult, add uint32) {
	src = src[:len(dst)]
	if n := blocks(len(dst)); n > 0 {
		affineBlocks(variantOf[T](), n, start(dst), start(src), uint64(mult), uint64(add))
		dst, src = dst[n:], src[n:]
	}
	affine32(dst, src, mult, add)
}

func affine32[T Integer](dst []uint32, src []T, mult, add uint32) {
	src = src[:len(dst)]
	for i, v := range src {
		dst[i] = uint32(v)*mult + add
	}
}

// AffineAdd32 adds src[i]*mult + add to dst[i], modulo 2^32.
func AffineAdd32[T Integer](dst []uint32, src []T, mult, add uint32) {
	src = src[:len(dst)]
	if n := blocks(len(dst)); n > 0 {
		affineBlocks(variantOf[T]()|option, n, start(dst), start(src), uint64(mult), uint64(add))
		dst, src = dst[n:], src[n:]
	}
	affineAdd32(dst, src, mult, add)
}

func affineAdd32[T Integer](dst []uint32, src []T, mult, add uint32) {
	src = src[:len(dst)]
	for i, v := range src {
		dst[i] += uint32(v)*mult + add
	}
}

// Shift64 sets dst[i] = src[i]<<shift + add, modulo 2^64, for every i of dst.
func Shift64[T Integer](dst []uint64, src []T, shift uint, add uint64) {
	src = src[:len(dst)]
	n := blocks(len(dst))
	if n > 0 {
		shiftBlocks(variantOf[T](), n, start(dst), start(src), uint64(shift&63), add)
	}
	shift64(dst[n:], src[n:], shift, add)
}

func shift64[T Integer](dst []uint64, src []T, shift uint, add uint64) {
	src = src[:len(dst)]
	shift &= 63
	for i, v := range src {
		dst[i] = uint64(v)<<shift + add
	}
}

// ShiftAdd64 adds src[i]<<shift + add to dst[i], modulo 2^64.
func ShiftAdd64[T Integer](dst []uint64, src []T, shift uint, add uint64) {
	src = src[:len(dst)]
	n := blocks(len(dst))
	if n > 0 {
		shiftBlocks(variantOf[T]()|option, n, start(dst), start(src), uint64(shift&63), add)
	}
	shiftAdd64(dst[n:], src[n:], shift, add)
}

func shiftAdd64[T Integer](dst []uint64, src []T, shift uint, add uint64) {
	src = src[:len(dst)]
	shift &= 63
	for i, v := range src {
		dst[i] += uint64(v)<<shift + add
	}
}

// Spread adds 0, step, 2*step and 3*step in turn to the values of dst, modulo 2^32.
func Spread(dst []uint32, step uint32) {
	n := blocks(len(dst))
	if n > 0 {
		var steps [16]uint32
		for i := range steps {
			steps[i] = uint32(i&3) * step
		}
		spreadBlocks(width, n, start(dst), start(steps[:]))
	}
	for i := n; i < len(dst); i++ {
		dst[i] += uint32(i&3) * step
	}
}

// MulInt8 sets dst[i] = a[i]*b[i].
func MulInt8(dst []int16, a, b []int8) {
	a, b = a[:len(dst)], b[:len(dst)]
	n := blocks(len(dst))
	if n > 0 {
		mulInt8Blocks(width, n, start(dst), start(a), start(b))
	}
	for i := n; i < len(dst); i++ {
		dst[i] = int16(a[i]) * int16(b[i])
	}
}

// Gather sets dst[i] = src[sel[i]] for every i of sel.
func Gather[T any](dst, src []T, sel []int32) {
	i := 0
	for ; i+8 <= len(sel); i += 8 {
		d, s := (*[8]T)(dst[i:]), (*[8]int32)(sel[i:])
		d[0], d[1], d[2], d[3] = src[s[0]], src[s[1]], src[s[2]], src[s[3]]
		d[4], d[5], d[6], d[7] = src[s[4]], src[s[5]], src[s[6]], src[s[7]]
	}
	for ; i < len(sel); i++ {
		dst[i] = src[sel[i]]
	}
}
