package place

import (
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// An Assertion is the call of a helper or a library that has reported a failure. The zero Assertion says that the test
// has reported it itself.
type Assertion struct {
	called string // the function
	file   string // the whole name of the caller's file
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

// responsible returns the index of the call that a failure is placed at. It is the innermost one of the
// test's own module that is in no helper, so libraries that don't call Helper are passed over too. Failing
// that, it is the outermost helper of that module, or else the first caller that is no helper.
func responsible(stack []runtime.Frame, helpers []string) int {
	ownHelper, other := -1, -1
	for i, f := range stack {
		own := source.Own(f.Function) || strings.HasSuffix(f.File, "_test.go")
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

// OfCheck returns where the current goroutine has found a failure, and by which assertion. Helpers are the functions that
// are marked as such. If the failure is reported on a T, unmarked is the first caller that package testing does not know as
// a helper.
func OfCheck(unmarked *runtime.Frame, helpers []string) (plan.Site, Assertion) {
	stack, first := blamedCallers(), 0
	if unmarked != nil && source.Blamed(unmarked.Function) {
		first = slices.IndexFunc(stack, func(f runtime.Frame) bool {
			return f.Function == unmarked.Function && f.Line == unmarked.Line
		})
		if first < 0 { // the line has registered a cleanup, or started a subtest
			return siteOf(*unmarked), Assertion{}
		}
	}
	if len(stack) == 0 {
		return plan.Site{}, Assertion{}
	}
	at := first + responsible(stack[first:], helpers)
	if at == 0 {
		return siteOf(stack[0]), Assertion{}
	}
	site := siteOf(stack[at])
	if at > first {
		site.Inside = stack[first].Function
	}
	return site, Assertion{called: stack[at-1].Function, file: stack[at].File}
}

// Text returns the line of the source that has the assertion, or else the name of its function. It reads a file, so the
// world must have ended.
func (a Assertion) Text(line int) string {
	called := plan.Site{Func: a.called}.Declared()
	name := called[strings.LastIndexByte(called, '.')+1:]
	literal := called != strings.ReplaceAll(a.called, "[...]", "") // its variable may have any name
	// A line without the name is of a file that was edited after the build.
	if code := sourceLine(a.file, line); code != "" && (literal || strings.Contains(code, name)) {
		return code
	}
	return path.Base(called)
}

// sourceLine returns a line of a Go file without its indentation, or "" if that can't be read.
func sourceLine(file string, line int) string {
	const mostBytes, mostRunes = 16 << 20, 200
	if !filepath.IsAbs(file) { // with -trimpath it begins with the import path
		rel, err := filepath.Rel(tests, file)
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
