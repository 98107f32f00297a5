package record

// This file notes the calls on sockets and files that fail, and finds the statements that drop errors.

import (
	"io"
	"net"
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A failedCall has the stack on which it was made.
type failedCall struct {
	trace.FailedCall
	stack       []kernel.NotedFrame
	notesBefore uint64 // in the journal
	// eof says that a read has found the end of its connection. That is usually no trouble.
	eof bool
}

// maxErrors is how many failed calls a world notes. The ends of connections may take up half of that room.
const maxErrors = 20_000

// FailedCalls returns the function by which a machine reports them, or nil.
func (r *Recorder) FailedCalls() func(call, file string, err error) {
	if r == nil {
		return nil
	}
	return func(call, file string, err error) { kernel.Aside(func() { r.noteFailedCall(call, file, err) }) }
}

func (r *Recorder) noteFailedCall(call, file string, err error) {
	m, _ := kernel.Now()
	caller := place.Responsible()
	if caller == nil || r.nodes.Supplies(m.Group) {
		return
	}
	c := failedCall{eof: err == io.EOF || err == net.ErrClosed, FailedCall: trace.FailedCall{
		Call: call, File: file, Error: err.Error(), Place: place.Name(caller),
		Goroutine: m.Goroutine, At: r.now(), Next: r.log.Len(),
	}}
	c.Node, _ = r.nodes.Owner(m.Group)
	c.stack, c.notesBefore = kernel.CurrentFrames(), r.code.journal.Len()
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.code.errors); n < maxErrors/2 || n < maxErrors && !c.eof {
		r.code.errors = append(r.code.errors, c)
	}
}

// addFailedCalls adds those that were noted. The end of a connection counts as an error only if the program drops it,
// because it then can't be told from the end of the data.
func (r *Recorder) addFailedCalls(code *trace.Code, u *unwinder) {
	for _, c := range r.code.errors {
		var stack []kernel.Frame
		for _, f := range c.stack {
			stack = append(stack, f.Frame)
		}
		c.Ignored, c.Stop = r.dropOf(stack, u.mask), u.afterCall(&c)
		if c.eof && c.Ignored == nil {
			code.EOFs = append(code.EOFs, c.FailedCall)
		} else {
			code.Errors = append(code.Errors, c.FailedCall)
		}
	}
}

// dropOf returns the statement on a stack that drops the error which its innermost function returns, or nil.
//
// A caller that examines the error may have stored it, so a call further up may well discard its result. But a
// statement that needs the other results, or loops over rows, can't do without the error whatever happens below it.
func (r *Recorder) dropOf(stack []kernel.Frame, mask func(string) string) *trace.Statement {
	position := func(f kernel.Frame) quote.Position { return quote.Position{Path: f.File, Line: f.Line} }
	unseen := true
	for i := 1; i < len(stack); i++ {
		if !ofProgram(stack[i]) {
			continue
		}
		call := r.files.Call(position(stack[i]), position(stack[i-1]))
		asks := func(f kernel.Frame) bool { return r.files.HasLater(position(f), call.Check) }
		neverAsked := call.Treatment == quote.Unasked && !slices.ContainsFunc(stack[i:], asks)
		if neverAsked || call.Treatment == quote.Bypassed || call.Treatment == quote.Discarded && unseen {
			return &trace.Statement{Place: place.Frame(stack[i]).Place, Text: mask(call.Text), Check: mask(call.Check)}
		}
		unseen = unseen && call.Treatment == quote.Returned
	}
	return nil
}
