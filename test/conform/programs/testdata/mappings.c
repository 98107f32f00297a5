// What is stored in a large shared mapping reaches its file, however that mapping is treated afterwards. On a node, the
// first comparison lets Linux track the mapping if it can, so each case stores again after that.
#include "cases.h"

enum { size = 5 << 20, page = 4096 };
static int fd;

static char *mapFile(void) {
	fd = must(open("file", O_RDWR | O_CREAT, 0644));
	must(ftruncate(fd, size));
	char *m = (char *)must(mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
	memset(m, '.', size / 2);
	must(msync(m, size, MS_SYNC));
	return m;
}

static void look(const char *what, off_t at) {
	char c = '?';
	must(pread(fd, &c, 1, at));
	say("%s: %d", what, c);
}

CASE(scatteredStores) {
	char *m = mapFile(), *copy = malloc(size);
	unsigned state = 1, same = 0;
	for (int round = 1; round <= 6; round++) {
		for (int i = 0; i < round * round * 8; i++) m[(state = state * 1664525 + 1013904223) % size] = round % 3;
		must(pread(fd, copy, size, 0));
		same += memcmp(copy, m, size) == 0;
	}
	say("the file was the same %d times", same);
}

CASE(afterAdvice) {
	char *m = mapFile();
	memset(m, 1, size);
	must(madvise(m, size, MADV_DONTNEED));
	look("dropped", size / 4);
	m[page] = 2;
	look("stored again", page);
	if (madvise(m, page, MADV_REMOVE) < 0) m[0] = 0; // not all file systems can
	look("removed", 0);
}

CASE(afterOtherChanges) {
	char *m = mapFile();
	m[page] = 1;
	must(mprotect(m, size, PROT_READ));
	look("protected", page);
	must(mprotect(m, size, PROT_READ | PROT_WRITE));
	m[page] = 2;
	must(mmap(m + page, page, PROT_NONE, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	look("covered", page);
	m[2 * page] = 3;
	char *to = (char *)must(mmap(NULL, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	must(mremap(m + 2 * page, size / 2, size / 2, MREMAP_MAYMOVE | MREMAP_FIXED, to));
	look("moved", 2 * page);
	to[0] = 4;
	look("at the new place", 2 * page);
	must(ftruncate(fd, 0));
	must(ftruncate(fd, size));
	to[0] = 4;
	look("after truncation", 2 * page);
}

CASE(storesOfOthers) {
	char *m = mapFile();
	int p[2];
	must(pipe(p));
	tell(p);
	must(read(p[0], m + page, 1));
	look("of a system call", page);
	reap(CHILD(m[0] = 1; look("of a child", 0); m[0] = 2), 0);
	look("of one that has ended", 0);
	reap(CHILD(look("before", 0); m[0] = 3; raise(SIGKILL)), 0);
	look("of one that was killed", 0);
	reap(CHILD(look("before", 0); m[0] = 4; execl("/bin/true", "true", NULL)), 0);
	look("before exec", 0);
}
