//go:build !purego

#include "textflag.h"

// func prefetch(base unsafe.Pointer, first, second int)
TEXT ·prefetch(SB), NOSPLIT, $0-24
	MOVD base+0(FP), R0
	MOVD first+8(FP), R1
	MOVD second+16(FP), R2
	ADD  R0, R1
	ADD  R0, R2
	PRFM (R1), PLDL1KEEP
	PRFM (R2), PLDL1KEEP
	RET
