package engine

import (
	"cmp"
	"runtime"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// T implements [api.World].
func (w *World) T() *testing.T {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.t == nil {
		// Who is first to ask must not show in the schedule.
		kernel.Unmarked(0, func() {
			hooks := w.testHooks()
			if w.config.suite != nil {
				w.suite.adaptToSuite(hooks)
			}
			w.t = newT(w.outer, hooks)
		})
	}
	return w.t
}

// testHooks is what the T of a world reports to. It is declared again in package testing; see
// internal/build/toolchain/inserts/testing.
type testHooks struct {
	world    any
	write    func(text []byte)
	failed   func() bool
	fail     func(message string, at runtime.Frame)
	panicked func(v any)
	end      func()
	skip     func(output string)
	onNode   func(f func()) func()
	choose   func() string
	//lint:ignore U1000 Only package testing uses it.
	folders []string
	//lint:ignore U1000 Only package testing uses it.
	reported bool
	//lint:ignore U1000 Only package testing uses it.
	own bool
}

var (
	newT    = patched.Func("testing.simNew", func(outer *testing.T, h *testHooks) *testing.T { return outer })
	finishT = patched.Func("testing.simFinish", func(*testing.T) {})
	endedT  = patched.Func("testing.simEnded", func(*testing.T) {})
)

func (w *World) testHooks() *testHooks {
	return &testHooks{
		world: w,
		write: func(text []byte) {
			for line := range strings.Lines(string(text)) {
				w.logAsTest(strings.TrimSuffix(strings.TrimPrefix(line, "    "), "\n"))
			}
		},
		failed: w.failsTest,
		fail: func(message string, at runtime.Frame) {
			// package testing calls Fail after each message, also an accepted one
			if message == "" && w.accepted.repeatsFailure() {
				return
			}
			w.failCheck(cmp.Or(strings.TrimSuffix(message, "\n"), markedAsFailed), &at)
		},
		panicked: func(v any) { w.panicIn("a subtest", v) },
		end:      w.endAtFailure,
		onNode:   w.cleanupOnNode,
		skip: func(output string) {
			for line := range strings.Lines(output) {
				w.keepLine(strings.TrimSpace(line))
			}
			w.mu.Lock()
			w.skipped = true
			w.mu.Unlock()
			kernel.Stop()
		},
	}
}

// skipReason returns what was last logged in a world that was skipped, and "" if it was not.
func (o *outcome) skipReason() string {
	w := o.world
	if !w.skipped || w.failure != nil {
		return ""
	}
	if n := len(w.lines); n > 0 {
		return o.secrets.Mask(strings.TrimSpace(w.lines[n-1]))
	}
	return "no reason was given"
}

// finishTest runs what the test's function has left to the end of the test.
func (w *World) finishTest() {
	w.mu.Lock()
	t := w.t
	w.mu.Unlock()
	if t != nil {
		finishT(t)
	}
}

// cleanupOnNode returns a function that runs f as a goroutine of the process that the current goroutine
// belongs to. If that process has been killed, there is nothing left to clean up.
func (w *World) cleanupOnNode(f func()) func() {
	m, _ := kernel.Now()
	n := w.nodes.At(m.Group)
	if n == nil {
		return f
	}
	p := n.Process()
	return func() { n.Do(p, "cleanup", f) }
}
