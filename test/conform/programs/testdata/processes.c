// Fork, exec, waiting, process groups and /proc.
#include "cases.h"
#include <spawn.h>

#define SELF "/proc/self/exe"

int again(char **argv) {
	for (char **a = argv + 1; *a; a++) say("argument: %s", *a);
	struct sigaction one, two;
	sigset_t blocked;
	sigaction(SIGUSR1, NULL, &one), sigaction(SIGUSR2, NULL, &two), sigprocmask(0, NULL, &blocked);
	say("A=%s, main thread %d, default %d, ignored %d, blocked %d", getenv("A") ?: "", getpid() == syscall(SYS_gettid),
		one.sa_handler == SIG_DFL, two.sa_handler == SIG_IGN, sigismember(&blocked, SIGHUP));
	return 5;
}

static char *arguments[] = {"name", "one", "two words", "", NULL}, *variables[] = {"A=b", NULL};

CASE(statuses) {
	reap(CHILD(_exit(256 + 3)), 0);
	reap(CHILD(raise(SIGTERM)), 0);
	reap(CHILD(abort()), 0);
	reap(CHILD(*(volatile int *)8 = 1), 0);
	show("no child", wait(NULL));
}

CASE(forkAndVfork) {
	static volatile int word;
	reap(CHILD(word = 1), 0);
	say("after fork: %d", word);
	pid_t pid = vfork();
	if (!pid) word = 2, _exit(1);
	say("after vfork: %d", word);
	reap(pid, 0);
}

CASE(spawn) {
	pid_t pid;
	must(-(errno = posix_spawn(&pid, SELF, NULL, NULL, arguments, variables)));
	reap(pid, 0);
	say("missing: %s", errorName(posix_spawn(&pid, "missing", NULL, NULL, arguments, variables)));
	show("status of a shell", system("exit 4") >> 8);
}

static void *execute(void *unused) { return execve(SELF, arguments, variables), NULL; }

CASE(exec) {
	reap(CHILD(handle(SIGUSR1, nothing, 0); handle(SIGUSR2, SIG_IGN, 0); mask(SIG_BLOCK, SIGHUP); execute(NULL)), 0);
	reap(CHILD(start(execute, NULL); pause()), 0);
	reap(CHILD(fexecve(open(SELF, O_RDONLY | O_CLOEXEC), arguments, variables)), 0);
	reap(CHILD(execl("/bin/cp", "cp", realpath(SELF, NULL), "copy", NULL)), 0);
	reap(CHILD(execv("copy", arguments)), 0);
}

CASE(scripts) {
	writeFile("shell", "#!/bin/sh -e\necho $0 $# $2; false; echo not reached\n", 0755);
	reap(CHILD(execv("shell", arguments)), 0);
	must(symlink(realpath(SELF, NULL), "self"));
	writeFile("inner", "#!self  a b \n", 0755), writeFile("outer", "#!inner\n", 0755);
	reap(CHILD(execv("outer", arguments)), 0);
	writeFile("text", "text\n", 0755), writeFile("plain", "#!/bin/sh\n", 0644);
	writeFile("lost", "#!missing\n", 0755), writeFile("loop", "#!loop\n", 0755);
	for (char **name = (char *[]){"text", "plain", "lost", "loop", ".", NULL}; *name; name++)
		show(*name, execv(*name, arguments));
}

static char stateOf(pid_t pid) {
	char name[32];
	sprintf(name, "/proc/%d/stat", pid);
	return strrchr(readFile(name), ')')[2];
}

CASE(zombies) {
	pid_t pid = CHILD(_exit(2));
	siginfo_t info;
	must(waitid(P_PID, pid, &info, WEXITED | WNOWAIT));
	say("code %d, status %d, state %c", info.si_code, info.si_status, stateOf(pid));
	show("kill a zombie", kill(pid, SIGKILL));
	reap(pid, 0);
	show("kill nobody", kill(pid, 0));
	handle(SIGCHLD, SIG_IGN, 0);
	CHILD(usleep(1000));
	show("children are ignored", wait(NULL));
}

CASE(orphans) {
	pid_t top = getpid();
	int ready[2];
	must(pipe(ready));
	must(prctl(PR_SET_CHILD_SUBREAPER, 1));
	waitpid(CHILD(CHILD(while (getppid() != top) usleep(1000); _exit(6))), NULL, 0);
	reap(-1, 0);
	waitpid(CHILD(CHILD(prctl(PR_SET_PDEATHSIG, SIGTERM); tell(ready); pause()); hear(ready)), NULL, 0);
	reap(-1, 0);
}

CASE(groups) {
	pid_t a = CHILD(alarm(60); pause()), b = CHILD(alarm(60); pause());
	must(setpgid(a, a)), must(setpgid(b, a));
	say("same group: %d, same session: %d", getpgid(b) == a, getsid(b) == getsid(0));
	show("none has ended", waitpid(-a, NULL, WNOHANG));
	show("own group", waitpid(0, NULL, WNOHANG));
	must(kill(-a, SIGHUP));
	reap(-a, 0), reap(-a, 0);
	show("a leader's session", setsid());
	reap(CHILD(say("new session: %d", setsid() == getpid()); show("its group", setpgid(0, 0))), 0);
}

CASE(stopAndContinue) {
	int go[2];
	must(pipe(go));
	pid_t pid = CHILD(hear(go); say("the child goes on"));
	kill(pid, SIGSTOP), reap(pid, WUNTRACED);
	say("state %c", stateOf(pid));
	kill(pid, SIGCONT), reap(pid, WCONTINUED);
	kill(pid, SIGSTOP), reap(pid, WUNTRACED);
	tell(go), usleep(5000);
	say("still stopped");
	kill(pid, SIGCONT), reap(pid, 0);
	pid = CHILD(raise(SIGSTOP));
	reap(pid, WUNTRACED), kill(pid, SIGKILL), reap(pid, 0);
}

CASE(filesOfOthers) {
	int ready[2];
	must(pipe(ready));
	must(mkdir("inner", 0755)), writeFile("inner/file", "text", 0644);
	pid_t pid = CHILD(chdir("inner"); prctl(PR_SET_NAME, "child"); tell(ready); pause());
	hear(ready);
	char name[64];
	sprintf(name, "/proc/%d/task/%d/comm", pid, pid), say("%.5s", readFile(name));
	sprintf(name, "/proc/%d/cwd/file", pid), say("%s", readFile(name));
	sprintf(name, "/proc/self/fd/%d/file", open("inner", O_RDONLY)), say("%s", readFile(name));
	must(symlink("/proc/self/cwd/loop", "loop"));
	show("loop", open("loop", O_RDONLY));
	say("%s", realpath("/dev/null", NULL));
	struct rlimit limit = {50, 50};
	must(prlimit(pid, RLIMIT_NOFILE, &limit, NULL)), must(prlimit(pid, RLIMIT_NOFILE, NULL, &limit));
	say("its limit: %ld", limit.rlim_cur);
}
