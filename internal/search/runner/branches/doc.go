// Package branches runs worlds that share their beginning in branches of snapshots.
//
// A search marks such tasks with worker.Options.SharesBeginning, and a [Pool] sends them to copies of the test's
// process (package snapshot). The world itself knows which parts of its case it has used so far. So it offers a
// snapshot just before it uses another, and says which later tasks fit that snapshot (branch.go).
//
// A branch is only a faster way to an outcome, and whenever there is any doubt, the world runs from the start in the
// test's own process. That holds for each failure, for a sample of the other worlds, and for a world that changes
// something which outlives it (trust.go).
package branches
