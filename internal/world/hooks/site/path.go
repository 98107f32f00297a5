package site

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Path is all of the user's code that has led to a call. It may be on another goroutine than the
// call: net/http, for example, writes a request while its caller waits. Equal paths are one pointer.
type Path struct {
	// Key has each function, and the line of its call as counted from its beginning. So it survives
	// edits of other functions. It is empty if no code of the user is known to have led to the call.
	Key string
	// Text, File and Line name the innermost calls, as those of a [Stack] do.
	Text, File string
	Line       int
	// Callers are the files and lines that Text leaves out, from the inside outwards.
	Callers []string
	// Task is the outermost function of the user on the goroutine.
	Task string
	// Func is the innermost function of the user, as a sentence names it.
	Func string
	// Functions has the name of the file and the first line of each function, as in "orders.go:31".
	Functions []string
}

// unknown is the path of a call that a library makes by itself.
var unknown = new(Path)

// An ownCall is a frame of the user's code.
type ownCall struct {
	function string
	offset   int
	place    string
	begins   string // see Path.Functions
}

func init() { kernel.SetOwnCode(source.OwnPrefixes()) }

// resolve returns a stack that the runtime has noted. The lock of stacks is held, as in all
// functions of this file.
func resolve(id kernel.StackID) *resolved {
	if stacks.byID[id] == nil {
		stacks.byID[id] = read(id.Callers(), isStandard)
	}
	return stacks.byID[id]
}

// pathOf returns the path of a call that the current goroutine makes with this stack.
func (r *resolved) pathOf(kind string) *Path {
	switch {
	case r.own != nil:
		return r.path(kernel.StartedAt())
	case r.libraries == nil: // a real program
	case kind == Receive:
		kernel.ForgetOrigin()
	case kind == Request, kind == Send:
		return r.pathOfCaller()
	}
	return unknown
}

// pathOfCaller returns the path of the call for which a goroutine of a library sends.
func (r *resolved) pathOfCaller() *Path {
	if o := kernel.WorksFor(); o.Call != 0 {
		return resolve(o.Call).path(o.Start)
	}
	// A caller that finds the writer awake only adds to its queue, which hands nothing over.
	for _, o := range kernel.RecentCalls() {
		if caller := resolve(o.Call); caller.isInLibraryOf(r) {
			return caller.path(o.Start)
		}
	}
	return unknown
}

// isInLibraryOf reports whether the user's code has called a package that the writer's stack has
// too, or a package above it.
func (r *resolved) isInLibraryOf(writer *resolved) bool {
	for _, called := range r.libraries {
		for _, pkg := range writer.libraries {
			if strings.HasPrefix(pkg+"/", called+"/") {
				return true
			}
		}
	}
	return false
}

// path returns the path of this stack, on a goroutine that was started at another one.
func (r *resolved) path(start kernel.StackID) *Path {
	if r.own == nil {
		return unknown
	}
	if p := r.paths[start]; p != nil {
		return p
	}
	calls := r.own
	if start != 0 && resolve(start).startsOnPurpose(r) {
		calls = slices.Concat(calls, resolve(start).own)
	}
	p := &Path{Text: r.Text, File: r.File, Line: r.Line, Task: r.own[len(r.own)-1].function}
	p.Func = source.FuncName(r.own[0].function)
	for i, c := range calls {
		if slices.Contains(calls[:i], c) { // a recursion is one path at any depth
			continue
		}
		p.Key += fmt.Sprintf("%s+%d ", c.function, c.offset)
		p.Functions = append(p.Functions, c.begins)
		if i >= min(len(r.own), 2) {
			p.Callers = append(p.Callers, c.place)
		}
	}
	id := p.Key + p.Text
	if stacks.paths[id] == nil {
		stacks.paths[id] = p
	}
	r.paths[start] = stacks.paths[id]
	return r.paths[start]
}

// startsOnPurpose reports whether the user's code on this stack has started a goroutine in order
// to run another stack: by its own go statement, or by giving a library one of its function
// literals. A pool or a server starts its goroutines for whatever work may come.
func (r *resolved) startsOnPurpose(started *resolved) bool {
	if r.own == nil {
		return false
	}
	outermost := started.own[len(started.own)-1].function
	return r.libraries == nil || strings.HasPrefix(outermost, r.own[0].function+".")
}
