// What a signal does to each kind of wait, with SA_RESTART and without.
#include "cases.h"
#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/sem.h>
#include <sys/un.h>

static int ends[2], word, ticks, fd;
static pid_t child;
static void (*release)(void);

static void tick(int sig) {
	if (++ticks == 5 && release) release();
}

static void begin(int flags, void (*end)(void)) {
	ticks = 0, release = end;
	handle(SIGALRM, tick, flags);
	must(setitimer(ITIMER_REAL, &(struct itimerval){{0, 2000}, {0, 2000}}, NULL));
}

// BOTH makes a call twice while signals arrive. End lets a call succeed that is made again.
#define BOTH(call, end) \
	begin(0, NULL), show(#call, call), begin(SA_RESTART, end), show("with SA_RESTART", call), alarm(0)

static void feed(void) { tell(ends); }
static void drain(void) { read(ends[0], alloca(1 << 16), 1 << 16); }
static void count(void) { eventfd_write(fd, 1); }
static void endChild(void) { kill(child, SIGKILL); }
static void change(void) { word = 1; }

CASE(pipes) {
	must(pipe(ends));
	BOTH(read(ends[0], &word, 1), feed);
	int size = must(fcntl(ends[1], F_SETPIPE_SZ, 4096));
	begin(SA_RESTART, NULL), show("a part", write(ends[1], calloc(2, size), 2 * size));
	BOTH(write(ends[1], "x", 1), drain);
	fd = must(eventfd(0, 0));
	BOTH(read(fd, &(eventfd_t){0}, 8), count);
}

static struct sockaddr_un address = {AF_UNIX, "socket"};
static void call(void) { connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&address, sizeof address); }
static void openOtherEnd(void) { open("fifo", O_RDWR); }

CASE(sockets) {
	must(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
	BOTH(recv(ends[0], &word, 1, 0), feed);
	must(setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){100}, sizeof(struct timeval)));
	BOTH(recv(ends[0], &word, 1, 0), NULL);
	fd = must(socket(AF_UNIX, SOCK_STREAM, 0));
	must(bind(fd, (void *)&address, sizeof address)), must(listen(fd, 1));
	BOTH(accept(fd, NULL, NULL) < 0 ? -1 : 0, call);
	must(mkfifo("fifo", 0600));
	BOTH(open("fifo", O_RDONLY) < 0 ? -1 : 0, openOtherEnd);
}

CASE(childrenAndLocks) {
	child = CHILD(pause());
	BOTH(wait(NULL) < 0 ? -1 : 0, endChild);
	must(pipe(ends));
	fd = must(open("file", O_CREAT | O_RDWR, 0600));
	child = CHILD(flock(open("file", O_RDWR), LOCK_EX); feed(); pause());
	hear(ends);
	BOTH(flock(fd, LOCK_EX), endChild);
	child = CHILD(lockf(fd, F_LOCK, 0); feed(); pause());
	hear(ends);
	BOTH(lockf(fd, F_LOCK, 0), endChild);
}

CASE(futexes) {
	BOTH(syscall(SYS_futex, &word, FUTEX_WAIT, 0, &(struct timespec){100}), NULL);
	BOTH(syscall(SYS_futex, &word, FUTEX_WAIT, 0, NULL), change);
}

CASE(neverAgain) {
	struct timespec left = {0};
	sigset_t none;
	sigemptyset(&none);
	BOTH(nanosleep(&(struct timespec){100}, &left), NULL);
	say("some time is left: %d", left.tv_sec > 0 && left.tv_sec <= 100);
	BOTH(pause(), NULL);
	BOTH(poll(NULL, 0, -1), NULL);
	BOTH(select(0, NULL, NULL, NULL, NULL), NULL);
	BOTH(epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, -1), NULL);
	BOTH(sigwaitinfo(&none, NULL), NULL);
	int id = must(semget(IPC_PRIVATE, 1, 0600));
	BOTH(semop(id, &(struct sembuf){0, -1}, 1), NULL);
	must(semctl(id, 0, IPC_RMID));
}

CASE(masksOfCalls) {
	sigset_t none;
	sigemptyset(&none);
	handle(SIGUSR1, tick, SA_RESTART), mask(SIG_BLOCK, SIGUSR1);
	raise(SIGUSR1), show("ppoll", ppoll(NULL, 0, NULL, &none));
	raise(SIGUSR1), show("pselect", pselect(0, NULL, NULL, NULL, NULL, &none));
	raise(SIGUSR1), show("epoll_pwait", epoll_pwait(epoll_create1(0), &(struct epoll_event){0}, 1, -1, &none));
	raise(SIGUSR1), say("handled: %d", ticks);
}
