package place

import (
	"runtime"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Computing names what a running goroutine spends its time on, or returns "" if that is the simulator's work.
// Users can't act on the innermost function of a library, so the name is that of the function that their code
// has called, with the line of the call.
func Computing(frames []kernel.Frame) string {
	i := slices.IndexFunc(frames, Written)
	written := i >= 0
	if !written {
		i = entryOfLibrary(frames)
	}
	simulates := func(f kernel.Frame) bool { return source.Simulator(source.PackageOf(f.Func)) }
	switch {
	case i < 0 || slices.ContainsFunc(frames[:i], simulates):
		return ""
	case !written || i == 0 || source.Machinery(frames[i-1].Func):
		return ShortFunc(frames[i].Func)
	}
	return ShortFunc(frames[i-1].Func) + " (" + lineOf(frames[i]) + ")"
}

// entryOfLibrary returns the index of the call by which a goroutine has entered its innermost library, or -1.
func entryOfLibrary(frames []kernel.Frame) int {
	i := slices.IndexFunc(frames, func(f kernel.Frame) bool { return source.InLibrary(f.Func) })
	for i >= 0 && i+1 < len(frames) && source.PackageOf(frames[i+1].Func) == source.PackageOf(frames[i].Func) {
		i++
	}
	return i
}

func lineOf(f kernel.Frame) string {
	return Name(&runtime.Frame{Function: f.Func, File: f.File, Line: f.Line})
}
