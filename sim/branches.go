package sim

import (
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
)

// addBranches adds the branches that a recorded world has taken, with their lines of the source.
func (o *outcome) addBranches(c *trace.Code, mask func(string) string) {
	w, taken := o.world, &o.world.code.branches
	for f, n := range taken.Counts() {
		c.Times[ownCode.frame(f).Place] += n
	}
	files, told, fakes := make(sources), make(map[string]bool), make(map[kernel.Group]bool)
	for t := range taken.First() {
		b := trace.Branch{Frame: ownCode.frame(t.Branch), Goroutine: t.Goroutine, At: w.since(t.At), Next: t.Events}
		if f := o.failure; f != nil && f.stack != nil && b.At == f.at && t.Panics() {
			break // all else is the cleanup after the panic that has failed the world
		}
		if c.Times[b.Place] > kernel.Rare && told[b.Place] || !b.Own && !ownCode.inProgram(t.Branch.Func) {
			continue
		}
		told[b.Place] = true
		frames := t.Frames()
		fakes[t.Group] = fakes[t.Group] || slices.ContainsFunc(frames, fake)
		if fakes[t.Group] || inStandardLibrary(t.Branch) {
			continue
		}
		if i := slices.IndexFunc(frames, ownCode.written); i >= 0 && !b.Own {
			b.Caller = ownCode.frame(frames[i]).Place
		}
		for _, f := range frames {
			b.Calls = append(b.Calls, shortFunc(f.Func))
		}
		lead, text := files.quote(t.Branch)
		if i := files.ignoring(lead, text, frames); i > 0 {
			line := mask(strings.TrimSpace(files.line(frames[i])))
			b.Ignored = &trace.Statement{Place: ownCode.frame(frames[i]).Place, Text: line, Depth: i}
		}
		b.Node, _ = w.dir.owner(t.Group)
		b.Lead, b.Text = mask(lead), mask(text)
		c.Branches = append(c.Branches, b)
	}
}

// fake reports whether a call belongs to one of Terrella's own servers.
func fake(f kernel.Frame) bool { return strings.Contains(f.Func, "/sim/services/servers/") }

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

// sources has the lines of the source files that were read.
type sources map[string][]string

// line returns that of a frame, or "" without its file.
func (s sources) line(f kernel.Frame) string {
	lines, ok := s[f.File]
	if !ok {
		lines = outside.SourceLines(f.File)
		s[f.File] = lines
	}
	if f.Line < 1 || f.Line > len(lines) {
		return ""
	}
	return lines[f.Line-1]
}

// runsNothing matches a line that may stand between the head of a block and its first statement.
var runsNothing = regexp.MustCompile(`^(?:$|//|const |type |var [^=(]*$)`)

// quote returns the line of a frame, and the line above it that opens its block. Both are empty without the file.
func (s sources) quote(f kernel.Frame) (lead, text string) {
	line := s.line(f)
	if line == "" {
		return "", ""
	}
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, "\t ")) }
	for _, above := range slices.Backward(s[f.File][:f.Line-1]) {
		if t := strings.TrimSpace(above); !runsNothing.MatchString(t) {
			if indent(above) < indent(line) && strings.ContainsAny(t, "{:") {
				lead = t
			}
			break
		}
	}
	return lead, strings.TrimSpace(line)
}

var (
	findsError   = regexp.MustCompile(`[eE]rr\w*\s*!=\s*nil`)
	givesError   = regexp.MustCompile(`^return\b.*(?:\b[eE]rr\w*|Errorf\(.*)$`)
	blankResults = regexp.MustCompile(`^\s*(?:_, )*_ = [\w.]+\(`)
	blankError   = regexp.MustCompile(`^\s*(?:[\w.]+, )+_ :?= [\w.]+\(`)
	bareCall     = regexp.MustCompile(`^\s*[\w.]+\([^{]*\)\s*(?://.*)?$`)
)

// ignoring returns the index of the call that throws away the error with which a branch deals, or 0. That call assigns
// its last result to _, or it takes no result and has called the branch directly. Libraries often keep an error in
// another result, so theirs have to throw away all. That Close fails too is no news.
func (s sources) ignoring(lead, text string, frames []kernel.Frame) int {
	for i := 1; i < len(frames) && findsError.MatchString(lead); i++ {
		f := frames[i]
		if inStandardLibrary(f) || !ownCode.written(f) && !ownCode.inProgram(f.Func) {
			continue
		}
		line := s.line(f)
		blank := blankResults.MatchString(line) && !s.returnsArgument(f) || blankError.MatchString(line) && ownCode.written(f)
		if blank || i == 1 && givesError.MatchString(text) && bareCall.MatchString(line) {
			if strings.Contains(strings.ToLower(line), "close(") {
				break
			}
			return i
		}
	}
	return 0
}

// returnsArgument reports whether the line after a call returns one of its arguments, which then carries the error.
func (s sources) returnsArgument(f kernel.Frame) bool {
	call := s.line(f)
	f.Line++
	name, ok := strings.CutPrefix(strings.TrimSpace(s.line(f)), "return ")
	return ok && (strings.Contains(call, name+")") || strings.Contains(call, name+","))
}
