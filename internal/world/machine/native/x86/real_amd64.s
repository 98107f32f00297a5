#include "textflag.h"

// func cpuid(leaf, sub uint32) (a, b, c, d uint32)
TEXT ·cpuid(SB),NOSPLIT,$0-24
	MOVL	sub+4(FP), CX
	MOVL	leaf+0(FP), AX
	CPUID
	MOVL	DX, d+20(FP)
	MOVL	CX, c+16(FP)
	MOVL	BX, b+12(FP)
	MOVL	AX, a+8(FP)
	RET
