// Package firsttest has the subcommand init, which writes a first test.
//
// The test of one package is a template (init.go), and so is the test of a cluster (cluster.go, nodes.go). That of a
// stack takes several steps, which steps.go goes through:
//
//  1. Package planner works out how the stack starts (plan.go).
//  2. Worlds without faults show whether it does (start.go, attempt.go).
//  3. Package routes guesses requests (guesses.go, recordings.go), and the user adds answers (answers.go, memory.go).
//  4. A probe tries all of them (probe.go). What it finds becomes the test (code.go) and a table (table.go, show.go).
package firsttest
