#include "textflag.h"

TEXT ·NanotimeByJump(SB),NOSPLIT,$0-8
	B	runtime·nanotime(SB)

TEXT ·GoroutineID(SB),NOSPLIT,$0-8
	MOVD	152(g), R0
	MOVD	R0, ret+0(FP)
	RET
