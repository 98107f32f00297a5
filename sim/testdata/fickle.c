// This program reads the real cycle counter, in code that it writes itself, and stores what it has read.
#include <stdio.h>
#include <sys/mman.h>

int main(void) {
	unsigned char *code = mmap(NULL, 3, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_ANONYMOUS | MAP_PRIVATE, -1, 0);
	code[0] = 0x0f, code[1] = 0x31; // rdtsc
	code[2] = 0xc3;                 // ret
	return fprintf(fopen("cycles", "w"), "%010u", ((unsigned (*)(void))code)()) < 0;
}
