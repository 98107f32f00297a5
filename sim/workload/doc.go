// Package workload has ready-made clients and checks. You give two or three functions that call your
// system. A workload calls them from many clients, heals the world, reads through each server, and
// judges what it saw.
//
//	w.Inject(sim.Storm{})
//	workload.Run(w,
//		workload.System[*Client]{Servers: []string{"a", "b", "c"}, Connect: connect},
//		workload.Register[*Client]{Read: get, Write: put})
//
// [Serial] needs only requests, and finds out by itself what your data should be.
//
// The other workloads are [Requests], [Jobs], [Register], [Writes], [Queue], [Log], [Watch], [Bank], [Lock] and
// [Transactions]. An [Operator] takes part with actions of your own, and [HTTP] is a ready client. The seed decides
// the number of clients, their pace and bursts, the mix of operations, the number of keys and the size of values.
//
// # Errors
//
// An error means that the outcome is unknown: the operation may take effect at any later time, or never.
// Wrap an error in [checker.Failed] if the operation did nothing and never will.
//
// # Values
//
// Each value is written once. It is a name such as value-18, which some worlds pad with dots. Keys are
// names such as register-2. The system has to be empty at first.
//
// # Properties
//
// Each workload lists the properties of safety that it checks. A failure has the name of its property.
//
// All workloads also check liveness after healing. Reads have to succeed through each server, and each other kind of
// operation through at least one, since many systems take writes only at their leader. [Lock.Acquire] and [Watch.Put]
// have to succeed through each server, and so do all writes with [System.WritesEverywhere]. The properties are:
//
//   - "no recovery": a kind of operation still fails when [System.Recovery] is over.
//   - "never succeeded": the servers serve reads, but another kind of operation has not succeeded once in the whole
//     world.
//
// Both messages name the operation and give its most common error. An operation that has never succeeded often has
// a mistake in the test's function.
package workload
