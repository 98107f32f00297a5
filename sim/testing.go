package sim

import (
	"runtime"
	"testing"
)

// T returns the test as this world sees it: a testing.T for helpers and assertion libraries. Its
// context, cleanups, subtests and temporary folders end with the world, and its failures are the
// world's. The T of the test outside does the same when a goroutine of the world uses it.
func (w *World) T() *testing.T { return w.engine.T() }

// Name returns the name of the test.
func (w *World) Name() string { return w.engine.Name() }

// Helper marks the calling function as a test helper, as the method of testing.T does. A failure that
// it reports is placed at the line that called it.
func (w *World) Helper() {
	var caller [1]uintptr
	runtime.Callers(2, caller[:])
	w.engine.MarkHelper(caller[0])
}

// Log records a line, which is printed if the world fails.
func (w *World) Log(args ...any) { w.engine.Log(args...) }

// Logf is Log with a format.
func (w *World) Logf(format string, args ...any) { w.engine.Logf(format, args...) }

// Failed reports whether the world has failed, also by a failure that it accepts.
func (w *World) Failed() bool { return w.engine.Failed() }

// Error records that the world has failed, and goes on.
func (w *World) Error(args ...any) { w.engine.Error(args...) }

// Errorf is Error with a format.
func (w *World) Errorf(format string, args ...any) { w.engine.Errorf(format, args...) }

// Fatal is Error and FailNow.
func (w *World) Fatal(args ...any) { w.engine.Fatal(args...) }

// Fatalf is Fatal with a format.
func (w *World) Fatalf(format string, args ...any) { w.engine.Fatalf(format, args...) }

// FailNow ends the world as failed. No goroutine of the world runs again, deferred functions
// included.
func (w *World) FailNow() { w.engine.FailNow() }
