package engine

import (
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The messages of failures that were reported without one.
const (
	failNowCalled  = "FailNow was called"
	markedAsFailed = "the test was marked as failed"
)

// MarkHelper implements [api.World].
func (w *World) MarkHelper(caller uintptr) {
	kernel.Unmarked(0, func() {
		w.helpers.mu.Lock()
		defer w.helpers.mu.Unlock()
		if !slices.Contains(w.helpers.calls, caller) {
			w.helpers.calls = append(w.helpers.calls, caller)
		}
	})
}

// helpers holds the places from which sim.World.Helper was called.
type helpers struct {
	mu    turn.Lock
	calls []uintptr
}

// helperNames returns the functions that are marked as helpers, on the world or on its T.
func (w *World) helperNames() (names []string) {
	w.mu.Lock()
	t := w.t
	w.mu.Unlock()
	w.helpers.mu.Lock()
	calls := slices.Clone(w.helpers.calls)
	w.helpers.mu.Unlock()
	for _, pc := range append(calls, helperCalls(t)...) {
		f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		names = append(names, f.Function)
	}
	return names
}

// helperCalls returns the places from which the Helper of a T was called. Package testing only tells the
// first caller that is no helper. That is not enough if a helper calls a library that does not mark itself.
func helperCalls(t *testing.T) (calls []uintptr) {
	if t == nil {
		return nil
	}
	fields := reflect.ValueOf(t).Elem()
	mu, marked := fields.FieldByName("mu"), fields.FieldByName("helperPCs")
	if !mu.IsValid() || mu.Type() != reflect.TypeFor[sync.RWMutex]() || marked.Kind() != reflect.Map {
		return nil
	}
	if lock := (*sync.RWMutex)(mu.Addr().UnsafePointer()); lock.TryRLock() {
		defer lock.RUnlock()
		for _, pc := range marked.MapKeys() {
			calls = append(calls, uintptr(pc.Uint()))
		}
	}
	return calls
}

// failCheck records a failure that a test reports by Error or the like. If it did so on a T, unmarked is
// the first caller that package testing does not know as a helper. The message was made of the arguments.
func (w *World) failCheck(message string, unmarked *runtime.Frame, args ...any) {
	w.masking.notePrinted(args...)
	f := &failure{Failure: results.Failure{Message: unlabelled(message), Misuse: isMisuse(args)}, args: args}
	kernel.Unmarked(0, func() {
		f.Site, f.asserted = place.OfCheck(unmarked, w.helperNames())
		if f.asserted != (place.Assertion{}) && (message == failNowCalled || message == markedAsFailed) {
			f.logged = w.justLogged()
		}
	})
	w.failWith(f)
}

// logPlace matches what package testing puts before a logged text.
var logPlace = regexp.MustCompile(`^\S+\.go:\d+: `)

// justLogged returns what the current goroutine has logged in this step, if nothing has happened since. Some
// libraries report a failure by Log and FailNow.
func (w *World) justLogged() string {
	now, _ := kernel.Now()
	var lines []string
	w.log.Since(w.log.Len()-min(w.log.Len(), maxLastEvents), func(e *trace.Event) {
		if e.Kind != trace.LogLine || e.Step != now.Step {
			lines = nil
		} else {
			lines = append(lines, e.Subject)
		}
	})
	return logPlace.ReplaceAllString(strings.Join(lines, "\n"), "")
}

// describeAssertion completes the failure of an assertion. It reads the source, so the world must have ended.
func (f *failure) describeAssertion() {
	if f.asserted == (place.Assertion{}) {
		return
	}
	if f.logged != "" {
		f.Message += "\n" + f.logged
	}
	f.Site.Assertion = f.asserted.Text(f.Site.Line)
}
