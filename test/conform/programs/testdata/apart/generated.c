// This program has no instruction that reads the real machine until it writes one.
#include "../cases.h"

static uint64_t generate(const char *code, size_t size) {
	void *at = (void *)must(mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	must(mprotect(memcpy(at, code, size), size, PROT_READ | PROT_EXEC));
	return ((uint64_t(*)(void))at)();
}

// The bytes are stored with their bits inverted, so that the search does not find them in the file.
static uint64_t run(const char *inverted) {
	char code[32] = "";
	for (int i = 0; inverted[i]; i++) code[i] = ~inverted[i];
	return generate(code, sizeof code);
}

CASE(generated) {
	say("counter: %d", llabs((int64_t)run("\xf0\xce\x3c") - (uint32_t)(2 * now(CLOCK_MONOTONIC))) < 10000000); // rdtsc; ret
	// push %rbx; xor %eax, %eax; add $1, %eax; cpuid; pop %rbx; ret
	say("family: %lx", run("\xac\xce\x3f\x7c\x3f\xfe\xf0\x5d\xa4\x3c"));
}
