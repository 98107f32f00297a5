// A correct program that waits for another thread, and counts how often it has looked.
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

static atomic_int ready;

static void *prepare(void *unused) {
	usleep(10000);
	ready = 1;
	return unused;
}

int main(void) {
	pthread_t other;
	pthread_create(&other, 0, prepare, 0);
	for (volatile long rounds = 0; !ready; rounds++) {
	}
	return pthread_join(other, 0);
}
