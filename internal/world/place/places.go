// Package place finds the line of the user's program that is responsible for something, such as an event, a panic or a
// failed assertion. It tells the user's own code from libraries, and both from the simulator.
//
// Nothing here takes a lock of package sync or draws a random number, so a world that asks goes the same way as one
// that does not.
package place

import (
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// deepest is how many calls above an event are looked at.
const deepest = 64

// tests is the package of the tests, and module the path of their module, or "" if that is not known.
var tests, module = source.TestPackage(), source.TestModule()

// A Line is a file and a line in it. Own says that they are in the module of the tests.
type Line struct {
	Name string
	Own  bool
	// Path has all lines of the user on the stack, as [Path] returns them.
	Path string
}

// A Cache has the lines of the stacks that it has seen, by their hashes. Its user has to guard it.
type Cache map[uint64]Line

// Find returns the line of [Responsible], or the zero Line.
func (c Cache) Find() Line {
	hash := kernel.StackHash() // runtime.Callers costs more than the write that asks
	found, ok := c[hash]
	if ok && hash != 0 {
		return found
	}
	var pcs [deepest]uintptr
	n := runtime.Callers(3, pcs[:])
	if f := look(pcs[:n]); f != nil {
		found = Line{Name(f), source.Own(f.Function), Path(pcs[:n])}
	}
	c[hash] = found
	return found
}

// Path returns the user's lines among some return addresses, the innermost first, each on a line of its own.
func Path(pcs []uintptr) string {
	var lines []string
	frames := runtime.CallersFrames(pcs)
	for more := len(pcs) > 0; more; {
		var f runtime.Frame
		if f, more = frames.Next(); source.Own(f.Function) {
			lines = append(lines, Name(&f))
		}
	}
	return strings.Join(lines, "\n")
}

// Responsible returns the innermost call on the stack that belongs to the module of the tests. If there is none, it
// returns the innermost of the package that runs the goroutine: of a subscriber, say, and not of the client below it.
// It returns nil on the simulator's own goroutines.
func Responsible() *runtime.Frame {
	var pcs [deepest]uintptr
	return look(pcs[:runtime.Callers(2, pcs[:])])
}

func look(pcs []uintptr) (call *runtime.Frame) {
	frames := runtime.CallersFrames(pcs)
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if source.Own(f.Function) {
			return &f
		}
		if source.InLibrary(f.Function) && (call == nil || source.PackageOf(f.Function) != source.PackageOf(call.Function)) {
			call = &f
		}
	}
	return call
}

// InProgram reports whether a function is the user's, or that of a dependency.
func InProgram(fn string) bool { return source.Own(fn) || source.InLibrary(fn) }

// Written reports whether the user has written a call: it is in the module of the tests, or in another one that is
// neither downloaded nor vendored.
func Written(f kernel.Frame) bool {
	return source.Own(f.Func) || source.InLibrary(f.Func) && !strings.Contains(f.File, "@v") && !strings.Contains(f.File, "/vendor/")
}

// RunsOwnCode reports whether a goroutine with these calls may have one of the test's module.
func RunsOwnCode(frames ...kernel.Frame) bool {
	return module == "" || len(frames) == 0 || slices.ContainsFunc(frames, func(f kernel.Frame) bool {
		path := strings.TrimSuffix(source.PackageOf(f.Func), "_test")
		return !source.Machinery(f.Func) && (strings.HasPrefix(path+"/", module+"/") || path == "main")
	})
}

// IsOwn reports whether a frame runs code of the test's module. A library's closure that is inlined bears the
// name of its caller, so the file counts too: those of other modules have a version in their paths.
func IsOwn(f kernel.Frame) bool { return RunsOwnCode(f) && !strings.Contains(f.File, "@v") }

// OfSimulator reports whether a goroutine is the simulator's own, with no call of the program in it.
func OfSimulator(s kernel.Stack) bool {
	return len(s.Frames) > 0 && !slices.ContainsFunc(s.Frames, func(f kernel.Frame) bool { return !source.Machinery(f.Func) })
}

// Name returns file and line, with the directory unless it is that of the tests.
func Name(f *runtime.Frame) string {
	file := source.PackageFile(f.File)
	if strings.TrimSuffix(source.PackageOf(f.Function), "_test") == tests {
		file = file[strings.LastIndexByte(file, '/')+1:]
	}
	return file + ":" + strconv.Itoa(f.Line)
}

// Frame returns a call as a trace has it.
func Frame(f kernel.Frame) trace.Frame {
	name := Name(&runtime.Frame{Function: f.Func, File: f.File, Line: f.Line})
	return trace.Frame{Place: name, Func: ShortFunc(f.Func), Own: Written(f)}
}

// ShortFunc returns the name of a function with only the last part of its package's path.
func ShortFunc(name string) string {
	name = strings.ReplaceAll(name, "[...]", "")
	return name[strings.LastIndexByte(name, '/')+1:]
}
