package record

import (
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Clients of HTTP, gRPC and Kafka send from goroutines of their own, which have no line of the program on their
// stacks. The line that asked is on the stack of a goroutine that waits. To look at all stacks is expensive, so a
// recorded run does it for a few requests only: for the first of each size between two nodes.

// maxSamples is how often a run looks at the stacks.
const maxSamples = 200

// A sample has the stacks of a process at the time of a request.
type sample struct {
	node, server string
	size         int64
	event        uint64
	stacks       func() []kernel.Stack
}

// sample looks at the stacks if an event is a new kind of request. The name of a packet is "tcp a:49152->b:80#1/3".
func (r *Recorder) sample(e *trace.Event) {
	data := e.Kind == trace.Send && slices.Contains(e.Detail, trace.Text("packet", "data"))
	if !data || len(r.samples) == maxSamples {
		return
	}
	client, server, _ := strings.Cut(e.Subject, "->")
	if port := client[strings.LastIndexByte(client, ':')+1:]; len(port) < 5 || port < "32768" {
		return // it is an answer
	}
	s := sample{node: e.Node, event: e.Number}
	s.server, _, _ = strings.Cut(server, "#")
	for _, a := range e.Detail {
		if a.Key == "bytes" {
			s.size = a.Number / 4
		}
	}
	alike := func(o sample) bool { return o.node == s.node && o.server == s.server && o.size == s.size }
	if !slices.ContainsFunc(r.samples, alike) {
		m, _ := kernel.Now()
		s.stacks = m.Group.Stacks()
		r.samples = append(r.samples, s)
	}
}

// callers returns the samples as attachments.
func (r *Recorder) callers() (all []trace.Attachment) {
	for _, s := range r.samples {
		var text []byte
		for _, stack := range s.stacks() {
			i := slices.IndexFunc(stack.Frames, func(f kernel.Frame) bool { return source.Own(f.Func) })
			if i <= 0 || i == len(stack.Frames)-1 { // the last frame has only started it
				continue
			}
			own := stack.Frames[i]
			text = append(text, place.Name(&runtime.Frame{Function: own.Func, File: own.File, Line: own.Line})...)
			for _, f := range stack.Frames[:i] {
				text = append(text, "\t"+f.Func...)
			}
			text = append(text, '\n')
		}
		if text != nil {
			all = append(all, trace.Attachment{Event: s.event, Key: trace.AttachedCallers, Data: text})
		}
	}
	return all
}

// A path has the user's lines that have led to an event. If these lines are on another goroutine, it has their stack.
type path struct {
	event  uint64
	lines  string
	origin kernel.StackID
}

func (r *Recorder) notePath(e *trace.Event, line place.Line) {
	switch {
	case e.Kind != trace.Send && e.Kind != trace.Write:
	case line.Own:
		r.paths = append(r.paths, path{event: e.Number, lines: line.Path})
	case e.Kind == trace.Send && kernel.WorksFor().Call != 0:
		r.paths = append(r.paths, path{event: e.Number, origin: kernel.WorksFor().Call})
	}
}

func (r *Recorder) attachedPaths() (all []trace.Attachment) {
	origins := make(map[kernel.StackID]string)
	for _, p := range r.paths {
		key := trace.AttachedPath
		if p.origin != 0 {
			if _, known := origins[p.origin]; !known {
				origins[p.origin] = place.Path(p.origin.Callers())
			}
			key, p.lines = trace.AttachedOrigin, origins[p.origin]
		}
		if p.lines != "" {
			all = append(all, trace.Attachment{Event: p.event, Key: key, Data: []byte(p.lines)})
		}
	}
	return all
}
