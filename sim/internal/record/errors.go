package record

// This file notes the calls on sockets and files that fail, and finds the statements that drop errors.

import (
	"io"
	"slices"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/sim/internal/place"
	"github.com/terrella-go/terrella/sim/internal/quote"
)

// A failedCall has the stack on which it was made.
type failedCall struct {
	trace.FailedCall
	stack []kernel.Frame
	// eof says that a read has found the end of its connection. That is usually no trouble.
	eof bool
}

// mostErrors is how many failed calls a world notes. The ends of connections may take up half of that room.
const mostErrors = 20_000

// FailedCalls returns the function by which a machine reports them, or nil.
func (r *Recorder) FailedCalls() func(call, file string, err error) {
	if r == nil {
		return nil
	}
	return func(call, file string, err error) { kernel.Unmarked(0, func() { r.noteFailedCall(call, file, err) }) }
}

func (r *Recorder) noteFailedCall(call, file string, err error) {
	m, _ := kernel.Now()
	caller := place.Responsible()
	if caller == nil || r.nodes.Supplies(m.Group) {
		return
	}
	c := failedCall{eof: err == io.EOF, FailedCall: trace.FailedCall{
		Call: call, File: file, Error: err.Error(), Place: place.Name(caller),
		Goroutine: m.Goroutine, At: r.now(), Next: r.log.Len(),
	}}
	c.Node, _ = r.nodes.Owner(m.Group)
	for _, f := range kernel.CurrentFrames() {
		c.stack = append(c.stack, f.Frame)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.code.errors); n < mostErrors/2 || n < mostErrors && !c.eof {
		r.code.errors = append(r.code.errors, c)
	}
}

// addFailedCalls adds those that were noted. The end of a connection counts as an error only if the program drops it,
// because it then can't be told from the end of the data.
func (r *Recorder) addFailedCalls(code *trace.Code, mask func(string) string) {
	for _, c := range r.code.errors {
		c.Destination = r.destinationOf(c.stack, mask)
		if c.eof && c.Ignored == nil {
			code.EOFs = append(code.EOFs, c.FailedCall)
		} else {
			code.Errors = append(code.Errors, c.FailedCall)
		}
	}
}

// destinationOf follows the error that the innermost function of a stack returns.
//
// A caller that examines the error may have stored it, so a call further up may well discard its result. But a
// statement that needs the other results, or loops over rows, can't do without the error whatever happens below it.
func (r *Recorder) destinationOf(stack []kernel.Frame, mask func(string) string) (d trace.Destination) {
	position := func(f kernel.Frame) quote.Position { return quote.Position{Path: f.File, Line: f.Line} }
	arrives, unseen := true, true
	for i := 1; i < len(stack); i++ {
		if !ofProgram(stack[i]) {
			continue
		}
		call := r.files.Call(position(stack[i]), position(stack[i-1]))
		s := &trace.Statement{Place: place.Frame(stack[i]).Place, Text: mask(call.Text), Check: mask(call.Check)}
		asks := func(f kernel.Frame) bool { return r.files.HasLater(position(f), call.Check) }
		neverAsked := call.Treatment == quote.Unasked && !slices.ContainsFunc(stack[i:], asks)
		switch {
		case neverAsked, call.Treatment == quote.Bypassed, call.Treatment == quote.Discarded && unseen:
			return trace.Destination{Ignored: s}
		case arrives && call.Final:
			d.Reaches = s
		}
		arrives = arrives && !call.Final && (call.Treatment == quote.Returned || call.Treatment == quote.Shared)
		unseen = unseen && arrives && call.Treatment == quote.Returned
	}
	return d
}
