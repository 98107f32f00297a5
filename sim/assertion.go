package sim

import (
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/kernel/turn"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/trace"
)

// The messages of failures that were reported without one.
const (
	failNowCalled  = "FailNow was called"
	markedAsFailed = "the test was marked as failed"
)

// Helper marks the calling function as a test helper, as the method of testing.T does. A failure that
// it reports is placed at the line that called it.
func (w *World) Helper() {
	var pc [1]uintptr
	runtime.Callers(2, pc[:])
	kernel.Unmarked(0, func() {
		w.helpers.mu.Lock()
		defer w.helpers.mu.Unlock()
		if !slices.Contains(w.helpers.calls, pc[0]) {
			w.helpers.calls = append(w.helpers.calls, pc[0])
		}
	})
}

// helpers holds the places from which [World.Helper] was called.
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

// An assertion is the call of a helper or a library that has reported a failure.
type assertion struct {
	called string // the function; "" if the test reported the failure itself
	file   string // the whole name of the caller's file
	logged string // just before a failure that has no message
}

// failCheck records a failure that a test reports by Error or the like. If it did so on a T, unmarked is
// the first caller that package testing does not know as a helper. The message was made of the arguments.
func (w *World) failCheck(message string, unmarked *runtime.Frame, args ...any) {
	f := &failure{message: unlabelled(message), problem: problemIn(args...), misuse: isMisuse(args)}
	kernel.Unmarked(0, func() {
		f.site, f.asserted = placeCheck(blamedCallers(), unmarked, w.helperNames())
		if f.asserted.called != "" && (message == failNowCalled || message == markedAsFailed) {
			f.asserted.logged = w.justLogged()
		}
	})
	w.failWith(f)
}

// blamedCallers returns the calls on the stack that a failure can be placed at, the innermost first.
func blamedCallers() (stack []runtime.Frame) {
	var pcs [deepest]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function != "" && source.Blamed(f.Function) {
			stack = append(stack, f)
		}
	}
	return stack
}

// ownCode knows which functions belong to the module of the tests.
var ownCode = newPlaces()

// responsible returns the index of the call that a failure is placed at. It is the innermost one of the
// test's own module that is in no helper, so libraries that don't call Helper are passed over too. Failing
// that, it is the outermost helper of that module, or else the first caller that is no helper.
func responsible(stack []runtime.Frame, helpers []string) int {
	ownHelper, other := -1, -1
	for i, f := range stack {
		own := ownCode.owns(f.Function) || strings.HasSuffix(f.File, "_test.go")
		switch helper := slices.Contains(helpers, f.Function); {
		case own && !helper:
			return i
		case own:
			ownHelper = i
		case !helper && other < 0:
			other = i
		}
	}
	if ownHelper >= 0 {
		return ownHelper
	}
	return max(other, 0)
}

// placeCheck returns where a failure with such a stack was found, and by which assertion.
func placeCheck(stack []runtime.Frame, unmarked *runtime.Frame, helpers []string) (plan.Site, assertion) {
	first := 0
	if unmarked != nil && source.Blamed(unmarked.Function) {
		first = slices.IndexFunc(stack, func(f runtime.Frame) bool {
			return f.Function == unmarked.Function && f.Line == unmarked.Line
		})
		if first < 0 { // the line has registered a cleanup, or started a subtest
			return siteOf(*unmarked), assertion{}
		}
	}
	if len(stack) == 0 {
		return plan.Site{}, assertion{}
	}
	at := first + responsible(stack[first:], helpers)
	if at == 0 {
		return siteOf(stack[0]), assertion{}
	}
	site := siteOf(stack[at])
	if at > first {
		site.Inside = stack[first].Function
	}
	return site, assertion{called: stack[at-1].Function, file: stack[at].File}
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
	a := f.asserted
	if a.called == "" {
		return
	}
	if a.logged != "" {
		f.message += "\n" + a.logged
	}
	called := plan.Site{Func: a.called}.Declared()
	f.site.Assertion = path.Base(called)
	name := called[strings.LastIndexByte(called, '.')+1:]
	literal := called != strings.ReplaceAll(a.called, "[...]", "") // its variable may have any name
	// A line without the name is of a file that was edited after the build.
	if code := sourceLine(a.file, f.site.Line); code != "" && (literal || strings.Contains(code, name)) {
		f.site.Assertion = code
	}
}

// sourceLine returns a line of a Go file without its indentation, or "" if that can't be read.
func sourceLine(file string, line int) string {
	const mostBytes, mostRunes = 16 << 20, 200
	if !filepath.IsAbs(file) { // with -trimpath it begins with the import path
		rel, err := filepath.Rel(ownCode.tests, file)
		if err != nil {
			return ""
		}
		file = filepath.Join(options.Home, rel)
	}
	data, _ := outside.ReadFile(file, mostBytes)
	for text := range strings.Lines(string(data)) {
		if line--; line == 0 {
			code := []rune(strings.Join(strings.Fields(text), " "))
			return outside.Line(string(code[:min(len(code), mostRunes)]))
		}
	}
	return ""
}
