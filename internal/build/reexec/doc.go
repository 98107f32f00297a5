// Package reexec makes plain `go test` exact: a test binary that was built without the patched
// runtime builds its own package again with it, and becomes that binary.
//
// How the package is built a second time is not guessed from what the binary is like. It is read
// from the go command that runs the test, which is among the process's ancestors: its arguments,
// the folder in which it runs, its environment. A binary that was built by `go test -c` and is run
// by hand tells its flags itself. It is built the same way once more, without the patch, and what
// comes of that has to be the same file: so its source has not changed, and nothing is missing.
//
// The process is replaced before flags are parsed and before TestMain runs. All that a test binary
// does (output, exit code, profiles, coverage, caching by the go command) is then done by the
// patched one, under the same arguments and environment. There is no fallback: what can't be
// rebuilt does not run. Only on a release of Go that can't be patched do the tests without worlds run all the same.
//
// Where tests are to run in a Linux container, the second build happens there, and this process only waits
// for it (container.go).
//
// # The engine
//
// The first binary never runs a world, so package sim links its engine only if a build tag says so, and the second
// build adds that tag. The go command keeps results by the first binary, so it is told of the engine's source
// (sources.go).
//
// # Programs
//
// World.Main needs a main package in the test binary, but only a running test can say which one. So a
// world that asks for a missing program ends at that point. The process then builds the test again,
// with the overlay of package link, and replaces itself with the new binary (programs.go). A worker
// first hands over the requests that it has read, so its client notices nothing. The cache remembers
// the programs, and the next build includes them from the start.
//
// Go commands that run at the same time each compile what is missing from Go's cache. So one worker
// of a campaign builds, while the others wait for its binary.
package reexec
