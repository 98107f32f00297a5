// Package replay has the verbs that look at one world: replay and verify.
//
// A replay builds the tests of a failure. It runs the world once to judge it, and once more to record
// all events. Some flags look closer:
//
//   - With --step, the world stops before that step, with all goroutines in place.
//   - With --debug, Delve stops the goroutine that runs next, in the program's own line, while all
//     others stand still. Delve gets a binary that already has the world's programs, because it can't
//     follow a process that replaces itself (debug.go).
//   - The flag --print uses the same build, and has Delve evaluate expressions at breakpoints while
//     the world runs to its end (print.go).
//   - With --exec, all goroutines are frozen just before the chosen moment, including those of the
//     network and the faults. A shell then runs as a second process of the node, and the worker's
//     protocol carries its input and output (exec.go).
//
// # Recordings
//
// The cache keeps the answer and the trace of each world's last replay, so that --follow, --events
// and --page build and run nothing (recordings.go). To build the test only to compare it would cost
// about as much as a world. So a recording lists its inputs instead, and has a fingerprint of their
// inodes, sizes and change times. The inputs are:
//
//   - each file of the repository, apart from the command's own output;
//   - the packages of the test and its programs, wherever they are, as go list names them;
//   - the files that the test opens, which package testing logs for the cache of go test;
//   - installed servers, with their libraries and data, which package hostfs logs;
//   - compose files and all that they refer to. Nobody lists these, so the reader runs again, and
//     must print the same.
//
// The failure file, the flags, the environment and the settings of the go command are in the
// recording's key. Nothing is kept if an input has changed during the run, or if the real machine had
// a say in the outcome.
package replay
