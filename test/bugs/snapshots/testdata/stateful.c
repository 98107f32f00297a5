// This program keeps state in each kind of place that a plain fork would lose or share. It changes all of them in
// each round, and writes their sum to a file. So the event hash shows whatever a snapshot gets wrong.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PAGE = 4096, PAGES = 64, SIZE = PAGES * PAGE, ROUND = 250000 };

static __thread long own;
static volatile long from_threads;

static unsigned char *map(int protection, int flags, int fd) {
	void *p = mmap(0, SIZE, protection, flags, fd, 0);
	if (p == MAP_FAILED) abort();
	return p;
}

static int file(const char *name) {
	int fd;
	while ((fd = open(name, O_RDWR | O_CREAT, 0600)) < 0 || ftruncate(fd, SIZE) < 0) usleep(ROUND);
	return fd;
}

static void *count(void *step) {
	for (;; usleep(ROUND)) from_threads += own += (long)step;
}

// seen_by_child returns what a child of the program finds at an address.
static int seen_by_child(volatile unsigned char *p) {
	int status, child = fork();
	if (child == 0) _exit(*p);
	waitpid(child, &status, 0);
	return status;
}

int main(void) {
	const int rw = PROT_READ | PROT_WRITE;
	int stored = file("stored"), written = file("written"), sums = file("sums");
	unsigned char *shared = map(rw, MAP_SHARED | MAP_ANONYMOUS, -1), *view = map(PROT_READ, MAP_SHARED, written);
	unsigned char *kept = map(rw, MAP_PRIVATE | MAP_ANONYMOUS, -1), *wiped = map(rw, MAP_PRIVATE | MAP_ANONYMOUS, -1);
	unsigned char *places[] = {shared, kept, wiped, map(rw, MAP_SHARED, stored), shmat(shmget(IPC_PRIVATE, SIZE, 0600), 0, 0)};
	madvise(kept, SIZE, MADV_DONTFORK);
	madvise(wiped, SIZE, MADV_WIPEONFORK);
	if (fork() == 0)
		for (;; usleep(ROUND)) shared[0]++;
	for (long step = 1; step <= 3; step++) {
		pthread_t thread;
		pthread_create(&thread, 0, count, (void *)step);
	}
	for (int round = 1;; round++, usleep(ROUND)) {
		unsigned long at = round % PAGES * PAGE, sum = from_threads + view[0] + view[at];
		for (unsigned i = 0; i < sizeof places / sizeof *places; i++) sum = 31 * sum + ++places[i][0] + 7 * ++places[i][at];
		unsigned char on_disk = 0;
		sum += pread(stored, &on_disk, 1, at);
		sum += on_disk;
		if (round % 4 == 0) sum += seen_by_child(wiped);
		sum += pwrite(written, &sum, 1, 0) + pwrite(written, &sum, 1, at);
		dprintf(sums, "%lu\n", sum);
		fsync(sums);
	}
}
