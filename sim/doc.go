// Package sim runs a whole cluster of ordinary Go code in one process, against a simulated
// network, disk and clock. One seed decides everything that is otherwise left to chance.
//
//	func TestRegister(t *testing.T) {
//		sim.Test(t, func(w *sim.World) {
//			for _, name := range []string{"a", "b", "c"} {
//				w.Program(name, main)
//			}
//			w.Inject(sim.Storm{})
//			w.Run(time.Minute)
//			w.Heal()
//			w.Eventually(10*time.Second, "a write succeeds", write)
//		})
//	}
//
// # Worlds and nodes
//
// A [World] is one simulated run of the test's function, and [Test] runs at least 32, with different seeds.
// Only one goroutine runs at a time. It can be preempted at each scheduling point: a lock, channel
// operation, select, wait group, go statement, atomic operation or system call. Time is virtual, and
// jumps to the next timer when no goroutine can run. The same seed gives the same world on any machine,
// and one world in sixteen is run twice to check that.
//
// A [Node] is a simulated machine. [World.Node] runs a function on it, [World.Program] a main function,
// [World.Main] and [World.Deploy] a main package, and [World.Exec] an installed Linux program. A crash
// stops a node between two instructions, so no deferred function runs. Each process has its own
// package-level variables, except that those of _test.go files are shared by all nodes and worlds.
//
// The test's function runs on no node, but it uses the world's network. So an httptest.Server in it can
// fake a service that the nodes depend on.
//
// # Faults and properties
//
// [World.Inject] begins fault injection. A [Storm] draws random faults from the seed, and a [Plan] lists
// faults of your choice. [World.Invariant] checks safety throughout, and [World.Eventually] checks
// liveness, usually after [World.Heal] has ended the faults.
//
// A world fails if such a property does not hold, a panic is not recovered, a node returns an error, all
// goroutines wait, or virtual time stands still. The failure is then minimized and saved in
// testdata/sim/<Test>/. Later runs replay it first, so it serves as a regression test.
//
// The report compares the failing run with one that passes. If a check returns [Lost] or [Doubled], the
// report also follows that value through all nodes.
//
// # Related packages
//
//   - [github.com/terrella-go/terrella/sim/compose] starts the services of a compose file.
//   - [github.com/terrella-go/terrella/sim/services] runs databases, brokers and fakes of outside APIs.
//   - [github.com/terrella-go/terrella/sim/workload] has ready-made clients and checks for stores,
//     queues, logs and locks.
//   - [github.com/terrella-go/terrella/checker] checks what clients saw for linearizability and other
//     levels of consistency.
//   - [github.com/terrella-go/terrella/sim/prop] has assertions and failpoints for production code.
//
// The manual says what a program finds on a node, lists all faults, and explains what a world controls. It begins
// at https://github.com/terrella-go/terrella/blob/main/README.md.
//
// # Flags
//
// Use plain go test, with -race, -cover and its other flags. This package adds:
//
//	-sim.seed=0x5eed     run the world of this seed only
//	-sim.runs=200        run this many worlds for each test
//	-sim.parallel=2      run this many worlds at a time, each in its own process
//	-sim.verify          run each world twice, and fail at the first step that differs
//	-sim.replay=FILE     run the failure of this file only
//	-sim.dir=DIR         save failure files in this directory; with none, don't save them
//	-sim.shrinktime=30s  bound the work put into minimizing a failure; 0 means none
//	-sim.reach           fail if a check in the source was never reached, or a Sometimes never true
//	-sim.unaccept=NAME   fail at a kind of failure that the test accepts
//	-sim.trace=FILE      write the events of the last world: as JSON lines, .trace or .html
//
// The other flags are in https://github.com/terrella-go/terrella/blob/main/docs/reference.md. To set a flag for all
// packages, use its environment variable, as in TERRELLA_RUNS=200 go test ./...
package sim
