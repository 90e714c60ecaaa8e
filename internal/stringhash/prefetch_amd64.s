//go:build !purego

#include "textflag.h"

// func prefetch(base unsafe.Pointer, first, second int)
TEXT ·prefetch(SB), NOSPLIT, $0-24
	MOVQ       base+0(FP), AX
	MOVQ       first+8(FP), BX
	MOVQ       second+16(FP), CX
	PREFETCHT0 (AX)(BX*1)
	PREFETCHT0 (AX)(CX*1)
	RET
