// Package variables tests that each process of a node has package-level variables of its own.
package variables

import (
	"sync/atomic"
	"syscall"
	"time"
)

// Pause stands for a setting that tests change, Limit for one that the program changes as well, and
// Starts for a state that the program keeps.
var (
	Pause  = time.Minute
	Limit  = 10
	Starts int
	begun  = time.Now()
)

// Start counts.
func Start() int {
	Starts++
	return Starts
}

// Raise changes the limit.
func Raise() { Limit++ }

// Begun returns when the package was initialized.
func Begun() time.Time { return begun }

var load atomic.Int64

func init() { measure() }

// measure stands for a library that measures, again and again, how busy the machine is, as
// nats-server does. What it does next differs each time where it runs on the real machine, which is
// so in the test's own function.
func measure() {
	var now syscall.Timeval
	if err := syscall.Gettimeofday(&now); err != nil {
		panic(err)
	}
	for range now.Usec % 50 {
		load.Add(1)
	}
	time.AfterFunc(time.Millisecond, measure)
}
