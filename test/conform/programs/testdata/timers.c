// Clocks, timers and the times of files.
#include "cases.h"
#include <sys/timerfd.h>
#include <utime.h>

CASE(clocks) {
	for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_BOOTTIME; clock++) {
		struct timespec direct;
		int64_t before = now(clock);
		must(syscall(SYS_clock_gettime, clock, &direct));
		int64_t between = direct.tv_sec * 1000000000LL + direct.tv_nsec;
		say("clock %d goes forward: %d", clock, before <= between && between <= now(clock));
	}
	show("no clock", clock_gettime(99, &(struct timespec){0}));
	struct timespec end = soon(CLOCK_MONOTONIC);
	clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL);
	say("not early: %d", now(CLOCK_MONOTONIC) >= end.tv_sec * 1000000000LL + end.tv_nsec);
	show("bad time", nanosleep(&(struct timespec){0, 1000000000}, NULL));
}

CASE(alarms) {
	show("none", alarm(1000));
	reap(CHILD(show("in a child", alarm(0))), 0);
	say("left: %d", alarm(0) > 900);
	reap(CHILD(ualarm(2000, 0); execl("/bin/sleep", "sleep", "30", NULL)), 0);
}

CASE(timersWithSignals) {
	timer_t t;
	siginfo_t info;
	struct itimerspec left;
	sigset_t set = mask(SIG_BLOCK, SIGRTMIN);
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN, .sigev_value = {3}};
	must(timer_create(CLOCK_MONOTONIC, &event, &t));
	must(timer_settime(t, 0, &(struct itimerspec){{0, 1000000}, {0, 1000000}}, NULL));
	usleep(10000);
	must(sigwaitinfo(&set, &info));
	say("code %d, value %d, missed %d %d", info.si_code, info.si_int, info.si_overrun >= 5,
		timer_getoverrun(t) == info.si_overrun);
	must(timer_gettime(t, &left));
	say("period: %ld", left.it_interval.tv_nsec);
	reap(CHILD(show("in a child", timer_gettime(t, &left))), 0);
	show("delete", timer_delete(t));
	show("delete again", timer_delete(t));
}

static void ring(union sigval ends) { tell(ends.sival_ptr); }

CASE(timerWithThread) {
	timer_t t;
	int ends[2];
	must(pipe(ends));
	struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = ring};
	event.sigev_value.sival_ptr = ends;
	must(timer_create(CLOCK_REALTIME, &event, &t));
	must(timer_settime(t, TIMER_ABSTIME, &(struct itimerspec){.it_value = soon(CLOCK_REALTIME)}, NULL));
	hear(ends), say("it has rung");
}

CASE(processorTime) {
	int64_t before = now(CLOCK_PROCESS_CPUTIME_ID);
	usleep(100000);
	say("sleeping takes little: %d", now(CLOCK_PROCESS_CPUTIME_ID) - before < 50000000);
	timer_t t;
	sigset_t pending;
	mask(SIG_BLOCK, SIGALRM), mask(SIG_BLOCK, SIGPROF);
	must(timer_create(CLOCK_THREAD_CPUTIME_ID, NULL, &t));
	must(timer_settime(t, 0, &(struct itimerspec){.it_value = {0, 2000000}}, NULL));
	must(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 2000}}, NULL));
	do now(CLOCK_THREAD_CPUTIME_ID), sigpending(&pending);
	while (!sigismember(&pending, SIGALRM) || !sigismember(&pending, SIGPROF));
	struct rusage used;
	must(getrusage(RUSAGE_SELF, &used));
	say("used: %d", timerisset(&used.ru_utime) || timerisset(&used.ru_stime));
}

CASE(timerFile) {
	int fd = must(timerfd_create(CLOCK_MONOTONIC, 0));
	uint64_t count;
	must(timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = soon(CLOCK_MONOTONIC)}, NULL));
	reap(CHILD(show("read", read(fd, &count, 8)); say("count %ld", count)), 0);
	show("nothing more", poll(&(struct pollfd){fd, POLLIN}, 1, 0));
}

static void showTimes(void) {
	struct stat s;
	must(stat("file", &s));
	say("%ld %ld.%09ld", s.st_atime, s.st_mtime, s.st_mtim.tv_nsec);
}

CASE(timesOfFiles) {
	writeFile("file", "", 0644);
#ifdef SYS_utime
	must(syscall(SYS_utime, "file", &(struct utimbuf){1, 2})), showTimes();
	must(syscall(SYS_utimes, "file", (struct timeval[]){{3}, {4, 5}})), showTimes();
	must(syscall(SYS_futimesat, AT_FDCWD, "file", (struct timeval[]){{6}, {7, 8}})), showTimes();
	show("bad time", syscall(SYS_utimes, "file", (struct timeval[]){{3}, {4, 1000000}}));
#endif
	must(utimensat(AT_FDCWD, "file", (struct timespec[]){{9}, {10, 11}}, 0)), showTimes();
}
