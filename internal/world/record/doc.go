// Package record notes what a report needs to know of a run beyond its events: the lines that they come from, the branches
// that the program takes, the goroutines that crashes kill, what is said inside TLS, and what databases change.
//
// No hash depends on any of this, and none of it changes the run. So a [Recorder] takes no lock of package sync and draws
// no random number while its world runs. Whatever would, such as printing a value, waits until the world is over.
//
// The notes come from several places. The compiler adds a call to each branch of the program, which is made only in a
// recorded run, and package quote reads from the source which fields a branch tests and changes. The machine reports the
// calls on sockets and files that fail. The runtime knows since when each goroutine waits, for which channel, and who has
// woken it last. The patched crypto/tls hands over its plaintext.
package record
