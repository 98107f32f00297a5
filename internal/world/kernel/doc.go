// Package kernel runs worlds on the patched runtime.
//
// A world is a set of goroutines with a clock of its own, of which one at a time has its turn. It
// keeps the turn until it waits, ends, yields, or comes to a scheduling point at which it is its
// lot to yield: a lock or an unlock, an operation on a channel, a wait group, a condition, a once,
// a go statement. Then the world picks the next. Who that is, how long it may go on, which way a
// select looks at its channels, in which order maps are walked, and what math/rand returns: all of
// it follows from the seed, by keys (see package prng) that are made of the goroutine's place in
// the tree of go statements and the number of its turn. When nobody can run, time moves to the next
// timer.
//
// Every step (one picking of a goroutine) enters the schedule hash, together with the state in
// which the turn before it ended. Two runs that differ in anything the kernel decides differ in
// this hash from the first differing step on.
//
// Goroutines belong to groups, which sim uses as the processes of nodes. What a goroutine starts,
// by go or by a timer, belongs to its group. A group can be killed (no deferred
// function and no further instruction runs), frozen and thawed.
//
// The patched runtime is there when the program was built with Terrella's toolchain; see [Patched].
// On any other, [Run] panics.
//
// # What the runtime does in a world
//
// This package configures a world and watches it. The scheduler itself is in the runtime, so the
// files called sim_*.go below are in internal/build/toolchain/inserts/runtime.
//
//   - A goroutine that becomes ready joins the world's queue, not Go's. If the real runtime preempts
//     the running goroutine, or it waits in a call of the real machine, no other goroutine of the
//     world runs meanwhile.
//   - If no goroutine can run and there is no timer, the world ends in a deadlock.
//   - System calls, operations on descriptors, and a timer's Stop and Reset are scheduling points
//     too. So are the atomic operations and those on a sync.Map that a process's code asks for. For
//     these the compiler adds a call, or the runtime looks at the caller (sim_caller.go).
//   - Like math/rand and select, crypto/rand draws from the goroutine's own random numbers.
//   - Timers, tickers, deadlines and time.Now follow the clock of the node.
//   - NumCPU and GOMAXPROCS report four processors, and NumGoroutine counts the world's own
//     goroutines.
//   - Finalizers, cleanups and weak pointers are held back until their process calls runtime.GC, or
//     the fault "collect" does (sim_cleanup.go). A sync.Pool has its own contents in each process.
//   - Caches inside the standard library leave no trace in the schedule of the world that fills them.
//
// Addresses depend on the garbage collector, so they must not decide the order of a map. Each object
// gets a number when it is first used as a key, and iteration sorts by a hash of these numbers. They
// are stored with the object's memory span and freed with it, so the layout of maps is unchanged
// (sim_number.go).
//
// # Strategies
//
// Each world draws a [Strategy], which only says where a goroutine stands in the queue and when it
// yields (sim_strategy.go). Early in a world nearly every scheduling point ends a turn, and later
// turns are longer. To prevent starvation, every 64th turn goes to the goroutine that has waited
// longest, once 10,000 steps have gone by without the clock moving (sim_queue.go).
//
// # Work takes time
//
// If time passed only while all goroutines wait, no timeout could fire in the middle of work. So
// turns take time, and the scheduler sometimes delays a goroutine, as if its thread had lost its CPU.
// [Run] draws the amounts for each world, and sim_work.go applies them. The setting ExactTime of
// package sim turns this off.
//
// A goroutine that polls in a loop may be waiting for a timer, so time speeds up while no goroutine
// makes progress. To tell polling from progress, the compiler adds code to the program
// (ssagen/sim_work.go).
//
// The clock ignores a short burst of work, as long as counting it could not reorder any events
// (sim_brief.go). This is why a test with one goroutine sees exact times. Under terrella flaky the
// clock counts all work, because a test that expects exact times is flaky on a real machine.
//
// In a long world, time.Since moves the clock if it would otherwise return 0, because servers divide
// by such durations. A call of time.Now never does that. If it did, no two timers would be due at the
// same moment, and the races between their goroutines could not be found.
//
// # Holds
//
// Goroutines that wake at different times meet only if one of them is late at just the right place. So
// the runtime can ask an [Observer] at each scheduling point, and holds the goroutine there if it says
// so, while others wake up and run (sim_observe.go). The worlds of seeds from [prng.Holding] draw these
// places (holds.go), and package faults names them for a sweep. One allowance limits the time that
// both kinds of holds take (allowance.go). An observer also learns of timeouts, and of readings of the
// wall clock.
//
// # Fewer preemptions
//
// To explain a race, a world can be told which turns its strategy may put off ([Preemptions]). A recorded
// world also keeps a [Journal] of what its goroutines do around the last of those.
//
// # All schedules
//
// For sim.Exhaustive a world is steered: each scheduling point ends a step, and a script says who
// runs next and which ready case a select statement takes. The runtime notes what each step does to
// locks, channels, atomic values, timers and files. From that, an [Explorer] works out which steps
// could have come in another order.
//
// Two operations on the simulator conflict if they take the same turn.Lock, so a new system call is
// covered without further work. As an exception, reads and writes of different files are known to
// commute ([OnlyFile]). If a schedule never ends, the search begins again with a fair scheduler,
// which sets spinning goroutines aside (sim_spin.go). To check the reduction, test/bugs/schedules
// generates programs, and compares the outcomes that the search finds with those of all orders of
// their operations.
//
// # Crashes and locks
//
// Killing a group removes its goroutines from whatever they wait for, and frees their stacks. Their
// timers do not fire. The locks that they held are unlocked, since nobody else could do so.
//
// Each goroutine notes which mutexes it holds and where it locked them, so that a report can name the
// holder of a lock. In Go any goroutine may unlock a mutex, so a cycle of waiting goroutines need not
// be a deadlock. The compiler therefore lists the mutexes that no code leaves for another goroutine
// to unlock (noder/sim_locks.go), and a cycle of those is a certain deadlock. Any other cycle counts
// as one only after it has outlasted whatever could break it (sim_circle.go).
//
// An error that would end a real process must not end the test binary. So the runtime hands
// unrecovered panics, fatal errors, faults of the processor, stack overflows and huge allocations to
// the world (sim_fatal.go).
//
// # The watchdog
//
// Twenty times a second, a timer outside all worlds checks that they make progress (watch.go). It
// counts its own checks rather than elapsed time, so stopping in a debugger does not trigger it.
package kernel
