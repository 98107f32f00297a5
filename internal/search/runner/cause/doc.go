// Package cause finds out why a minimized failure occurs: which faults it needs, at which call sites they do harm, and
// how rare it is. An [Inquiry] is given the means to run worlds.
//
// # Twins
//
// A report compares a failing world with its twin, which is the most similar world that passes. A
// [TwinSearch] finds it in at most four more runs, and the failure file keeps it.
//
// # Chains
//
// The twin lacks the last fault, which may be a harmless one. So in a [Chain] of several, each earlier fault
// gets a twin too.
package cause
