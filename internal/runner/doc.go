// Package runner runs the worlds of one test: one for each seed, second runs that show whether a
// seed is always the same world, and the runs that minimize a failure and record it. It keeps and
// replays failure files, and serves the client of a worker.
//
// It is given a [Program], which runs the world of a case and returns its outcome, and knows
// nothing of what is in a world. Worlds run in this process, one at a time. For several at a time,
// and for seeds that are to share nothing, it starts worker processes.
//
// The packages below it have one job each, and know nothing of a [Runner]:
//
//   - options: the flags of the test binary
//   - pool: tasks, outcomes and workers
//   - shrink: the search for a smaller failure
//   - variations: cases that are like that of a failure
//   - cause: the odds of a failure, and the lines that are to blame
//   - watched: the binary in which cause looks for those lines
//   - trial: whether a kept failure still occurs
//   - catalogue: the checks in the source
//   - races: what the race detector has found
//   - report: the texts
package runner
