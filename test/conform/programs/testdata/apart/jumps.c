// Timers for a time of day, half an hour ahead. The test has the clock jump an hour.
#include "../cases.h"
#include <sys/timerfd.h>

CASE(timeOfDay) {
	int64_t began = now(CLOCK_MONOTONIC);
	struct itimerspec at = {.it_value.tv_sec = time(NULL) + 1800}, span = {.it_value.tv_sec = 1800};
	sigset_t set = mask(SIG_BLOCK, SIGALRM);
	timer_t timer;
	int absolute = must(timerfd_create(CLOCK_REALTIME, 0)), relative = must(timerfd_create(CLOCK_REALTIME, 0));
	must(timer_create(CLOCK_REALTIME, NULL, &timer));
	must(timer_settime(timer, TIMER_ABSTIME, &at, NULL));
	must(timerfd_settime(absolute, TFD_TIMER_ABSTIME, &at, NULL));
	must(timerfd_settime(relative, 0, &span, NULL));
	must(read(absolute, &(uint64_t){0}, 8));
	must(sigwaitinfo(&set, NULL));
	say("both have fired within 10 s: %d", now(CLOCK_MONOTONIC) - began < 10000000000);
	say("a span goes on: %d", !poll(&(struct pollfd){relative, POLLIN}, 1, 0));
}
