package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
)

// Servers recover from the panics of their handlers, so that the process goes on. The bug is there all the same.

const recoveredPanic = "recovered panic"

// recoveries judges the panics from which the goroutines of a world recover.
type recoveries struct{ w *World }

// judgeRecovery is the kernel.Config.OnRecover of the world. It fails the world for a mistake of a program, such as a
// nil pointer.
func (r *recoveries) judgeRecovery(value any, resumes string, printed bool) {
	_, isText := value.(string)
	_, isFault := value.(interface{ Addr() uintptr })
	switch {
	case isFault: // the program has asked for it by debug.SetPanicOnFault
		return
	case !isText && !node.IsMistake(value):
		return
	}
	var n *node.Node
	var stack kernel.Stack
	isBug := false
	kernel.Aside(func() {
		n, stack = r.w.nodes.Current(), kernel.PanicStack()
		switch calls := unwound(stack.Frames, resumes); {
		case !r.judgesRecovery(n, stack):
		case isText:
			isBug = isWrongCall(calls)
		default:
			isBug = !isProvoked(calls, kernel.CauseOfPanic(), printed)
		}
	})
	if isBug {
		r.failRecovery(n, []any{value}, stack)
	}
}

// judgesRecovery reports whether a goroutine of a node, which may be nil, runs a program under test.
func (r *recoveries) judgesRecovery(n *node.Node, stack kernel.Stack) bool {
	isTest := n == nil || n.Client
	switch {
	case r.w.config.existing: // an ordinary test may provoke a panic, but not once the world has taken over its requests
		return !isTest && !n.Server && r.w.suite.first != ""
	case isTest: // it may provoke one too, but it may also serve the program's handlers, as with package httptest
		return slices.ContainsFunc(stack.Frames, servesConnection)
	}
	return !n.Server // the user can't fix those
}

// unwound returns the calls that a panic has ended, from the innermost one to the function that resumes.
func unwound(frames []kernel.Frame, resumes string) []kernel.Frame {
	if i := slices.IndexFunc(frames, func(f kernel.Frame) bool { return f.Func == resumes }); i >= 0 {
		return frames[:i+1]
	}
	return frames
}

// isProvoked reports whether code has recovered from a run-time error that it had reckoned with, given the calls
// that the panic has ended.
func isProvoked(calls []kernel.Frame, cause kernel.PanicCause, printed bool) bool {
	switch {
	case slices.ContainsFunc(calls, servesHTTP):
		return false
	case !slices.ContainsFunc(calls, place.IsOwn): // a library has tried something out
		return true
	case cause == kernel.OnChannel: // Go has no other way to ask whether a channel is closed
		return len(calls) == 1
	case cause == kernel.OnComparison: // that is the usual way to ask whether a value is comparable
		return len(calls) == 1
	case printed:
		return false
	case cause != kernel.OnNilPointer:
		return false
	}
	// Package fmt and loggers print <nil> if the method of a nil pointer panics.
	i := len(calls) - 1
	for !place.IsOwn(calls[i]) {
		i--
	}
	return i < len(calls)-1 && formatsValue(calls[i])
}

// isWrongCall reports whether the standard library has ended a handler for a wrong call, such as WriteHeader(0).
func isWrongCall(calls []kernel.Frame) bool {
	if !slices.ContainsFunc(calls, servesHTTP) {
		return false
	}
	switch origin := calls[0]; {
	case strings.HasPrefix(origin.Func, "log."): // the program has asked for the panic
		return false
	case servesHTTP(origin), strings.HasPrefix(origin.Func, "sync.Once"): // these pass on the panics of others
		return false
	default:
		return source.Standard(origin.Func, source.TestPackage())
	}
}

func servesConnection(f kernel.Frame) bool { return f.Func == "net/http.(*conn).serve" }

func servesHTTP(f kernel.Frame) bool { return strings.HasSuffix(f.Func, ".ServeHTTP") }

func formatsValue(f kernel.Frame) bool {
	method := f.Func[strings.LastIndexByte(f.Func, '.')+1:]
	return slices.Contains([]string{"String", "GoString", "Error", "Format", "LogValue", "MarshalText"}, method)
}

// refuseRecovery fails the world if the goroutine that logs is recovering from a panic; see Config.FailOnRecover.
// A panic lasts until the deferred call that recovers has returned, so the goroutine still has its value and its
// stack.
func (r *recoveries) refuseRecovery(n *node.Node) {
	values := kernel.Panics()
	if len(values) == 0 {
		return
	}
	stack, text := kernel.PanicStack(), node.PanicText(values)
	serves := slices.ContainsFunc(stack.Frames, servesHTTP)
	mistake := slices.ContainsFunc(values, node.IsMistake)
	switch {
	case text == "net/http: abort Handler": // that is how a handler drops its connection
	// The panic may be a way to unwind, or may be about to end the process.
	case !serves && (!mistake || r.w.config.PanicIsCrash):
	case n.BlamesDisk(errors.New(text), values...):
	default:
		r.failRecovery(n, values, stack)
	}
}

func (r *recoveries) failRecovery(n *node.Node, values []any, stack kernel.Stack) {
	w := r.w
	message := node.PanicText(values)
	if n != nil {
		message = fmt.Sprintf("node %s: %s", n.Name, message)
	}
	w.failWith(&failure{
		Failure: results.Failure{
			Property: recoveredPanic, Message: message, Refusal: w.passesOnRefusal(message, values),
			Site: place.OfPanic(stack), Ended: plan.ByPanic,
		},
		stack: []byte(w.nodes.FormatStack(stack)),
	})
	if w.failsTest() {
		kernel.Stop()
	}
}
