// Package branches runs worlds that share their beginning in branches of snapshots.
//
// A search marks such tasks with worker.Options.SharesBeginning, and a [Pool] sends them to copies of the test's
// process (package snapshot). The world itself knows which parts of its case it has used so far. So it offers a
// snapshot just before it uses another, and says which later tasks fit that snapshot (branch.go).
//
// A branch is only a faster way to an outcome, and whenever there is any doubt, the world runs from the start in the
// test's own process. That holds for each failure, for a sample of the other worlds, and for a world that changes
// something which outlives it (trust.go).
//
// The branches of one snapshot run one after the other, because they have its seccomp listener and
// its shared memory. Each core therefore gets snapshots of its own. Whatever a branch leaves in its
// process is lost, so fill a costly cache in the world that warms the process up. Code that reads a
// world's case has to keep World.canAdopt true.
package branches
