// Loops without a system call. The notes tell where a thread has given way, which has to be the same in each run.
#include "cases.h"
#include <stdatomic.h>

static atomic_int flag, work, phase;

static void *setLater(void *unused) { return usleep(2000), say("# %d", phase), flag = 1, NULL; }

// Each round writes to memory, and leaves it as it was.
CASE(waitsForAThread) {
	start(setLater, NULL);
	while (!flag) phase = 1, atomic_exchange(&work, 0), phase = 2, phase = 3;
	say("the flag is set");
}

static void raiseFlag(int sig) { say("# %d", phase), flag = 1; }

CASE(waitsForASignal) {
	handle(SIGALRM, raiseFlag, 0);
	ualarm(2000, 0);
	while (!flag) phase = 1, phase = 2, phase = 3;
	say("the flag is set");
}

CASE(waitsToBeKilled) {
	pid_t pid = CHILD(for (;;) {});
	usleep(2000), kill(pid, SIGKILL), reap(pid, 0);
}

static uint32_t count;

static void *look(void *unused) { return usleep(1000), say("# %u", count), NULL; }

// The registers are the same in each round, but the loop gets on. Where it gave way would depend on the machine.
CASE(countsInMemory) {
	pthread_t t = start(look, NULL);
	count = 150000000;
#ifdef __x86_64__
	__asm__ volatile("1: decl %0; setz %%al; test %%al, %%al; jz 1b" : "+m"(count) : : "rax", "cc");
#endif
	pthread_join(t, NULL);
	say("count: %u", count);
}
