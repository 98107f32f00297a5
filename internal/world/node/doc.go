// Package node runs the machines of a world. A [Node] has a network interface, a disk and a clock, and runs one process
// after the other. It knows what crashes, pauses and other faults do to them, and which ends of a process fail the world.
// A [Cluster] has all nodes of a world, and knows which goroutines are whose. Nodes that share a disk are containers on
// one machine, so their processes end one by one, but their power fails together. Each sees that disk through a
// view, and their processes have one table of locks, mapped files and watches (shared.go).
//
// The package sees its world through the interface [World]. What a node runs is a [Launch]. A node of a deployment also
// has a [Supervisor], which package container implements.
//
// The order of the calls in this package is part of each world's hashes. After a change, go run -C test ./exact -known
// says whether they have stayed the same.
package node
