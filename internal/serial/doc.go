// Package serial uses a program as its own specification. Whatever faults and interleavings its
// requests meet, its data has to end up as it does when they arrive one at a time, without faults.
//
// The package runs no world itself. It is given a function that runs a [Script], which is some requests
// in a serial order, and returns what that has left as a [Reference].
//
//   - study.go runs each request alone, twice. That shows what may vary between runs, how long the
//     work takes, and which data the request touches.
//   - scenarios.go makes scenarios of one or two requests from that.
//   - judge.go compares what a scenario has left with each serial order that its responses allow
//     (orders.go). If none agrees, it repeats the references with other seeds, times and paces.
//   - classify.go names the kind of a difference, and finding.go puts it into words.
//
// References are run only when a verdict needs them, and are then kept. A verdict uses just those
// that it asks for, so it does not depend on which worlds have run before.
//
// Sieve and Acto test the controllers of Kubernetes in a similar way.
package serial
