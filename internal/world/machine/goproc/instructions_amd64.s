//go:build linux

#include "textflag.h"

// func answerRawEntry() uintptr
TEXT ·answerRawEntry(SB),NOSPLIT,$0-8
	MOVQ	$·answerRaw(SB), AX
	MOVQ	AX, ret+0(FP)
	RET
