// This program starts as root. It makes generated sequences of calls about users, capabilities and the owners of files,
// and writes each result to the file "output" in the directory that it is given.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define DOCKER 0xa80425fbu

static unsigned long long state;
static int out;

static unsigned draw(unsigned n) {
	state = state * 6364136223846793005ull + 1442695040888963407ull;
	return (state >> 33) % n;
}

static int id(void) { return (int[]){0, 0, 7, 8, -1}[draw(5)]; }
static const char *name(void) { return (const char *[]){"a", "b", "d", "d/a", "d/b"}[draw(5)]; }
static int mode(void) { return (int[]){0777, 0755, 0770, 0700, 0070, 0644, 01777, 02777, 04755}[draw(9)]; }

static struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};

static int setCapabilities(unsigned effective, unsigned permitted, unsigned inheritable) {
	struct __user_cap_data_struct sets[2] = {{effective, permitted, inheritable}};
	return syscall(SYS_capset, &header, sets);
}

static int opened(int fd) { return fd < 0 ? fd : close(fd); }

// call makes one of the calls. Arguments are drawn one by one, since C evaluates them in any order.
static int call(int which) {
	int a = id(), b = id(), c = id(), m = mode();
	const char *file = name(), *other = name();
	switch (which) {
	case 0: return syscall(SYS_setuid, a);
	case 1: return syscall(SYS_setgid, a);
	case 2: return syscall(SYS_setreuid, a, b);
	case 3: return syscall(SYS_setregid, a, b);
	case 4: return syscall(SYS_setresuid, a, b, c);
	case 5: return syscall(SYS_setresgid, a, b, c);
	case 6: return setfsuid(a);
	case 7: return setfsgid(a);
	case 8: return setgroups(draw(2), (gid_t[]){7});
	case 9: return prctl(PR_SET_KEEPCAPS, draw(2), 0, 0, 0);
	case 10: return setCapabilities(a ? DOCKER : 0, b > 0 ? 0xc0 : DOCKER, c > 0 ? 0x80 : 0);
	case 11: return prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_SETUID, 0, 0);
	case 12: case 13: return opened(open(file, O_RDWR | O_CREAT, m & 0777));
	case 14: return opened(open(file, O_RDONLY));
	case 15: return mkdir(file, m);
	case 16: case 17: return chown(file, a, b);
	case 18: return chmod(file, m & ~02000);
	case 19: return unlink(file);
	case 20: return rename(file, other);
	default: return access(file, draw(8));
	}
}

static void describe(void) {
	uid_t u[3];
	gid_t g[3], groups[4];
	struct __user_cap_data_struct sets[2];
	getresuid(u, u + 1, u + 2);
	getresgid(g, g + 1, g + 2);
	syscall(SYS_capget, &header, sets);
	dprintf(out, "users %d %d %d %d, groups %d %d %d %d and %d, capabilities %x %x %x;", u[0], u[1], u[2], setfsuid(-1),
		g[0], g[1], g[2], setfsgid(-1), getgroups(4, groups), sets[0].effective, sets[0].permitted, sets[0].inheritable);
	for (const char **file = (const char *[]){"a", "b", "d", "d/a", "d/b", NULL}; *file; file++) {
		struct stat s;
		if (stat(*file, &s) == 0) dprintf(out, " %s %o %d:%d", *file, s.st_mode, s.st_uid, s.st_gid);
	}
	dprintf(out, "\n");
}

int main(int argc, char **argv) {
	if (argc != 3 || chdir(argv[1]) != 0) return 2;
	out = open("output", O_WRONLY | O_CREAT | O_APPEND, 0644);
	umask(0);
	if (setgroups(0, NULL) != 0 || setCapabilities(DOCKER, DOCKER, 0) != 0) return 3;
	for (int i = 0; i < atoi(argv[2]); i++) {
		if (fork() == 0) {
			char dir[16];
			sprintf(dir, "%d", i);
			state = i;
			if (mkdir(dir, 0777) != 0 || chdir(dir) != 0 || mkdir("d", 0777) != 0 || chown("d", 7, 8) != 0) _exit(4);
			chmod("d", mode());
			dprintf(out, "== sequence%d\n", i);
			for (int step = 0; step < 14; step++) {
				int which = draw(22), result = call(which);
				dprintf(out, "call %d: %d; ", which, result < 0 ? -errno : result);
				describe();
			}
			_exit(0);
		}
		int status;
		if (wait(&status) < 0 || status != 0) return 4;
	}
	return 0;
}
