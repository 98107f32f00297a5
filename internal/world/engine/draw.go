package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// Draw implements [api.World].
func (w *World) Draw(gen api.Generator, label string) any {
	d := w.work.next(w, label)
	again := func() any { return gen.Example(int(d.seed >> 1)) }
	if d.fixed != nil {
		var v any
		misfit := ""
		kernel.Unmarked(d.seed, func() {
			var err error
			if v, err = gen.Decode(d.fixed); err != nil {
				misfit = fmt.Sprintf("is no %T", v)
			} else if w.checksInput {
				kernel.Aside(func() {
					if !mayDraw(gen, d.fixed) {
						misfit = "is none that " + gen.String() + " draws"
					}
				})
			}
		})
		if misfit == "" {
			return v
		}
		w.redrawn(fmt.Sprintf("the value %s for %s %s", d.fixed, d.name(), misfit))
	}
	if d.record != nil {
		d.record.fixed = nil
		d.record.again = again
		d.record.shrink = func(alone sync.Locker, fails func(json.RawMessage) bool) {
			shrinkValue(gen, d.seed>>1, label, alone, fails)
		}
		d.record.survives = func(v any) (json.RawMessage, bool) { return survives(gen, v) }
	}
	var v any
	kernel.Unmarked(d.seed, func() { v = again() }) // whether a value is drawn or given changes nothing else
	return v
}

// Actions implements [api.World].
func (w *World) Actions(ctx context.Context, actions map[string]func()) {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(actions)) {
		if name != "" {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		w.misused("Actions needs an action that has a name")
	}
	gen := api.GeneratorOf(rapid.SampledFrom(names))
	for ctx.Err() == nil {
		do := actions[w.Draw(gen, "action").(string)]
		if do == nil {
			w.misused("the plan has an action that is none; there are %v", names)
		}
		do()
		if after := actions[""]; after != nil {
			after()
		}
	}
}

// survives returns a value in JSON, and whether it is the same when it is read back.
func survives(gen api.Generator, v any) (json.RawMessage, bool) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, false
	}
	back, err := gen.Decode(text)
	if err != nil {
		return nil, false
	}
	again, err := json.Marshal(back)
	return text, err == nil && bytes.Equal(text, again) && fmt.Sprintf("%#v", v) == fmt.Sprintf("%#v", back)
}

// The workload of a world is what was drawn in it.
type workload struct {
	mu    turn.Lock
	nodes map[string]*nodeWork
	order []*nodeWork
	ops   int
	late  bool // a given operation was due when its client had been told to end
}

type nodeWork struct {
	node  string
	first string // label
	input []plan.Op
	asked int // draws of the first label
	ops   []*opRecord

	isClient bool
	steered  bool // its input has made it wait, skip an operation, or use a given value

	latest *operation
	own    map[uint64]*operation // of goroutines, by their numbers
}

// An operation is what a goroutine draws from one draw of its node's first label to the next.
// Goroutines that have not drawn that label take part in the node's latest operation.
type operation struct {
	n      int
	index  map[string]int // draws so far, by label
	record *opRecord      // nil if there are too many to be remembered
}

// An opRecord is an operation as it happened.
type opRecord struct {
	node  string
	n     int
	at    time.Duration
	draws []*drawRecord
}

type drawRecord struct {
	label    string
	index    int
	again    func() any
	survives func(any) (json.RawMessage, bool)
	shrink   func(alone sync.Locker, fails func(json.RawMessage) bool)
	fixed    json.RawMessage
}

// maxOps is how many operations of a world are remembered, and so can shrink.
const maxOps = 100_000

func (l *workload) begin(w *World) {
	l.nodes = make(map[string]*nodeWork)
	kernel.Unmarked(0, func() { l.setInput(w.input.Ops) })
}

// setInput hands the given operations to their nodes.
func (l *workload) setInput(ops []plan.Op) {
	for _, nw := range l.order {
		nw.input = nil
	}
	for _, op := range ops {
		nw := l.of(op.Node)
		nw.input = append(nw.input, op)
	}
}

func (l *workload) of(node string) *nodeWork {
	nw := l.nodes[node]
	if nw == nil {
		nw = &nodeWork{node: node, own: make(map[uint64]*operation)}
		l.nodes[node] = nw
		l.order = append(l.order, nw)
	}
	return nw
}

// A draw is where a value comes from.
type draw struct {
	node, label string
	n, index    int
	seed        uint64
	fixed       json.RawMessage
	record      *drawRecord
}

func (d *draw) name() string { return fmt.Sprintf("%s %s, operation %d", d.node, d.label, d.n) }

// next tells where the next draw of the current goroutine comes from. It waits until the operation
// is due, and ends the goroutine of a client that has no more.
func (l *workload) next(w *World, label string) draw {
	m, ok := kernel.Now()
	if !ok {
		panic("sim: Draw was called outside its world")
	}
	name, _ := w.nodes.Owner(m.Group)
	client := nodeOf(w.nodes.Named(name))
	isClient := client != nil && client.node.Client
	skips := w.input.Chosen && isClient
	l.mu.Lock()
	var nw *nodeWork
	kernel.Unmarked(0, func() { nw = l.of(name) }) // it is there already if operations are given
	if nw.first == "" {
		nw.first = label
		nw.isClient = isClient
	}
	op := nw.own[m.Goroutine]
	if op == nil {
		op = nw.latest
	}
	begins := label == nw.first
	var due time.Duration
	over := false
	if begins {
		op = &operation{n: nw.asked, index: make(map[string]int)}
		if skips {
			over = nw.asked >= len(nw.input)
			if !over {
				op.n, due = nw.input[nw.asked].N, time.Duration(nw.input[nw.asked].At)
			}
		}
		nw.steered = nw.steered || op.n != nw.asked
		nw.asked++
	}
	l.mu.Unlock()
	if over {
		<-client.done.Done()
		runtime.Goexit()
	}
	late := false
	wait := due - w.now()
	if wait > 0 {
		kernel.Sleep(wait)
		kernel.Unmarked(0, func() { late = client.done.Err() != nil })
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.late = l.late || late
	nw.steered = nw.steered || wait > 0
	if begins {
		nw.latest, nw.own[m.Goroutine] = op, op
		if l.ops < maxOps {
			l.ops++
			op.record = &opRecord{node: name, n: op.n, at: w.now()}
			nw.ops = append(nw.ops, op.record)
		}
	}
	return nw.take(w, op, label)
}

// take makes the next draw of an operation.
func (nw *nodeWork) take(w *World, op *operation, label string) draw {
	d := draw{node: nw.node, label: label, n: op.n, index: op.index[label]}
	op.index[label]++
	key := w.key.Name("draw").Name(nw.node).Num(uint64(op.n)).Name(label).Num(uint64(d.index))
	d.seed = key.Uint64()
	d.fixed = nw.fixed(d.n, label, d.index)
	nw.steered = nw.steered || d.fixed != nil
	if op.record != nil {
		d.record = &drawRecord{label: label, index: d.index, fixed: d.fixed}
		op.record.draws = append(op.record.draws, d.record)
	}
	return d
}

// fixed returns the value that the plan gives for a draw, nil if the seed decides.
func (nw *nodeWork) fixed(n int, label string, index int) json.RawMessage {
	i, found := slices.BinarySearchFunc(nw.input, n, func(op plan.Op, n int) int { return op.N - n })
	if !found {
		return nil
	}
	for _, d := range nw.input[i].Draws {
		if d.Fixed && d.Label == label && d.Index == index {
			return d.Value
		}
	}
	return nil
}

// done returns the operations of the clients up to a time, with their values.
func (l *workload) done(w *World, until time.Duration) []plan.Op {
	return l.list(w, until, func(rec *opRecord) (draws []plan.Draw) {
		for _, d := range rec.draws {
			draws = append(draws, d.value())
		}
		return draws
	})
}

// times is done without the values, which the seed gives again.
func (l *workload) times(w *World, until time.Duration) []plan.Op {
	return l.list(w, until, func(*opRecord) []plan.Draw { return nil })
}

func (l *workload) list(w *World, until time.Duration, draws func(*opRecord) []plan.Draw) []plan.Op {
	var ops []plan.Op
	for _, nw := range l.order {
		if n := w.nodes.Named(nw.node); n == nil || !n.Client {
			continue
		}
		for _, rec := range nw.ops {
			if rec.at <= until {
				ops = append(ops, plan.Op{Node: rec.node, N: rec.n, At: plan.Duration(rec.at), Draws: draws(rec)})
			}
		}
	}
	slices.SortStableFunc(ops, func(a, b plan.Op) int { return int(a.At - b.At) })
	return ops
}

// value returns the draw as a failure file has it.
func (d *drawRecord) value() plan.Draw {
	out := plan.Draw{Label: d.label, Index: d.index}
	if d.fixed != nil {
		out.Value, out.Fixed = d.fixed, true
		return out
	}
	if d.again == nil {
		return out
	}
	v := d.again()
	if text, ok := d.survives(v); ok {
		out.Value = text
	} else {
		out.Text = fmt.Sprintf("%+v", v)
	}
	return out
}

// renamed tells of clients whose given operations begin with a label that they no longer begin with.
// The values of these operations are lost.
func (l *workload) renamed() (out []string) {
	for _, nw := range l.order {
		if nw.first == "" || len(nw.input) == 0 || len(nw.input[0].Draws) == 0 {
			continue
		}
		label := nw.input[0].Draws[0].Label
		drawn := func(op *opRecord) bool {
			return slices.ContainsFunc(op.draws, func(d *drawRecord) bool { return d.label == label })
		}
		if len(nw.ops) > 0 && !slices.ContainsFunc(nw.ops, drawn) {
			out = append(out, fmt.Sprintf("the operations of %s have values for %q, and it draws %q", nw.node, label, nw.first))
		}
	}
	return out
}

// record returns an operation as it happened, nil if it did not.
func (l *workload) record(node string, n int) *opRecord {
	if nw := l.nodes[node]; nw != nil {
		for _, op := range nw.ops {
			if op.n == n {
				return op
			}
		}
	}
	return nil
}

// filled returns operations with the values that were drawn, for reading.
func (l *workload) filled(ops []plan.Op) []plan.Op {
	out := slices.Clone(ops)
	for i := range out {
		rec := l.record(out[i].Node, out[i].N)
		if rec == nil {
			continue
		}
		out[i].Draws = nil
		for _, d := range rec.draws {
			out[i].Draws = append(out[i].Draws, d.value())
		}
	}
	return out
}
