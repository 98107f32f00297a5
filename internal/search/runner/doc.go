// Package runner runs the worlds of one test: one for each seed, second runs that show whether a
// seed is always the same world, and the runs that minimize a failure and record it. It keeps and
// replays failure files, and serves the client of a worker.
//
// It is given a [Program], which runs the world of a case and returns its outcome, and knows
// nothing of what is in a world. Worlds run in this process, one at a time. For several at a time,
// and for seeds that are to share nothing, it starts worker processes.
//
// The search of a test (search.go) is made of the parts in package search. Its sources are the saved
// failures, the seeds and a sweep, and its pool decides where they run (placement.go).
//
// The packages below it have one job each, and know nothing of a [Runner]:
//
//   - options: the flags of the test binary
//   - pipeline: the stages from a failing world to its file and its report
//   - branches: worlds that continue from snapshots
//   - resume: the outcomes that an interrupted update has left
//   - accept: the failure files that a test knows; known.go takes their bugs out of each world
//   - variations: cases that are like that of a failure
//   - cause: the odds of a failure, the call sites of its fault, and its twin
//   - catalogue: the checks in the source
//   - races: what the race detector has found
//   - changed: the requests whose code has changed since a git revision
//
// # Where worlds run
//
// By default, worlds run in the test's own process, so that coverage, debuggers and the test's
// variables work as usual. Costly worlds use all cores if they leave nothing behind that a test could
// notice (placement.go).
//
// # Checking determinism
//
// When a world runs twice, the second run stops at the first step that differs, and the report shows
// both stacks (twice.go). Both runs also note a hash of each write to the network, so that the
// report can name the sender, and not the server that only reacts. The first seed of a test gets an
// extra run that does not count, because it fills caches that outlive worlds.
//
// One world of each test also runs in a new process (elsewhere.go). A package with a TestMain has to
// ask for that by -sim.verify, because a second TestMain could tear down what the first still needs.
//
// # Saved failures
//
// The pipeline replays a failure file from its bytes before the failure is reported. That
// run also notes which events each fault meets. If a later replay passes, the edit may only have
// moved the schedule, so package trial runs variations of the case. The rarer the failure was, the
// more variations it runs. The commands go test, terrella replay and terrella verify share that
// search. Verify then runs all that go test would (fix.go).
package runner
