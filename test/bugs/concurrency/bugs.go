// Package concurrency is a corpus of small programs with concurrency bugs. It shows how many worlds
// Terrella needs to find a bug with default settings:
//
//	go test -C test -run TestMistakes -v ./bugs/concurrency
//
// The programs are parts of ordinary services: caches, queues, pools, subscriptions. Each can run
// with its mistake or repaired. To see both, look for the parameter mistake in its function. The
// repaired form is correct however long each step takes.
//
// The families are those of Tu, Liu, Song and Zhang, "Understanding Real-World Concurrency Bugs in
// Go" (ASPLOS 2019). Some mistakes are data races too, so run the tests without -race. Races
// between plain reads and writes alone are not here: in a world the race detector sees them, as
// examples/concurrency shows.
package concurrency

import (
	"slices"
	"sync"
)

// A Bug is a small program with a mistake that only some schedules show.
type Bug struct {
	Name   string // what goes wrong
	Family string // as in the study
	// Run runs the program, with the mistake or repaired. An error says what went wrong. With the
	// mistake it may also panic, leave goroutines behind, or never return.
	Run func(mistake bool) error
	// Fails is a regular expression that matches the failure's headline: its property, such as "deadlock",
	// and its message.
	Fails string
}

// The families of bugs that block goroutines.
const (
	mutex        = "blocking: Mutex"
	rwMutex      = "blocking: RWMutex"
	wait         = "blocking: Wait"
	channel      = "blocking: channel"
	channelWith  = "blocking: channel with others"
	blockingLibs = "blocking: libraries of messages"
)

// The families of bugs that do not.
const (
	traditional = "non-blocking: traditional"
	anonymous   = "non-blocking: anonymous function"
	waitGroup   = "non-blocking: WaitGroup"
	library     = "non-blocking: library"
	messages    = "non-blocking: channel"
	messageLibs = "non-blocking: libraries of messages"
)

// All returns the corpus.
func All() []Bug {
	return slices.Concat(lockBugs, waitBugs, channelBugs, mixedBugs, sharedBugs, orderBugs, staleBugs, closureBugs,
		libraryBugs, messageBugs, timeBugs, memoryBugs, unevenBugs)
}

// guarded is a value with a mutex of its own.
type guarded[T any] struct {
	mu sync.Mutex
	v  T
}

func (g *guarded[T]) get() T {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.v
}

func (g *guarded[T]) set(v T) { g.update(func(old *T) { *old = v }) }

func (g *guarded[T]) update(f func(*T)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	f(&g.v)
}
