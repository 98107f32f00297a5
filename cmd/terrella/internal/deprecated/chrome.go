package deprecated

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// A chromeEvent is one of Chrome's trace-event format. Times are in microseconds.
type chromeEvent struct {
	Name  string         `json:"name"`
	Cat   string         `json:"cat,omitempty"`
	Phase string         `json:"ph"`
	Time  json.Number    `json:"ts"`
	Dur   json.Number    `json:"dur,omitempty"`
	Pid   int            `json:"pid"`
	Tid   uint64         `json:"tid"`
	ID    string         `json:"id,omitempty"`
	Bind  string         `json:"bp,omitempty"`
	Scope string         `json:"s,omitempty"`
	Args  map[string]any `json:"args,omitempty"`
}

func micros(d time.Duration) json.Number {
	return json.Number(fmt.Sprintf("%d.%03d", d/1000, d%1000))
}

// writeChrome writes events in Chrome's trace-event format, which Perfetto opens. Nodes are
// processes, goroutines are threads, messages are flows, and operations are slices.
func writeChrome(to io.Writer, r *trace.Run, events []*trace.Event) error {
	b := bufio.NewWriter(to)
	var failed error
	first := true
	put := func(e chromeEvent) {
		text, err := json.Marshal(e)
		if err != nil && failed == nil {
			failed = err
		}
		if !first {
			b.WriteString(",\n")
		}
		first = false
		b.Write(text)
	}
	b.WriteString("{\"displayTimeUnit\":\"ns\",\"traceEvents\":[\n")
	chosen := make(map[uint64]bool, len(events))
	pids := make(map[string]int)
	ends := make(map[uint64]*trace.Event)
	for _, e := range events {
		chosen[e.Number] = true
		if _, ok := pids[place(e)]; !ok {
			pids[place(e)] = len(pids) + 1
			args := map[string]any{"name": place(e)}
			put(chromeEvent{Name: "process_name", Phase: "M", Time: "0", Pid: pids[place(e)], Args: args})
		}
		if e.Kind == trace.Return {
			ends[e.Cause] = e
		}
	}
	for _, e := range events {
		c := chromeEvent{
			Name: e.Kind.String() + " " + e.Subject, Cat: e.Kind.String(),
			Phase: "X", Time: micros(e.At), Dur: "0.000", Pid: pids[place(e)], Tid: e.Goroutine,
			Args: map[string]any{"event": e.Number, "step": e.Step, "start": e.Incarnation + 1},
		}
		for _, a := range e.Detail {
			if a.Text != "" {
				c.Args[a.Key] = a.Text
			} else {
				c.Args[a.Key] = a.Number
			}
		}
		switch {
		case e.Kind == trace.Call && ends[e.Number] != nil:
			c.Dur = micros(ends[e.Number].At - e.At)
		case e.Kind == trace.PropertyFail, e.Kind == trace.Crash, e.Kind == trace.FaultBegin, e.Kind == trace.FaultEnd:
			c.Phase, c.Dur, c.Scope = "i", "", "g"
		}
		put(c)
		if cause := r.At(e.Cause); cause != nil && chosen[e.Cause] {
			id := fmt.Sprint(e.Number)
			put(chromeEvent{
				Name: "cause", Cat: "cause", Phase: "s", ID: id,
				Time: micros(cause.At), Pid: pids[place(cause)], Tid: cause.Goroutine,
			})
			put(chromeEvent{
				Name: "cause", Cat: "cause", Phase: "f", Bind: "e", ID: id,
				Time: micros(e.At), Pid: pids[place(e)], Tid: e.Goroutine,
			})
		}
	}
	b.WriteString("\n]}\n")
	if failed != nil {
		return failed
	}
	return b.Flush()
}
