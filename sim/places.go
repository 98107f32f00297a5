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
	known  map[[deepest]uintptr]string
	module string // of the tests, with a slash
	tests  string // their package
}

func newPlaces() *places {
	p := &places{known: make(map[[deepest]uintptr]string), tests: source.TestPackage()}
	if info, ok := debug.ReadBuildInfo(); ok {
		p.module = info.Main.Path
	}
	return p
}

// find returns the innermost line on the stack that belongs to the module of the tests. If there is none, it
// returns the innermost of a dependency. Events of the simulator's own goroutines have no place.
func (p *places) find() string {
	var pcs [deepest]uintptr
	n := runtime.Callers(3, pcs[:])
	place, ok := p.known[pcs]
	if ok {
		return place
	}
	if f := p.look(pcs[:n]); f != nil {
		place = p.name(f)
	}
	p.known[pcs] = place
	return place
}

// look returns the call that find is about, or nil.
func (p *places) look(pcs []uintptr) (call *runtime.Frame) {
	frames := runtime.CallersFrames(pcs)
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		pkg := packageOf(f.Function)
		own := pkg != "" && strings.TrimSuffix(pkg, "_test") == p.tests && !source.Machinery(f.Function)
		if !own && (!source.Blamed(f.Function) || source.Standard(f.Function, p.tests) || source.Simulator(pkg)) {
			continue
		}
		if own || p.module != "" && strings.HasPrefix(pkg+"/", p.module+"/") {
			return &f
		}
		if call == nil {
			call = &f
		}
	}
	return call
}

// packageOf returns the import path in the name of a function.
func packageOf(fn string) string {
	last := strings.LastIndexByte(fn, '/') + 1
	if dot := strings.IndexByte(fn[last:], '.'); dot >= 0 {
		return fn[:last+dot]
	}
	return fn
}

// name returns file and line, with the folder unless it is that of the tests.
func (p *places) name(f *runtime.Frame) string {
	file := source.ShortFile(f.File)
	if strings.TrimSuffix(packageOf(f.Function), "_test") == p.tests {
		file = file[strings.LastIndexByte(file, '/')+1:]
	}
	return file + ":" + strconv.Itoa(f.Line)
}
