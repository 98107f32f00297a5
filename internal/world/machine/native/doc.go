// Package native makes real Linux programs processes of a simulated machine.
//
// Each real thread has a goroutine of the world. That goroutine lets the thread run until its next
// system call, and keeps the turn meanwhile. Then it passes a scheduling point, and answers the call. So
// one thread runs at a time, and the seed chooses which.
//
// Package syscalls answers most calls, as it does for Go programs. This package has those that only a
// real program makes: threads, exec, signal handlers, futexes, and the placing of memory.
//
//	stub   real processes, and how their calls get here
//	image  the files of programs
//	x86    instructions of amd64 that read the real machine, and the processor that programs see
//	a64    the same for arm64
//
// Constants have the names of Linux's headers (see defs.go), and handlers those of their calls (see table.go).
// Each architecture has three files, which declare the same names: its calls, its frames and its instructions.
//
// Nothing here is a scheduling point but waits, timers and operations of the disk. So the turn alone
// guards all state.
//
// # Processes
//
// The first process of a node is always a Go program. With World.Exec it only waits, as an init
// system does, and its descendants are real Linux processes. Since each of their threads has a
// goroutine, package kernel schedules, pauses and kills them without knowing of them.
//
// Their descriptors, ids, signals and futexes exist only in the simulator, and a signal ends a wait
// through a vfs.Interrupt. For exec, the simulator takes an empty process from the stub's keeper and
// maps the program into it, so it chooses all addresses. The event hash covers each call, with the
// data that the call reads and its result.
//
// A script that runs in a real shell can start Go programs and fakes, which are called its guests. A
// small file on the node's disk stands for each. A real process that calls exec for such a file stays
// in its family as a proxy, which keeps the pid and passes signals on (guest.go). The guest runs as a
// further process of the node, with the proxy's standard descriptors.
//
// # Time
//
// The simulator's own vDSO shows the node's clock. A call takes 1 µs, and a thread that only polls
// sleeps longer and longer (clock.go). Work may be timing itself, so readings of a clock count as
// polling only if nothing else about the thread changes (readings.go).
//
// # Loops without a call
//
// A thread that makes no call for long is interrupted and single-stepped (stub/loop.go). If a round
// of its loop leaves registers and memory as they were, the number of rounds can't matter. So the
// thread is stopped at a fixed place of the loop, and gives way to others. Write protection finds the
// pages to compare. Only amd64 can step, so on arm64 such a loop ends the world with a message.
//
// Java's interpreter counts the rounds of a loop until a compiler's thread has replaced it, so such a
// loop has no fixed place. A thread therefore enters generated code only while the other threads of
// its process wait, which lets the compiler finish first (generated.go).
//
// # Instructions that read the real machine
//
// Instructions such as CPUID, RDTSC, RDRAND and PAUSE are replaced by HLT when the code is mapped,
// and the simulator answers at the fault (faults.go). The processor can trap some of them
// itself, but that slows down each switch between processes. So it is done only for processes that
// have generated code, or such bytes outside of all tables of functions. On arm64 the
// replacement is UDF, and the processor traps nothing itself.
package native
