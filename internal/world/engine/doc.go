// Package engine runs the worlds of package sim, which reaches it through package api.
//
// A [World] puts the kernel, the nodes, the faults and the event log together (world.go). A program is a test's
// function as the search sees it: it turns a case into an outcome (program.go). That may take several attempts,
// because a world can find out that it had to begin differently (attempt.go).
//
// The packages below sim reach into a world through package control (control.go).
package engine
