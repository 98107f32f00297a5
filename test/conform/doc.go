// Package conform holds what programs may rely on when they use sockets, as
// cases that run alike on the machine's own network, on a simulated one, and in
// worlds, where one goroutine runs at a time and the seed decides which. It has
// tests only.
//
// A case knows nothing of what it runs on. It compares errors with errors.Is
// and never measures time, so that a slow machine changes nothing.
package conform
