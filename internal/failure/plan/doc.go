// Package plan holds cases and failure files. A case is all that decides a run of a test, except
// the program: the seed, faults, and operations of clients. A failure file holds a case that fails.
package plan
