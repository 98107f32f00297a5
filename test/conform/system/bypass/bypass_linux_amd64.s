#include "textflag.h"

TEXT ·NanotimeByJump(SB),NOSPLIT,$0-8
	JMP	runtime·nanotime(SB)

TEXT ·GoroutineID(SB),NOSPLIT,$0-8
	MOVQ	(TLS), AX
	MOVQ	152(AX), AX
	MOVQ	AX, ret+0(FP)
	RET
