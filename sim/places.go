package sim

import (
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// deepest is how many calls above an event are looked at.
const deepest = 64

// places finds the line of the program that an event comes from. It takes no lock of package sync
// and draws no random number inside the world, so a run that is recorded goes the same way as one
// that is not.
type places struct {
	known  map[[deepest]uintptr]place
	module string // of the tests, with a slash
	tests  string // their package

	samples []sample
}

// A place is a file and a line. Own says that they are in the module of the tests.
type place struct {
	name string
	own  bool
}

func newPlaces() *places {
	p := &places{known: make(map[[deepest]uintptr]place), tests: source.TestPackage()}
	if info, ok := debug.ReadBuildInfo(); ok {
		p.module = info.Main.Path
	}
	return p
}

// find returns the innermost line on the stack that belongs to the module of the tests. If there is none, it
// returns the innermost of the package that runs the goroutine: of a subscriber, say, and not of the client below it.
// Events of the simulator's own goroutines have no place.
func (p *places) find() place {
	var pcs [deepest]uintptr
	n := runtime.Callers(3, pcs[:])
	found, ok := p.known[pcs]
	if ok {
		return found
	}
	if f := p.look(pcs[:n]); f != nil {
		found = place{p.name(f), p.owns(f.Function)}
	}
	p.known[pcs] = found
	return found
}

// ofCaller is find without its cache, which only the lock of the log protects.
func (p *places) ofCaller() string {
	var pcs [deepest]uintptr
	if f := p.look(pcs[:runtime.Callers(2, pcs[:])]); f != nil {
		return p.name(f)
	}
	return ""
}

// look returns the call that find is about, or nil.
func (p *places) look(pcs []uintptr) (call *runtime.Frame) {
	frames := runtime.CallersFrames(pcs)
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if p.owns(f.Function) {
			return &f
		}
		if p.inProgram(f.Function) && (call == nil || source.PackageOf(f.Function) != source.PackageOf(call.Function)) {
			call = &f
		}
	}
	return call
}

// owns reports whether a function belongs to the module of the tests.
func (p *places) owns(fn string) bool {
	pkg := source.PackageOf(fn)
	return pkg != "" && strings.TrimSuffix(pkg, "_test") == p.tests && !source.Machinery(fn) ||
		p.inProgram(fn) && p.module != "" && strings.HasPrefix(pkg+"/", p.module+"/")
}

// inProgram reports whether a function is neither the standard library's nor the simulator's.
func (p *places) inProgram(fn string) bool {
	return source.Blamed(fn) && !source.Standard(fn, p.tests) && !source.Simulator(source.PackageOf(fn))
}

// name returns file and line, with the directory unless it is that of the tests.
func (p *places) name(f *runtime.Frame) string {
	file := source.PackageFile(f.File)
	if strings.TrimSuffix(source.PackageOf(f.Function), "_test") == p.tests {
		file = file[strings.LastIndexByte(file, '/')+1:]
	}
	return file + ":" + strconv.Itoa(f.Line)
}
