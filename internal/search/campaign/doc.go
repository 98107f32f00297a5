// Package campaign runs the worlds of many tests for a long time, on several processes, and reports
// what fails.
//
// A target is one call of sim.Config.Test. A root is the top-level test that reaches it. A worker is
// a process of a test binary that runs one root and serves its targets; see package worker. A slot
// keeps one worker busy, for one session at a target after the other. A chunk is a run of seeds that
// is leased from a queue, run, and settled.
//
// Each seed counts once, whatever happens to workers: what a worker has answered counts, and the rest
// goes back into the queue. A world on which three workers die is reported as a failure.
//
// The search itself is that of go test: package search has the seeds, the sweeps that follow them, and the
// choice of failures, and a worker runs the pipeline. This package adds the queue and the sharing of time.
// Failures wait until there is time for them (family.go). Each is then run twice in new processes, and if
// the runs differ, the test is not deterministic (failure.go).
//
// Several machines can share one queue. Stride scheduling gives more time to the targets that may
// still find something (schedule.go).
package campaign
