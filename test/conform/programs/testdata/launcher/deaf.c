// Runs a command with all signals ignored and blocked, as far as Linux allows that.
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char **argv) {
	sigset_t all;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	for (int sig = 1; sig < NSIG; sig++) signal(sig, SIG_IGN);
	execvp(argv[1], argv + 1);
	perror(argv[1]);
	return 1;
}
