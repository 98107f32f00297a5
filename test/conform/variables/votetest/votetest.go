// Package votetest is a helper, although its name could be that of a program, as contest is.
package votetest

import "sync"

var (
	votes  sync.Map
	faulty bool
)

// Vote records the vote of a node.
func Vote(node string) { votes.Store(node, true) }

// Voted reports whether a node has voted.
func Voted(node string) bool {
	_, ok := votes.Load(node)
	return ok
}

// Clear forgets all votes.
func Clear() { votes.Clear() }

// SetFaulty tells nodes whether to misbehave.
func SetFaulty(to bool) { faulty = to }

// Faulty returns what SetFaulty was given.
func Faulty() bool { return faulty }
