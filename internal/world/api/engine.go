// Package api is the border between package sim and its engine. It imports little, so that a binary which only builds
// its test again compiles little.
//
// Package sim documents each type, field and method under the same name.
package api

import (
	"runtime"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// An Engine runs the worlds of tests.
type Engine interface {
	Test(t *testing.T, c Config, fn Func)
	Exhaustive(t *testing.T, fn Func)
	Fuzz(f *testing.F, c Config, fn Func)
	Existing(t *testing.T, c Config, test func(*testing.T))
}

// Linked is the engine of this binary, or nil if it was built without one.
var Linked Engine

// A Func is the function that a test runs in each world.
type Func struct {
	Call func(World)
	// Source is the function that the user has written, which Call calls.
	Source *runtime.Func
}

// A Config is a sim.Config.
type Config struct {
	Runs          int
	Seed          uint64
	Sweep         bool
	Strategy      kernel.Strategy
	MaxSteps      uint64
	MaxStill      uint64
	MaxTime       time.Duration
	MaxReal       time.Duration
	MaxMemory     uint64
	Watchdog      time.Duration
	Preempt       bool
	PanicIsCrash  bool
	FailOnRecover bool
	AllowLeaks    bool
	Parallel      int
	ExactTime     bool
	Start         time.Time
	Fresh         bool
	Planted       bool
	Expect        string
}

// Breakpoint is the function at which debuggers stop. They know it by its name in package sim.
var Breakpoint func(step uint64, file string, line int)
