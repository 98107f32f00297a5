//go:build linux

#include "go_asm.h"
#include "textflag.h"

// This process never runs the first five functions. They are copied to the stub's file, up to END.
// They use no stack and no address of this program, and no constant that the assembler would put after them.
#define END WORD $0xcccccccc; WORD $0xcccccccc

#define SYS_close 57
#define SYS_exit_group 94
#define SYS_clock_gettime 113
#define SYS_sched_yield 124
#define SYS_kill 129
#define SYS_rt_sigreturn 139
#define SYS_prctl 167
#define SYS_gettimeofday 169
#define SYS_sendmsg 211
#define SYS_mmap 222
#define SYS_seccomp 277

#define SYSCALL(number) MOVD $number, R8; SVC

// boot maps the shared memory, installs the filter, and sends the supervisor its listener.
TEXT boot<>(SB),NOSPLIT|NOFRAME,$0
	MOVD	$const_sharedAt, R19
	MOVD	R19, R0
	MOVD	$const_sharedSize, R1
	MOVD	$3, R2		// PROT_READ|PROT_WRITE
	MOVD	$0x11, R3	// MAP_SHARED|MAP_FIXED
	MOVD	$const_fileFD, R4
	MOVD	$(const_sharedAt-const_Base), R5
	SYSCALL(SYS_mmap)
	CMP	R0, R19
	BNE	exit

	MOVD	$38, R0		// PR_SET_NO_NEW_PRIVS
	MOVD	$1, R1
	MOVD	ZR, R2
	MOVD	ZR, R3
	MOVD	ZR, R4
	SYSCALL(SYS_prctl)

	MOVD	$1, R0		// SECCOMP_SET_MODE_FILTER
	MOVD	$const_filterFlags, R1
	ADD	$header_program, R19, R2
	SYSCALL(SYS_seccomp)
	TBNZ	$63, R0, failed

	MOVW	R0, (header_rights+rights_fd)(R19)
	MOVD	$const_socketFD, R0
	ADD	$header_message, R19, R1
	MOVD	ZR, R2
	SYSCALL(SYS_sendmsg)
	TBNZ	$63, R0, failed

	// The listener must have one owner, so that asking fails when the supervisor is gone.
	MOVWU	(header_rights+rights_fd)(R19), R0
	SYSCALL(SYS_close)
	MOVD	$const_agentAt, R0
	JMP	(R0)
failed:
	MOVD	R0, header_failed(R19)
exit:
	MOVD	$1, R0
	SYSCALL(SYS_exit_group)
	END

// agent handles all real signals. It tells the supervisor where the frame is, and then the result of
// each command. The answer is the address of the next command.
TEXT agent<>(SB),NOSPLIT|NOFRAME,$0
	MOVD	R2, R0
next:
	MRS	TPIDR_EL0, R1	// no system call reads it; see Thread.settings
	SYSCALL(const_ask)
	TBNZ	$63, R0, orphaned
	MOVD	command_stack(R0), R1
	MOVD	R1, RSP
	MOVD	command_trap(R0), R8
	LDP	(command_args+32)(R0), (R4, R5)
	LDP	(command_args+16)(R0), (R2, R3)
	MOVD	(command_args+8)(R0), R1
	MOVD	(command_args+0)(R0), R0
	SVC
	JMP	next
orphaned:
	MOVD	ZR, R0		// the keeper's process group, which no descendant can leave
	MOVD	$9, R1		// SIGKILL
	SYSCALL(SYS_kill)
	END

// READ leaves the seconds of the clock whose id is in R9 in R12, and its nanoseconds in R13. It goes to
// the label call for a clock that needs a system call. A loop that reads the clock yields now and then.
#define READ \
	MOVD	$const_sharedAt, R10; \
	CMP	$16, R9; \
	BHS	call; \
	MOVD	Clock_Shown(R10), R11; \
	LSR	R9, R11; \
	TBZ	$0, R11, call; \
	MOVD	Clock_Left(R10), R11; \
	SUB	$1, R11; \
	MOVD	R11, Clock_Left(R10); \
	TBZ	$63, R11, show; \
	MOVD	R0, R11; \
	SYSCALL(SYS_sched_yield); \
	MOVD	R11, R0; \
show: \
	MOVD	Clock_Now(R10), R11; \
	MOVD	Clock_Step(R10), R12; \
	ADD	R12, R11; \
	MOVD	R11, Clock_Now(R10); \
	ADD	R9<<3, R10; \
	MOVD	Clock_Offsets(R10), R12; \
	ADD	R12, R11; \
	TBNZ	$63, R11, call; \
	MOVD	$1000000000, R10; \
	UDIV	R10, R11, R12; \
	MSUB	R10, R11, R12, R13

// int clock_gettime(clockid_t, struct timespec *)
TEXT clockGettime<>(SB),NOSPLIT|NOFRAME,$0
	MOVWU	R0, R9
	READ
	STP	(R12, R13), (R1)
	MOVD	ZR, R0
	RET
call:
	SYSCALL(SYS_clock_gettime)
	RET
	END

// int gettimeofday(struct timeval *, struct timezone *)
TEXT gettimeofday<>(SB),NOSPLIT|NOFRAME,$0
	CBZ	R0, call
	MOVD	ZR, R9
	READ
	MOVD	$1000, R10
	UDIV	R10, R13
	STP	(R12, R13), (R0)
	MOVD	ZR, R0
	CBZ	R1, done
	MOVD	ZR, (R1)
done:
	RET
call:
	SYSCALL(SYS_gettimeofday)
	RET
	END

// Unwinders know the frame of a signal by these two instructions.
TEXT sigreturn<>(SB),NOSPLIT|NOFRAME,$0
	SYSCALL(SYS_rt_sigreturn)
	END

// func locate(to *[5]*[mostCode]byte)
TEXT ·locate(SB),NOSPLIT,$0-8
	MOVD	to+0(FP), R0
	MOVD	$boot<>(SB), R1
	MOVD	R1, 0(R0)
	MOVD	$agent<>(SB), R1
	MOVD	R1, 8(R0)
	MOVD	$clockGettime<>(SB), R1
	MOVD	R1, 16(R0)
	MOVD	$gettimeofday<>(SB), R1
	MOVD	R1, 24(R0)
	MOVD	$sigreturn<>(SB), R1
	MOVD	R1, 32(R0)
	RET
