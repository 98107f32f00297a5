// Mappings, the heap, and shared memory and semaphores of System V and POSIX.
#include "cases.h"
#include <sys/sem.h>
#include <sys/shm.h>

enum { PAGE = 4096, RW = PROT_READ | PROT_WRITE, OWN = MAP_PRIVATE | MAP_ANONYMOUS };

static void showModes(char *at) {
	unsigned long from, to;
	char modes[5];
	for (char *line = strtok(readFile("/proc/self/maps"), "\n"); line; line = strtok(NULL, "\n"))
		if (sscanf(line, "%lx-%lx %4s", &from, &to, modes) == 3 && (unsigned long)at - from < to - from)
			say("%s", modes);
}

CASE(anonymous) {
	char *m = (char *)must(mmap(NULL, 4 * PAGE, RW, OWN, -1, 0));
	unsigned char resident[4];
	memset(m, 1, 4 * PAGE);
	must(mprotect(m + 2 * PAGE, PAGE, PROT_READ)), must(munmap(m + PAGE, PAGE));
	show("mincore of a gap", mincore(m, 4 * PAGE, resident));
	show("mprotect of a gap", mprotect(m + PAGE, PAGE, RW));
	show("write from a gap", write(open("file", O_CREAT | O_WRONLY, 0600), m + PAGE, 1));
	show("taken", (long)mmap(m, PAGE, RW, OWN | MAP_FIXED_NOREPLACE, -1, 0));
	say("hint: %d", mmap(m + PAGE, PAGE, RW, OWN, -1, 0) == m + PAGE);
	showModes(m + 2 * PAGE), showModes(m + 3 * PAGE);
	must(madvise(m, PAGE, MADV_DONTNEED)), must(madvise(m + 3 * PAGE, PAGE, MADV_WIPEONFORK));
	reap(CHILD(say("%d %d %d %d", m[0], m[PAGE], m[2 * PAGE], m[3 * PAGE])), 0);
	show("empty", (long)mmap(NULL, 0, RW, OWN, -1, 0));
#ifdef MAP_32BIT
	say("low: %d", (unsigned long)mmap(NULL, PAGE, RW, OWN | MAP_32BIT, -1, 0) < 1UL << 31);
#endif
}

CASE(remap) {
	char *m = (char *)must(mmap(NULL, 3 * PAGE, RW, OWN, -1, 0));
	strcpy(m, "kept");
	show("no room", (long)mremap(m, PAGE, 2 * PAGE, 0));
	say("smaller: %d", mremap(m, 2 * PAGE, PAGE, 0) == m);
	say("larger: %d", mremap(m, PAGE, 2 * PAGE, 0) == m);
	char *moved = (char *)must(mremap(m, 2 * PAGE, 100 * PAGE, MREMAP_MAYMOVE));
	say("moved %d, %s, %d", moved != m, moved, moved[99 * PAGE]);
	show("gone", (long)mremap(m, PAGE, PAGE, 0));
	say("back: %s", (char *)must(mremap(moved, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, m)));
}

CASE(heap) {
	char *old = sbrk(3 * PAGE);
	old[2 * PAGE] = 1;
	sbrk(-3 * PAGE), sbrk(3 * PAGE);
	say("grown by %ld, cleared %d", (char *)sbrk(0) - old, !old[2 * PAGE]);
}

CASE(mappedFiles) {
	writeFile("file", "abcdef", 0600);
	int fd = must(open("file", O_RDWR));
	char *own = mmap(NULL, PAGE, RW, MAP_PRIVATE, fd, 0), *common = mmap(NULL, PAGE, RW, MAP_SHARED, fd, 0);
	own[0] = 'X';
	reap(CHILD(common[1] = 'Y'; pwrite(fd, "Z", 1, 2)), 0);
	say("%s %s %s", own, common, readFile("file"));
	must(unlink("file")), close(fd);
	show("sync", msync(common, PAGE, MS_SYNC));
}

CASE(generatedCode) {
	char *code = (char *)must(mmap(NULL, PAGE, RW, OWN, -1, 0));
#ifdef __x86_64__
	memcpy(code, "\xb8\x27\0\0\0\x0f\x05\xc3", 8); // getpid
#else
	memcpy(code, (uint32_t[]){0xd2801588, 0xd4000001, 0xd65f03c0}, 12); // mov x8, #172; svc #0; ret
	__builtin___clear_cache(code, code + 12);
#endif
	must(mprotect(code, PAGE, PROT_READ | PROT_EXEC));
	say("%d", ((int (*)(void))code)() == getpid());
}

CASE(sharedOfPOSIX) {
	char name[64];
	sprintf(name, "/conform-%d-%ld", getpid(), now(CLOCK_REALTIME));
	int fd = must(shm_open(name, O_CREAT | O_EXCL | O_RDWR, 0600));
	must(ftruncate(fd, PAGE));
	reap(CHILD(strcpy(mmap(NULL, PAGE, RW, MAP_SHARED, shm_open(name, O_RDWR, 0), 0), "from the child")), 0);
	show("unlink", shm_unlink(name));
	show("open", shm_open(name, O_RDWR, 0));
	say("%s", (char *)mmap(NULL, PAGE, PROT_READ, MAP_SHARED, fd, 0));
}

CASE(sharedOfSystemV) {
	int id = must(shmget(IPC_PRIVATE, 100, 0600));
	char *m = shmat(id, NULL, 0);
	struct shmid_ds d;
	must(shmctl(id, IPC_RMID, NULL));
	reap(CHILD(strcpy(shmat(id, NULL, 0), "text"); shmctl(id, IPC_STAT, &d); say("attached %ld", d.shm_nattch)), 0);
	must(shmctl(id, IPC_STAT, &d));
	say("%s, size %ld, attached %ld, mode %o", m, d.shm_segsz, d.shm_nattch, d.shm_perm.mode & 0777);
	show("detach", shmdt(m));
	show("detach again", shmdt(m));
	show("describe", shmctl(id, IPC_STAT, &d));
}

static void showValues(int id) {
	unsigned short v[2];
	must(semctl(id, 0, GETALL, v));
	say("values %d %d", v[0], v[1]);
}

static void awaitWaiter(int id, int index, int kind) {
	while (must(semctl(id, index, kind)) == 0) usleep(1000);
}

CASE(semaphoresOfSystemV) {
	int id = must(semget(IPC_PRIVATE, 2, 0600));
	struct semid_ds d;
	must(semctl(id, 0, SETALL, (unsigned short[]){1, 0})), must(semctl(id, 0, IPC_STAT, &d));
	say("count %ld, mode %o, used %d", d.sem_nsems, d.sem_perm.mode, d.sem_otime != 0);
	show("all or none", semop(id, (struct sembuf[]){{0, -1}, {1, -1, IPC_NOWAIT}}, 2)), showValues(id);
	show("timed", semtimedop(id, &(struct sembuf){1, -1}, 1, &(struct timespec){0, 1000000}));
	show("beyond", semop(id, &(struct sembuf){2, 1}, 1));
	show("too much", semop(id, &(struct sembuf){0, 32767}, 1));
	show("too large", semctl(id, 0, SETVAL, 40000));
	pid_t pid = CHILD(semop(id, (struct sembuf[]){{0, 0}, {1, 5, SEM_UNDO}}, 2); pause());
	awaitWaiter(id, 0, GETZCNT);
	must(semop(id, &(struct sembuf){0, -1}, 1)), showValues(id);
	say("last: %d", semctl(id, 1, GETPID) == pid);
	kill(pid, SIGKILL), reap(pid, 0), showValues(id);
	pid = CHILD(show("removed meanwhile", semop(id, &(struct sembuf){1, -1}, 1)));
	awaitWaiter(id, 1, GETNCNT);
	must(semctl(id, 0, IPC_RMID)), reap(pid, 0);
	show("removed", semctl(id, 0, GETVAL));
}
