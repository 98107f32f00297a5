//go:build linux

#include "go_asm.h"
#include "textflag.h"

// This process never runs the first five functions. They are copied to the stub's file, up to END.
// They use no stack and no address of this program.
#define END LONG $0xcccccccc; LONG $0xcccccccc

#define SYS_close 3
#define SYS_mmap 9
#define SYS_sched_yield 24
#define SYS_sendmsg 46
#define SYS_kill 62
#define SYS_gettimeofday 96
#define SYS_prctl 157
#define SYS_time 201
#define SYS_clock_gettime 228
#define SYS_exit_group 231
#define SYS_seccomp 317

// boot maps the shared memory, installs the filter, and sends the supervisor its listener.
TEXT boot<>(SB),NOSPLIT|NOFRAME,$0
	MOVQ	$const_sharedAt, BX
	MOVQ	BX, DI
	MOVQ	$const_sharedSize, SI
	MOVL	$3, DX		// PROT_READ|PROT_WRITE
	MOVL	$0x11, R10	// MAP_SHARED|MAP_FIXED
	MOVL	$const_fileFD, R8
	MOVL	$(const_sharedAt-const_Base), R9
	MOVL	$SYS_mmap, AX
	SYSCALL
	CMPQ	AX, BX
	JNE	exit

	MOVL	$38, DI		// PR_SET_NO_NEW_PRIVS
	MOVL	$1, SI
	XORL	DX, DX
	XORL	R10, R10
	XORL	R8, R8
	MOVL	$SYS_prctl, AX
	SYSCALL

	MOVL	$1, DI		// SECCOMP_SET_MODE_FILTER
	MOVL	$const_filterFlags, SI
	LEAQ	header_program(BX), DX
	MOVL	$SYS_seccomp, AX
	SYSCALL
	TESTQ	AX, AX
	JS	failed

	MOVL	AX, (header_rights+rights_fd)(BX)
	MOVL	$const_socketFD, DI
	LEAQ	header_message(BX), SI
	XORL	DX, DX
	MOVL	$SYS_sendmsg, AX
	SYSCALL
	TESTQ	AX, AX
	JS	failed

	// The listener must have one owner, so that asking fails when the supervisor is gone.
	MOVL	(header_rights+rights_fd)(BX), DI
	MOVL	$SYS_close, AX
	SYSCALL
	MOVQ	$const_agentAt, AX
	JMP	AX
failed:
	MOVQ	AX, header_failed(BX)
exit:
	MOVL	$1, DI
	MOVL	$SYS_exit_group, AX
	SYSCALL
	END

// agent handles all real signals. It tells the supervisor where the frame is, and then the result of
// each command. The answer is the address of the next command.
TEXT agent<>(SB),NOSPLIT|NOFRAME,$0
	MOVQ	DX, AX
next:
	MOVQ	AX, DI
	MOVL	$const_ask, AX
	SYSCALL
	TESTQ	AX, AX
	JS	orphaned
	MOVQ	(command_args+0)(AX), DI
	MOVQ	(command_args+8)(AX), SI
	MOVQ	(command_args+16)(AX), DX
	MOVQ	(command_args+24)(AX), R10
	MOVQ	(command_args+32)(AX), R8
	MOVQ	(command_args+40)(AX), R9
	MOVQ	command_stack(AX), SP
	MOVQ	command_trap(AX), AX
	SYSCALL
	JMP	next
orphaned:
	XORL	DI, DI		// the keeper's process group, which no descendant can leave
	MOVL	$9, SI		// SIGKILL
	MOVL	$SYS_kill, AX
	SYSCALL
	END

// READ leaves the seconds of the clock whose id is in R9 in AX, and its nanoseconds in DX. It goes to
// the label call for a clock that needs a system call. A loop that reads the clock yields now and then.
#define READ \
	MOVQ	$const_sharedAt, R8; \
	CMPQ	R9, $16; \
	JCC	call; \
	MOVQ	Clock_Shown(R8), AX; \
	BTQ	R9, AX; \
	JCC	call; \
	DECQ	Clock_Left(R8); \
	JNS	show; \
	MOVL	$SYS_sched_yield, AX; \
	SYSCALL; \
show: \
	MOVQ	Clock_Now(R8), AX; \
	ADDQ	Clock_Step(R8), AX; \
	MOVQ	AX, Clock_Now(R8); \
	ADDQ	Clock_Offsets(R8)(R9*8), AX; \
	JS	call; \
	XORL	DX, DX; \
	MOVL	$1000000000, CX; \
	DIVQ	CX

// int clock_gettime(clockid_t, struct timespec *)
TEXT clockGettime<>(SB),NOSPLIT|NOFRAME,$0
	MOVL	DI, R9
	READ
	MOVQ	AX, 0(SI)
	MOVQ	DX, 8(SI)
	XORL	AX, AX
	RET
call:
	MOVL	$SYS_clock_gettime, AX
	SYSCALL
	RET
	END

// int gettimeofday(struct timeval *, struct timezone *)
TEXT gettimeofday<>(SB),NOSPLIT|NOFRAME,$0
	TESTQ	DI, DI
	JEQ	call
	XORL	R9, R9
	READ
	MOVQ	AX, 0(DI)
	MOVL	DX, AX
	XORL	DX, DX
	MOVL	$1000, CX
	DIVL	CX
	MOVQ	AX, 8(DI)
	XORL	AX, AX
	TESTQ	SI, SI
	JEQ	done
	MOVQ	AX, 0(SI)
done:
	RET
call:
	MOVL	$SYS_gettimeofday, AX
	SYSCALL
	RET
	END

// time_t time(time_t *)
TEXT seconds<>(SB),NOSPLIT|NOFRAME,$0
	XORL	R9, R9
	READ
	TESTQ	DI, DI
	JEQ	done
	MOVQ	AX, 0(DI)
done:
	RET
call:
	MOVL	$SYS_time, AX
	SYSCALL
	RET
	END

// func locate(to *[5]*[mostCode]byte)
TEXT ·locate(SB),NOSPLIT,$0-8
	MOVQ	to+0(FP), DI
	LEAQ	boot<>(SB), AX
	MOVQ	AX, 0(DI)
	LEAQ	agent<>(SB), AX
	MOVQ	AX, 8(DI)
	LEAQ	clockGettime<>(SB), AX
	MOVQ	AX, 16(DI)
	LEAQ	gettimeofday<>(SB), AX
	MOVQ	AX, 24(DI)
	LEAQ	seconds<>(SB), AX
	MOVQ	AX, 32(DI)
	RET
