package kernel

import (
	"runtime"
	"unsafe"

	"golang.org/x/sys/cpu"
)

// The bits that choose a variant of an assembly function. The lowest four are the size of a value.
const (
	signed = 16
	avx512 = 32
	option = 64 // multiples of it mean what the function says
)

// longest is the number of values that assembly gets at most.
const longest = 1 << 17

// neon says whether the assembly is that of arm64. Every such processor can run it.
const neon = hasAssembly && runtime.GOARCH == "arm64"

// fast says whether assembly runs. width is avx512 or 0.
var fast, width = detect()

func detect() (fast bool, width int) {
	x := &cpu.X86
	if x.HasAVX512F && x.HasAVX512BW && x.HasAVX512DQ && x.HasAVX512VL {
		width = avx512
	}
	hasScalars := x.HasPOPCNT && x.HasBMI1 && x.HasBMI2 && x.HasPCLMULQDQ
	return neon || hasAssembly && hasScalars && x.HasAVX2 && x.HasFMA, width
}

// lightWidth is avx512 if the processor keeps its clock when it uses wide registers, as those with
// VBMI2 do, which the wide Marker needs. On an earlier Xeon, AVX2 finds marks a tenth faster.
var lightWidth = avx512 * int(bit64(cpu.X86.HasAVX512VBMI2))

// Instructions names the instructions that the kernels use in this process.
func Instructions() string {
	switch {
	case !fast:
		return "plain Go"
	case neon:
		return "NEON"
	case width == avx512:
		return "AVX-512"
	}
	return "AVX2"
}

// blocks returns how many of n values go to assembly.
func blocks(n int) int {
	if !fast {
		return 0
	}
	return min(n&^63, longest)
}

type number interface{ Integer | ~uint64 | float64 }

func sizeOf[T number]() int { return int(unsafe.Sizeof(T(0))) }

func isFloat[T number]() bool { return T(1)/2 != 0 }

// variantOf returns the variant for values of type T. FLOATs count as eight bytes without a sign.
func variantOf[T number]() int {
	if zero := T(0); zero-1 < 0 && !isFloat[T]() {
		return width | sizeOf[T]() | signed
	}
	return width | sizeOf[T]()
}

func start[T any](s []T) *byte { return (*byte)(unsafe.Pointer(unsafe.SliceData(s))) }
