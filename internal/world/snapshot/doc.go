// Package snapshot copies a running world by forking its process, together with its real programs. It knows nothing
// of tests and cases, and passes requests and replies as bytes.
//
// The copies form a stack. Its base is a fork of the test's process between two worlds. For each request, the
// process on top forks a branch, and waits until that has ended. A branch replies and ends, or becomes a snapshot
// itself on its way:
//
//	the test ── base ── snapshot after the start ── snapshot before a call ── branch
//
// All copies have the same socket to the test, and only the process on top uses it. A snapshot that is too late for
// a request ends, and the request goes to the process below.
//
// Fork does not copy everything. Package stub copies the real programs, and package memfile restores the memory that
// they share. This package restores the offsets of real files, and takes no snapshot of a process that has anything
// else in common with its children (unshare_linux.go). No copy can write to what the test has open (decoy_linux.go).
//
// A branch cleans up before it replies. If any copy ends in another way, nobody knows what it has left, so the whole
// stack ends. The same happens when the test closes the socket, or dies. The base adopts all orphans, and ends last.
package snapshot

import "errors"

// A Fit says what a snapshot can do for a request.
type Fit int

const (
	// TooLate means that the world has already done something that the request's world does not.
	TooLate Fit = iota
	// Here means that a branch is to serve the request.
	Here
	// Later means that the snapshot itself is to go on, since it will be of more use at a later point.
	Later
)

// A Responder serves each [Call] that a branch makes while it works on a request.
type Responder func(data []byte) (response []byte)

// ErrEnded says that a stack has ended without a reply.
var ErrEnded = errors.New("the process of a branch has ended early")
