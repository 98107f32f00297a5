package place

import (
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Caller returns the innermost call on the stack that is the program's own.
func Caller() plan.Site {
	var pcs [deepest]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for {
		f, more := frames.Next()
		if f.Function != "" && source.Blamed(f.Function) {
			return siteOf(f)
		}
		if !more {
			return plan.Site{}
		}
	}
}

func siteOf(f runtime.Frame) plan.Site {
	return plan.Site{Func: f.Function, File: source.ShortFile(f.File), Line: f.Line}
}

// OfPanic returns the program's own call that panicked, the first one if deferred calls have
// panicked after it.
func OfPanic(s kernel.Stack) plan.Site {
	f := PanicFrame(s)
	if f.Func == "" {
		return plan.Site{}
	}
	return plan.Site{Func: f.Func, File: source.ShortFile(f.File), Line: f.Line}
}

// CallerOfPanic returns the user's function that has called a library which panics, or "".
func CallerOfPanic(s kernel.Stack) string {
	i := slices.IndexFunc(s.Frames, IsOwn)
	if i < 0 || IsOwn(PanicFrame(s)) {
		return ""
	}
	return ShortFunc(plan.Site{Func: s.Frames[i].Func}.Declared())
}

// PanicFrame returns the frame of that place.
func PanicFrame(s kernel.Stack) (frame kernel.Frame) {
	found := false
	for _, f := range s.Frames {
		if f == kernel.DeferredFrame {
			found = false
		} else if !found && source.Blamed(f.Func) {
			frame, found = f, true
		}
	}
	return frame
}

// FileOf returns the whole name of the file of a site that is on the current stack, or "".
func FileOf(site plan.Site) string {
	for _, f := range blamedCallers() {
		if f.Function == site.Func && f.Line == site.Line {
			return f.File
		}
	}
	return ""
}

// Code returns a line of a source file without its comment, or "". The world must have ended.
func Code(file string, line int) string {
	code, _, _ := strings.Cut(sourceLine(file, line), " //")
	return code
}
