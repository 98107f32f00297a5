// What only a world promises. These cases never run on the machine itself.
#include "cases.h"
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/auxv.h>
#include <sys/ioctl.h>

#ifdef __x86_64__
#include <cpuid.h>
#define PAUSE "pause"
#define counter __builtin_ia32_rdtsc
#define frequency() 2000000000L

// push %rdi; push %rsi; push %rax; call *%rdx; pop %rax; pop %rsi; pop %rdi
// 0: incl (%rsi); cmpl $0, (%rdi); je 0; ret
static const char loop[16] = "\x57\x56\x50\xff\xd2\x58\x5e\x5f" "\xff\x06\x83\x3f\x00\x74\xf9\xc3";
enum { loopSize = 16, returnAt = 15 };

__asm__(".text\nuntabled: rdtsc; shl $32, %rdx; or %rdx, %rax; ret");
#else
#define PAUSE "isb"
#define READ(name) ({ uint64_t value_; __asm__ volatile("mrs %0, " #name : "=r"(value_)); value_; })
#define counter() READ(cntvct_el0)
#define frequency() READ(cntfrq_el0)

extern const char loop[];
__asm__(".text\n.globl loop\nloop: stp x0, x1, [sp, -32]!; str x30, [sp, 16]; blr x2; ldr x30, [sp, 16]; ldp x0, x1, [sp], 32\n"
	"0: ldr w3, [x1]; add w3, w3, 1; str w3, [x1]; ldr w3, [x0]; cbz w3, 0b; ret");
enum { loopSize = 44, returnAt = 40 };

__asm__(".text\nuntabled: mrs x0, cntvct_el0; ret");
#endif

CASE(loopOnClock) {
	for (int64_t end = now(CLOCK_MONOTONIC) + 1000000000; now(CLOCK_MONOTONIC) < end;) {}
	say("a second has passed");
}

CASE(loopOnCounter) {
	int64_t began = now(CLOCK_MONOTONIC);
	for (uint64_t end = counter() + frequency(); counter() < end;) {}
	if (now(CLOCK_MONOTONIC) - began >= 1000000000) say("a second has passed");
}

CASE(timedWork) {
	int64_t began = now(CLOCK_MONOTONIC);
	for (int i = 0; i < 2000; i++) counter(), now(CLOCK_THREAD_CPUTIME_ID);
	say("less than 100 ms: %d", now(CLOCK_MONOTONIC) - began < 100000000);
}

// Only memory shows that this loop gets on.
static volatile int rows;
static __attribute__((noinline)) int nextRow(void) { return ++rows < 200000; }

CASE(workThatReadsTheClock) {
	int64_t began = now(CLOCK_MONOTONIC);
	while (nextRow()) now(CLOCK_REALTIME);
	say("less than 50 ms: %d", now(CLOCK_MONOTONIC) - began < 50000000);
}

// The generated loop counts its rounds, until another thread has had some calls to replace it, as a compiler does.
static volatile int compiled, rounds;
static void *compileLoop(void *nothing) {
	for (int i = 0; i < 20; i++) getppid(), ((void (*)(void))nothing)();
	return compiled = 1, NULL;
}

static void *stub; // generated code that only returns
static void askCompiler(void) { start(compileLoop, stub); }

CASE(loopInGeneratedCode) {
	void *code = (void *)must(mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	__builtin___clear_cache(memcpy(code, loop, loopSize), code + loopSize);
	stub = code + returnAt;
	((void (*)(volatile int *, volatile int *, void *))code)(&compiled, &rounds, askCompiler);
	say("the loop has ended");
	say("# %d", rounds);
}

static volatile int flag;
static void *setLater(void *unused) { return usleep(100000), flag = 1, NULL; }

CASE(loopOnFlag) {
	start(setLater, NULL);
	while (!flag) __asm__ volatile(PAUSE);
	say("the flag is set");
}

CASE(processor) {
#ifdef __x86_64__
	unsigned name[12], a, b, c, d;
	for (int i = 0; i < 3; i++) __cpuid(0x80000002 + i, name[4 * i], name[4 * i + 1], name[4 * i + 2], name[4 * i + 3]);
	say("%.28s", (char *)name);
	__cpuid(1, a, b, c, d);
	say("rdrand is offered: %d", !!(c & bit_RDRND));
	uint64_t one, other;
	__asm__ volatile("rdrand %0; rdseed %1" : "=r"(one), "=r"(other));
	say("two numbers differ: %d", one != other);
	uint64_t cycles = __builtin_ia32_rdtscp(&c);
	say("core: %d", c | b >> 24 | sched_getcpu());
	say("# %x %x %lx %lx %lx %lx", a, d, one, other, cycles, *(uint64_t *)getauxval(AT_RANDOM));
#else
	if (READ(midr_el1) == 0xf0000 && READ(id_aa64isar0_el1) == 0) say("Terrella simulated processor");
	say("rdrand is offered: %d", !!(getauxval(AT_HWCAP2) & HWCAP2_RNG));
	uint64_t one = READ(s3_3_c2_c4_0), other = READ(s3_3_c2_c4_1); // RNDR and RNDRRS
	say("two numbers differ: %d", one != other);
	say("core: %d", sched_getcpu());
	say("# %lx %lx %lx %lx %lx", one, other, counter(), READ(ctr_el0), *(uint64_t *)getauxval(AT_RANDOM));
#endif
}

uint64_t untabled(void);

// The simulated counter begins when the node starts.
static int isSimulated(uint64_t cycles) {
	return llabs((int64_t)(cycles / (frequency() / 1000000000)) - now(CLOCK_MONOTONIC)) < 10000000;
}

CASE(codeWithoutATable) { say("simulated: %d", isSimulated(untabled())); }

CASE(limitOfProcesses) {
	must(setrlimit(RLIMIT_NPROC, &(struct rlimit){0, 0}));
	show("fork", fork());
}

CASE(namesOfNodes) {
	for (char **name = (char *[]){"other", "node", "nobody", NULL}; *name; name++) {
		struct addrinfo *found;
		char back[64] = "";
		int failure = getaddrinfo(*name, "80", NULL, &found);
		if (failure) {
			say("%s: %s", *name, failure == EAI_NONAME ? "not found" : gai_strerror(failure));
			continue;
		}
		getnameinfo(found->ai_addr, found->ai_addrlen, back, sizeof back, NULL, 0, 0);
		say("%s: found, and its address has the name %s", *name, back);
	}
}

CASE(interfaces) {
	int fd = must(socket(AF_INET, SOCK_DGRAM, 0));
	struct ifreq all[5];
	struct ifconf list = {sizeof all, .ifc_req = all};
	struct ifaddrs *others;
	must(ioctl(fd, SIOCGIFCONF, &list)), must(getifaddrs(&others));
	for (struct ifreq *r = all; r < all + list.ifc_len / sizeof *r; r++) {
		int agrees = 0;
		for (struct ifaddrs *o = others; o; o = o->ifa_next)
			agrees += !strcmp(o->ifa_name, r->ifr_name) && o->ifa_addr && !memcmp(o->ifa_addr, &r->ifr_addr, 8);
		int mtu = (must(ioctl(fd, SIOCGIFMTU, r)), r->ifr_mtu), index = if_nametoindex(r->ifr_name);
		must(ioctl(fd, SIOCGIFFLAGS, r));
		say("%s: index %d, mtu %d, loopback %d, as getifaddrs has it %d", if_indextoname(index, (char[16]){0}), index,
			mtu, !!(r->ifr_flags & IFF_LOOPBACK), agrees);
	}
	show("eth9", ioctl(fd, SIOCGIFMTU, &(struct ifreq){.ifr_name = "eth9"}));
}

CASE(installedFiles) {
	show("write", open("/proc/self/exe", O_WRONLY));
	show("access", access("/proc/self/exe", W_OK));
	show("mkdir", mkdir("/usr/lib/__pycache__", 0755));
}

CASE(stoppedSleep) {
	int64_t began = now(CLOCK_MONOTONIC);
	pid_t pid = CHILD(sleep(10));
	sleep(5), kill(pid, SIGSTOP), sleep(1), kill(pid, SIGCONT), wait(NULL);
	say("whole seconds: %ld", (now(CLOCK_MONOTONIC) - began) / 1000000000);
}
