package record

import (
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// addBranches adds the branches that a recorded world has taken, with their lines of the source.
func (r *Recorder) addBranches(c *trace.Code, panicked time.Duration, u *unwinder) {
	files, mask, quoted := r.files, u.mask, make(map[kernel.Frame]quote.Branch)
	c.Sets = make(map[string][]trace.Assignment)
	cleanups := make(map[uint64]int) // where that of each panicking goroutine begins
	for t := range r.code.branches.All(func(g kernel.Group) bool { return !r.nodes.Supplies(g) }) {
		b := trace.Branch{Frame: place.Frame(t.Branch), Times: t.Times, Goroutine: t.Goroutine, At: r.nodes.Since(t.At), Next: t.Events}
		if b.At != panicked || !t.Panics() {
			delete(cleanups, t.Goroutine) // it has recovered
		} else if _, began := cleanups[t.Goroutine]; !began {
			cleanups[t.Goroutine] = len(c.Branches)
		}
		if !ofProgram(t.Branch) {
			continue
		}
		q, ok := quoted[t.Branch]
		if !ok {
			q = files.Branch(t.Branch.File, t.Branch.Line, t.Branch.Func)
			q.Lead, q.Text, q.Call = mask(q.Lead), mask(q.Text), mask(q.Call)
			quoted[t.Branch] = q
			if len(q.Sets) > 0 {
				c.Sets[b.Place] = assignments(t.Branch, q.Sets, mask)
			}
		}
		b.Lead, b.Text, b.Past, b.Entry, b.Fails, b.Tests = q.Lead, q.Text, q.Past, q.Entry, q.Fails, q.Tests
		b.Catches, b.Passes, b.Call = q.Catches, q.Passes, q.Call
		frames := t.Frames()
		if q.Fails {
			b.Ignored = r.dropOf(frames, mask)
		}
		if q.Fails || q.Returns {
			b.Stop = u.afterBranch(t)
		}
		frames = slices.DeleteFunc(frames, func(f kernel.Frame) bool { return !ofProgram(f) })
		if i := slices.IndexFunc(frames, place.Written); i >= 0 && !b.Own {
			b.Caller = place.Frame(frames[i]).Place
		}
		for _, f := range frames {
			b.Calls = append(b.Calls, place.ShortFunc(f.Func))
		}
		b.Node, _ = r.nodes.Owner(t.Group)
		c.Branches = append(c.Branches, b)
	}
	for _, first := range cleanups { // all else comes after the panic that has failed the world
		c.Branches = c.Branches[:min(len(c.Branches), first)]
	}
}

// assignments returns those of a branch as a trace has them.
func assignments(branch kernel.Frame, quoted []quote.Assignment, mask func(string) string) (all []trace.Assignment) {
	for _, a := range quoted {
		branch.Line = a.Line
		all = append(all, trace.Assignment{Field: a.Field, Place: place.Frame(branch).Place, Text: mask(a.Text)})
	}
	return all
}

// ofProgram reports whether a line is the user's, or that of a dependency.
func ofProgram(f kernel.Frame) bool {
	return !inStandardLibrary(f) && place.InProgram(f.Func)
}

// inStandardLibrary reports whether a line is there. Its function's name does not tell, because a closure
// takes the name of the function into which it was inlined.
func inStandardLibrary(f kernel.Frame) bool {
	return standardDir != "" && strings.HasPrefix(f.File, standardDir)
}

// standardDir is where the source of the standard library is. It is "" after a build with -trimpath.
var standardDir = func() string {
	pc := reflect.ValueOf(strings.Repeat).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return strings.TrimSuffix(file, "strings/strings.go")
}()
