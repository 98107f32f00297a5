// Package checkerclock connects package checker with the world that it is used in. The simulator
// sets its variables, so the checker does not import the simulator.
package checkerclock

import "time"

// World returns the scheduling step and the virtual time of the caller's world; ok is false outside
// of worlds. The simulator sets it in an init function and never changes it. It must not be a
// scheduling point: a call of an operation and its entry in the history are one step.
var World func() (step uint64, at time.Duration, ok bool)

// Working is called now and then by a search, which may take long. The simulator sets it in an init
// function and never changes it.
var Working func()

// Checking has the CPU of the calling goroutine count for a check, until end is called. The simulator
// replaces it in an init function. It must not be a scheduling point.
var Checking = func(check string) (end func()) { return func() {} }

// A Recorder keeps operations and verdicts with the events of a world. Its methods must not be
// scheduling points.
type Recorder interface {
	// Uses is told of a history before an operation gets its ID, and whether it has none so far.
	Uses(history any, empty bool)
	// Called is told of a call before it is made. It returns what Returned gets.
	Called(history any, id, client int, in any) uint64
	// Returned is told what became of a call.
	Returned(call uint64, id int, outcome string, out any, err string)
	// Modelled is told of a model that judges some operations. It may call answer for the model's text
	// of what an operation returned; ok is false for an operation that the model has not judged.
	Modelled(answer func(id, client int, in any) (text string, ok bool))
	// Judged is told of a verdict on a history. It may call explain, for the IDs of operations that
	// contradict each other, and of operations in an order that works.
	Judged(history any, explain func() (suspects, order []int))
	// Searched is told how many steps a verdict has taken.
	Searched(steps int64)
	// Wrote is told of a legal history. It may call count, to learn whether the history has tested any write.
	Wrote(count func() Writes)
	// Undecided is told that a history was too hard to decide for the test t, and why. It reports
	// whether t is a world, which counts such histories instead of failing.
	Undecided(t any, why string) bool
}

// Writes says what became of the operations that would change the initial state of a model.
type Writes struct {
	Succeeded bool
	// Otherwise Failed of them have had no answer, the last one because of Error.
	Failed int
	Error  string
}

// Record is the simulator's Recorder, nil without a simulator. It is set in an init function and
// never changed.
var Record Recorder

// Operations returns the operations of a history, in which the simulator looks for secrets. Package checker sets it
// in an init function.
var Operations func(history any) any

// Quoted is told the operations that an explanation is about to quote, which need not be those of a history. The
// simulator replaces it in an init function. It must not be a scheduling point.
var Quoted = func(operations any) {}

// Explained is told the text of an illegal result, the class of its anomaly and all keys that were found illegal, by
// which the simulator compares failures. The simulator replaces it in an init function. It must not be a scheduling
// point.
var Explained = func(text, class string, keys []string) {}
