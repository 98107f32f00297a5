// Threads, mutexes, condition variables and semaphores of POSIX.
#include "cases.h"
#include <sched.h>
#include <semaphore.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int counter;
static __thread int own;

static void *count(void *m) {
	for (int i = 0; i < 20; i++) {
		must(-(errno = pthread_mutex_lock(m)));
		int before = counter;
		sched_yield();
		counter = before + 1, own++;
		must(-(errno = pthread_mutex_unlock(m)));
	}
	return (void *)(long)own;
}

static void countInThreads(pthread_mutex_t *m) {
	pthread_t all[4];
	for (int i = 0; i < 4; i++) all[i] = start(count, m);
	for (int i = 0; i < 4; i++) {
		void *result;
		pthread_join(all[i], &result);
		say("its own: %ld", (long)result);
	}
	say("all: %d", counter);
}

static pthread_mutex_t *newMutex(int protocol, int robust) {
	pthread_mutexattr_t a;
	pthread_mutexattr_init(&a);
	pthread_mutexattr_setpshared(&a, PTHREAD_PROCESS_SHARED);
	pthread_mutexattr_setprotocol(&a, protocol);
	pthread_mutexattr_setrobust(&a, robust);
	pthread_mutex_t *m = shared(sizeof *m);
	must(-(errno = pthread_mutex_init(m, &a)));
	return m;
}

CASE(mutexes) { countInThreads(&mutex); }
CASE(inheritedPriority) { countInThreads(newMutex(PTHREAD_PRIO_INHERIT, 0)); }

static void *takeTurns(void *side) {
	pthread_mutex_lock(&mutex);
	for (int i = 0; i < 3; i++) {
		while (counter % 3 != (long)side) pthread_cond_wait(&changed, &mutex);
		say("turn %d: thread %ld", counter++, (long)side);
		pthread_cond_broadcast(&changed);
	}
	pthread_mutex_unlock(&mutex);
	return NULL;
}

CASE(conditions) {
	pthread_t a = start(takeTurns, (void *)1), b = start(takeTurns, (void *)2);
	takeTurns(0);
	pthread_join(a, NULL), pthread_join(b, NULL);
	struct timespec end = soon(CLOCK_REALTIME);
	pthread_mutex_lock(&mutex);
	say("timed wait: %s", errorName(pthread_cond_timedwait(&changed, &mutex, &end)));
}

static void *lockAndEnd(void *m) { return pthread_mutex_lock(m), NULL; }

static void ownersDie(int protocol) {
	pthread_mutex_t *m = newMutex(protocol, PTHREAD_MUTEX_ROBUST);
	pthread_join(start(lockAndEnd, m), NULL);
	say("after a thread: %s", errorName(pthread_mutex_lock(m)));
	pthread_mutex_consistent(m), pthread_mutex_unlock(m);
	int locked[2];
	must(pipe(locked));
	pid_t owner = CHILD(pthread_mutex_lock(m); tell(locked); pause());
	hear(locked);
	struct timespec end = soon(CLOCK_REALTIME);
	say("try: %s", errorName(pthread_mutex_trylock(m)));
	say("timed: %s", errorName(pthread_mutex_timedlock(m, &end)));
	CHILD(usleep(5000); kill(owner, SIGKILL));
	say("after a process: %s", errorName(pthread_mutex_lock(m)));
}

CASE(robustMutex) { ownersDie(PTHREAD_PRIO_NONE); }
CASE(robustMutexWithPriority) { ownersDie(PTHREAD_PRIO_INHERIT); }

// The two processes have the file at different addresses.
CASE(semaphoreInFile) {
	int fd = must(open("file", O_CREAT | O_RDWR, 0600));
	must(ftruncate(fd, 8192));
	sem_t *s = (sem_t *)must(mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 4096));
	sem_init(s, 1, 0);
	pid_t pid = CHILD(char *all = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		usleep(5000); sem_post((sem_t *)(all + 4096)));
	show("wait", sem_wait(s));
	show("try", sem_trywait(s));
	reap(pid, 0);
}

static void cleanUp(void *unused) { say("cleaned up"); }

static void *waitForEver(void *ready) {
	pthread_cleanup_push(cleanUp, NULL);
	tell(ready);
	pause();
	pthread_cleanup_pop(0);
	return NULL;
}

CASE(namesAndCancellation) {
	int ready[2];
	must(pipe(ready));
	pthread_t t = start(waitForEver, ready);
	hear(ready);
	char name[16];
	pthread_setname_np(pthread_self(), "first");
	say("set: %s", errorName(pthread_setname_np(t, "second")));
	pthread_getname_np(t, name, sizeof name), say("%s", name);
	pthread_getname_np(pthread_self(), name, sizeof name), say("%s", name);
	say("two threads: %d", !!strstr(readFile("/proc/self/status"), "Threads:\t2\n"));
	void *result;
	pthread_cancel(t), pthread_join(t, &result);
	say("canceled: %d", result == PTHREAD_CANCELED);
}

static void *outlive(void *first) { return pthread_join((pthread_t)first, NULL), say("the last thread"), NULL; }
static void *endAll(void *unused) { _exit(7); }

CASE(endsOfThreads) {
	reap(CHILD(start(outlive, (void *)pthread_self()); pthread_exit(NULL)), 0);
	reap(CHILD(start(endAll, NULL); pause()), 0);
}

CASE(boundsOfTheFirstStack) {
	pthread_attr_t a;
	void *base;
	size_t size;
	say("%s", errorName(pthread_getattr_np(pthread_self(), &a)));
	pthread_attr_getstack(&a, &base, &size);
	say("inside: %d", (size_t)((char *)&a - (char *)base) < size);
}

CASE(affinity) {
	cpu_set_t set;
	int cpu = sched_getcpu();
	CPU_ZERO(&set);
	show("none", sched_setaffinity(0, sizeof set, &set));
	CPU_SET(cpu, &set);
	show("one", sched_setaffinity(0, sizeof set, &set));
	reap(CHILD(must(sched_getaffinity(0, sizeof set, &set)); _exit(CPU_COUNT(&set) + 10 * (sched_getcpu() != cpu))), 0);
	show("nobody's", sched_getaffinity(-1, sizeof set, &set));
	show("nobody's policy", sched_getscheduler(-1));
	show("no policy", sched_get_priority_min(-23));
	show("to no policy", sched_setscheduler(0, 4, &(struct sched_param){0}));
}
