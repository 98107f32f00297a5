// Descriptors that processes share, their locks, and waiting for them.
#include "cases.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/un.h>

int again(char **argv) {
	show(argv[1], fcntl(20, F_GETFD)), show(argv[2], fcntl(21, F_GETFD));
	return 0;
}

CASE(forkAndExec) {
	writeFile("file", "abcdef", 0600);
	int fd = must(open("file", O_RDONLY));
	reap(CHILD(lseek(fd, 2, SEEK_SET); fcntl(fd, F_SETFL, O_NONBLOCK); close(fd)), 0);
	say("offset %ld, nonblocking %d", lseek(fd, 0, SEEK_CUR), !!(fcntl(fd, F_GETFL) & O_NONBLOCK));
	must(dup2(fd, 20)), must(dup3(fd, 21, O_CLOEXEC));
	reap(CHILD(execl("/proc/self/exe", "again", "kept", "closed", NULL)), 0);
	show("lowest from 20", fcntl(fd, F_DUPFD, 20));
	close(0), show("lowest", dup(fd));
}

static int same(int a, int b) {
	struct stat x, y;
	must(fstat(a, &x)), must(fstat(b, &y));
	return x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

CASE(identities) {
	int a[2], b[2], pair[2];
	must(pipe(a)), must(pipe(b)), must(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	say("ends %d, pipes %d, sockets %d, devices %d", same(a[0], a[1]), same(a[0], b[0]), same(pair[0], pair[1]),
		same(open("/dev/null", O_RDONLY), open("/dev/zero", O_RDONLY)));
	char target[64] = "";
	must(dup2(a[0], 20)), must(readlink("/proc/self/fd/20", target, 6));
	say("%s %d", target, same(a[0], must(open("/dev/fd/20", O_RDONLY))));
}

CASE(passing) {
	int pair[2];
	must(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	struct { struct cmsghdr header; int fd; } rights = {{CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}};
	char text[8] = "";
	struct msghdr m = {
		.msg_iov = &(struct iovec){text, 1}, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof rights,
	};
	reap(CHILD(int p[2]; pipe(p); write(p[1], "passed", 6); rights.fd = p[0]; must(sendmsg(pair[0], &m, 0))), 0);
	show("receive", recvmsg(pair[1], &m, MSG_CMSG_CLOEXEC));
	show("read", read(rights.fd, text, 7));
	show("read again", read(rights.fd, text, 7));
	say("%s, flags %d", text, fcntl(rights.fd, F_GETFD));
}

static pid_t peerOf(int fd) {
	struct ucred peer;
	must(getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}));
	return peer.pid;
}

CASE(credentials) {
	struct sockaddr_un at = {AF_UNIX, "socket"};
	int server = must(socket(AF_UNIX, SOCK_STREAM, 0));
	must(bind(server, (void *)&at, sizeof at)), must(listen(server, 5));
	pid_t clients[2];
	for (int i = 0; i < 2; i++)
		reap(clients[i] = CHILD(int fd = socket(AF_UNIX, SOCK_STREAM, 0); must(connect(fd, (void *)&at, sizeof at));
			say("the server: %d", peerOf(fd) == getppid())), 0);
	for (int i = 0; i < 2; i++) say("the client: %d", peerOf(accept(server, NULL, NULL)) == clients[i]);
}

static int lock(int fd, int command, int type, int from) {
	return fcntl(fd, command, &(struct flock){.l_type = type, .l_start = from, .l_len = 10});
}

CASE(recordLocks) {
	int fd = must(open("file", O_CREAT | O_RDWR, 0600));
	must(lock(fd, F_SETLK, F_WRLCK, 5));
	struct flock l = {.l_type = F_RDLCK};
	reap(CHILD(fcntl(fd, F_GETLK, &l); say("%ld+%ld, the parent's %d", l.l_start, l.l_len, l.l_pid == getppid());
		show("overlap", lock(fd, F_SETLK, F_RDLCK, 0)); show("beside", lock(fd, F_SETLK, F_WRLCK, 15))), 0);
	close(open("file", O_RDONLY));
	reap(CHILD(show("after any close", lock(fd, F_SETLK, F_WRLCK, 0))), 0);
	must(lock(fd, F_OFD_SETLK, F_WRLCK, 0)), must(flock(fd, LOCK_EX));
	reap(CHILD(show("the same opening", lock(fd, F_OFD_SETLK, F_WRLCK, 0))), 0);
	int other = must(open("file", O_RDWR));
	show("another", lock(other, F_OFD_SETLK, F_WRLCK, 0)), show("whole", flock(other, LOCK_EX | LOCK_NB));
	close(fd);
	show("another", lock(other, F_OFD_SETLK, F_WRLCK, 0)), show("whole", flock(other, LOCK_EX | LOCK_NB));
}

CASE(deadlock) {
	int fd = must(open("file", O_CREAT | O_RDWR, 0600)), ready[2], go[2], found = 0, status;
	must(pipe(ready)), must(pipe(go));
	for (int i = 0; i < 2; i++)
		CHILD(lock(fd, F_SETLK, F_WRLCK, 10 * i); tell(ready); hear(go);
			_exit(lock(fd, F_SETLKW, F_WRLCK, 10 - 10 * i) < 0 && errno == EDEADLK));
	hear(ready), hear(ready), tell(go), tell(go);
	while (wait(&status) > 0) found += WEXITSTATUS(status);
	say("told of it: %d", found);
}

CASE(readiness) {
	int ends[2], set = must(epoll_create1(0));
	must(pipe(ends));
	fd_set reads = {0}, writes = {0};
	FD_SET(ends[0], &reads), FD_SET(ends[1], &writes);
	show("select", select(ends[1] + 1, &reads, &writes, NULL, NULL));
	say("%d %d", FD_ISSET(ends[0], &reads), FD_ISSET(ends[1], &writes));
	struct timeval limit = {0, 2000};
	FD_SET(ends[0], &reads), show("late", select(ends[0] + 1, &reads, NULL, NULL, &limit));
	say("left %ld, set %d", limit.tv_usec, FD_ISSET(ends[0], &reads));
	must(epoll_ctl(set, EPOLL_CTL_ADD, ends[0], &(struct epoll_event){EPOLLIN | EPOLLET}));
	pid_t pid = CHILD(usleep(2000); tell(ends));
	close(ends[1]);
	show("epoll", epoll_wait(set, &(struct epoll_event){0}, 1, -1)), reap(pid, 0);
	struct pollfd list[] = {{ends[0], POLLIN}, {ends[1], POLLIN}, {-1, POLLIN}};
	show("poll", poll(list, 3, -1));
	say("%#x %#x %#x", list[0].revents, list[1].revents, list[2].revents);
	FD_SET(ends[1], &reads), show("closed", select(ends[1] + 1, &reads, NULL, NULL, NULL));
}

CASE(sharedListener) {
	struct addrinfo *found, hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
	must(getaddrinfo("127.0.0.1", "0", &hints, &found));
	int server = must(socket(found->ai_family, found->ai_socktype, found->ai_protocol));
	must(bind(server, found->ai_addr, found->ai_addrlen)), must(listen(server, 5));
	must(getsockname(server, found->ai_addr, &found->ai_addrlen));
	for (int i = 0; i < 3; i++) CHILD(write(accept(server, NULL, NULL), "hello", 5));
	close(server);
	for (int i = 0; i < 3; i++) {
		char text[10];
		int fd = must(socket(AF_INET, SOCK_STREAM, 0));
		must(connect(fd, found->ai_addr, found->ai_addrlen));
		show("until the end", recv(fd, text, sizeof text, MSG_WAITALL));
	}
}

// None of these asks a name server.
CASE(localNames) {
	struct addrinfo *found, hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
	must(getaddrinfo("localhost", "80", &hints, &found));
	struct sockaddr_in *at = (void *)found->ai_addr;
	say("%s:%d", inet_ntoa(at->sin_addr), ntohs(at->sin_port));
	hints.ai_flags = AI_NUMERICHOST;
	say("no number: %d", getaddrinfo("name", NULL, &hints, &found) == EAI_NONAME);
}
