// CASE(name) { ... } defines a case. Each runs in a process group and a directory of its own.
// The program takes a directory, and writes what all cases print to the file "output" there.
// A line that begins with # is a note: it is compared only between two runs of one seed.
// A line that begins with ! says that a case has failed.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static struct { const char *name; void (*run)(void); } cases[64];

#define CASE(f) \
	static void f(void); \
	__attribute__((constructor)) static void add_##f(void) { cases[__COUNTER__] = (typeof(*cases)){#f, f}; } \
	static void f(void)

#define say(format, ...) dprintf(1, format "\n", ##__VA_ARGS__)

// must ends a case if a call fails.
#define must(call) ({ \
	long got_ = (long)(call); \
	if (got_ < 0) dprintf(1, "! line %d: %s\n", __LINE__, errorName(errno)), _exit(99); \
	got_; })

// CHILD runs statements in a child, and returns its id.
#define CHILD(...) ({ pid_t pid_ = must(fork()); if (!pid_) { __VA_ARGS__; _exit(0); } pid_; })

static const char *errorName(int e) {
#define NAME(x) if (e == x) return #x;
	NAME(EPERM) NAME(ENOENT) NAME(ESRCH) NAME(EINTR) NAME(E2BIG) NAME(ENOEXEC) NAME(EBADF) NAME(ECHILD) NAME(EAGAIN)
	NAME(ENOMEM) NAME(EACCES) NAME(EFAULT) NAME(EBUSY) NAME(EEXIST) NAME(ENODEV) NAME(EINVAL) NAME(EROFS) NAME(EPIPE)
	NAME(EDEADLK) NAME(ELOOP) NAME(EIDRM) NAME(ETIMEDOUT) NAME(EOWNERDEAD)
	return e ? strerror(e) : "ok";
}

// show prints the result of a call, or its error.
static void show(const char *what, long result) {
	if (result < 0) say("%s: %s", what, errorName(errno));
	else say("%s: %ld", what, result);
}

// reap waits for a change of a child, and prints it.
static void reap(pid_t pid, int options) {
	int s;
	must(TEMP_FAILURE_RETRY(waitpid(pid, &s, options)));
	if (WIFEXITED(s)) say("exit code %d", WEXITSTATUS(s));
	else if (WIFSIGNALED(s)) say("killed by %d", WTERMSIG(s));
	else if (WIFSTOPPED(s)) say("stopped by %d", WSTOPSIG(s));
	else say("continued");
}

static void handle(int sig, void *handler, int flags) {
	must(sigaction(sig, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL));
}

static sigset_t mask(int how, int sig) {
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, sig);
	pthread_sigmask(how, &set, NULL);
	return set;
}

static pthread_t start(void *(*f)(void *), void *argument) {
	pthread_t t;
	must(-(errno = pthread_create(&t, NULL, f, argument)));
	return t;
}

static int64_t now(clockid_t clock) {
	struct timespec t;
	must(clock_gettime(clock, &t));
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

// soon returns what a clock will show in 5 ms.
static struct timespec soon(clockid_t clock) {
	int64_t t = now(clock) + 5000000;
	return (struct timespec){t / 1000000000, t % 1000000000};
}

static void *shared(size_t size) {
	return (void *)must(mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
}

// tell and hear pass one byte through a pipe.
static void tell(int *pipe) { must(write(pipe[1], "x", 1)); }
static void hear(int *pipe) { must(read(pipe[0], &(char){0}, 1)); }

static void writeFile(const char *name, const char *text, int mode) {
	int fd = must(open(name, O_CREAT | O_WRONLY | O_TRUNC, mode));
	must(write(fd, text, strlen(text)));
	close(fd);
}

static char *readFile(const char *name) {
	char *text = calloc(1, 1 << 16);
	int fd = must(open(name, O_RDONLY));
	for (int at = 0, n; (n = must(read(fd, text + at, (1 << 16) - 1 - at))) > 0;) at += n;
	close(fd);
	return text;
}

static void nothing(int sig) {}

// again, if a topic has it, is called when a case has started the program with more arguments.
__attribute__((weak)) int again(char **argv);

// resetSignals undoes what the program has inherited, as from nohup. A node has to start it that way by itself.
static void resetSignals(void) {
	sigset_t none;
	sigemptyset(&none);
	must(sigprocmask(SIG_SETMASK, &none, NULL));
	for (int sig = 1; sig < NSIG; sig++) signal(sig, SIG_DFL); // fails for those that can't be changed
	unsetenv("RESET_SIGNALS");
}

int main(int argc, char **argv) {
	if (argc != 2) return again(argv);
	if (getenv("RESET_SIGNALS")) resetSignals();
	must(chdir(argv[1]));
	must(dup2(must(open("output", O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0644)), 1));
	must(setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}));
	for (int i = 0; cases[i].name; i++) {
		say("== %s", cases[i].name);
		must(mkdir(cases[i].name, 0755));
		pid_t pid = CHILD(setpgid(0, 0); must(chdir(cases[i].name)); cases[i].run());
		handle(SIGALRM, nothing, 0);
		alarm(60);
		siginfo_t end;
		if (waitid(P_PID, pid, &end, WEXITED | WNOWAIT) < 0) say("! it hangs");
		else if (end.si_status) say("! it ends with %d", end.si_status);
		alarm(0);
		handle(SIGALRM, SIG_DFL, 0);
		kill(-pid, SIGKILL); // what the case has left
		waitpid(pid, NULL, 0);
		unsigned random;
		must(getrandom(&random, sizeof random, 0));
		say("# %ld %d %p %p %u", now(CLOCK_REALTIME), pid, &end, malloc(1 << 20), random);
	}
}
