// Masks, handlers, faults and the ways to take a signal.
#include "cases.h"
#include <setjmp.h>
#include <sys/signalfd.h>
#include <ucontext.h>

static void announce(int sig) {
	sigset_t blocked;
	sigprocmask(0, NULL, &blocked);
	say("signal %d, blocked meanwhile: %d", sig, sigismember(&blocked, sig));
}

CASE(masks) {
	handle(SIGUSR1, announce, 0), handle(SIGUSR2, announce, SA_NODEFER | SA_RESETHAND);
	sigset_t set = mask(SIG_BLOCK, SIGUSR1);
	raise(SIGUSR1), raise(SIGUSR1);
	reap(CHILD(sigpending(&set); say("pending in a child: %d", sigismember(&set, SIGUSR1))), 0);
	sigpending(&set), say("pending: %d", sigismember(&set, SIGUSR1));
	mask(SIG_UNBLOCK, SIGUSR1);
	reap(CHILD(raise(SIGUSR2); raise(SIGUSR2)), 0);
	mask(SIG_BLOCK, SIGUSR1), raise(SIGUSR1), sigemptyset(&set);
	show("suspend", sigsuspend(&set));
	raise(SIGUSR1), say("blocked again");
	handle(SIGUSR1, SIG_IGN, 0), sigpending(&set), say("pending if ignored: %d", sigismember(&set, SIGUSR1));
	show("handler for SIGKILL", sigaction(SIGKILL, &(struct sigaction){.sa_handler = nothing}, NULL));
}

static void describe(int sig, siginfo_t *i, void *context) {
	say("signal %d, code %d, from itself %d, same user %d, value %d", sig, i->si_code, i->si_pid == getpid(),
		i->si_uid == getuid(), sig == SIGCHLD ? i->si_status : i->si_code == SI_QUEUE ? i->si_int : 0);
}

CASE(information) {
	handle(SIGUSR1, describe, SA_SIGINFO), handle(SIGCHLD, describe, SA_SIGINFO);
	kill(getpid(), SIGUSR1), raise(SIGUSR1), sigqueue(getpid(), SIGUSR1, (union sigval){42});
	mask(SIG_BLOCK, SIGCHLD), reap(CHILD(_exit(9)), 0), mask(SIG_UNBLOCK, SIGCHLD);
}

CASE(queued) {
	sigset_t all;
	sigfillset(&all), sigprocmask(SIG_BLOCK, &all, NULL);
	int order[] = {SIGRTMIN + 1, SIGRTMIN, SIGUSR1, SIGRTMIN + 1, SIGUSR1, SIGRTMIN};
	for (int i = 0; i < 6; i++) sigqueue(getpid(), order[i], (union sigval){i});
	siginfo_t info;
	while (sigtimedwait(&all, &info, &(struct timespec){0, 1000000}) > 0) describe(info.si_signo, &info, NULL);
	say("%s", errorName(errno));
}

CASE(signalFile) {
	sigset_t set = mask(SIG_BLOCK, SIGUSR1);
	int fd = must(signalfd(-1, &set, SFD_NONBLOCK));
	struct signalfd_siginfo info;
	show("read", read(fd, &info, sizeof info));
	pid_t pid = CHILD(usleep(2000); sigqueue(getppid(), SIGUSR1, (union sigval){7}));
	show("poll", poll(&(struct pollfd){fd, POLLIN}, 1, -1));
	show("read", read(fd, &info, sizeof info));
	say("signal %d, from the child %d, value %d", info.ssi_signo, info.ssi_pid == pid, info.ssi_int);
}

static sigjmp_buf back;
static char otherStack[1 << 16], *page;

static void escape(int sig, siginfo_t *info, void *context) {
	stack_t s;
	sigaltstack(NULL, &s);
	say("signal %d, on the other stack %d %d", sig, s.ss_flags == SS_ONSTACK,
		(size_t)((char *)&s - otherStack) < sizeof otherStack);
	siglongjmp(back, 1);
}

static int descend(int depth) {
	volatile char room[4000];
	room[0] = 1;
	return depth ? descend(depth - 1) + room[0] : 0;
}

static void *overflow(void *unused) {
	must(sigaltstack(&(stack_t){otherStack, 0, sizeof otherStack}, NULL));
	for (int i = 0; i < 2; i++)
		if (!sigsetjmp(back, 1)) descend(1 << 20);
	return NULL;
}

static void limitStack(rlim_t size) {
	struct rlimit limit;
	getrlimit(RLIMIT_STACK, &limit);
	limit.rlim_cur = size;
	must(setrlimit(RLIMIT_STACK, &limit));
}

CASE(stackOverflow) {
	limitStack(8 << 20);
	reap(CHILD(descend(1 << 20)), 0);
	reap(CHILD(limitStack(16 << 20); show("with a higher limit", descend(3000))), 0);
	handle(SIGSEGV, escape, SA_SIGINFO | SA_ONSTACK);
	overflow(NULL);
	pthread_join(start(overflow, NULL), NULL);
}

#ifdef __x86_64__
#define ILLEGAL "ud2"
#define BREAKPOINT "int3"
static void skip(int sig, mcontext_t *m) { m->gregs[REG_RIP] += sig == SIGILL ? 2 : 0; }
#else
#define ILLEGAL ".inst 0"
#define BREAKPOINT "brk #1"
static void skip(int sig, mcontext_t *m) { m->pc += sig == SIGSEGV ? 0 : 4; }
#endif

static void repair(int sig, siginfo_t *info, ucontext_t *context) {
	say("signal %d, code %d", sig, info->si_code);
	if (sig == SIGSEGV) say("offset %ld", (char *)info->si_addr - page), mprotect(page, 4096, PROT_WRITE);
	skip(sig, &context->uc_mcontext);
}

CASE(faults) {
	handle(SIGSEGV, repair, SA_SIGINFO), handle(SIGILL, repair, SA_SIGINFO), handle(SIGTRAP, repair, SA_SIGINFO);
	page = mmap(NULL, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	page[100] = 5;
	say("stored: %d", page[100]);
	__asm__ volatile(ILLEGAL ";" BREAKPOINT);
	handle(SIGFPE, escape, SA_SIGINFO), handle(SIGBUS, escape, SA_SIGINFO);
	volatile int zero = 0;
	if (!sigsetjmp(back, 1)) say("%d", 7 / zero);
	char *empty = mmap(NULL, 4096, PROT_READ, MAP_SHARED, open("empty", O_CREAT | O_RDWR, 0600), 0);
	if (!sigsetjmp(back, 1)) say("%d", *empty);
	reap(CHILD(mask(SIG_BLOCK, SIGILL); __asm__ volatile(ILLEGAL)), 0);
}

static void spoil(int sig) {
#ifdef __x86_64__
	__asm__ volatile("vzeroall");
#else
	__asm__ volatile("movi v20.2d, #0; movi v21.2d, #0");
#endif
	if (sig == SIGUSR1) raise(SIGUSR2);
}

CASE(vectorRegisters) {
	handle(SIGUSR1, spoil, 0), handle(SIGUSR2, spoil, 0);
	char before[32] = "thirty-one bytes of a register.", after[32];
#ifdef __x86_64__
	if (!__builtin_cpu_supports("avx")) return;
	long call = SYS_kill;
	__asm__ volatile("vmovdqu %2, %%ymm9; syscall; vmovdqu %%ymm9, %0"
		: "=m"(after), "+a"(call) : "m"(before), "D"((long)getpid()), "S"((long)SIGUSR1) : "rcx", "r11", "xmm9");
#else
	__asm__ volatile("ldp q20, q21, [%1]; mov x0, %2; mov x1, %3; mov x8, %4; svc #0; stp q20, q21, [%0]"
		: : "r"(after), "r"(before), "r"((long)getpid()), "i"(SIGUSR1), "i"(SYS_kill)
		: "x0", "x1", "x8", "v20", "v21", "memory");
#endif
	say("%.32s", after);
}

CASE(brokenPipe) {
	int ends[2], pair[2];
	must(pipe(ends)), must(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	close(ends[0]), close(pair[0]);
	reap(CHILD(handle(SIGPIPE, SIG_DFL, 0); tell(ends)), 0);
	handle(SIGPIPE, announce, 0);
	show("write", write(ends[1], "x", 1));
	show("send", send(pair[1], "x", 1, 0));
	show("send quietly", send(pair[1], "x", 1, MSG_NOSIGNAL));
}

CASE(signalForInput) {
	int pair[2];
	must(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	sigset_t set = mask(SIG_BLOCK, SIGIO);
	must(fcntl(pair[0], F_SETOWN, getpid())), must(fcntl(pair[0], F_SETFL, O_ASYNC));
	say("owner: %d", fcntl(pair[0], F_GETOWN) == getpid());
	show("before", sigtimedwait(&set, NULL, &(struct timespec){0}));
	CHILD(tell(pair));
	show("after", sigwaitinfo(&set, NULL));
}

static __thread volatile int taken;
static void note(int sig) { taken = sig; }

static void *take(void *unused) {
	sigset_t none;
	sigemptyset(&none), sigsuspend(&none);
	return say("the other thread has taken %d", taken), NULL;
}

CASE(signalsOfThreads) {
	handle(SIGUSR1, note, 0), mask(SIG_BLOCK, SIGUSR1);
	pthread_t t = start(take, NULL);
	kill(getpid(), SIGUSR1), pthread_join(t, NULL);
	t = start(take, NULL);
	mask(SIG_UNBLOCK, SIGUSR1), pthread_kill(t, SIGUSR1), pthread_join(t, NULL);
	say("the first has taken %d", taken);
}

CASE(inherited) {
	sigset_t blocked;
	sigprocmask(0, NULL, &blocked);
	for (int sig = 1; sig < NSIG; sig++) {
		struct sigaction action;
		if (sigaction(sig, NULL, &action) == 0 && action.sa_handler == SIG_IGN) say("%d is ignored", sig);
		if (sigismember(&blocked, sig) == 1) say("%d is blocked", sig);
	}
}
